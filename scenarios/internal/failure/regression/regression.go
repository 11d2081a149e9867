// Package regression runs regression cases. After a change of the code, the saved run alone rarely reaches its bug any
// more. So the case is run together with a fixed list of variants of it, and of the run from which it was shrunk.
//
// # Waits, and faults that are safe only after them
//
// The case of a test in steps records its waits, and each variant repeats them; see [harness.Awaited]. Without such a
// record, a variant may move a fault that the system does not tolerate to a moment at which it is unsafe. Only the
// guarded violation counts in that variant. A shrunk run has no waits, but its original run keeps them.
//
// # Variants that move with the elections
//
// If the elections of a run no longer come at their saved times, further variants keep the seed, and move the faults,
// the operations and the pins with the first election. Some also scale the longer gaps, or follow the later elections.
// A short run finds today's time of each election, while it holds back the lines that came after it.
//
//   - If a file records no elections, schism assumes that its lines after long gaps have followed one.
//   - A run with a damaged disk or a forced member list only moves as a whole, and only with a recorded election.
//   - A run with more than smallCase faults and operations does not move, unless it has calls, as that of a test in
//     steps does.
//   - In a system that shows no leader, no run moves. A moment for which Until has waited keeps only its distance to
//     the last election.
//
// # Faults at a line
//
// The variants of a fault at a line also try other places:
//
//   - If the statements before that line have changed, some variants try the nearby lines.
//   - If the statement is gone, the variants try the other lines of its function.
//   - If the statement changes a file, some variants stall at the changes before and after it. They find a bug that an
//     edit has only moved.
package regression

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// Options configures [Run]. Each field may be nil. Run calls the functions in its own goroutine, in the order of the
// runs.
type Options struct {
	// Progress is called after each run.
	Progress func(runs int)
	// Workers returns the number of runs that may now be made at once; the default is 1. No result depends on it.
	Workers func() int
	// IsOtherBug gets each run with a new violation. If it returns true, that run does not fail the case, and is
	// treated like one with a known finding. isOriginal is set for the original run and its variants.
	IsOtherBug func(c *harness.Case, report *harness.Report, isOriginal bool) bool
}

// Result is the result of [Run].
type Result struct {
	// Runs is the number of runs, the saved one included. It leaves out those that Known, Others and Replaced count.
	Runs int
	// Others is the number of runs that Options.IsOtherBug has accepted.
	Others int
	// Cleared counts those among the saved run and its variants that were judged, and lack the guarded violation.
	// If that is a rule of Raft, they must have checked it.
	Cleared int
	// Known is the number of runs whose violations are known findings. They neither fail the case nor vouch for it.
	Known int
	// Replaced is the number of variants that had no verdict, and were replaced by further ones.
	Replaced int
	// Failed is the first run with a new violation, or else the first one without a verdict, or nil.
	Failed *harness.Case
	// Violating is the report of Failed if that run has a violation. It has neither a story nor a digest.
	Violating *harness.Report
	// Values holds the settings of a run with a new violation that the case does not fix.
	Values []constants.Constant
	// HasFormerValues is set if the test no longer has these values.
	HasFormerValues bool

	// marks and faults hold the marks that were reached, and the indices of the faults that had an effect, in the saved
	// run or one of its variants. The original run does not count: it reaches far more than the bug needs.
	marks  map[string]bool
	faults map[int]bool
	// checks holds the checks of these runs, and unread the settings of the case that the test no longer has.
	checks checklist.Log
	unread []harness.Setting
	// gained is the result of [harness.GainedFields].
	gained []doubt.Doubt
	// unjudged counts those of these runs that have a known finding, and judged the others. hidden lists the violations
	// that the known findings have matched, and hiddenMarks the marks of their runs.
	judged, unjudged int
	hidden           []*sim.Violation
	hiddenMarks      map[string]bool
	// missed lists the stalls that have missed their statements in all these runs.
	missed targets
	// hiddenFaults holds the faults that had an effect in those of these runs that another bug has failed.
	hiddenFaults map[int]bool

	// values is the result of otherValues. lacksCombinations is set if there were too many to run them all.
	values            [][]constants.Constant
	lacksCombinations bool
	// former and lost list the constants of a regression case that the test no longer has. Further runs have the former
	// ones, and no run can have the lost ones. unclaimed counts those runs that have failed in another way.
	former, lost []constants.Constant
	unclaimed    int
	// unsafe counts the variants that have failed in another way with a fault that the system does not tolerate, and
	// stopped those whose script has ended at a wait, before such a fault. hasWholeVariant is set once a variant of the
	// saved run has been judged with all its lines.
	unsafe, stopped int
	hasWholeVariant bool

	options Options
	// guard is that of the case, and guarded its violation.
	guard   *harness.Guard
	guarded string
	// isAtOriginal is set once the variants of the saved run are over.
	isAtOriginal bool
}

