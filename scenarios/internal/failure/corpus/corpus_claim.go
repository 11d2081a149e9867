package corpus

import (
	"context"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/regression"
	"schism/sim/printable"
)

// This file holds a regression case to the claim of the system that runs it, which need not be the one that saved it.

// SetShared records that the system has the case only because it shares the name of its scenario. Like a known finding,
// the planted bug of a mutant then does not fail the case, but may weaken it. A user who replays a case with a mutant
// on purpose wants to see that the case catches its bug.
func SetShared(v *Review) { v.isShared = true }

// addRegressionRuns is addVariants for a regression case.
func (v *Review) addRegressionRuns(ctx context.Context, r *CaseResult) (*regression.Result, error) {
	c := r.Run
	if !v.isShared || !c.Scenario.Mutant() {
		return v.addVariants(ctx, r, regression.Options{})
	}

	r.excusesPlanted = true
	hidesGuarded := false
	isPlanted := func(_ *harness.Case, report *harness.Report, isOriginal bool) bool {
		isFound := c.Scenario.Found(report)
		hidesGuarded = hidesGuarded || isFound && !isOriginal && HasViolation(report, c.Guard.Violation)
		return isFound
	}
	runs, err := v.addVariants(ctx, r, regression.Options{IsOtherBug: isPlanted})
	if err != nil || runs.Failed != nil || runs.Others == 0 {
		return runs, err
	}

	r.caveats = append(r.caveats, printable.Count(runs.Others, "further run")+" had a violation in Scenario.Finds")
	if hidesGuarded {
		r.Weaknesses = slices.Insert(r.Weaknesses, 0,
			"Scenario.Finds hides "+c.Guard.Violation+" in its runs, and that may be its own bug")
	}
	return runs, nil
}

// noteUnclaimed records that the case has run as fitted, which lacks the faults with the given names.
func (r *CaseResult) noteUnclaimed(fitted *harness.Case, removed []string) {
	r.fitted = fitted
	r.Mismatches = nil // it was not meant to be the saved run

	faults := removed[0]
	if len(removed) > 1 {
		faults += " and " + printable.Count(len(removed)-1, "other fault")
	}
	r.caveats = append(r.caveats, "it ran without "+faults+", which the system does not claim to survive")
}

// IsOfVariant reports whether r, the result of the case c, rests on another run than the case's own.
func IsOfVariant(r *CaseResult, c *harness.Case) bool { return r.Run != c && r.Run != r.fitted }
