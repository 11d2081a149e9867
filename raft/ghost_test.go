package raft_test

import (
	"time"

	"schism/raft"
	"schism/raft/quorum"
	"schism/sim"
	"schism/sim/simtest"
)

// fewer is the bug n/2: one vote too few makes a quorum of an even number, and of an odd one less one.
func fewer(m quorum.Members) quorum.Joint {
	return quorum.Joint{Incoming: quorum.First(max(1, m.Len()-2))}
}

// breaker is a server that a test breaks: before is called ahead of each step, after behind it.
type breaker struct {
	*server
	before func(s *server)
	after  func(s *server, ev *sim.Event, out *sim.Effects)
}

func (b *breaker) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if b.before != nil {
		b.before(b.server)
	}
	b.server.Step(now, ev, out)
	if b.after != nil {
		b.after(b.server, &ev, out)
	}
}

// leadsLong reports whether s leads and has committed so much in its term that a bug has something to break.
func leadsLong(s *server) bool {
	return s.Role() == raft.Leader && s.CommitIndex() > 30 && s.CommitIndex() == s.LastIndex()
}

// forge sends AppendEntries in the name of a leader.
func forge(s *server, _ *sim.Event, out *sim.Effects) {
	if s.Role() == raft.Follower && s.CommitIndex() > 10 {
		out.Send(s.Leader(), &raft.AppendEntries{Term: s.Term(), Prev: s.Log().Last(), Commit: s.CommitIndex()})
	}
}

// haste makes votes and acknowledgements leave before they are durable.
func haste(kind string) func(sim.Message) bool {
	return func(m sim.Message) bool { return m.Kind() != kind }
}

// broken is a stormy cluster of five with a bug.
func broken(seed uint64, rules raft.Rules, b breaker, tune func(*raft.Config)) sim.Config {
	c := cluster(5, seed, func(c *raft.Config, s *server) {
		if c.Rules = &rules; tune != nil {
			tune(c)
		}
	})
	inner := c.NewServer
	c.NewServer = func(id sim.NodeID) sim.Machine {
		return &breaker{server: inner(id).(*server), before: b.before, after: b.after}
	}
	c.Peers.Max, c.Peers.Loss = 100*time.Millisecond, 3*sim.Percent
	c.Peers.Duplicate, c.Peers.DuplicateMax = 3*sim.Percent, 2*time.Second
	c.Disk.SyncMax = 50 * time.Millisecond
	c.Faults = simtest.Storm(5, seed+1000)
	c.Observers = []sim.Observer{raft.NewGhost()}
	return c
}
