package raft

import (
	"schism/raft/quorum"
	"schism/sim"
)

// The invariants of a [Ghost] whose breach loses no data at first, but time, memory or disk space.
const (
	// Upkeep: a node asks for a sync of its writes, removes the segments that it has rewritten, keeps its limits, and
	// has a lease once a quorum has answered for one.
	Upkeep = "raft-upkeep"
	// LeaderStays: no message makes a leader with a vote step down, unless it has a later term.
	LeaderStays = "raft-leader-stays"
)

// maxRewrites is the number of times that a node may rewrite its log without removing an old segment: a removal waits
// for a sync, during which the next rewrite may come.
const maxRewrites = 3

// checkUpkeep checks [Upkeep] and [LeaderStays] after a step. s still has the role and the term before it.
func (g *Ghost) checkUpkeep(s *shadow, n *Node, ev *sim.Event) {
	switch {
	case n.disk.dirty && !n.disk.busy:
		g.fail(Upkeep, "%s has written, and asks for no sync", s.id)
	case s.rewrites > maxRewrites:
		g.fail(Upkeep, "%s has rewritten its log %d times, and keeps the old segments", s.id, s.rewrites)
	case s.role != Leader || s.term != n.term:
		s.leaseRound = 0
	case n.role == Leader:
		g.checkLeaderUpkeep(s, n, ev)
	case ev.Kind == sim.Receive && votersOf(&g.configs[s.config].Membership).Has(s.slot):
		g.fail(LeaderStays, "%s stops leading term %d on a %s without a later term", s.id, n.term, ev.Msg.Kind())
	}
}

// checkLeaderUpkeep checks the limits and the lease of a leader.
func (g *Ghost) checkLeaderUpkeep(s *shadow, n *Node, ev *sim.Event) {
	if len(n.reads.pending) > n.MaxReads {
		g.fail(Upkeep, "%s has %d reads waiting, and may have %d", s.id, len(n.reads.pending), n.MaxReads)
	}
	if ev.Kind != sim.Timeout || ev.Timer != heartbeatTimer {
		return
	}
	if took := n.now.Sub(n.transfer.begun); n.transfer.to != 0 && took > n.ElectionMax {
		g.fail(Upkeep, "%s still hands its leadership over after %v", s.id, took)
	}
	if n.Lease == 0 || n.lease.until != 0 || len(g.configs) > 1 {
		return
	}
	if s.leaseRound == 0 {
		s.leaseRound = n.reads.round
	}
	var answered quorum.Members
	for slot, round := range n.answered {
		if round >= s.leaseRound {
			answered = answered.With(quorum.Slot(slot))
		}
	}
	if answered.Len() > 1 && isQuorum(&g.configs[0].Membership, answered.With(s.slot)) {
		g.fail(Upkeep, "%s has no lease, although %s have answered its heartbeat", s.id, slots(answered))
	}
}
