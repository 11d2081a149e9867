package corpus

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/process/debugger"
	"schism/sim/printable"
)

// Review is one check of a saved case, with the options and results that only schism's own callers need. The
// caller sets the options, calls Check or Accept, and then reads the results.
type Review struct {
	// Strict is the argument of [CorpusCase.Check].
	Strict bool
	// Aligned accepts a changed run that has the saved result.
	Aligned bool
	// Concludes makes Check decide whether a saved failure is fixed. That may take as many runs as a regression case.
	// Check always does so for a changed run of another simulator.
	Concludes bool
	// MayChange lets Accept record another result in a case of another simulator, and fewer servers in any case.
	MayChange bool
	// KeepsLogs makes Check collect the logs for WriteLogs.
	KeepsLogs bool
	// Progress, if not nil, is called after each variant.
	Progress func(runs int)
	// OnRuleKept, if not nil, gets a sentence once the runs have kept a saved rule of Raft, if other failures in them
	// have yet to be shrunk. That can take much longer than the runs.
	OnRuleKept func(sentence string)
	// Workers, if not nil, returns the number of variants that may now run at once. The default is 1.
	Workers func() int
	// Triage bounds the work on each further failure, and Watcher follows it. Replay returns the command that replays
	// its case.
	Triage  triage.Budget
	Watcher triage.Watcher
	Replay  func(file string) string

	// Outcome is set by Check and Accept, also if they return an error.
	Outcome Outcome
	// Conclusion begins with "still fails", "fails differently", "no longer fails", "the saved failure is gone",
	// "missed its fault", "excluded", "known" or "no verdict". It is "" without Concludes, and for a case that expects
	// no violation.
	Conclusion string
	// IsGone is set if the failure no longer shows in any run, and no fault has missed. IsFixed is set if nothing else
	// fails either.
	IsGone, IsFixed bool
	// HasVanished is set instead if another simulator has saved the failure.
	HasVanished bool
	// Further lists the failures that the runs for the conclusion have met, each with its own case.
	Further []*FurtherFailure
	// Variant is the result of the run without a verdict on which the conclusion rests, or nil.
	Variant *CaseResult
	// Other is set if Accept has recorded another failure than the saved one. It describes the difference.
	Other string
	// Dropped has a sentence for each need that Accept has removed from the case.
	Dropped []string
	// Doubt is set if Accept has refreshed a regression case that may no longer reach its bug. It gives the reason.
	Doubt string

	saved *CorpusCase
	// isShared is set by SetShared.
	isShared bool
	// isPlain keeps the run of the case from hushing new log statements.
	isPlain bool
	// hasLostRun is set if the case must repeat its saved run, and has not.
	hasLostRun bool
	// isEarlier is set by SetEarlier, and excluded and doubt are its arguments.
	isEarlier bool
	excluded  []string
	doubt     string
	// wasFixed is set by SetFixed.
	wasFixed bool
}

// Review returns a check of k that has further options and results. It is exported for schism's own packages only.
func (k *CorpusCase) Review() *Review {
	const shrinkTime = 10 * time.Second
	budget := triage.Budget{Dir: os.TempDir(), Shrinks: MaxFurther, ShrinkTime: shrinkTime, PoolsTime: true,
		OptionalTime: shrinkTime, Workers: 1}
	return &Review{saved: k, Triage: budget, Watcher: triage.Unwatched{}, Replay: func(string) string { return "" }}
}

// ReviewedCase returns the case that v checks.
func ReviewedCase(v *Review) *CorpusCase { return v.saved }

// SetEarlier gives v the facts from the record of an earlier failure. excluded names the inputs that the case has lost,
// since today's test excludes them. doubt, if not "", is the reason why passing runs show nothing.
func SetEarlier(v *Review, excluded []string, doubt string) {
	v.isEarlier = true
	v.excluded = excluded
	v.doubt = doubt
}

// SetFixed records that an earlier check has found the failure gone, while the servers still had the arguments of its
// case. New arguments then cannot be the reason why it has ceased to fail.
func SetFixed(v *Review) { v.wasFixed = true }

// changedArguments describes a change of the servers' arguments that may only hide the saved failure, or returns "".
func (v *Review) changedArguments() string {
	if v.wasFixed {
		return ""
	}
	return v.saved.Case.ChangedArguments()
}

// Check is [CorpusCase.Check].
func (v *Review) Check(ctx context.Context) (*CaseResult, error) {
	r, _, err := RunCase(ctx, v)
	if err != nil || !v.Concludes && r.simulatorRemark == "" {
		return r, err
	}
	return ConcludeFrom(ctx, v, r)
}

