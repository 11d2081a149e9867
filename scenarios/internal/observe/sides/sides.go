// Package sides decides which servers reach each other, by whose member list a side goes, and how many voters it has.
// The stage, the timeline and the explanations all count with it. It only describes runs: no check relies on it.
//
// The engine of the teaching page imports this package, so it must not import the harness.
package sides

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// Connected reports whether messages pass between two nodes in both directions. A link that loses or holds back every
// message separates them as a cut does.
func Connected(v sim.View, a, b sim.NodeID) bool {
	return a == b || !v.LosesAll(a, b) && !v.LosesAll(b, a)
}

// IsUncut reports whether neither of the links between a and b is cut.
func IsUncut(v sim.View, a, b sim.NodeID) bool { return !v.IsCut(a, b) && !v.IsCut(b, a) }

// Reach returns the servers that are up and connected with n. That includes n itself, and paused servers.
func Reach(v sim.View, n sim.NodeID) checker.ServerSet {
	return Where(v, func(other sim.NodeID) bool { return v.Up(other) && Connected(v, n, other) })
}

// Where returns the set of the servers that meet a condition.
func Where(v sim.View, meets func(sim.NodeID) bool) (set checker.ServerSet) {
	for i, n := range v.Servers() {
		if meets(n) {
			set |= 1 << i
		}
	}
	return set
}

// Nodes returns the servers in set, in order.
func Nodes(set checker.ServerSet) (servers []sim.NodeID) {
	for i := range checker.MaxServers {
		if set>>i&1 != 0 {
			servers = append(servers, sim.Server(i+1))
		}
	}
	return servers
}

// SetOf returns the set of the servers. It is the inverse of Nodes.
func SetOf(servers []sim.NodeID) (set checker.ServerSet) {
	for _, n := range servers {
		set |= 1 << (n.Number() - 1)
	}
	return set
}

// Groups divides servers into the groups within which links lead from each to each, directly or through others. Each
// group is sorted, and they have the order in which their first members are given.
func Groups(servers []sim.NodeID, isLinked func(a, b sim.NodeID) bool) (groups [][]sim.NodeID) {
	for rest := slices.Clone(servers); len(rest) > 0; {
		side := []sim.NodeID{rest[0]}
		rest = rest[1:]
		for i := 0; i < len(side); i++ {
			rest = slices.DeleteFunc(rest, func(n sim.NodeID) bool {
				joins := isLinked(side[i], n)
				if joins {
					side = append(side, n)
				}
				return joins
			})
		}
		slices.Sort(side)
		groups = append(groups, side)
	}
	return groups
}

// Allegiance is the state by which a running server accepts a leader.
type Allegiance struct {
	// Reign is the latest one that the server has heard of.
	Reign sim.Reign
	// MustJoin is set if it accepts entries only from the leader that it has joined, as in ZAB. That is Follows.
	MustJoin bool
	Follows  sim.NodeID
}

// HasQuorum reports whether a running leader can commit: its [Backers] are a quorum.
func HasQuorum(
	v sim.View, leader sim.NodeID, allegianceOf func(sim.NodeID) Allegiance, isQuorum func(checker.ServerSet) bool,
) bool {
	return !v.Paused(leader) && isQuorum(Backers(v, leader, allegianceOf))
}

// Backers returns the servers that run, exchange messages with a running leader, and accept it.
func Backers(v sim.View, leader sim.NodeID, allegianceOf func(sim.NodeID) Allegiance) checker.ServerSet {
	reign, _ := v.Machine(leader).(sim.Leader).Reign()
	return Where(v, func(n sim.NodeID) bool {
		if !v.Up(n) || v.Paused(n) || !Connected(v, leader, n) {
			return false
		}
		a := allegianceOf(n)
		return a.Reign <= reign && (n == leader || !a.MustJoin || a.Follows == leader)
	})
}

// Server is the state by which a server may speak for its side.
type Server struct {
	// Index is 0 for n1.
	Index int
	// List is the member list that the server obeys, committed or not.
	List checker.Membership
	// Reach holds the servers on which it can count.
	Reach checker.ServerSet
	// Leads is the reign that the server leads, or 0.
	Leads sim.Reign
	// Last is the end of its log.
	Last checker.Position
}

// isListed reports whether the server is a member by its own list. A spare server is not, nor is a removed one.
func (s Server) isListed() bool { return s.List.Members()>>s.Index&1 != 0 }

// HasQuorum reports whether the server reaches a quorum of its own list. A leader that removes itself still counts,
// since it leads until that change is committed.
func (s Server) HasQuorum() bool { return (s.isListed() || s.Leads != 0) && s.List.Quorum(s.Reach) }

// canLead is like HasQuorum, but a server with an outdated list cannot count on those with a longer log, which would
// not vote for it. For example, a wiped server starts with the first list of a cluster that has since removed it.
func (s Server) canLead(side []Server) bool {
	for _, other := range side {
		if s.Leads == 0 && other.Last > s.Last && other.List.Members() != s.List.Members() {
			s.Reach &^= 1 << other.Index
		}
	}
	return s.HasQuorum()
}

// Speaker returns the server by whose list a side goes. The side must not be empty.
//
// Lists differ during a membership change, and after a forced restart. A side can continue if any of its servers has a
// quorum, so such a server comes first. For example, n1 with the forced list {n1} speaks for a side on which n2 still
// lists five servers. Among equals, the newest leader and then the longest log have the newest list.
func Speaker(side []Server) Server {
	rank := func(s Server) []uint64 {
		return []uint64{sim.Bit(s.canLead(side)), uint64(s.Reach.Len()), uint64(s.Leads), sim.Bit(s.isListed()),
			uint64(s.Last)}
	}
	return slices.MaxFunc(side, func(a, b Server) int { return slices.Compare(rank(a), rank(b)) })
}
