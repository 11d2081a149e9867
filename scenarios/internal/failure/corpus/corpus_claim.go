package corpus

import (
	"context"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/sim/printable"
)

// This file holds a regression case to the claim of the system that runs it, which need not be the one that saved it.

// addRegressionRuns adds the variants of a regression case to r, the result of its own run.
func (v *Review) addRegressionRuns(ctx context.Context, r *Conclusion) error {
	c := r.Run
	r.excusesPlanted = v.IsShared && c.Scenario.Mutant()
	hidesGuarded := false
	isPlanted := func(_ *harness.Case, report *harness.Report, isOriginal bool) bool {
		isFound := r.excusesPlanted && c.Scenario.Found(report)
		hidesGuarded = hidesGuarded || isFound && !isOriginal && regression.HasViolation(report, c.Guard.Violation)
		return isFound
	}
	if err := v.runVariants(ctx, r, c, r.Report, isPlanted); err != nil {
		return err
	}

	runs := r.variants
	switch {
	case runs.Failed == c:
		return nil
	case runs.Failed != nil:
		return v.showVariant(r, runs.Failed)
	}
	if runs.Others > 0 {
		r.Caveats = append(r.Caveats, doubt.Doubt{Kind: doubt.PlantedRuns, Count: runs.Others})
	}
	if hidesGuarded {
		r.Doubts = []doubt.Doubt{{Kind: doubt.HiddenByPlanted, Subject: c.Guard.Violation}}
	}
	r.Doubts = append(r.Doubts, runs.Weaknesses(c)...)
	return nil
}

// runWithinClaim makes the runs of the reviewed case. A regression case runs with all its faults first, since it has
// passed if it survives these. Otherwise it runs again without the unclaimed ones, and only those runs can fail it.
func (v *Review) runWithinClaim(ctx context.Context) (*Conclusion, error) {
	saved := v.saved.Case
	if !saved.Regression() {
		return v.runOnce(ctx)
	}

	whole := unclaimed.FitOriginal(saved)
	fitted, removed := unclaimed.Fit(saved)
	r, err := v.run(ctx, whole)
	if removed != nil && (err != nil || r.verdict() != checker.Valid) {
		if r, err = v.run(ctx, fitted); err == nil {
			r.noteUnclaimed(fitted, removed)
		}
	} else if err == nil && r.Run == whole { // a copy differs only in its original run
		r.Run = saved
	}
	return r, err
}

// runOnce is runWithinClaim for any other case. A passing one keeps its unclaimed faults only in the system that has
// saved it, and without them it shows nothing.
func (v *Review) runOnce(ctx context.Context) (*Conclusion, error) {
	c := v.saved.Case
	if !v.IsShared || c.Expect != harness.Clean {
		return v.run(ctx, c)
	}
	fitted, removed := unclaimed.Fit(c)
	if removed == nil || repeats(c) {
		return v.run(ctx, c)
	}

	r, err := v.run(ctx, fitted)
	if err == nil && r.verdict() == checker.Valid {
		r.Mismatches = nil
		r.Doubts = []doubt.Doubt{{Kind: doubt.UnclaimedRun, Subject: removed[0]}}
	}
	return r, err
}

// repeats reports whether c has its saved run, or its saved result if another simulator has made that run.
func repeats(c *harness.Case) bool {
	r, err := c.Run(harness.Options{})
	return err == nil && (r.Digest == c.Digest || harness.IsOfOtherSimulator(c) && r.ID() == c.Expect)
}

// noteUnclaimed records that the case has not passed as saved, and that r is the result of fitted, which lacks the
// faults with the given names.
func (r *Conclusion) noteUnclaimed(fitted *harness.Case, removed []string) {
	c := r.Case
	r.fitted = fitted
	r.Mismatches = nil // it was not meant to be the saved run
	r.dropSimulatorDoubt()

	size := ""
	if last := len(removed) - 1; last > 0 && unclaimed.IsTooLarge(c) {
		size = " and " + removed[last]
		removed = removed[:last]
	}
	r.lostFaults = removed[0]
	if len(removed) > 1 {
		r.lostFaults += " and " + printable.Count(len(removed)-1, "other fault")
	}
	r.lostFaults += size

	if r.verdict() != checker.Valid || !unclaimed.HasLeftClaim(c) {
		r.Caveats = append(r.Caveats, doubt.Doubt{Kind: doubt.RanWithout, Subject: r.lostFaults})
		return
	}
	left := doubt.Doubt{Kind: doubt.LeftClaim, Subject: r.lostFaults, Detail: editsOfClaim(c)}
	r.Doubts = slices.Insert(r.Doubts, 0, left)
}

// settleWithinClaim settles the reviewed case. One that passes only without its unclaimed faults gets the result of
// that run, and so records today's claim. Its file keeps the faults, for a system that claims them.
func (v *Review) settleWithinClaim(ctx context.Context) (dropped []doubt.Doubt, _ error) {
	c := v.saved.Case
	if _, removed := unclaimed.Fit(c); removed == nil || !c.Regression() {
		return nil, c.Settle()
	}
	r, err := v.runWithinClaim(ctx)
	if err != nil {
		return nil, err
	}
	if r.fitted == nil || r.verdict() != checker.Valid {
		return nil, c.Settle()
	}

	if err := r.fitted.Settle(); err != nil {
		return nil, err
	}
	if unclaimed.IsTooLarge(c) {
		dropped = []doubt.Doubt{{Kind: doubt.LostClaim, Subject: r.lostFaults}}
	}
	saved := unclaimed.FitSize(c) // a file cannot record that it may lose servers
	*c = *r.fitted
	c.Schedule = saved.Schedule
	c.Network = saved.Network
	c.Disk = saved.Disk
	c.Places = saved.Places
	c.Guard = saved.Guard
	c.Guard.Assumed = r.fitted.Guard.Assumed
	return dropped, nil
}