// ConcludeFrom is the rest of Check for a case to which RunCase has given the result r.
func ConcludeFrom(ctx context.Context, v *Review, r *CaseResult) (*CaseResult, error) {
	switch {
	case !ExpectsViolation(v.saved.Case):
		return r, nil
	case LacksWrites(r.Report):
		return v.concludePlainly(ctx, r)
	}
	if err := v.conclude(ctx, r); err != nil {
		return nil, v.abort(ctx, fmt.Errorf("%s: %w", v.saved.File, err))
	}
	return r, nil
}

// abort sets the outcome of a check that has ended with an error, and returns that error.
func (v *Review) abort(ctx context.Context, err error) error {
	v.Outcome = Unusable
	if ctx.Err() != nil {
		v.Outcome = NoVerdict
	}
	return err
}

// ExpectsViolation reports whether c is the case of a failure.
func ExpectsViolation(c *harness.Case) bool { return c.Expect != harness.Clean && c.Expect != "" }

// RunCase runs the case. It also returns the runs of a regression case, and nil for other cases.
func RunCase(ctx context.Context, v *Review) (*CaseResult, *regression.Result, error) {
	r, runs, err := v.runWithinClaim(ctx)
	if err != nil {
		return nil, nil, v.abort(ctx, err)
	}
	v.decide(r)
	return r, runs, nil
}

// run makes the runs of c, which is the reviewed case or a fitted copy of it.
//
// A violation counts even if its run does not repeat: a bug that depends on the order of a map is still a bug. So such
// a system gets the variants too, and its case is unusable only if none of these runs fails.
func (v *Review) run(ctx context.Context, c *harness.Case) (*CaseResult, *regression.Result, error) {
	shown := c
	if !v.isPlain {
		shown = harness.Hushed(c)
	}
	report, mismatches, err := (&CorpusCase{File: v.saved.File, Case: c}).replay(shown, v.options())
	unrepeatable, differs := errors.AsType[*harness.Unrepeatable](err)
	if err != nil && (!differs || c.Expect != harness.Clean) {
		return nil, nil, err
	}

	r := &CaseResult{Run: c, Report: report, Runs: 1, Mismatches: mismatches,
		lostConstants:   harness.ConstantsOf(report).Lost(),
		simulatorRemark: harness.SimulatorRemark(c, report)}
	var runs *regression.Result
	if c.Regression() {
		runs, err = v.addRegressionRuns(ctx, r)
		if variant, isOfVariant := errors.AsType[*harness.Unrepeatable](err); isOfVariant {
			unrepeatable = variant
		} else if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", v.saved.File, err)
		}
	}

	if unrepeatable != nil && r.verdict(c) != checker.Invalid {
		return nil, nil, unrepeatable
	}
	r.unrepeatable = unrepeatable
	return r, runs, nil
}

// completeSettings gives a saved failure the values of its missing settings with which it still fails, and reports
// whether there are any. own is its run without them.
func completeSettings(c *harness.Case, own *harness.Report) bool {
	if !ExpectsViolation(c) {
		return false
	}
	values := regression.ValuesOfFailure(c, own)
	c.Settings = caseedit.WithValues(c, values).Settings
	return values != nil
}

// options returns the options of the runs that are shown.
func (v *Review) options() harness.Options {
	return harness.Options{Story: true, Attachments: v.KeepsLogs && v.saved.Case.Scenario.System.Build != ""}
}

// addVariants runs the variants of a case, and adds them to r, the result of its own run.
func (v *Review) addVariants(ctx context.Context, r *CaseResult, o regression.Options) (*regression.Result, error) {
	o.Progress = v.Progress
	o.Workers = v.Workers
	runs, err := regression.Run(ctx, r.Run, r.Report, o)
	if err != nil {
		return nil, err
	}

	r.Runs = runs.Runs
	r.replaced = runs.Replaced
	r.values = runs.Values
	r.hasFormerValues = runs.HasFormerValues
	r.caveats = runs.Caveats(r.Run)
	switch runs.Failed {
	case nil:
		r.Weaknesses = runs.Weaknesses(r.Run)
		if v.saved.Case.Regression() { // for a saved failure, the conclusion has the advice
			runs.AddAdvice(r.Run, r.Weaknesses)
		}
	case r.Run:
	default:
		r.Run = runs.Failed
		err = v.retell(r, runs.Violating)
	}
	return runs, err
}

