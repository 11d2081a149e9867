package harness

import (
	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// tally counts the voters in a set of servers.
func (c *narrator) tally(set checker.ServerSet) sides.Tally {
	if c.membership == nil {
		return sides.Count(nil, set, c.servers)
	}
	return sides.Count(c.membershipOf(set), set, c.servers)
}

// shareOf returns a text such as "2 of 5 servers".
func (c *narrator) shareOf(set checker.ServerSet) string { return c.tally(set).String() }

// peersOf returns the servers that n reaches and that belong to its own cluster, n included.
func (c *narrator) peersOf(v sim.View, n sim.NodeID) checker.ServerSet {
	return sides.Reach(v, n) &^ c.forced.Strangers(n)
}

// membershipOf returns the membership by which a set of servers goes. That is the committed one, unless the servers
// show their own lists.
func (c *narrator) membershipOf(set checker.ServerSet) checker.Membership {
	if !c.seesLists() {
		return c.membership()
	}

	side := make([]sides.Server, 0, maxBuiltInServers)
	for _, n := range c.world.Servers() {
		if s, ok := c.serverIn(set, n); ok {
			side = append(side, s)
		}
	}
	if len(side) == 0 {
		return c.membership()
	}
	return sides.Speaker(side).List
}

func (c *narrator) seesLists() bool { return c.lists != nil && c.world != (sim.View{}) }

// serverIn returns the state of n as a part of a set. It fails unless n is in the set, runs, and shows its own list.
func (c *narrator) serverIn(set checker.ServerSet, n sim.NodeID) (s sides.Server, ok bool) {
	i := n.Number() - 1
	if set>>i&1 == 0 || !c.seesLists() || !c.world.Up(n) {
		return s, false
	}
	m := c.world.Machine(n)
	replica := c.ops.replica(m)
	if replica == nil { // a user's machine has replaced the built-in one
		return s, false
	}

	s = sides.Server{Index: i, List: c.lists.Membership(m), Reach: set, Last: replica.LastPosition()}
	if reign, leads := replica.Reign(); leads {
		s.Leads = reign
	}
	return s, true
}

// countsAsQuorum is like isQuorum, but goes by the committed or the forced membership. Marks, Report.CutAcked and the
// leader of a test in steps rest on it, so a change of it can alter runs and results.
func (c *narrator) countsAsQuorum(set checker.ServerSet) bool {
	if m := c.forced.MembershipOf(set); m != nil {
		return m.Quorum(set)
	}
	if c.membership != nil {
		return c.membership().Quorum(set)
	}
	return set.Len() > c.servers/2
}

// uncutFrom returns the running servers that no cut separates from n. Unlike a sentence, a count of answers during cuts
// ignores a link that is clogged at this moment, since the quorum may have answered before.
func uncutFrom(v sim.View, n sim.NodeID) checker.ServerSet {
	return sides.Where(v, func(other sim.NodeID) bool { return v.Up(other) && sides.IsUncut(v, n, other) })
}
