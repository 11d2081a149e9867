package raft_test

import (
	"errors"
	"testing"
	"time"

	"schism/raft"
	"schism/raft/quorum"
	"schism/sim"
	"schism/sim/simtest"
)

// asked returns a RefusesConfig that judges proposals after tamper has changed them.
func asked(tamper func(p *raft.ConfigProposal)) func(p *raft.ConfigProposal) raft.Refusal {
	right := raft.DefaultRules().RefusesConfig
	return func(p *raft.ConfigProposal) raft.Refusal {
		q := *p
		tamper(&q)
		return right(&q)
	}
}

// atOnce is the bug that changes any number of voters without a joint membership.
func atOnce(m raft.Membership, c raft.Change) (raft.Membership, error) {
	next, err := m.Next(c)
	if !errors.Is(err, raft.ErrJoint) && c.Transition != raft.Leave {
		c.Transition = raft.Joint
		if joint, err := m.Next(c); err == nil {
			return joint.Next(raft.Change{Transition: raft.Leave})
		}
	}
	return next, err
}

// withoutOutgoing is m without its outgoing half.
func withoutOutgoing(m raft.Membership) raft.Membership {
	return raft.Membership{Voters: quorum.Joint{Incoming: m.Voters.Incoming}, Learners: m.Learners}
}

// membershipBugs are bugs of changes of the membership, with what they violate.
func membershipBugs() []membershipBug {
	noTerm := asked(func(p *raft.ConfigProposal) { p.Committed = p.Term })
	several := asked(func(p *raft.ConfigProposal) { p.Pending = false })
	return []membershipBug{
		{"changes before a commit in the term (M01)", raft.ConfigSafety, raft.AtAppend,
			raft.Rules{RefusesConfig: noTerm}},
		{"several changes at a time (M02)", raft.ConfigSafety, raft.AtAppend, raft.Rules{RefusesConfig: several}},
		{"several changes at a time (M02)", raft.ConfigSafety, raft.AtApply, raft.Rules{RefusesConfig: several}},
		{"any change at once (M03)", raft.ConfigSafety, raft.AtAppend, raft.Rules{Next: atOnce}},
		{"any change at once (M03)", raft.ConfigSafety, raft.AtApply, raft.Rules{Next: atOnce}},
		{"a change stays in force when its entry is removed (M04)", raft.ConfigSafety, raft.AtAppend,
			raft.Rules{ConfigKept: func(raft.Index, raft.Index) bool { return true }}},
		{"a server ignores a snapshot's membership (M05)", raft.ConfigSafety, raft.AtAppend,
			raft.Rules{ConfigRestored: func(_, have raft.Membership) raft.Membership { return have }}},
		{"a server ignores a snapshot's membership (M05)", raft.ConfigSafety, raft.AtApply,
			raft.Rules{ConfigRestored: func(_, have raft.Membership) raft.Membership { return have }}},
		{"snapshots have no joint memberships (M06)", raft.ConfigSafety, raft.AtApply,
			raft.Rules{ConfigRestored: func(m, _ raft.Membership) raft.Membership { return withoutOutgoing(m) }}},
		{"a removed leader goes on (M10)", raft.ConfigSafety, raft.AtAppend,
			raft.Rules{Retires: func(bool) bool { return false }}},
		{"a removed leader goes on (M10)", raft.ConfigSafety, raft.AtApply,
			raft.Rules{Retires: func(bool) bool { return false }}},
		{"the incoming half commits (C04)", raft.CommitQuorum, raft.AtAppend, raft.Rules{
			Committed: func(j quorum.Joint, acked []raft.Index) raft.Index {
				return quorum.CommittedIndex(quorum.Joint{Incoming: j.Incoming}, acked)
			}}},
		{"the outgoing half commits", raft.CommitQuorum, raft.AtApply, raft.Rules{
			Committed: func(j quorum.Joint, acked []raft.Index) raft.Index {
				if j.Outgoing != 0 {
					j.Incoming = j.Outgoing
				}
				return quorum.CommittedIndex(quorum.Joint{Incoming: j.Incoming}, acked)
			}}},
		{"learners count towards the quorum (E13)", raft.CommitQuorum, raft.AtApply, raft.Rules{
			Counts: func(m *raft.Membership) quorum.Joint {
				return quorum.Joint{Incoming: m.Voters.Incoming | m.Learners, Outgoing: m.Voters.Outgoing}
			}}},
		{"learners campaign (E14)", raft.ConfigSafety, raft.AtAppend,
			raft.Rules{MayCampaign: func(_, unapplied bool) bool { return !unapplied }}},
		// At apply a learner steps down in the step in which it is elected, and has written its first entry.
		{"learners campaign (E14)", raft.LeaderSublog, raft.AtApply,
			raft.Rules{MayCampaign: func(_, unapplied bool) bool { return !unapplied }}},
	}
}

