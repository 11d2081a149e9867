package scenarios

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/debugger"
	"schism/scenarios/internal/failure/regression"
	"schism/sim"
)

// caseReview is one check of a saved case, with the options and results that only schism's own callers need. The
// caller sets the options, calls Check or Accept, and then reads the results.
type caseReview struct {
	// Strict is the argument of [CorpusCase.Check].
	Strict bool
	// Concludes makes Check decide whether a saved failure is fixed. That may take as many runs as a regression case.
	Concludes bool
	// KeepsLogs makes Check collect the logs for WriteLogs.
	KeepsLogs bool
	// Progress, if not nil, is called after each variant.
	Progress func(runs int)

	// Conclusion begins with "still fails", "fails differently", "no longer fails", "missed its fault" or "no verdict".
	// It is "" without Concludes, and for a case that expects no violation.
	Conclusion string
	// IsFixed is set if the failure no longer shows in any run, and no fault has missed.
	IsFixed bool
	// Variant is the result of the variant on which the conclusion rests, or nil.
	Variant *CaseResult
	// Dropped has a sentence for each need that Accept has removed from the case.
	Dropped []string

	saved *CorpusCase
	// isPlain keeps the run of the case from hushing new log statements.
	isPlain bool
}

// Review returns a check of k that has further options and results. It is exported for schism's own packages only.
func (k *CorpusCase) Review() *caseReview { return &caseReview{saved: k} }

// Check is [CorpusCase.Check].
func (v *caseReview) Check(ctx context.Context) (*CaseResult, error) {
	r, _, err := v.check(ctx)
	if err != nil || !v.Concludes || !expectsViolation(v.saved.Case) {
		return r, err
	}
	if lacksWrites(r.Report) {
		return v.concludePlainly(ctx, r)
	}
	if err := v.conclude(ctx, r); err != nil {
		return nil, fmt.Errorf("%s: %w", v.saved.File, err)
	}
	return r, nil
}

func expectsViolation(c *Case) bool { return c.Expect != Clean && c.Expect != "" }

// check runs the case. It also returns the runs of a regression case, and nil for other cases.
func (v *caseReview) check(ctx context.Context) (*CaseResult, *regression.Result, error) {
	c := v.saved.Case
	shown := c
	if !v.isPlain {
		shown = harness.Hushed(c)
	}
	report, mismatches, err := v.saved.replay(shown, v.options())
	if err != nil {
		return nil, nil, err
	}

	r := &CaseResult{Run: c, Report: report, Runs: 1, Mismatches: mismatches}
	var runs *regression.Result
	if c.Regression() {
		if runs, err = v.addVariants(ctx, r); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", v.saved.File, err)
		}
	}
	r.Status = r.status(c, v.Strict)
	return r, runs, nil
}

// options returns the options of the runs that are shown.
func (v *caseReview) options() Options {
	return Options{Story: true, Attachments: v.KeepsLogs && v.saved.Case.Scenario.System.Build != ""}
}

// addVariants runs the variants of a case, and adds them to r, the result of its own run.
func (v *caseReview) addVariants(ctx context.Context, r *CaseResult) (*regression.Result, error) {
	runs, err := regression.Run(ctx, r.Run, r.Report, v.Progress)
	if err != nil {
		return nil, err
	}

	r.Runs = runs.Runs
	r.replaced = runs.Replaced
	r.caveats = runs.Caveats(r.Run)
	switch runs.Failed {
	case nil:
		r.Weaknesses = runs.Weaknesses(r.Run)
	case r.Run:
	default:
		r.Run = runs.Failed
		if r.Report, err = r.Run.Run(v.options()); err == nil && r.Report.Verdict == checker.Valid {
			err = &Unrepeatable{Run: r.Run.Name(), Text: r.Run.Divergence()}
		}
	}
	return runs, err
}

// Accept is [CorpusCase.Accept].
func (v *caseReview) Accept(ctx context.Context) (*CaseResult, error) {
	c := v.saved.Case
	failed := expectsViolation(c)
	if failed {
		addMissingRecovery(c)
	}
	if c.Expect == "" {
		hideLayout(c)
	}
	before := *c
	if err := c.Settle(); err != nil {
		return nil, err
	}
	if before.Guard != nil && isOtherKnownBug(&before, c.Settled) {
		c.Expect = Clean
		c.Guard = before.Guard
		c.Places = before.Places
	}

	r, runs, err := v.check(ctx)
	if err != nil || !failed || runs == nil || runs.Failed != nil {
		return r, err
	}
	c.Guard, v.Dropped = runs.Attainable(c)
	v.Dropped = append(v.Dropped, runs.DropLostSettings(c, r.Report)...)
	r.Weaknesses = runs.Weaknesses(c)
	r.Status = r.status(c, false)
	return r, nil
}

// isOtherKnownBug reports whether r, a run of c, has only known findings, and not the violation that c expects.
func isOtherKnownBug(c *Case, r *Report) bool {
	return r.Known != nil && !slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == c.Expect })
}

