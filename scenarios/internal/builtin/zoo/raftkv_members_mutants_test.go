package zoo

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/variant"
	"schism/sim"
)

// proposing returns a faulty rule for proposals of membership changes: the leader decides after tamper has falsified
// its information.
func proposing(tamper func(p *raft.ConfigProposal)) raft.Rules {
	right := raft.DefaultRules().RefusesConfig
	return raft.Rules{RefusesConfig: func(p *raft.ConfigProposal) raft.Refusal {
		q := *p
		tamper(&q)
		return right(&q)
	}}
}

// inOneStep is the membership after a change of any number of voters without a joint membership.
func inOneStep(m raft.Membership, c raft.Change) (raft.Membership, error) {
	if c.Transition != raft.Joint && c.Transition != raft.JointAuto {
		return m.Next(c)
	}
	joint, err := m.Next(c)
	if err != nil {
		return joint, err
	}
	return joint.Next(raft.Change{Transition: raft.Leave})
}

// oneHalf returns m without its outgoing half.
func oneHalf(m, _ raft.Membership) raft.Membership {
	return raft.Membership{Voters: quorum.Joint{Incoming: m.Voters.Incoming}, Learners: m.Learners}
}

// memberMutants are bugs of changes of the membership, of learners, and of transfers of leadership.
var memberMutants = []raftMutant{
	{"M01", "a leader changes the membership before it has committed an entry in its term",
		inRaft(proposing(func(p *raft.ConfigProposal) { p.Committed = p.Term })),
		"etcd/member-add", 4, []string{raft.ConfigSafety}},
	{"M02", "several changes of the membership are under way at once",
		inRaft(proposing(func(p *raft.ConfigProposal) { p.Pending = false })),
		"etcd/member-replace", 2, []string{raft.ConfigSafety}},
	{"M03", "a server is replaced in one step, without joint consensus", inRaft(raft.Rules{Next: inOneStep}),
		"etcd/joint-change", 1, []string{raft.ConfigSafety}},
	{"M04", "a membership change stays in force after its log entry is truncated", inRaft(raft.Rules{
		ConfigKept: func(_, _ raft.Index) bool { return true },
	}), "etcd/member-remove", 1, []string{raft.ConfigSafety}},
	{"M05", "a server ignores a snapshot's membership", inRaft(raft.Rules{
		ConfigRestored: func(_, have raft.Membership) raft.Membership { return have },
	}), "etcd/member-add", 1, []string{raft.ConfigSafety}},
	{"M06", "a server that restarts during joint consensus forgets the old voters",
		inRaft(raft.Rules{ConfigRestored: oneHalf}),
		"etcd/joint-change", 1, []string{raft.ConfigSafety}},
	{"M07", "a new leader never ends the joint consensus that its predecessor began", inRaft(raft.Rules{
		LeavesJoint: func(own bool) bool { return own },
	}), "etcd/joint-change", 3, []string{"liveness-converge"}},
	{"M10", "a removed leader goes on leading", inRaft(raft.Rules{
		Retires: func(bool) bool { return false },
	}), "etcd/leader-removal", 1, []string{raft.ConfigSafety}},
	{"C04", "during joint consensus, the new voters commit without the old ones", inRaft(raft.Rules{
		Committed: func(j quorum.Joint, acked []raft.Index) raft.Index {
			return quorum.CommittedIndex(quorum.Joint{Incoming: j.Incoming}, acked)
		},
	}), "etcd/joint-change", 3, []string{raft.CommitQuorum}},
	{"E13", "learners count towards the quorum", inRaft(raft.Rules{
		Counts: func(m *raft.Membership) quorum.Joint {
			return quorum.Joint{Incoming: m.Voters.Incoming | m.Learners, Outgoing: m.Voters.Outgoing}
		},
	}), "etcd/member-promote", 1, []string{raft.CommitQuorum}},
	{"E14", "learners and non-members start elections", inRaft(raft.Rules{
		MayCampaign: func(_, unapplied bool) bool { return !unapplied },
	}), "etcd/member-demote", 3, []string{raft.ConfigSafety, raft.LeaderSublog}},
	{"E15", "a new voter blocks elections by refusing to vote until it learns of its promotion", inRaft(raft.Rules{
		MayVote: func(voter bool) bool { return voter },
	}), "etcd/leader-removal", 40, []string{"service-leader"}},
	{"E23", "a server campaigns before it has applied a committed change of the membership", inRaft(raft.Rules{
		MayCampaign: func(voter, _ bool) bool { return voter },
	}), "etcd/late-apply", 13, []string{raft.ConfigSafety}},
	{"", "a restarted server overlooks a committed membership change in its log",
		inRaft(raft.Rules{
			CommitAtStart: func(commit, _ raft.Index) raft.Index { return commit },
		}), "etcd/member-replace", 11, []string{raft.ConfigSafety, raft.LeaderCompleteness, raft.StateMachineSafety}},
	{"E24", "a leadership transfer hangs for ever if its message is lost", inRaft(raft.Rules{
		TransferOver:    func(_, _ time.Duration) bool { return false },
		TransferRepeats: func() bool { return false },
	}), "etcd/leader-removal", 2, []string{raft.Upkeep}},
	{"", "servers report a membership that is not committed", inServers(kvserver.Rules{
		Tells: func(_, inForce raft.Membership) raft.Membership { return inForce },
	}), "etcd/member-add", 7, []string{kvspec.Members}},
	{"M11", "new servers with reused IDs elect their own leader instead of joining the cluster", around(newFounding),
		"etcd/member-renewed", 27, []string{raft.LeaderCompleteness}},
}

