package corpus

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/process/debugger"
)

// Review holds the options of a check of a saved case, which only schism's own callers need.
type Review struct {
	// Strict is the argument of [CorpusCase.Check].
	Strict bool
	// Aligned accepts a changed run that has the saved result.
	Aligned bool
	// Concludes makes Check decide whether a saved failure is fixed. That may take as many runs as a regression case.
	// Check always does so for a changed run of another simulator.
	Concludes bool
	// IsShared is set if the system has the case only because it shares the name of its scenario. Like a known finding,
	// the planted bug of a mutant then does not fail the case, but may weaken it. A user who replays a case with a
	// mutant on purpose wants to see that the case catches its bug.
	IsShared bool
	// Earlier is nil unless the case is a failure that an earlier call of ci has reported.
	Earlier *Earlier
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

	saved *CorpusCase
	// hasNewGuard is set by SetGuard. It lets Accept record another result in a case of another simulator, and fewer
	// servers in any case. formerChecks holds the checks that the case has needed until then.
	hasNewGuard  bool
	formerChecks []checklist.Check
	// isPlain keeps the run of the case from hushing new log statements.
	isPlain bool
}

// Earlier holds the facts from the record of an earlier failure.
type Earlier struct {
	// Doubts lists the reasons why its passing runs would show nothing: that it may belong to another test, and the
	// inputs that it has lost since today's test excludes them.
	Doubts []doubt.Doubt
	// WasFixed is set if a check has found the failure gone while the servers still had the arguments of its case. New
	// arguments then cannot be the reason why it has ceased to fail.
	WasFixed bool
}

// Review returns a check of k that has further options. It is exported for schism's own packages only.
func (k *CorpusCase) Review() *Review {
	const shrinkTime = 10 * time.Second
	budget := triage.Budget{Dir: os.TempDir(), Shrinks: MaxFurther, ShrinkTime: shrinkTime, PoolsTime: true,
		OptionalTime: shrinkTime, Workers: 1}
	return &Review{saved: k, Triage: budget, Watcher: triage.Unwatched{}, Replay: func(string) string { return "" }}
}

// Check is [CorpusCase.Check].
func (v *Review) Check(ctx context.Context) (*Conclusion, error) {
	r, err := v.Begin(ctx)
	switch {
	case err != nil:
		return nil, err
	case v.Concludes || r.isOfOtherSimulator():
		return v.Conclude(ctx, r)
	}
	requireTrial(r)
	return r, nil
}

// Begin is the first part of Check. It runs the case, and the variants of a regression case.
func (v *Review) Begin(ctx context.Context) (*Conclusion, error) {
	r, err := v.runWithinClaim(ctx)
	if err != nil {
		return nil, err
	}
	v.decide(r)
	return r, nil
}

// Conclude is the rest of Check, for the result r of Begin. It decides whether a saved failure is fixed. Beside an
// error, it may return a conclusion without a verdict, which has the further failures so far.
func (v *Review) Conclude(ctx context.Context, r *Conclusion) (_ *Conclusion, err error) {
	switch {
	case !ExpectsViolation(r.Case):
	case LacksWrites(r.Report):
		r, err = v.concludePlainly(ctx, r)
	default:
		err = v.conclude(ctx, r)
	}
	if err == nil {
		requireTrial(r)
	}
	return r, err
}

// ExpectsViolation reports whether c is the case of a failure.
func ExpectsViolation(c *harness.Case) bool { return c.Expect != harness.Clean && c.Expect != "" }

