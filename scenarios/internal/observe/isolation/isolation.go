// Package isolation counts how often a partition that isolates the leader lasts until another server leads. If few do,
// the faults are shorter than the system's timeouts, and a clean hunt has hardly tested its elections.
package isolation

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Counter is an observer of one run. An isolation begins when a fault cuts the leader off, in both directions, from a
// majority of servers that run and reach each other. It ends with the first fault after which that does not hold. With
// declared quorums, the servers of an election quorum take the place of that majority.
type Counter struct {
	// Leader returns the server that has begun to lead last, or 0 if none is known to lead.
	Leader func(sim.View) sim.NodeID
	// Chances counts the moments at which Leader could have shown a new leader. An inferred leader, for example, shows
	// only when it stores a write. An isolation without a known election counts only if its second half has a chance.
	Chances func(sim.View) uint64
	// Least is the length of the shortest isolation that counts. Many plans have shorter ones on purpose.
	Least time.Duration
	// Declared holds the quorums if an election has its own, and is otherwise nil.
	Declared checker.Electing

	// Isolations counts those that have ended, and Elections those among them in which another server began to lead.
	Isolations, Elections int

	// isolated is the isolated leader, or 0. isReplaced is set once a server of the majority leads.
	isolated   sim.NodeID
	since      sim.Time
	isReplaced bool
	// isHindered is set if the majority has needed a faulty server when the isolation began. A server with a slow disk
	// can delay an election however short the timeouts are, so the lack of one then proves nothing.
	isHindered bool
	// chances is the last result of Chances, which has last grown at the time lastChance.
	chances    uint64
	lastChance sim.Time
}

// Observe implements [sim.Observer].
func (c *Counter) Observe(v sim.View, s *sim.StepInfo) error {
	if c.isolated != 0 && !c.isReplaced {
		leader := c.Leader(v)
		c.isReplaced = leader != 0 && isApart(v, leader, c.isolated)
		c.noteChances(c.Chances(v), s.At)
	}
	if s.Event.Kind != sim.Faulted {
		return nil
	}
	if c.isolated != 0 && !c.isIsolated(v, c.isolated) {
		c.end(s.At)
	}
	if leader := c.Leader(v); c.isolated == 0 && leader != 0 && v.Up(leader) && c.isIsolated(v, leader) {
		c.isolated = leader
		c.since = s.At
		c.isReplaced = false
		c.isHindered = !c.hasSoundQuorum(v, leader)
		c.chances = c.Chances(v)
	}
	return nil
}

// noteChances records the result of Chances at the given time.
func (c *Counter) noteChances(chances uint64, at sim.Time) {
	if chances > c.chances {
		c.lastChance = at
	}
	c.chances = chances
}

// end ends the current isolation at the given time.
func (c *Counter) end(at sim.Time) {
	c.isolated = 0
	length := at.Sub(c.since)
	wasWatched := at.Sub(c.lastChance) <= length/2
	if length < c.Least || !c.isReplaced && (!wasWatched || c.isHindered) {
		return
	}
	c.Isolations++
	if c.isReplaced {
		c.Elections++
	}
}

// isIsolated reports whether the servers that are cut off from n could elect a leader.
func (c *Counter) isIsolated(v sim.View, n sim.NodeID) bool {
	others := sides.Where(v, func(other sim.NodeID) bool { return v.Up(other) && isApart(v, n, other) })
	servers := sides.Nodes(others)
	for _, a := range servers {
		if slices.ContainsFunc(servers, func(b sim.NodeID) bool { return a != b && v.IsCut(a, b) }) {
			return false
		}
	}
	return c.canElect(v, others)
}

// hasSoundQuorum reports whether enough servers for an election are cut off from n, and have no fault of their own.
func (c *Counter) hasSoundQuorum(v sim.View, n sim.NodeID) bool {
	isSound := func(other sim.NodeID) bool { return isApart(v, n, other) && v.Condition(other) == sim.Sound }
	return c.canElect(v, sides.Where(v, isSound))
}

// canElect reports whether the servers are enough to elect a leader whom they can also keep in office.
func (c *Counter) canElect(v sim.View, servers checker.ServerSet) bool {
	if c.Declared == nil {
		return 2*servers.Len() > len(v.Servers())
	}
	return checker.CanProgress(c.Declared, servers)
}

// isApart reports whether both links between two servers are cut.
func isApart(v sim.View, a, b sim.NodeID) bool { return a != b && v.IsCut(a, b) && v.IsCut(b, a) }