// Run runs the variants of the regression case c until one has a violation. own is the report of the saved run, made
// with Options.Story. Run returns an error if ctx ends first, or if the original run cannot be made.
func Run(ctx context.Context, c *harness.Case, own *harness.Report, o Options) (*Result, error) {
	r := &Result{marks: make(map[string]bool), faults: make(map[int]bool), hiddenMarks: make(map[string]bool),
		hiddenFaults: make(map[int]bool), unread: own.Unread, options: o, guard: c.Guard, guarded: c.Guard.Violation}
	r.gained = harness.GainedFields(c, own)
	r.values = r.otherValues(c, own)
	isOwnJudged := r.add(c, own)
	stalls, err := r.runVariants(ctx, c, own, isOwnJudged)
	if err != nil {
		return nil, err
	}
	r.missed = stalls.missed()

	if c.Guard.Original != nil && !r.isOver(ctx) {
		if err := r.runOriginal(ctx, c); err != nil {
			return nil, fmt.Errorf("the original run: %w", err)
		}
	}
	if r.Violating != nil {
		return r, nil
	}
	return r, ctx.Err()
}

// isOver reports whether no further run may begin, since one has had a new violation, or ctx has ended.
func (r *Result) isOver(ctx context.Context) bool { return r.Violating != nil || ctx.Err() != nil }

// OriginalOf returns the failing run of the regression case c before it was shrunk. That is its own run if it was not
// shrunk.
func OriginalOf(c *harness.Case) *harness.Case {
	saved := cmp.Or(c.Guard.Original, c)
	original := caseedit.Inputs(saved)
	original.Scenario = c.Scenario
	original.Places = saved.Places
	return original
}

// runOriginal runs the original run of c and its variants. If the shrinker has removed nothing, these runs would repeat
// those of c, and are left out.
func (r *Result) runOriginal(ctx context.Context, c *harness.Case) error {
	original := OriginalOf(c)
	if bytes.Equal(caseedit.Inputs(original).Text(), caseedit.Inputs(c).Text()) {
		return nil
	}

	awaited := harness.Awaited(original) // the fix may have changed the time that a wait takes
	report, err := awaited.Run(harness.Options{NoDigest: true})
	if err != nil {
		return err
	}
	r.isAtOriginal = true
	isJudged := r.judge(awaited, report)

	if !bytes.Equal(redrawn(original).Text(), redrawn(c).Text()) {
		_, err = r.runVariants(ctx, original, report, isJudged)
	}
	return err
}

// series makes the variants of one run, which is the saved or the original one.
type series struct {
	*Result
	of      *harness.Case
	runs    *lookahead
	targets targets
	// spare is the number of variants without a verdict that may still be replaced, and spareKnown that of variants
	// that a known finding, another bug or a wait has ended.
	spare, spareKnown int
	// isFormer is set if the runs have the values Result.former.
	isFormer bool
}

// triesPerVariant bounds the search for seeds that fit a workload.
const triesPerVariant = 100

// firstWrites is the number of acknowledged writes that take the place of a suspicion in turn; see
// awaitAcknowledgement.
const firstWrites = 4

