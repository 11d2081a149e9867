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

// TestChecksAndFaultsMeetOperations makes five runs of each scenario without a planted bug, for two audits.
func TestChecksAndFaultsMeetOperations(t *testing.T) {
	const runs = 5
	for _, s := range scenarios.All {
		if s.Mutant() {
			continue // its runs end with the violation
		}
		t.Run(s.Name, func(t *testing.T) {
			runner := harness.NewRunner(s)
			checks := newCheckAudit(s)
			var faults faultAudit
			for seed := uint64(1); seed <= runs; seed++ {
				r := runner.Run(seed, harness.Options{NoDigest: true})
				checks.add(t, r)
				faults.add(r)
			}
			checks.judge(t, runner)
			faults.judge(t)
		})
	}
}

// checkAudit requires that each check of a scenario finds operations that it can judge.
type checkAudit struct {
	scenario *harness.Scenario
	checks   []func([]sim.Op) checker.Report
	// examined counts the operations of each of these checks, and seen holds the names of the runs' judgements.
	examined []int
	seen     map[string]bool
}

func newCheckAudit(s *harness.Scenario) *checkAudit {
	checks := checksOf(s)
	return &checkAudit{scenario: s, checks: checks, examined: make([]int, len(checks)), seen: map[string]bool{}}
}

func (a *checkAudit) add(t *testing.T, r *harness.Report) {
	for i, check := range a.checks {
		a.examined[i] += check(r.History).Effort.Operations
	}
	for _, j := range r.Judgements {
		a.seen[j.Name] = true
		if j.Effort.Operations == 0 {
			t.Errorf("seed %d: %s has examined nothing", r.Seed, j.Name)
		}
	}
}

func (a *checkAudit) judge(t *testing.T, runner *harness.Runner) {
	if i := slices.Index(a.examined, 0); i >= 0 {
		t.Errorf("the check %d of the scenario has examined nothing", i+1)
	}
	k, raft := runner.Host.Run.Reuse.(*raftkv.RaftKV)
	if raft && k.Setup.Recipe == nil && !a.scenario.Whole && !a.seen[kvspec.SameHash] {
		t.Error("no two hashes of the same revisions")
	}
}
