package paxos

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/examples/internal/planted"
	"schism/sim"
)

// opaque hides everything about a server, even whether it leads.
type opaque struct{ sim.Machine }

// withoutViews returns the system with the bug b, in which only the answers to clients can be checked.
func (b bug) withoutViews() scenarios.System {
	y := b.system()
	return scenarios.System{Service: y.Service, Sizes: []int{3},
		Replies: func(_, _ any) (checker.Reply, bool) { return checker.Reply{}, false },
		Server:  func(id sim.NodeID, all []sim.NodeID) sim.Machine { return opaque{y.Server(id, all)} }}
}

// losesPromises restores only the ballots of accepted proposals.
var losesPromises = afterStart(func(s *server) {
	s.promised = 0
	for _, p := range after(0, s.accepted) {
		s.promised = max(s.promised, p.ballot)
	}
})

func TestSituationsFindBugsWithoutViews(t *testing.T) {
	for name, c := range map[string]plantedBug{
		"a lost promise": {bug: losesPromises, scenario: "late-votes"},
		"a promise for an old ballot": {scenario: "late-votes",
			bug: before(promise, func(s *server, m *message) { m.ballot = max(m.ballot, s.promised) })},
		"a vote before the sync": {bug: sendsBeforeSync, scenario: "blackout"},
		"the first value in place of the latest": {scenario: "new-leaders",
			bug: before(promise, func(s *server, m *message) {
				m.proposals = slices.DeleteFunc(slices.Clone(m.proposals),
					func(p proposal) bool { return s.reported[p.slot].ballot != 0 })
			})},
		"a hole in the log": {bug: skipsHoles, scenario: "far-behind"},
	} {
		t.Run(name, func(t *testing.T) {
			r := planted.Find(t, c.bug.withoutViews(), c.scenario, checker.Linearizability)
			t.Log("seed", r.Seed)
		})
	}
}

func TestServerMayRefuseToStartOnDamagedFiles(t *testing.T) {
	s, refusals := scenarios.DamagedFiles("paxos", system()), 0
	for seed := uint64(1); seed <= 5; seed++ {
		r := s.Run(seed, scenarios.Options{Story: true, Watch: exits{&refusals}})
		// Damage to the last record looks like a torn write, and so can lose a vote.
		if r.Verdict != checker.Valid && r.ID() != "vote-lost" && r.ID() != "promise-broken" {
			t.Error(r.Story())
		}
	}
	if refusals == 0 {
		t.Error("no server has refused to start")
	}
}

func TestDamageToNoFileHasNoVerdict(t *testing.T) {
	for _, tt := range []struct {
		file      string
		isVacuous bool
	}{{"*", false}, {"misspelled-*", true}} {
		t.Run(tt.file, func(t *testing.T) {
			table := scenarios.Table{scenarios.DamagedFiles("paxos", system(), tt.file)}
			r := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}})
			if got := r.Tallies[0].Vacuous(); got != tt.isVacuous {
				t.Errorf("vacuous: %v, with the verdict %v", got, r.Verdict())
			}
		})
	}
}

// exits counts the servers that end by themselves.
type exits struct{ count *int }

func (e exits) Observe(_ sim.View, s *sim.StepInfo) error {
	if slices.ContainsFunc(s.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectExit }) {
		*e.count++
	}
	return nil
}