// withoutInvariants removes the invariants of Raft from y, so that other checks have to find the bug.
func withoutInvariants(y *harness.System) {
	watch := y.Observers()
	y.Observers = func() []sim.Observer {
		return slices.DeleteFunc(slices.Clone(watch), func(w sim.Observer) bool { _, is := w.(*raft.Ghost); return is })
	}
}

// TestSplitBrainIsSeenWhileTheMembershipChanges finds bugs of membership by the split-brain checks. The invariants of
// Raft are left out, because they would end the run long before.
func TestSplitBrainIsSeenWhileTheMembershipChanges(t *testing.T) {
	for _, found := range []struct {
		id, scenario string
		seed         uint64 // if it is 0, the test fails and prints the seed that is needed
		by           string
	}{
		{"M02", "etcd/member-replace", 832, "lost-ack"},
		{"M02", "etcd/member-replace", 461, "one-leader-per-reign"},
		{"M03", "etcd/member-replace", 1, "commit-without-quorum"},
		{"M04", "etcd/member-replace", 860, "lost-ack"},
		{"M05", "etcd/member-add", 1246, "minority-ack"},
		{"M06", "etcd/joint-change", 99, "commit-without-quorum"},
		{"C04", "etcd/member-replace", 426, "lost-ack"},
		{"E13", "etcd/leader-removal", 252, "minority-ack"},
	} {
		t.Run(found.id+" "+found.by, func(t *testing.T) {
			i := slices.IndexFunc(memberMutants, func(m raftMutant) bool { return m.id == found.id })
			bug := memberMutants[i]
			bug.scenario = found.scenario
			s := bug.mutated()
			s.System = variant.Rewired(s.System, withoutInvariants)
			runner := harness.NewRunner(s)
			for seed := uint64(1); found.seed == 0 && seed <= searched; seed++ { // search for the seed
				if r := runner.Run(seed, harness.Options{}); len(r.Violations) > 0 && r.Violations[0].ID == found.by {
					t.Fatalf("%s seed %d: %v", found.scenario, seed, r.Violations)
				}
			}
			r := runner.Run(found.seed, harness.Options{})
			if r.Verdict != checker.Invalid || r.Violations[0].ID != found.by {
				t.Errorf("%s seed %d: %s %v, want %s", found.scenario, found.seed, r.Verdict, r.Violations, found.by)
			}
		})
	}
}
