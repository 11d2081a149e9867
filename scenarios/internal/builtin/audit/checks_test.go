//go:build expensive

package audit

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
)

// checksOf returns the checks that are special to the scenario s.
func checksOf(s *harness.Scenario) []func([]sim.Op) checker.Report {
	r := harness.NewRun(s, 1)
	s.System.Setup(r)
	switch k := r.Reuse.(type) {
	case *raftkv.RaftKV:
		return k.Setup.Checks
	case *zabzk.ZabZK:
		return k.Setup.Checks
	}
	return nil
}

// TestChecksHaveSomethingToExamine: in five runs of a scenario, each of its checks finds operations that it can
// judge.
func TestChecksHaveSomethingToExamine(t *testing.T) {
	const runs = 5
	for _, s := range scenarios.All {
		if s.Mutant() {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			runner := harness.NewRunner(s)
			checks, seen := checksOf(s), map[string]bool{}
			examined := make([]int, len(checks))
			for seed := uint64(1); seed <= runs; seed++ {
				r := runner.Run(seed, harness.Options{NoDigest: true})
				for i, check := range checks {
					examined[i] += check(r.History).Effort.Operations
				}
				for _, j := range r.Judgements {
					if seen[j.Name] = true; j.Effort.Operations == 0 {
						t.Errorf("seed %d: %s has examined nothing", seed, j.Name)
					}
				}
			}
			if i := slices.Index(examined, 0); i >= 0 {
				t.Errorf("the check %d of the scenario has examined nothing", i+1)
			}
			k, raft := runner.Host.Run.Reuse.(*raftkv.RaftKV)
			if raft && k.Setup.Recipe == nil && !s.Whole && !seen[kvspec.SameHash] {
				t.Error("no two hashes of the same revisions")
			}
		})
	}
}
