// Package regression runs regression cases. After a change of the code, the saved run alone rarely reaches its bug any
// more. So the case is run together with a fixed list of variants of it, and of the run from which it was shrunk.
package regression

import (
	"bytes"
	"context"
	"fmt"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/checklist"
	"schism/scenarios/internal/failure/caseedit"
	"schism/sim"
)

// Result is the result of [Run].
type Result struct {
	// Runs is the number of runs, the saved one included. It leaves out those that Known and Replaced count.
	Runs int
	// Known is the number of runs whose violations are known findings. They neither fail the case nor vouch for it.
	Known int
	// Replaced is the number of variants that had no verdict, and were replaced by further ones.
	Replaced int
	// Failed is the first run with a new violation, or else the first one without a verdict, or nil.
	Failed *harness.Case

	violated bool
	// marks and faults hold the marks that were reached, and the indices of the faults that had an effect, in the saved
	// run or one of its variants. The original run does not count: it reaches far more than the bug needs.
	marks  map[string]bool
	faults map[int]bool
	// checks holds the checks of these runs, and unread the settings of the case that the test no longer has.
	checks checklist.Log
	unread []harness.Setting
	// unjudged counts those of these runs that have a known finding, and judged the others. hidden lists the violations
	// that the known findings have matched, and hiddenMarks the marks of their runs.
	judged, unjudged int
	hidden           []*sim.Violation
	hiddenMarks      map[string]bool
	// missed lists the stalls that have missed their statements in all these runs.
	missed targets
	// progress is the argument of Run.
	progress func(runs int)
}

// Run runs the variants of the regression case c until one has a violation. own is the report of the saved run, made
// with Options.Story. progress, if not nil, is called after each run. Run returns an error if ctx ends first, or if the
// original run cannot be made.
func Run(ctx context.Context, c *harness.Case, own *harness.Report, progress func(runs int)) (*Result, error) {
	r := &Result{marks: make(map[string]bool), faults: make(map[int]bool), hiddenMarks: make(map[string]bool),
		unread: own.Unread, progress: progress}
	r.add(c, own)
	stalls, err := r.runVariants(ctx, c, own, harness.Options{Coverage: true, NoDigest: true})
	if err != nil {
		return nil, err
	}
	r.missed = stalls.missed()

	if c.Guard.Original != nil && !r.violated && ctx.Err() == nil {
		if err := r.runOriginal(ctx, c); err != nil {
			return nil, fmt.Errorf("the original run: %w", err)
		}
	}
	if r.violated {
		return r, nil
	}
	return r, ctx.Err()
}

// runOriginal runs the original run of c and its variants. If the shrinker has removed nothing, these runs would repeat
// those of c, and are left out.
func (r *Result) runOriginal(ctx context.Context, c *harness.Case) error {
	original := caseedit.Inputs(c.Guard.Original)
	original.Scenario = c.Scenario
	if bytes.Equal(original.Text(), caseedit.Inputs(c).Text()) {
		return nil
	}

	original.Places = c.Guard.Original.Places
	report, err := original.Run(harness.Options{NoDigest: true})
	if err != nil {
		return err
	}
	r.judge(original, report)

	if !bytes.Equal(redrawn(original).Text(), redrawn(c).Text()) {
		_, err = r.runVariants(ctx, original, report, harness.Options{NoDigest: true})
	}
	return err
}

// series makes the variants of one run, which is the saved or the original one.
type series struct {
	*Result
	of      *harness.Case
	runner  *harness.Runner
	options harness.Options
	targets targets
	// spare is the number of variants without a verdict that may still be replaced, and spareKnown that of variants
	// with a known finding.
	spare, spareKnown int
}

// triesPerVariant bounds the search for seeds that fit a workload.
const triesPerVariant = 100

// firstWrites is the number of acknowledged writes that take the place of a suspicion in turn; see
// awaitAcknowledgement.
const firstWrites = 4

