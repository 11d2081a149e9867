package raft_test

import (
	"slices"
	"testing"

	"schism/raft"
	"schism/sim"
)

// These tests are about the rule that nothing durable shows a commit before the term that brought it is durable.
// TestCommitFromACandidateBringsItsTerm has the case that needs no disk.

// powerLosses is the number of outcomes with which a test repeats its loss of power.
const powerLosses = 64

// losePower loses each write that is not durable with a chance of one half, and starts the node again.
func (s *solo) losePower(seed uint64) {
	sim.PowerCut(s.disk, sim.PowerLoss{Drop: 50 * sim.Percent}, sim.NewSeeded(seed))
	s.start()
	s.sync()
}

// nextTo returns the next heartbeat that the leader s sends to the node to.
func (s *solo) nextTo(to *solo) sim.Message {
	s.beat()
	sent := s.take()
	return sent[slices.IndexFunc(sent, func(l letter) bool { return l.to == to.ID() })].msg
}

// missedTerms returns the cluster of figure 8 in which S1 has committed entry 2 in the term 4. S2 has that entry, and
// is still in the term 2. late is a message of the term 3 from S5 to S2, which would replace the entry.
func missedTerms(t *testing.T) (g group, late sim.Message) {
	g = newGroup(t, 5, plain)
	s1, s2, s5 := g[0], g[1], g[4]
	s1.campaign()
	g.deliver(nil, 1, 2, 3, 4, 5)
	s1.powerCut()
	s1.campaign()
	g.deliver(isVote, 1, 2, 3, 4, 5)
	s1.beat()
	g.deliver(nil, 1, 2)
	s1.powerCut()

	s5.campaign()
	g.deliver(isVote, 3, 4, 5)
	late = s5.nextTo(s2)

	for range 2 {
		s1.campaign()
		g.deliver(nil, 1, 3, 4)
	}
	s1.wantCommit(3)
	s2.want(raft.Follower, 2, 1)
	return g, late
}

// wantTermWithCommit checks that S2 of missedTerms is in the term 4 if it knows that entry 2 is committed.
func (s *solo) wantTermWithCommit() {
	s.t.Helper()
	if s.CommitIndex() >= 2 && s.Term() != 4 {
		s.t.Fatalf("the node has committed %d, and is in term %d", s.CommitIndex(), s.Term())
	}
}

// One message gives S2 the term 4 and the commit. It takes a snapshot at once, and loses power after some syncs.
func TestSnapshotDoesNotOutlastItsTerm(t *testing.T) {
	for syncs := range 3 {
		kept := 0
		for seed := range uint64(powerLosses) {
			g, late := missedTerms(t)
			s1, s2 := g[0], g[1]
			s2.receive(1, s1.nextTo(s2))
			s2.apply()
			s2.snapshot(2, "state")
			for range syncs {
				s2.syncOnce()
			}

			s2.losePower(seed)
			s2.wantTermWithCommit()
			s2.receive(5, late)
			if s2.CommitIndex() == 2 {
				kept++
			}
		}
		if syncs == 2 && kept != powerLosses {
			t.Errorf("after two syncs, the snapshot survives only %d of %d losses of power", kept, powerLosses)
		}
	}
}

// The first message of the term 4 that S2 gets is a snapshot. If S2 kept only that, it would acknowledge entry 3 to S5,
// whose log ends at entry 2.
func TestReceivedSnapshotDoesNotOutlastItsTerm(t *testing.T) {
	for seed := range uint64(powerLosses) {
		g, late := missedTerms(t)
		s1, s2, s5 := g[0], g[1], g[4]
		s1.SnapshotTrailing = 0
		s1.apply()
		s1.snapshot(3, "state")
		s1.sync()
		chunk := s1.nextTo(s2)
		if _, ok := chunk.(*raft.InstallSnapshot); !ok {
			t.Fatalf("the leader sends %s", chunk.Kind())
		}

		s2.receive(1, chunk)
		s2.losePower(seed)
		s2.receive(5, late)
		s2.sync()
		for _, l := range s2.take() {
			s5.receive(2, l.msg)
		}

		s2.wantTermWithCommit()
		if match := s5.MatchIndex(s2.ID()); match > s5.LastIndex() {
			t.Fatalf("the deposed leader counts %d entries at S2, and has %d", match, s5.LastIndex())
		}
	}
}

func TestSavedCommitBringsItsTerm(t *testing.T) {
	g, late := missedTerms(t)
	s1, s2 := g[0], g[1]
	s2.receive(1, s1.nextTo(s2))
	s2.config.SavedCommit = &raft.Position{Term: 2, Index: 2}
	s2.config.SavedTerm = s2.Term()

	s2.powerCut()
	s2.wantCommit(2)
	s2.want(raft.Follower, 4, 0)
	s2.receive(5, late)
	s2.sync()
	s2.wantTerms(1, 2)

	s2.config.SavedCommit = nil // the log has the term by now
	s2.powerCut()
	s2.want(raft.Follower, 4, 0)
}

// A server that has lost its disk is a new one, whatever was saved elsewhere.
func TestSavedTermNeedsItsEntry(t *testing.T) {
	s := newSolo(t, 3, func(c *raft.Config) {
		c.SavedCommit = &raft.Position{Term: 2, Index: 2}
		c.SavedTerm = 4
	})
	s.wantCommit(0)
	s.want(raft.Follower, 0, 0)
}
