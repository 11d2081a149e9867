package zoo

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// seen is a bug that a check finds by the answers to clients alone: id is the bug, by the check, and scenario and
// seed are the run.
type seen struct {
	id, scenario string
	seed         uint64
	by           string
}

// findBlindly checks that the bug is found by the answers to clients alone, and that the same run is clean without
// the bug.
func (m *mutant[Setup]) findBlindly(t *testing.T, by seen) {
	bug := *m
	bug.scenario = by.scenario
	r := harness.NewRunner(bug.mutated()).Run(by.seed, harness.Options{Outside: true})
	if !slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == by.by }) {
		t.Errorf("%s seed %d: %s %v, want %s", by.scenario, by.seed, r.Verdict, r.Violations, by.by)
	}
	bug.plant = func(*Setup) {}
	if r := harness.NewRunner(bug.mutated()).Run(by.seed, harness.Options{Outside: true}); r.Verdict != checker.Valid {
		t.Errorf("without the bug: %s %v", r.Verdict, r.Violations)
	}
}

// findAllBlindly calls findBlindly for each bug in list; all has the mutants.
func findAllBlindly[Setup any](t *testing.T, all []mutant[Setup], list []seen) {
	for _, by := range list {
		t.Run(by.id, func(t *testing.T) {
			i := slices.IndexFunc(all, func(m mutant[Setup]) bool { return m.id == by.id })
			all[i].findBlindly(t, by)
		})
	}
}
