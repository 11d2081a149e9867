package harness

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// watchPhases passes a step on to the tracker of phases. A hunt needs only the times of an experiment's faults and
// leaders.
func (c *narrator) watchPhases(v sim.View, s *sim.StepInfo) {
	c.phases.FollowHolds(v, s)
	if s.Event.Kind == sim.Faulted {
		c.phases.FollowFaults(v, s, c.telling)
	}

	if s.Node.IsClient() && s.Event.Kind != sim.Faulted {
		if c.telling {
			c.phases.FollowClient(s)
		}
		return
	}

	if c.telling {
		c.phases.FollowLinks(v, s.At)
	}
	hasQuorum := func(leader sim.NodeID) bool { return c.hasQuorum(v, leader) }
	c.phases.FollowLeader(s.At, slices.ContainsFunc(v.Leaders(), hasQuorum))
}

// hasQuorum reports whether a leader can commit.
func (c *narrator) hasQuorum(v sim.View, leader sim.NodeID) bool {
	_, ok := c.quorumOf(v, leader)
	return ok
}

// quorumOf returns the servers that back a leader, if it can commit.
func (c *narrator) quorumOf(v sim.View, leader sim.NodeID) (backers checker.ServerSet, ok bool) {
	allegianceOf := func(n sim.NodeID) sides.Allegiance { return c.allegianceOf(v, n) }
	ok = sides.HasQuorum(v, leader, allegianceOf, func(set checker.ServerSet) bool {
		backers = set &^ c.forced.Strangers(leader)

		// A server with a quorum speaks for its side, so the lists of the others matter only if the leader has none.
		// This runs after nearly every step.
		if own, ok := c.serverIn(backers, leader); ok && c.membership != nil && own.Leads != 0 && own.HasQuorum() {
			return true
		}
		return c.isQuorum(backers)
	})
	return backers, ok
}

func (c *narrator) allegianceOf(v sim.View, n sim.NodeID) (a sides.Allegiance) {
	r := c.ops.replica(v.Machine(n))
	if r != nil {
		a.Reign, _ = r.Reign()
	}
	if described, ok := r.(checker.Described); ok && c.ops.deployment.Forced != nil && c.reign == "epoch" {
		a.MustJoin = true
		a.Follows = described.Follows()
	}
	return a
}