// runVariants runs the variants of c, whose own run has the given report, and returns the targets of its stalls. For
// the saved run, it also records the marks and the effective faults of the variants.
func (r *Result) runVariants(ctx context.Context, c *harness.Case, own *harness.Report, isOwnJudged bool) (
	targets, error) {
	if r.Violating != nil {
		return nil, nil
	}
	stalls, err := targetsOf(c, own)
	if err != nil {
		return nil, err
	}
	if isOwnJudged {
		stalls.record(c, own)
	}
	o := harness.Options{Coverage: !r.isAtOriginal, NoDigest: true}
	s := &series{Result: r, of: c, runs: newLookahead(o, r.options.Workers), targets: stalls, spare: variants(c) / 2,
		spareKnown: variants(c)}

	// The runs at other lines take the place of up to half of the variants.
	aimed := s.runUntried(ctx)
	if o.Coverage {
		moved, err := s.moveStalls(ctx)
		if err != nil {
			return nil, err
		}
		aimed += moved
	}
	left := max(variants(c)-aimed, variants(c)/2)
	for _, t := range stalls {
		if !t.IsGone() { // a long function must not take all variants from the statement itself
			t.untried = nil
		}
	}
	for n := range uint64(left * triesPerVariant) {
		if left == 0 || r.isOver(ctx) {
			break
		}
		if s.run(s.variant, n, left) {
			left--
		}
	}

	s.followElections(ctx, own)
	r.runOtherValues(ctx, c, stalls)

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

// variant returns the variant with the number n, counted from 0, and aims it with the given targets.
func (s *series) variant(n uint64, ts targets) *harness.Case {
	v := variant(s.of, n+1)
	if !s.isAtOriginal && n%2 == 1 && !s.marks[nemesis.MarkFewCopies] {
		awaitAcknowledgement(v, int(n/2%firstWrites))
	}
	ts.aim(v, n)
	return v
}

// runUntried runs the case with its own seed and times, and with the untried forms of its stalls. It returns the number
// of runs.
func (s *series) runUntried(ctx context.Context) (runs int) {
	limit := max(variants(s.of), leastAimed)
	aimed := func(_ uint64, ts targets) *harness.Case {
		if !ts.hasUntried() {
			return nil
		}
		v := redrawn(s.of)
		ts.aim(v, 0)
		return v
	}
	for runs < limit && s.targets.hasUntried() && !s.isOver(ctx) {
		s.run(aimed, 0, limit-runs)
		runs++
	}
	return runs
}

// run runs the variant that next returns for the number n. left is the number of the variants that are still wanted.
// It returns false if another variant should replace this one.
func (s *series) run(next func(n uint64, ts targets) *harness.Case, n uint64, left int) bool {
	v := next(n, s.targets)
	guessed := s.targets.clone()
	v, report, err := s.runs.run(v, left, func(i int) *harness.Case { return next(n+uint64(i), guessed) })

	var isJudged bool
	switch {
	case err != nil:
		return false // the seed decides which clients play recipes, and this one does not fit the workload
	case s.isUnclaimed(v, report) && s.isFormer:
		s.unclaimed++
		return true
	case s.isUnclaimed(v, report):
		s.unsafe++
		return true
	case s.isReplaced(report):
		return false
	case s.isAtOriginal:
		isJudged = s.judge(v, report)
	default:
		isJudged = s.add(v, report)
	}
	if isJudged && len(v.Waits) == 0 && len(s.of.Waits) > 0 { // see harness.Awaited
		s.stopped++
	} else if isJudged { // any other run may have ended before its stalls could do harm
		s.hasWholeVariant = s.hasWholeVariant || !s.isAtOriginal
		s.targets.record(v, report)
		return true
	}

	// The original run is expensive, and meets no need. So its variants are not replaced for a bug that is reported.
	if s.spareKnown == 0 || s.isAtOriginal && report.Known == nil {
		return true
	}
	s.spareKnown--
	return false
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

// add is like judge, and also records the checks, the marks and the effective faults of the run.
func (r *Result) add(c *harness.Case, report *harness.Report) (isJudged bool) {
	if !r.judge(c, report) {
		r.unjudged++
		for _, m := range report.Reached {
			r.hiddenMarks[m.Mark] = true
		}
		if report.Known != nil {
			r.hidden = append(r.hidden, report.Violations...)
			return false
		}
		for _, i := range report.EffectiveFaults() {
			r.hiddenFaults[i] = true
		}
		return false
	}

	r.judged++
	r.checks.Add(report.Checklist)
	for _, m := range report.Reached {
		r.marks[m.Mark] = true
	}
	for _, i := range report.EffectiveFaults() {
		r.faults[i] = true
	}
	return true
}

// judge records the verdict of a run of c, which is the saved run, the original one, or a variant of either. It returns
// false if a known finding or another bug may have kept the run from showing the guarded violation.
func (r *Result) judge(c *harness.Case, report *harness.Report) (isJudged bool) {
	r.checks.AddWaivers(report.Checklist) // the bug may be back only in the original run, and be excused there

	isInvalid := report.Verdict == checker.Invalid
	switch isOtherBug := r.options.IsOtherBug; {
	case report.Known != nil:
		r.Known++
	case isInvalid && isOtherBug != nil && isOtherBug(c, report, r.isAtOriginal):
		r.Others++
	default:
		r.count(c, report)
		return true
	}

	// A broken rule of Raft neither ends a run nor keeps any other check from judging it.
	breaksOnlyOtherRules := harness.VerdictWithoutRules(report) == checker.Valid && !HasViolation(report, r.guarded)
	isJudged = breaksOnlyOtherRules || raftrules.IsRule(r.guarded) && KeepsRule(report, r.guarded)
	if isJudged {
		r.noteCleared(report)
	}
	return isJudged
}

// count records a run whose verdict counts for the case.
func (r *Result) count(c *harness.Case, report *harness.Report) {
	r.Runs++
	if r.options.Progress != nil {
		r.options.Progress(r.Runs)
	}
	switch {
	case report.Verdict == checker.Invalid:
		r.Failed = c
		r.Violating = report
	case report.Verdict == checker.Unknown && r.Failed == nil:
		r.Failed = c
	case report.Verdict == checker.Valid:
		r.noteCleared(report)
	}
}