// Accept is [CorpusCase.Accept].
func (v *Review) Accept(ctx context.Context) (*CaseResult, error) {
	c := v.saved.Case
	if harness.IsOfOtherSimulator(c) && !v.MayChange {
		return v.refresh(ctx)
	}

	if err := v.checkPoint(ctx); err != nil {
		return nil, err
	}

	failed := ExpectsViolation(c)
	gained := ""
	if c.Guard != nil || failed {
		gained = v.prepareSettings()
	}
	if failed {
		addMissingRecovery(c)
	}
	before := *c
	if err := v.settleWithinClaim(ctx); err != nil {
		return nil, v.abort(ctx, err)
	}
	if before.Guard != nil && isOtherKnownBug(&before, c.Settled) {
		c.Expect = harness.Clean
		c.Guard = before.Guard
		c.Places = before.Places
	}
	if gained != "" && !ExpectsViolation(c) { // its operations may do nothing, and then pass with any bug
		*c = before
		return nil, v.abort(ctx, fmt.Errorf("%s: not saved, since %s", v.saved.File, gained))
	}
	if failed && ExpectsViolation(c) {
		v.Other = difference(&before, c.Settled)
	}

	r, runs, err := RunCase(ctx, v)
	if err != nil || runs == nil || runs.Failed != nil || r.fitted != nil { // other faults have other needs
		return r, err
	}
	if !failed {
		if c.Guard.Checks == nil {
			c.Guard = runs.WithLevel(c)
		}
		return r, nil
	}
	guard, unmet := runs.Attainable(c)
	c.Guard = guard
	v.Dropped = slices.Concat(v.Dropped, unmet, runs.DropLostSettings(c, r.Report))
	r.Weaknesses = runs.Weaknesses(c)
	v.decide(r)
	return r, nil
}

// checkPoint returns an error if saving a regression case could hide that it has lost its point. Settling records
// today's constants, fields and claim, and so erases the evidence. The error names the edit that is the user's consent.
func (v *Review) checkPoint(ctx context.Context) error {
	c := v.saved.Case
	if !c.Regression() {
		return nil
	}
	if v.MayChange && unclaimed.IsTooLarge(c) { // see SaveSmaller
		c = unclaimed.FitSize(c)
	}

	check := *v
	check.saved = &CorpusCase{File: v.saved.File, Case: c}
	r, _, err := check.runWithinClaim(ctx)
	if err != nil {
		return v.abort(ctx, err)
	}

	reasons := r.Weaknesses
	if lost := r.lostConstants; len(reasons) == 0 && len(lost) > 0 { // its runs may need the former value
		reasons = []string{"the test no longer has its setting " + printable.Excerpt(lost[0].String()) +
			"; if the bug does not need it, " + regression.DeleteConstants(lost[0])}
	}
	if len(reasons) > 0 {
		return v.abort(ctx, fmt.Errorf("%s: not saved, since %s", v.saved.File, reasons[0]))
	}
	return nil
}

// prepareSettings completes the settings of a case that is about to be settled, and names the needs that it loses. It
// returns the result of [harness.GainedFields], which settling would erase.
func (v *Review) prepareSettings() (gained string) {
	c := v.saved.Case
	own, err := c.Run(harness.Options{})
	if err != nil { // Settle reports it
		return ""
	}
	if own.Digest != c.Digest {
		completeSettings(c, own)
	}
	for _, name := range lostConstants(own) {
		v.Dropped = append(v.Dropped, "the test no longer has "+name)
	}
	return harness.GainedFields(c, own)
}

// lostConstants names the settings with one value that the case of the run r notes, and that its test no longer has.
func lostConstants(r *harness.Report) (names []string) {
	for _, lost := range harness.ConstantsOf(r).Lost() {
		names = append(names, "its setting "+printable.Excerpt(lost.String()))
	}
	return names
}

// isOtherKnownBug reports whether r, a run of c, has only known findings, and not the violation that c expects.
func isOtherKnownBug(c *harness.Case, r *harness.Report) bool {
	return r.Known != nil && !regression.HasViolation(r, c.Expect)
}

// Remark returns a doubt about the result of the case, or "". Summaries and conclusions already contain it.
func (v *Review) Remark() string { return movedLines(v.saved.Case) }

// movedLines returns a remark if the stalls of c may no longer aim at the right statements, or else "". The build of a
// regression case is that of its fix, so it has changed since the failure.
func movedLines(c *harness.Case) string {
	hasChanged := c.Regression() || (c.Build != "" && c.Build != c.Scenario.System.Build)
	if !hasChanged || len(c.Places.Bare(c.Schedule)) == 0 {
		return ""
	}
	return "the case names its lines only by number, and they may have moved"
}

// MovedLinesSuffix returns the result of movedLines as the last clause of a sentence.
func MovedLinesSuffix(c *harness.Case) string {
	if remark := movedLines(c); remark != "" {
		return "; " + remark
	}
	return ""
}

// WriteLogs writes the logs of a run of this check into a new temporary directory, and returns its name. The logs
// beside the case stay as they are, since they belong to the saved run. The name is "" if the run has no logs.
func (v *Review) WriteLogs(r *harness.Report) (string, error) {
	return writeAttachments(r, filepath.Join(os.TempDir(), filepath.Base(v.saved.File)))
}

// NewFinder returns a tracer for the run of the case, with which a debugger can stop at the events with the given
// numbers. It is exported for schism's own packages only.
func (*CorpusCase) NewFinder(events ...uint64) *debugger.Finder { return debugger.NewFinder(events) }