// runVariants runs the variants of c, whose own run has the given report, and returns the targets of its stalls. With
// o.Coverage, it also records the marks and the effective faults of the variants.
func (r *Result) runVariants(ctx context.Context, c *harness.Case, own *harness.Report, o harness.Options) (
	targets, error) {
	if r.violated {
		return nil, nil
	}
	stalls, err := targetsOf(c, own)
	if err != nil {
		return nil, err
	}
	stalls.record(c, own)
	s := &series{Result: r, of: c, runner: c.Runner(), options: o, targets: stalls, spare: variants(c) / 2,
		spareKnown: variants(c)}

	// The runs at other lines take the place of up to half of the variants.
	aimed := s.runUntried(ctx)
	if o.Coverage {
		swept, err := s.sweep(ctx)
		if err != nil {
			return nil, err
		}
		aimed += swept
	}
	left := max(variants(c)-aimed, variants(c)/2)
	for _, t := range stalls {
		if !t.IsGone() { // a long function must not take all variants from the statement itself
			t.untried = nil
		}
	}
	for n := range uint64(left * triesPerVariant) {
		if left == 0 || r.violated || ctx.Err() != nil {
			break
		}
		v := variant(c, n+1)
		if o.Coverage && n%2 == 1 && !r.marks[nemesis.MarkFewCopies] {
			awaitAcknowledgement(v, int(n/2%firstWrites))
		}
		if s.run(v, n) {
			left--
		}
	}

	// Only the stalls of the saved run can weaken the case, so only they get further runs.
	if o.Coverage {
		for _, t := range stalls.missed() {
			if !t.IsGone() {
				t.tryLooser(t.Stall)
			}
		}
		s.runUntried(ctx)
	}
	return stalls, nil
}

// runUntried runs the case with its own seed and times, and with the untried forms of its stalls. It returns the number
// of runs.
func (s *series) runUntried(ctx context.Context) (runs int) {
	limit := max(variants(s.of), leastAimed)
	for runs < limit && s.targets.hasUntried() && !s.violated && ctx.Err() == nil {
		s.run(redrawn(s.of), 0)
		runs++
	}
	return runs
}

// run aims and runs the variant v, which has the number n. It returns false if another variant should replace v.
func (s *series) run(v *harness.Case, n uint64) bool {
	s.targets.aim(v, n)
	report, err := s.runner.RunCase(v, s.options)
	switch {
	case err != nil:
		return false // the seed decides which clients play recipes, and this one does not fit the workload
	case s.isReplaced(report):
		return false
	case s.options.Coverage:
		s.add(v, report)
	default:
		s.judge(v, report)
	}
	s.targets.record(v, report)

	if report.Known != nil && s.spareKnown > 0 {
		s.spareKnown--
		return false
	}
	return true
}

// isReplaced reports whether a variant does not count, because it has no verdict. With other times, a judge may have
// nothing to examine.
func (s *series) isReplaced(report *harness.Report) bool {
	if report.Verdict != checker.Unknown || s.spare == 0 {
		return false
	}
	s.spare--
	s.Replaced++
	return true
}

// add records the verdict, the checks, the marks and the effective faults of a run of c.
func (r *Result) add(c *harness.Case, report *harness.Report) {
	r.judge(c, report)
	if report.Known != nil {
		r.hidden = append(r.hidden, report.Violations...)
		r.unjudged++
		for _, m := range report.Reached {
			r.hiddenMarks[m.Mark] = true
		}
		return
	}

	r.judged++
	r.checks.Add(report.Checklist)
	for _, m := range report.Reached {
		r.marks[m.Mark] = true
	}
	for _, i := range report.EffectiveFaults() {
		r.faults[i] = true
	}
}

// judge records the verdict of a run of c, which is the saved run, the original one, or a variant of either.
func (r *Result) judge(c *harness.Case, report *harness.Report) {
	if report.Known != nil {
		r.Known++
		return
	}

	r.Runs++
	if r.progress != nil {
		r.progress(r.Runs)
	}
	switch {
	case report.Verdict == checker.Invalid:
		r.Failed, r.violated = c, true
	case report.Verdict == checker.Unknown && r.Failed == nil:
		r.Failed = c
	}
}
