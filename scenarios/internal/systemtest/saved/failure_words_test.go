//go:build expensive

package saved

import (
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
	"schism/sim"
)

func TestNothingIsSaidTwiceOfOneEvent(t *testing.T) {
	for _, name := range []string{"raft/kv/crash-storm", "zab/zk/crash-storm"} {
		r := harness.NewRunner(scenarios.Must(name))
		trail := explain.TrailOf(r)
		trail.Words.Marks = nil // the explanation then has all marks
		report := r.Run(5, harness.Options{Trace: trail})
		restarts := slices.ContainsFunc(report.Applied, func(f sim.AppliedFault) bool {
			return strings.HasPrefix(f.What.String(), "restart ")
		})
		if !restarts {
			t.Errorf("%s: no server starts again", name)
		}
		for i := range trail.Events {
			h := &trail.Events[i]
			said := slices.Clone(h.Said)
			slices.Sort(said)
			if len(slices.Compact(said)) < len(h.Said) {
				t.Fatalf("%s: of %s is said %q", name, h.Node, h.Said)
			}
			if slices.Contains(h.Said, "starts again") && trail.Restarts(h) {
				t.Fatalf("%s: the fault says that %s starts", name, h.Node)
			}
		}
	}
}

func TestExplanationTakesNoWrongPasswordForAnExpiry(t *testing.T) {
	r := harness.NewRunner(scenarios.Must("zab/zk/crowd"))
	for seed := range uint64(30) {
		trail := explain.TrailOf(r)
		r.Run(seed, harness.Options{Trace: trail})
		for i := range trail.Events {
			e := &trail.Events[i]
			if e.Node.IsClient() && strings.Contains(strings.Join(e.Said, "; "), "wrong password") {
				return
			}
		}
	}
	t.Error("no client has learned of a wrong password")
}
