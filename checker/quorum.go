package checker

import (
	"cmp"
	"math/bits"
	"strings"

	"schism/sim"
)

// ServerSet is a set of servers: 1<<(i-1) for the i-th.
type ServerSet uint64

// MaxServers is the largest number of servers that a set can have.
const MaxServers = 64

// AllServers is the set of all servers, even if there are more of them than MaxServers.
const AllServers ServerSet = 1<<64 - 1

// has reports whether the server with the index i, from 0, is in s. Servers that no set can have are in AllServers.
func (s ServerSet) has(i int) bool {
	if i >= MaxServers {
		return s == AllServers
	}
	return s>>i&1 != 0
}

// of returns those of servers, which are all, that are in s.
func (s ServerSet) of(servers []sim.NodeID) []sim.NodeID {
	if s == AllServers {
		return servers
	}
	var some []sim.NodeID
	for i, n := range servers {
		if s.has(i) {
			some = append(some, n)
		}
	}
	return some
}

// Len returns the number of servers in s.
func (s ServerSet) Len() int { return bits.OnesCount64(uint64(s)) }

// String returns "n1, n3", or "nobody".
func (s ServerSet) String() string {
	if s == 0 {
		return "nobody"
	}
	var names []string
	for rest := uint64(s); rest != 0; rest &= rest - 1 {
		names = append(names, sim.Server(bits.TrailingZeros64(rest)+1).String())
	}
	return strings.Join(names, ", ")
}

// upTo returns the set of the first n servers.
func upTo(n int) ServerSet { return 1<<min(n, MaxServers) - 1 }

// MajorityOf returns the membership of voters alone, in which more than half of them are a quorum.
func MajorityOf(voters ServerSet) Membership { return majority(voters) }

// majority is a Membership of equal voters.
type majority ServerSet

func (m majority) Quorum(have ServerSet) bool {
	return (have & ServerSet(m)).Len() >= majorityOf(ServerSet(m).Len())
}

func (m majority) Members() ServerSet { return ServerSet(m) }
func (m majority) Passing() bool      { return false }

// majorityOf returns the smallest majority of a number of voters.
func majorityOf(voters int) int { return voters/2 + 1 }

// Electing is a [Membership] in which an election needs another quorum than a commit. The checks then compare each
// election and each answer with these quorums, and do not require them to overlap. Quorums that are unsafe show as a
// conflict, such as a lost write.
type Electing interface {
	Membership
	// Elects reports whether the servers in have are enough to elect a leader.
	Elects(have ServerSet) bool
}

// CanElect reports whether the servers in have are enough to elect a leader under m.
func CanElect(m Membership, have ServerSet) bool {
	if e, ok := m.(Electing); ok {
		return e.Elects(have)
	}
	return m.Quorum(have)
}

// CanProgress reports whether the servers in have can both elect a leader and commit under m. Progress is owed only by
// such servers.
func CanProgress(m Membership, have ServerSet) bool {
	e, differs := m.(Electing)
	return m.Quorum(have) && (!differs || e.Elects(have))
}

// MissingQuorum names the kind of quorum that the servers in have lack under m: "election quorum" if they can only
// commit, "commit quorum" if they can only elect, and otherwise "quorum".
// MissingQuorum is exported for schism's own packages only.
func MissingQuorum(m Membership, have ServerSet) string {
	switch elects, commits := CanElect(m, have), m.Quorum(have); {
	case commits && !elects:
		return "election quorum"
	case elects && !commits:
		return "commit quorum"
	}
	return "quorum"
}

// Quorums is the [Electing] membership in which each server has one vote. With Quorums{Servers: 5, Election: 4,
// Commit: 2}, four of five servers elect a leader, and any two commit. A size of 0 means a majority.
//
// As System.Members, it applies to the checks of both Replica and Decisions, and to the generated faults. System.Sizes
// must then list only Servers. Flexible in scenarios/examples/paxos is an example.
type Quorums struct {
	Servers, Election, Commit int
}

// Sizes returns the numbers of servers that elect and that commit, with a majority in the place of 0.
func (q Quorums) Sizes() (election, commit int) {
	usual := majorityOf(q.Servers)
	return cmp.Or(q.Election, usual), cmp.Or(q.Commit, usual)
}

// Quorum implements [Membership].
func (q Quorums) Quorum(have ServerSet) bool {
	_, commit := q.Sizes()
	return (have & q.Members()).Len() >= commit
}

// Elects implements [Electing].
func (q Quorums) Elects(have ServerSet) bool {
	election, _ := q.Sizes()
	return (have & q.Members()).Len() >= election
}

// Members implements [Membership].
func (q Quorums) Members() ServerSet { return upTo(q.Servers) }

// Passing implements [Membership].
func (Quorums) Passing() bool { return false }
