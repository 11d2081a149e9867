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

// suspect is a local read, with the time that it has taken.
type suspect struct {
	attempt
	took time.Duration
}

// cacheLife is the pause before the cut. In it, a server forgets the answers of its peers, unless it caches them for
// longer.
const cacheLife = 10 * time.Second

// noteSuspect adds the read that has just ended to the suspects, if its server has heard from a peer meanwhile.
func (c *comparer) noteSuspect(v sim.View, read attempt) {
	s := c.clients.node().run.survey
	isHeard := func(peer sim.NodeID) bool { return s.lastHeard[[2]sim.NodeID{read.server, peer}] >= c.askedAt }
	isListed := func(other suspect) bool { return other.server == read.server && other.op == read.op }
	if s != nil && slices.ContainsFunc(v.Servers(), isHeard) && !slices.ContainsFunc(c.suspects, isListed) {
		c.suspects = append(c.suspects, suspect{read, v.Now().Sub(c.askedAt)})
	}
}

// planCut records whether there are suspects, once all servers have agreed. If the survey asks for it, planCut plans
// those reads again, and returns true.
func (c *comparer) planCut() bool {
	s := c.clients.node().run.survey
	if s == nil || len(c.suspects) == 0 {
		return false
	}
	s.HasSuspectReads = true
	c.cutsServers = s.CutsServers
	if c.cutsServers {
		for _, read := range c.suspects {
			c.reads = append(c.reads, read.attempt)
		}
	}
	return c.cutsServers
}

// drops reports whether an event is lost in the cut. s may be nil.
func (s *Survey) drops(to sim.NodeID, ev *sim.Event) bool {
	return s != nil && s.isCut && classify.IsServer(to) && classify.IsServer(ev.From) && ev.From != to
}

// concludeCut handles the answer to the first of the suspects. Another state may be the work of a timer, so only the
// loss of the state counts, as when a proxy answers "502" or "404". A late answer may come from a server that has
// first asked a peer, but also from one that answers at its next tick.
func (c *comparer) concludeCut(state string, ok bool, took time.Duration, out *sim.Effects) {
	const slack = 50 * time.Millisecond
	s := c.clients.node().run.survey
	read := c.suspects[0]
	c.suspects = c.suspects[1:]
	isLost := !ok || state == "" && c.first[read.op.(Command)].state != ""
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
