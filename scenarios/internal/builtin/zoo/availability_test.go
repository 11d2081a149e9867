package zoo

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	"schism/sim"
)

// obliging is a leader that grants pre-votes.
type obliging struct{ *kvserver.Server }

func newObliging(s *kvserver.Server) raftkv.RaftDecorator { return obliging{s} }

func (d obliging) Decorated() *kvserver.Server { return d.Server }

func (d obliging) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*raft.RequestVote); ok && m.PreVote && d.Raft().Role() == raft.Leader &&
		m.Term > d.Raft().Term() && m.Last.Index >= d.Raft().LastIndex() {
		out.Send(ev.From, &raft.RequestVoteResponse{Term: m.Term, PreVote: true, Granted: true})
		return
	}
	d.Server.Step(now, ev, out)
}

// deferential is a follower without CheckQuorum that postpones its campaign whenever it is asked for a vote.
type deferential struct{ *kvserver.Server }

func newDeferential(s *kvserver.Server) raftkv.RaftDecorator { return deferential{s} }

func (d deferential) Decorated() *kvserver.Server { return d.Server }

func (d deferential) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	const electionTimer = 0
	d.Server.Step(now, ev, out)
	if _, ok := ev.Msg.(*raft.RequestVote); ok && !d.Raft().CheckQuorum && d.Raft().Role() == raft.Follower {
		out.SetTimer(electionTimer, 2*d.Raft().ElectionMax, 3*d.Raft().ElectionMax)
	}
}

// withBaseline returns the strict mutants of a table, with the baseline that hunts use.
func withBaseline[Setup any](mutants []mutant[Setup]) (all []failingMutant) {
	for _, m := range mutants {
		plant, setup := m.plant, new(Setup)
		if plant(setup); *strictField(setup) && strings.HasPrefix(m.finds[0], "service-") {
			m.plant = func(s *Setup) { plant(s); *strictField(s) = false }
			all = append(all, failingMutant{bug: m.bug, scenario: m.mutated(), finds: m.finds})
		}
	}
	return all
}

// TestRerunsDoNotDependOnHowARunIsMade: a seed, its case and another chooser with the same answers have one result,
// whatever observes them.
func TestRerunsDoNotDependOnHowARunIsMade(t *testing.T) {
	stuck := 0
	for _, m := range serviceMutants {
		s := m.mutated()
		want := s.Run(m.seed, harness.Options{})
		if want.Violation == nil || !strings.Contains(want.Violation.Detail, "stuck") {
			continue
		}
		stuck++
		c := harness.DrawCase(s, m.seed, sim.NewSeeded(m.seed))
		ofCase, err := c.Run(harness.Options{Story: true})
		if err != nil {
			t.Fatal(err)
		}
		for how, got := range map[string]*harness.Report{
			"case":     ofCase,
			"observed": s.Run(m.seed, harness.Options{Story: true, Coverage: true, NoDigest: true}),
			"chooser":  c.Runner().RunWith(sim.NewRecorder(sim.NewSeeded(m.seed)), c.Schedule, harness.Options{}),
		} {
			diff := cmp.Diff(want.Violations, got.Violations) + cmp.Diff(want.Obligations, got.Obligations)
			if diff != "" {
				t.Errorf("%s, %s: %s", m.bug, how, diff)
			}
		}
	}
	if stuck < 3 {
		t.Errorf("%d bugs are stuck, want a leader, an answer and convergence", stuck)
	}
}

// TestStuckFollowersAreFoundAfterTheHealToo keeps the checks after the heal tested: a system without an Availability
// has no others.
func TestStuckFollowersAreFoundAfterTheHealToo(t *testing.T) {
	tested := 0
	for _, m := range failingMutants() {
		if len(m.finds) != 2 || m.finds[0] != "service-lag" {
			continue
		}
		tested++
		m.scenario.System = variant.Rewired(m.scenario.System, func(y *harness.System) {
			y.Availability = checker.Availability{}
		})
		if r := m.scenario.Run(m.seed, harness.Options{}); r.ID() != m.finds[1] {
			t.Errorf("%s: %s, want %s", m.name(), r.ID(), m.finds[1])
		}
	}
	if tested == 0 {
		t.Error("no bug is found in both ways")
	}
}
