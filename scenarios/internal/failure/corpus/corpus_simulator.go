package corpus

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/regression"
	"schism/sim/printable"
)

// This file handles the cases that another simulator has saved. If such a run changes, the cause may lie in schism and
// not in the tested code. So a saved failure that vanishes is never fixed, and a save never changes what a case tests
// unless the user asks for that.

// SimulatorRemarkOf returns the result of [harness.SimulatorRemark] for the case's own run.
func SimulatorRemarkOf(r *CaseResult) string { return r.simulatorRemark }

// concludeAcrossSimulators is conclude for a failure whose own run has changed. r is the result for a copy of the case.
// It updates own, since the status of such a case rests on its variants too.
func (v *Review) concludeAcrossSimulators(ctx context.Context, own, r *CaseResult) error {
	c := r.Run
	runs, err := v.searchVariants(ctx, r)
	if err != nil {
		return err
	}
	own.Report = r.Report
	own.Runs = max(1, r.Runs)
	own.Status = CaseUnknown
	v.hasLostRun = false
	where := ""
	if r.Run != c {
		own.Run = r.Run
		where = ", in a variant of the case"
	}

	switch {
	case regression.HasViolation(r.Report, c.Expect):
		v.Outcome = v.outcomeOfSavedViolation(r.Report)
		v.Conclusion = fmt.Sprintf("still fails: %s%s; %s", c.Expect, where, own.simulatorRemark)
	case isNewViolation(r.Report):
		own.Status = CaseStale
		v.Outcome = Differs
		v.Conclusion = fmt.Sprintf("fails differently: %s%s; %s", difference(c, r.Report), where, own.simulatorRemark)
	case runs.Failed != nil && !runs.IsKnown():
		v.Conclusion = fmt.Sprintf("no verdict: %s%s; %s", r.Report.Reasons(), where, own.simulatorRemark)
	default:
		r.Run = c
		r.simulatorRemark = own.simulatorRemark
		v.concludeFromNeeds(r, runs)
	}

	if v.stillFails() {
		own.Status = CaseReproduced
	}
	own.conclusion = v.Conclusion
	return nil
}

// searchVariants looks for the saved violation among the variants of r.Run, unless its own run has it. It replaces the
// run of r by the first one with that violation, or else with another one, or else without a verdict.
func (v *Review) searchVariants(ctx context.Context, r *CaseResult) (*regression.Result, error) {
	c := r.Run
	if regression.HasViolation(r.Report, c.Expect) {
		return nil, nil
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
	runs, err := v.addVariants(ctx, r, regression.Options{IsOtherBug: isOtherBug})
	if err != nil || other == nil || runs.Violating != nil {
		return runs, err
	}
	r.Run = other
	return runs, v.retell(r, nil)
}

// refresh is Accept for a case of another simulator.
func (v *Review) refresh(ctx context.Context) (*CaseResult, error) {
	c := v.saved.Case
	v.isPlain = true // as the run that is recorded
	r, err := v.Check(ctx)
	if err != nil {
		return nil, err
	}

	isAsExpected := r.Status == CasePassed || r.Status == CaseWeakened || r.Status == CaseReproduced
	if !isAsExpected || len(r.Mismatches) > 0 || r.fitted != nil {
		return r, fmt.Errorf("%w: %s", harness.ErrOtherResult, r.Summary(c))
	}
	if err := harness.Refresh(c); err != nil {
		return r, err
	}

	if c.Regression() && r.simulatorRemark != "" && harness.HasWrittenFaults(c) {
		v.Doubt = doubtOfRoles(c)
	}
	r.simulatorRemark = ""
	r.conclusion = ""
	return r, nil
}

// doubtOfRoles returns a warning if the schedule of c names a follower, or else "". The case does not record which
// server that was, nor the reply to a call, so none of its needs would show a difference.
func doubtOfRoles(c *harness.Case) string {
	for _, e := range c.Schedule {
		if strings.Contains(e.Do.String(), "follower") {
			return fmt.Sprintf("its run has changed, so %s may now meet another server or end otherwise; undo the "+
				"fix to see whether the case still fails", printable.Excerpt(e.String()))
		}
	}
	return ""
}
