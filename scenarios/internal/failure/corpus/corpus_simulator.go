package corpus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/regression"
)

// This file handles the cases that another simulator has saved. If such a run changes, the cause may lie in schism and
// not in the tested code. So a saved failure that vanishes is never fixed, and a save never changes what a case tests
// unless the user asks for that.

// concludeAcrossSimulators is conclude for a failure whose own run has changed. c is a copy of the case, and own the
// report of its run.
func (v *Review) concludeAcrossSimulators(ctx context.Context, r *Conclusion, c *harness.Case,
	own *harness.Report) error {
	r.Report = own
	r.hasLostRun = false
	if err := v.searchVariants(ctx, r, c); err != nil {
		return err
	}
	r.Runs = max(1, r.Runs)

	switch {
	case regression.HasViolation(r.Report, c.Expect):
		r.setOutcome(v.outcomeOfSavedViolation(r.Report))
	case isNewViolation(r.Report):
		r.difference = differenceOf(c, r.Report)
		r.setOutcome(Differs)
	case r.variants.Failed != nil && !r.variants.IsKnown():
		r.setOutcome(NoVerdict)
	default:
		v.concludeFromNeeds(r, c, r.Report)
	}
	return nil
}

// searchVariants looks for the saved violation among the variants of c, unless its own run has it. It makes r show the
// first run with that violation, or else with another one, or else without a verdict.
func (v *Review) searchVariants(ctx context.Context, r *Conclusion, c *harness.Case) error {
	if regression.HasViolation(r.Report, c.Expect) {
		return nil
	}
	guardOwnFailure(c)

	var other *harness.Case
	isOtherBug := func(run *harness.Case, report *harness.Report, _ bool) bool {
		if regression.HasViolation(report, c.Expect) {
			return false
		}
		other = cmp.Or(other, run)
		return true
	}
	if err := v.runVariants(ctx, r, c, r.Report, isOtherBug); err != nil {
		return err
	}

	shown := cmp.Or(other, r.variants.Failed)
	if r.variants.Violating != nil {
		shown = r.variants.Failed
	}
	if shown == nil || shown == c {
		return nil
	}
	return v.showVariant(r, shown)
}

// refresh is Accept for a case of another simulator.
func (v *Review) refresh(ctx context.Context) (*Conclusion, error) {
	c := v.saved.Case
	v.isPlain = true // as the run that is recorded
	r, err := v.Check(ctx)
	if err != nil {
		return nil, err
	}

	isAsExpected := r.Outcome == Passed || r.Outcome == Weakened || r.stillFails()
	if !isAsExpected || len(r.Mismatches) > 0 || r.fitted != nil {
		return r, fmt.Errorf("%w: %s", harness.ErrOtherResult, r.Summary())
	}
	if err := harness.Refresh(c); err != nil {
		return r, err
	}

	if c.Regression() && r.isOfOtherSimulator() && harness.HasWrittenFaults(c) {
		r.Caveats = append(r.Caveats, doubtOfRoles(c)...)
	}
	r.dropSimulatorDoubt()
	return r, nil
}

func (r *Conclusion) dropSimulatorDoubt() {
	r.Caveats = slices.DeleteFunc(r.Caveats, func(d doubt.Doubt) bool { return d.Kind == doubt.OtherSimulator })
}

// doubtOfRoles returns a doubt if the schedule of c names a follower. The case does not record which server that was,
// nor the reply to a call, so none of its needs would show a difference.
func doubtOfRoles(c *harness.Case) []doubt.Doubt {
	for _, e := range c.Schedule {
		if strings.Contains(e.Do.String(), "follower") {
			return []doubt.Doubt{{Kind: doubt.Roles, Subject: e.String()}}
		}
	}
	return nil
}
