package zoo

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/failure/shrink"
	"schism/sim"
)

var flagExplain = flag.Bool("schism.explain", false, "print the reports that need the guesses in -schism.without")

// stepsWithout returns the report of c, without the named guesses.
func stepsWithout(t *testing.T, c *harness.Case, guesses ...string) string {
	t.Helper()
	r, slice, err := explain.Without(c, guesses...)
	if err != nil {
		t.Fatal(err)
	}
	return r.Opening(slice) + slice.String()
}

func TestReportsOfMutantsWithoutGuesses(t *testing.T) {
	if !*flagExplain {
		t.Skip("ask for it by -schism.explain")
	}
	guesses := strings.Fields(*flagWithout)
	isUnknown := func(name string) bool { return !slices.Contains(explain.Guesses(), name) }
	if len(guesses) == 0 || slices.ContainsFunc(guesses, isUnknown) {
		t.Fatalf("name some of these guesses: %s", strings.Join(explain.Guesses(), " "))
	}

	changed := 0
	for _, m := range failingMutants() {
		c, err := harness.CaseOf(m.scenario, m.seed)
		if err != nil {
			t.Fatal(err)
		}
		small, err := shrink.Shrink(t.Context(), c, shrink.ShrinkOptions{Runs: 300, Events: 400_000})
		if err != nil {
			t.Fatal(err)
		}
		if with, without := stepsWithout(t, small.Case), stepsWithout(t, small.Case, guesses...); with != without {
			fmt.Printf("=== %s\n%s--- without\n%s", m.bug, with, without)
			changed++
		}
	}
	fmt.Printf("%d reports of mutants have changed\n", changed)
}

// grudging is a leader that refuses each write after its first term.
type grudging struct{ *kvserver.Server }

func (d grudging) Decorated() *kvserver.Server { return d.Server }

func (d grudging) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	m, isRequest := ev.Msg.(*kvapi.Request)
	if !isRequest || m.Op.Kind != kvapi.Put || d.Raft().Role() != raft.Leader || d.Raft().Term() == 1 {
		d.Server.Step(now, ev, out)
		return
	}
	refusal := &kvapi.Response{Session: m.Session, Seq: m.Seq, Attempt: m.Attempt, Op: m.Op.Kind}
	refusal.Out.Code = kvapi.ErrNotLeader
	out.Send(ev.From, refusal)
}

func TestRefusalIsShownWithTheLastAcceptedWriteAndTheRolesSince(t *testing.T) {
	m := raftMutant{scenario: "raft/kv/calm", plant: func(s *raftkv.RaftSetup) {
		s.Decorate = func(s *kvserver.Server) raftkv.RaftDecorator { return grudging{s} }
	}}
	s := m.mutated().WithServers(1).WithFaults("1s call put x 1; 2s crash n1 for 1s; 5s call put x 2")
	c, err := harness.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}

	const last = "this is the last write that n1 accepts"
	report := strings.Join(strings.Fields(stepsWithout(t, c)), " ")
	if !strings.Contains(report, last) || !strings.Contains(report, "n1 leads term 2") {
		t.Errorf("got\n%s", stepsWithout(t, c))
	}
	if without := stepsWithout(t, c, "refusal"); strings.Contains(without, "accepts") {
		t.Errorf("the guess was not left out:\n%s", without)
	}
}