// run makes the runs of c, which is the reviewed case or a fitted copy of it.
//
// A violation counts even if its run does not repeat: a bug that depends on the order of a map is still a bug. So such
// a system gets the variants too, and its case is unusable only if none of these runs fails.
func (v *Review) run(ctx context.Context, c *harness.Case) (*Conclusion, error) {
	shown := c
	if !v.isPlain {
		shown = harness.Hushed(c)
	}
	report, mismatches, err := (&CorpusCase{File: v.saved.File, Case: c}).replay(shown, v.options())
	unrepeatable, differs := errors.AsType[*harness.Unrepeatable](err)
	if err != nil && (!differs || c.Expect != harness.Clean) {
		return nil, err
	}

	// After a change of the code, a fault at its saved time may overtake the wait that makes it safe.
	own := c
	if err == nil && c.Guard != nil && len(c.Waits) > 0 && report.Digest != c.Digest {
		own = harness.Awaited(c)
		if report, err = own.Run(v.options()); err != nil {
			return nil, fmt.Errorf("%s: %w", v.saved.File, err)
		}
		mismatches = harness.Mismatches(c, report)
	}

	r := &Conclusion{File: v.saved.File, Case: v.saved.Case, Run: c, Report: report, Runs: 1, Mismatches: mismatches,
		Caveats: harness.SimulatorDoubt(c, report), place: placeOfOwnRun(c, report), variants: new(regression.Result),
		isEarlier: v.Earlier != nil, lostConstants: lostConstants(report)}
	if c.Regression() {
		err = v.addRegressionRuns(ctx, r)
		if variant, isOfVariant := errors.AsType[*harness.Unrepeatable](err); isOfVariant {
			unrepeatable = variant
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", v.saved.File, err)
		}
	}

	if r.isUnexpected() && !IsOfVariant(r) {
		r.Run = own
	}
	if unrepeatable != nil {
		if r.verdict() != checker.Invalid {
			return nil, unrepeatable
		}
		r.unrepeatable = unrepeatable
		r.Caveats = append(r.Caveats, doubt.Doubt{Kind: doubt.NotDeterministic})
	}
	return r, nil
}

// lostConstants returns a doubt for each constant that the case of the run r notes, and that its test no longer has.
func lostConstants(r *harness.Report) []doubt.Doubt {
	return doubt.Each(doubt.LostConstant, harness.ConstantsOf(r).Lost())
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

// runVariants runs the variants of the case c, whose own run has the given report, and records their counts in r.
func (v *Review) runVariants(ctx context.Context, r *Conclusion, c *harness.Case, own *harness.Report,
	isOtherBug func(*harness.Case, *harness.Report, bool) bool) error {
	o := regression.Options{Progress: v.Progress, Workers: v.Workers, IsOtherBug: isOtherBug}
	runs, err := regression.Run(ctx, c, own, o)
	if err != nil {
		return err
	}

	r.variants = runs
	r.Runs = runs.Runs
	if runs.Failed == nil {
		r.Caveats = append(r.Caveats, runs.Caveats(c)...)
		r.Caveats = append(r.Caveats, movedLines(v.saved.Case)...)
	}
	return nil
}

// movedLines returns a doubt if the stalls of c may no longer aim at the right statements. The build of a regression
// case is that of its fix, so it has changed since the failure.
func movedLines(c *harness.Case) []doubt.Doubt {
	hasChanged := c.Regression() || (c.Build != "" && c.Build != c.Scenario.System.Build)
	if !hasChanged || len(c.Places.Bare(c.Schedule)) == 0 {
		return nil
	}
	return []doubt.Doubt{{Kind: doubt.MovedLines}}
}

// WriteLogs writes the logs of a run of this check into a new temporary directory, and returns its name. The logs
// beside the case stay as they are, since they belong to the saved run. The name is "" if the run has no logs.
func (v *Review) WriteLogs(r *harness.Report) (string, error) {
	return writeAttachments(r, filepath.Join(os.TempDir(), filepath.Base(v.saved.File)))
}

// NewFinder returns a tracer for the run of the case, with which a debugger can stop at the events with the given
// numbers. It is exported for schism's own packages only.
func (*CorpusCase) NewFinder(events ...uint64) *debugger.Finder { return debugger.NewFinder(events) }