// membershipBug is a bug that shows by the violation want where changes take effect at.
type membershipBug struct {
	name  string
	want  string
	at    raft.ConfigTime
	rules raft.Rules
}

// wantFound runs worlds until one has the violation want.
func wantFound(t *testing.T, want string, world func(seed uint64) sim.Config) {
	t.Helper()
	counts := map[string]int{}
	for seed := range uint64(400) {
		r := sim.Run(world(seed))
		if r.Violation == nil {
			continue
		}
		if counts[r.Violation.ID]++; r.Violation.ID == want {
			t.Logf("seed %d: %v", seed, r.Violation)
			return
		}
	}
	t.Errorf("no seed shows %s; found: %v", want, counts)
}

func TestMembershipChangesBreakInvariants(t *testing.T) {
	for _, bug := range membershipBugs() {
		t.Run(bug.name, func(t *testing.T) {
			wantFound(t, bug.want, func(seed uint64) sim.Config { return changing(seed, bug.at, &bug.rules) })
		})
	}
}

// A new leader that leaves no joint membership but its own leaves the cluster in it (M07).
func TestJointMembershipThatNobodyLeavesStays(t *testing.T) {
	rules := &raft.Rules{LeavesJoint: func(own bool) bool { return own }}
	for seed := range uint64(400) {
		w := sim.NewWorld(changing(seed, raft.AtApply, rules))
		w.Run()
		if leader := leaderOf(w.View()); leader != nil {
			if m, _ := leader.Membership(); m.AutoLeave {
				t.Logf("seed %d: %v leads in %v", seed, leader.ID(), m)
				return
			}
		}
	}
	t.Error("every joint membership is left")
}

func TestCommitWithoutItsTermBreaksTheTermRule(t *testing.T) {
	world := func(seed uint64, rules *raft.Rules) sim.Config {
		c := changing(seed, raft.AtApply, rules)
		ghost := raft.NewGhost()
		c.Observers = []sim.Observer{ghost, raft.NewConformance(ghost)}
		return c
	}
	var last uint64
	wantFound(t, "raft-term-rule", func(seed uint64) sim.Config {
		last = seed
		return world(seed, &raft.Rules{CommitNeedsTerm: func(_, _ raft.Term) bool { return false }})
	})

	if r := sim.Run(world(last, nil)); r.Violation != nil {
		t.Errorf("with the seed %d, correct servers fail too: %v", last, r.Violation)
	}
}

// remover is a server that removes n4 after 2.5 s, if it leads.
type remover struct {
	*server
	hasRemoved bool
}

func (s *remover) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.server.Step(now, ev, out)
	isDue := ev.Kind == sim.Timeout && ev.Timer == proposeTimer && now > sim.Time(2500*time.Millisecond)
	if isDue && !s.hasRemoved && s.Role() == raft.Leader {
		_, _, why := s.ProposeConfig(raft.Change{Removed: 0b1000}, nil, out)
		s.hasRemoved = why == raft.Accepted
	}
}

// With these seeds, the leader commits by its smaller quorum in the step in which it disregards the removed server.
func TestCommitOfALeaderNeedsNoTermOfACandidate(t *testing.T) {
	for _, seed := range []uint64{171, 591} {
		c := cluster(4, seed, func(c *raft.Config, s *server) {
			c.ApplyConfigAt = raft.AtApply
			c.PreVote = false
			s.every = 5 * time.Millisecond
		})
		correct := c.NewServer
		c.NewServer = func(id sim.NodeID) sim.Machine { return &remover{server: correct(id).(*server)} }
		c.Limit = sim.Time(2600 * time.Millisecond)
		c.Faults = append(c.Faults, simtest.At(time.Second, "deafen n4", func(f sim.Faults) {
			for _, id := range voters(3) {
				f.Cut(id, sim.Server(4))
			}
		}))
		ghost := raft.NewGhost()
		c.Observers = []sim.Observer{ghost, raft.NewConformance(ghost)}

		if r := sim.Run(c); r.Violation != nil {
			t.Errorf("seed %d: %v", seed, r.Violation)
		}
	}
}
