//go:build expensive

package systemtest

import (
	"context"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// TestShrinkingEndsWhereNothingHelps shrinks a run that fails only with all of its operations.
func TestShrinkingEndsWhereNothingHelps(t *testing.T) {
	const all = 12
	s := scenarios.Hosting(scenarios.Scenario{Name: "test/all-needed", Servers: 1, Clients: 2}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return echo{} },
		Service: scenarios.ServiceOf[string, string]{
			Op:        func(func(int) int, string) string { return "call" },
			PerClient: all / 2, Probes: []string{},
			Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
				r := checker.Passed("all-needed", len(history))
				if len(history) == all {
					r.Verdict = checker.Invalid
				}
				return []checker.Report{r}
			},
		},
	})
	c, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: 40_000})
	if err != nil {
		t.Fatal(err)
	}
	if !small.Done || small.To.Ops != all || small.Runs > 20_000 {
		t.Errorf("done %v: %v", small.Done, small)
	}
	t.Log(small)
}
