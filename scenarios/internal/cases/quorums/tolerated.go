package quorums

import "schism/checker"

// maxSets bounds the sets that Tolerated tries. It covers all sets of 16 servers.
const maxSets = 1 << 16

// Tolerated returns the greatest number of servers that may fail, whichever they are, so that the others can still
// elect a leader and commit under m. For example, if a row of a 2×3 grid elects, only one server may fail: two could
// be in different rows. Among more than 16 servers, the result may be too low.
func Tolerated(m checker.Membership, servers int) int {
	tries := 0
	// survives reports whether the servers in alive can lose any n of those from the index first on.
	var survives func(alive checker.ServerSet, first, n int) bool
	survives = func(alive checker.ServerSet, first, n int) bool {
		if n == 0 {
			tries++
			return tries <= maxSets && checker.CanProgress(m, alive)
		}
		for i := first; i+n <= servers; i++ {
			if !survives(alive&^(1<<i), i+1, n-1) {
				return false
			}
		}
		return true
	}

	tolerated := 0
	for tolerated < servers && survives(1<<servers-1, 0, tolerated+1) {
		tolerated++
	}
	return tolerated
}