// conclude sets the conclusion about a saved failure, whose own run has the result own. After an edit, that run often
// passes by chance. So conclude makes the same runs as Accept, on a copy of the case.
func (v *caseReview) conclude(ctx context.Context, own *CaseResult) (err error) {
	if own.Status == CaseReproduced {
		v.Conclusion = "still fails: " + own.Report.ID() + ", exactly as saved"
		for _, s := range own.Report.Unread {
			v.Conclusion += "; " + regression.LostSetting(s)
		}
		return nil
	}

	c := *v.saved.Case
	r := &CaseResult{Run: &c, Report: own.Report}
	if addMissingRecovery(&c) {
		if r.Report, err = c.Run(v.options()); err != nil {
			return err
		}
	}
	if r.Report.Verdict != checker.Valid && !isOtherKnownBug(&c, r.Report) {
		where := "in a run that differs from the saved one"
		if r.Report.Digest == c.Digest {
			where = "in the saved run"
		}
		v.Conclusion = notFixed(&c, r.Report, where)
		return nil
	}
	if changed := c.ChangedArguments(); changed != "" {
		v.Conclusion = "no verdict: the run " + passingPhrase(r.Report) + ", but " + changed
		return nil
	}

	return v.concludeFromVariants(ctx, r)
}

// concludeFromVariants is conclude for a failure whose own run, with the result r, no longer has its violation. It may
// change r.Run, which must be a copy of the saved case.
func (v *caseReview) concludeFromVariants(ctx context.Context, r *CaseResult) error {
	c := r.Run
	var guard Guard // a case of schema 1 has none
	if c.Guard != nil {
		guard = *c.Guard
	}
	if guard.Violation != c.Expect { // the recorded checks are those of another failure
		guard.Violation = c.Expect
		guard.Checks = nil
	}
	c.Guard = &guard

	runs, err := v.addVariants(ctx, r)
	if err != nil {
		return err
	}
	if runs.Failed != nil {
		v.Variant = r
		v.Conclusion = notFixed(c, r.Report, fmt.Sprintf("in a variant of the case, with seed %d", r.Run.Seed))
		if r.Report.Verdict == checker.Invalid {
			v.Conclusion += "; the case itself passes, so this may also be another bug"
		}
		return nil
	}

	if reasons := runs.Blindness(c); len(reasons) > 0 {
		v.Conclusion = "no verdict: no run has a new violation, but " + reasons[0]
		return nil
	}
	c.Guard, _ = runs.Attainable(c)
	if weaknesses := runs.Weaknesses(c); len(weaknesses) > 0 {
		v.Conclusion = "missed its fault: " + r.validRuns() + ", but " + weaknesses[0] + movedLinesSuffix(c)
		return nil
	}
	v.IsFixed = true
	v.Conclusion = "no longer fails: " + r.validRuns() + movedLinesSuffix(c)
	return nil
}

// passingPhrase describes a run without a new violation.
func passingPhrase(r *Report) string {
	if r.Known != nil {
		return "has only a known finding"
	}
	return "is valid"
}

// notFixed returns the conclusion about the failure c if one of its runs is not valid. where names that run.
func notFixed(c *Case, r *Report, where string) string {
	switch {
	case r.Verdict == checker.Unknown:
		return fmt.Sprintf("no verdict: %s: %s", where, r.Reasons())
	case r.ID() == c.Expect:
		return fmt.Sprintf("still fails: %s, %s", r.ID(), where)
	}
	return fmt.Sprintf("fails differently: %s instead of %s, %s", r.ID(), c.Expect, where)
}

// Remark returns a doubt about the result of the case, or "". Summaries and conclusions already contain it.
func (v *caseReview) Remark() string { return movedLines(v.saved.Case) }

// movedLines returns a remark if the stalls of c may no longer aim at the right statements, or else "". The build of a
// regression case is that of its fix, so it has changed since the failure.
func movedLines(c *Case) string {
	hasChanged := c.Regression() || (c.Build != "" && c.Build != c.Scenario.System.Build)
	if !hasChanged || len(c.Places.Bare(c.Schedule)) == 0 {
		return ""
	}
	return "the case names its lines only by number, and they may have moved"
}

// movedLinesSuffix returns the result of movedLines as the last clause of a sentence.
func movedLinesSuffix(c *Case) string {
	if remark := movedLines(c); remark != "" {
		return "; " + remark
	}
	return ""
}

// WriteLogs writes the logs of a run of this check into a new temporary directory, and returns its name. The logs
// beside the case stay as they are, since they belong to the saved run. The name is "" if the run has no logs.
func (v *caseReview) WriteLogs(r *Report) (string, error) {
	return writeAttachments(r, filepath.Join(os.TempDir(), filepath.Base(v.saved.File)))
}

// NewFinder returns a tracer for the run of the case, with which a debugger can stop at the events with the given
// numbers. It is exported for schism's own packages only.
func (*CorpusCase) NewFinder(events ...uint64) *debugger.Finder { return debugger.NewFinder(events) }
