//go:build expensive

package saved

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	"schism/sim"
)

// talkative is a server that logs a decision at each step.
type talkative struct{ *kvserver.Server }

func newTalkative(s *kvserver.Server) raftkv.RaftDecorator { return talkative{s} }

func (d talkative) Decorated() *kvserver.Server { return d.Server }

// Step implements sim.Machine.
func (d talkative) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	out.Decide("this version logs every step", "log a line")
	d.Server.Step(now, ev, out)
}

// drawMore returns y with a Setup that draws additional random numbers and settings.
func drawMore(y harness.System) harness.System {
	setup := y.Setup
	y.Setup = func(r *harness.Run) harness.System {
		parts := setup(r)
		for i := range 100 {
			r.Rand(sim.NodeID(i % 7))
			harness.Pick(r, fmt.Sprint("more-", i), 1, 2, 3)
		}
		return parts
	}
	return y
}

// later returns the scenario as it is after its servers were changed.
func later(s *harness.Scenario, setup func(*raftkv.RaftSetup)) *harness.Scenario {
	c := *s
	c.System = variant.SystemWith(s, setup)
	return &c
}

// TestCasesLastThroughChangesOfTheCode replays a saved case after changes of the code that do not affect the run. The
// run must be the same.
func TestCasesLastThroughChangesOfTheCode(t *testing.T) {
	s := scenarios.Must("raft/kv/swarm")
	kept, err := harness.CaseOf(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	greedy := *s
	greedy.System = drawMore(s.System)
	text := string(kept.Text())
	head, rest, _ := strings.Cut(text, "-- workload --")
	lines := strings.SplitAfter(strings.TrimSpace(head), "\n")
	at := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "seed ") })
	last := len(lines) - 1
	lines[last] += "\n"
	slices.SortStableFunc(lines[at:], func(a, b string) int { return strings.Compare(b[:4], a[:4]) })
	for what, c := range map[string]struct {
		text     string
		scenario *harness.Scenario
	}{
		"one more line in the log": {text, later(s, func(r *raftkv.RaftSetup) {
			r.Decorate = newTalkative
		})},
		"more draws elsewhere":    {text, &greedy},
		"fields in another order": {strings.Join(lines, "") + "-- workload --" + rest, s},
	} {
		read, err := harness.ParseCase([]byte(c.text),
			func(string) (*harness.Scenario, error) { return c.scenario, nil })
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		r, err := read.Run(harness.Options{})
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if drift := read.Drift(r); len(drift) > 0 {
			t.Errorf("%s: %v", what, drift)
		}
	}
}

// TestCasesAreStaleAfterAChangeOfBehaviour replays a saved case after the interval of heartbeats was changed. The
// case must be stale, and the differences must be listed.
func TestCasesAreStaleAfterAChangeOfBehaviour(t *testing.T) {
	s := scenarios.Must("raft/kv/swarm")
	kept, err := harness.CaseOf(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	kept.Scenario = later(s, func(r *raftkv.RaftSetup) {
		r.Tune = func(c *kvserver.Config) { c.Raft.Heartbeat = 110 * time.Millisecond }
	})
	r, err := kept.Run(harness.Options{})
	if err != nil {
		t.Fatal(err)
	}
	drift := strings.Join(kept.Drift(r), "\n")
	for _, want := range []string{"its digest is ", "the first difference is between events 1 and 1024",
		" choices of latency, not "} {
		if !strings.Contains(drift, want) {
			t.Errorf("it does not say %q:\n%s", want, drift)
		}
	}
}
