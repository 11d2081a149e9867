package programs

import "time"

// maxStopsWithin keeps a run in which the servers stop one after the other within the longest time of a world.
const maxStopsWithin = 10 * time.Minute

// longestStop returns the greatest Program.StopsWithin of the servers.
func (b *blueprint) longestStop() (longest time.Duration) {
	for _, p := range b.all {
		if p != b.client {
			longest = max(longest, p.StopsWithin)
		}
	}
	return longest
}
