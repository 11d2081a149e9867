package corpus

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/unclaimed"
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
		hidesGuarded = hidesGuarded || isFound && !isOriginal && regression.HasViolation(report, c.Guard.Violation)
		return isFound
	}
	runs, err := v.addVariants(ctx, r, regression.Options{IsOtherBug: isPlanted})
	if err != nil || runs.Failed != nil || runs.Others == 0 {
		return runs, err
	}

	r.caveats = append(r.caveats, printable.Count(runs.Others, "further run")+" had a violation in Scenario.Finds")
	if hidesGuarded {
		r.Weaknesses = slices.Insert(r.Weaknesses, 0,
			"Scenario.Finds hides "+c.Guard.Violation+" in its runs, and that may be its own bug; give the mutant's "+
				"scenarios a separate name")
	}
	return runs, nil
}

// runWithinClaim makes the runs of the reviewed case. A regression case runs with all its faults first, since it has
// passed if it survives these. Otherwise it runs again without the unclaimed ones, and only those runs can fail it.
func (v *Review) runWithinClaim(ctx context.Context) (*CaseResult, *regression.Result, error) {
	saved := v.saved.Case
	whole, fitted := saved, saved
	var removed []string
	if saved.Regression() {
		whole = unclaimed.FitOriginal(saved)
		fitted, removed = unclaimed.Fit(saved)
	}

	r, runs, err := v.run(ctx, whole)
	if removed != nil && (err != nil || r.verdict(saved) != checker.Valid) {
		r, runs, err = v.run(ctx, fitted)
		if err == nil {
			r.noteUnclaimed(saved, fitted, removed)
		}
	} else if err == nil && r.Run == whole { // a copy differs only in its original run
		r.Run = saved
	}
	return r, runs, err
}

// noteUnclaimed records that the case c has not passed as saved, and that r is the result of fitted, which lacks the
// faults with the given names.
func (r *CaseResult) noteUnclaimed(c, fitted *harness.Case, removed []string) {
	r.fitted = fitted
	r.Mismatches = nil // it was not meant to be the saved run
	r.simulatorRemark = ""

	size := ""
	if last := len(removed) - 1; last > 0 && unclaimed.IsTooLarge(c) {
		size = " and " + removed[last]
		removed = removed[:last]
	}
	faults := removed[0]
	if len(removed) > 1 {
		faults += " and " + printable.Count(len(removed)-1, "other fault")
	}
	faults += size
	r.lostFaults = faults

	if r.verdict(c) != checker.Valid || !unclaimed.HasLeftClaim(c) {
		r.caveats = append(r.caveats, "it ran without "+faults+", which the system does not claim to survive")
		return
	}
	r.Weaknesses = slices.Insert(r.Weaknesses, 0, "it passes only without "+faults+
		", which the system does not claim to survive; "+adviceOnClaim(c))
}

// SaveSmaller is the advice for a case with more servers than its test lists. It is a command, since an edit would have
// to change every fault that names one of these servers.
const SaveSmaller = `run "schism save FILE -o FILE" with --guards`

// adviceOnClaim returns the remedies for the case c, which needs a fault or a size that has left the claim.
func adviceOnClaim(c *harness.Case) string {
	var steps []string
	switch left := unclaimed.LeftClaim(c); {
	case left == 0:
	case c.Guard.Assumed != nil:
		steps = append(steps, fmt.Sprintf(`change its line "assumes" to "assumes %v"`, *c.Guard.Assumed|left))
	default: // beside "assumes", a missing line "startup" would mean 0, and move the faults
		steps = append(steps, fmt.Sprintf(`add the lines "assumes %v" and "startup %v" to the case`, left,
			c.Scenario.System.Startup))
	}
	if unclaimed.IsTooLarge(c) {
		steps = append(steps, SaveSmaller+" "+printable.ShellWord(c.Guard.Violation))
	}
	return "if this is another mode of the system, give its scenarios a separate name, and if the claim is gone for " +
		"good, " + strings.Join(steps, ", and then ")
}

// settleWithinClaim settles the reviewed case. One that passes only without its unclaimed faults gets the result of
// that run, and so records today's claim. Its file keeps the faults, for a system that claims them.
func (v *Review) settleWithinClaim(ctx context.Context) error {
	c := v.saved.Case
	if _, removed := unclaimed.Fit(c); removed == nil || !c.Regression() {
		return c.Settle()
	}
	r, _, err := v.runWithinClaim(ctx)
	if err != nil {
		return err
	}
	if r.fitted == nil || r.verdict(c) != checker.Valid {
		return c.Settle()
	}

	if err := r.fitted.Settle(); err != nil {
		return err
	}
	if unclaimed.IsTooLarge(c) {
		v.Dropped = append(v.Dropped, "the system no longer claims to survive "+r.lostFaults)
	}
	saved := unclaimed.FitSize(c) // a file cannot record that it may lose servers
	*c = *r.fitted
	c.Schedule = saved.Schedule
	c.Network = saved.Network
	c.Disk = saved.Disk
	c.Places = saved.Places
	c.Guard = saved.Guard
	c.Guard.Assumed = r.fitted.Guard.Assumed
	return nil
}

// IsOfVariant reports whether r, the result of the case c, rests on another run than the case's own.
func IsOfVariant(r *CaseResult, c *harness.Case) bool { return r.Run != c && r.Run != r.fitted }
