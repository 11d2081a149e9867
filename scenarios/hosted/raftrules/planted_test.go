package raftrules

import (
	"slices"
	"testing"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	rules "schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// bug is a mistake in the built-in Raft: wrong decisions, or a wrong step.
type bug struct {
	scenario  string
	decisions raft.Rules
	step      func(s *kvserver.Server, now sim.Time, ev sim.Event, out *sim.Effects)
}

var (
	votesTwice    = raft.Rules{VoteFree: func(_, _ sim.NodeID) bool { return true }}
	anyLogWins    = raft.Rules{UpToDate: func(_, _ raft.Position) bool { return true }}
	anyParentFits = raft.Rules{PrevMatches: func(_ raft.Term, ok bool, _ raft.Term) bool { return ok }}
)

var bugs = map[string]bug{
	rules.OneVote:   {scenario: "raft/kv/bad-elections", decisions: votesTwice},
	rules.OneLeader: {scenario: "raft/kv/bad-elections", decisions: votesTwice},
	rules.Elected: {scenario: "etcd/figure-8", decisions: raft.Rules{
		VoteCounts: func(role raft.Role, preVote bool) bool {
			return role == raft.Candidate || role == raft.PreCandidate && preVote
		},
	}},
	rules.OlderTerm:    {scenario: "etcd/late-messages", step: obeyAnyLeader},
	rules.VoteUpToDate: {scenario: "etcd/figure-8", decisions: anyLogWins},
	rules.KeepsEntries: {scenario: "etcd/rolling-crash", decisions: raft.Rules{
		WaitsForDisk: func(sim.Message) bool { return false },
	}},
	rules.PreviousEntry:     {scenario: "etcd/figure-8", decisions: anyParentFits},
	rules.LogMatching:       {scenario: "etcd/figure-8", decisions: anyParentFits},
	rules.LeaderAppendsOnly: {scenario: "etcd/figure-8", step: restampEntries},
	rules.CommitMajority: {scenario: "raft/kv/split-2-3", decisions: raft.Rules{
		Committed: func(_ quorum.Joint, acked []raft.Index) raft.Index { return slices.Max(acked) },
	}},
	rules.CommitOwnTerm: {scenario: "raft/kv/dense", decisions: raft.Rules{
		CommitAllowed: func(_, _ raft.Term) bool { return true },
	}},
	rules.CommittedStays: {scenario: "etcd/figure-8", decisions: anyLogWins},
}

// obeyAnyLeader treats the append of an older term like one of the current term.
func obeyAnyLeader(s *kvserver.Server, now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, isAppend := ev.Msg.(*raft.AppendEntries); isAppend {
		current := *m
		current.Term = max(m.Term, s.Raft().Term())
		ev.Msg = &current
	}
	s.Step(now, ev, out)
}

// restampEntries sends the entries of older terms with the leader's own term.
func restampEntries(s *kvserver.Server, now sim.Time, ev sim.Event, out *sim.Effects) {
	s.Step(now, ev, out)
	for _, effect := range out.List() {
		if m, isAppend := effect.Msg.(*raft.AppendEntries); isAppend {
			m.Entries = slices.Clone(m.Entries)
			for i := range m.Entries {
				m.Entries[i].Term = m.Term
			}
		}
	}
}

// faultyServer is a server with the step of a bug.
type faultyServer struct {
	*kvserver.Server
	bug bug
}

func (s faultyServer) Decorated() *kvserver.Server { return s.Server }

func (s faultyServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.bug.step(s.Server, now, ev, out)
}

func (b bug) plant(setup *raftkv.RaftSetup) {
	setup.Mutate = func(c *kvserver.Config) { c.Raft.Rules = &b.decisions }
	if b.step != nil {
		setup.Decorate = func(s *kvserver.Server) raftkv.RaftDecorator { return faultyServer{s, b} }
	}
}

func TestEachRuleCatchesAPlantedBug(t *testing.T) {
	const seeds = 100
	for _, rule := range rules.Rules {
		t.Run(rule.ID, func(t *testing.T) {
			healthy := scenarios.Must(bugs[rule.ID].scenario)
			faulty := *healthy
			faulty.System = variant.SystemWith(healthy, bugs[rule.ID].plant)
			var f feed
			options := harness.Options{Watch: &f, Outside: true, Budget: harness.QuickBudget}
			runner := f.watch(&faulty)
			for seed := uint64(1); seed <= seeds; seed++ {
				violations := runner.Run(seed, options).Violations
				if !slices.ContainsFunc(violations, func(v *sim.Violation) bool { return v.ID == rule.ID }) {
					continue
				}
				t.Log("found by seed", seed)
				if r := f.watch(healthy).Run(seed, options); len(r.Violations) > 0 {
					t.Errorf("without the bug: %v", r.Violations)
				}
				return
			}
			t.Errorf("%d seeds have not broken the rule", seeds)
		})
	}
}
