package node

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file lets a trial run find a local read that a server passes on to a peer. All servers would agree on such a
// read, whatever their own states are.
//
// A read is suspect if its server has received data from a peer while it answered. That may also be a heartbeat, so
// another run repeats the suspect reads at the instant at which it cuts the servers apart. They take milliseconds,
// which is too short for a server to notice that it has lost its quorum.

// suspect is a local read, with the state that it has shown, and the time that it has taken.
type suspect struct {
	attempt
	state string
	took  time.Duration
}

// hasHeardPeer reports whether a server has received data from another one since a time. s may be nil.
func (s *Survey) hasHeardPeer(v sim.View, server sim.NodeID, since sim.Time) bool {
	return s != nil && slices.ContainsFunc(v.Servers(), func(peer sim.NodeID) bool {
		return s.lastHeard[[2]sim.NodeID{server, peer}] >= since
	})
}

// drops reports whether an event is lost in the cut. s may be nil.
func (s *Survey) drops(to sim.NodeID, ev *sim.Event) bool {
	return s != nil && s.isCut && classify.IsServer(to) && classify.IsServer(ev.From) && ev.From != to
}

// beginCut records whether a round in which all servers have agreed has suspects. If the survey asks for it, beginCut
// cuts the servers apart, plans those reads, and returns true.
func (c *comparer) beginCut() bool {
	s := c.clients.node().run.survey
	if s == nil || len(c.suspects) == 0 {
		return false
	}
	s.HasSuspectReads = true
	s.isCut = s.CutsServers
	if s.isCut {
		for _, read := range c.suspects {
			c.reads = append(c.reads, read.attempt)
		}
	}
	return s.isCut
}

// concludeCut handles the answer to the first of the suspects. Another state may be the work of a timer, so only the
// loss of the state counts, as when a proxy answers "502" or "404". A late answer may come from a server that has
// first asked a peer, but also from one that answers at its next tick.
func (c *comparer) concludeCut(state string, ok bool, took time.Duration, out *sim.Effects) {
	const slack = 50 * time.Millisecond
	s := c.clients.node().run.survey
	read := c.suspects[0]
	c.suspects = c.suspects[1:]
	isLost := !ok || state == "" && read.state != ""
	if isLost {
		s.Forwarded = Attempt{Server: read.server, Op: read.op}
	}
	s.IsSlowedByCut = s.IsSlowedByCut || took > 2*read.took+slack

	c.done = isLost || len(c.reads) == 0
	if c.done {
		c.report = new(checker.Passed(checker.ConvergenceCheck, c.answers)) // it only ends the run
		out.StopTimer(timerOperator)
	} else {
		out.SetTimer(timerOperator, 0, 0)
	}
}
