package drive

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/tool/inflight"
	"schism/sim"
	"schism/sim/printable"
)

// This file concludes on the failures that earlier calls of ci have reported. New seeds may miss a bug that is only
// half fixed, but its case does not. Each case either gets an outcome by driver.account, or is counted as unchecked.

// earlierPlan is the policy for earlier failures.
type earlierPlan struct {
	// Records makes the hunt record its own findings for later hunts.
	Records bool
	// Time bounds the real time in which runs begin.
	Time time.Duration
	// Corpus is the directory in which the case of a fixed failure belongs.
	Corpus string
	// Test is the absolute path of the folder of the test that has the scenarios, or "" if they come from no test.
	Test string
	// Selects, if not nil, reports whether the hunt covers the failures of a scenario, which the table may lack.
	Selects func(scenario string) bool
	// OnConclusion gets the line about each failure at once. The result has it too.
	OnConclusion func(line string)
}

// earlierCase is the work on one earlier failure.
type earlierCase struct {
	*reported
	review *corpus.Review
	// result is nil before the case's own run.
	result *corpus.Conclusion
}

// concludeEarlier concludes on the earlier failures of the chosen scenarios.
func (d *driver) concludeEarlier(ctx context.Context) {
	if d.Earlier.Time == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, d.Earlier.Time)
	defer cancel()

	for _, r := range d.readRecords() {
		switch {
		case d.test.isForeign(r):
			d.unchecked = append(d.unchecked, "of other tests")
		case d.Earlier.Selects != nil && !d.Earlier.Selects(r.Scenario):
			d.unchecked = append(d.unchecked, "of scenarios that were not chosen")
		case !r.isOf(d.Shard):
			d.unchecked = append(d.unchecked, "of other shards")
		default:
			d.earlier = append(d.earlier, r)
		}
	}
	if len(d.earlier) == 0 {
		return
	}
	slices.SortStableFunc(d.earlier, func(a, b *reported) int {
		return cmp.Compare(sim.Bit(a.IsGone), sim.Bit(b.IsGone))
	})
	set, end := d.Watcher.Counting("earlier failures", "case")
	defer end()

	// One run shows that a failure is still there, and dozens that it is gone. So each case first gets its own run.
	var changed []*earlierCase
	for _, r := range d.earlier {
		if e := d.openEarlier(r); e != nil && !d.runEarlier(ctx, e) {
			changed = append(changed, e)
		}
	}
	for i, e := range changed {
		set(i, len(changed)-i)
		d.finishEarlier(ctx, e)
	}
	d.Watcher.Changed()
}

// countUnchecked adds a line to the result for each reason in d.unchecked.
func (d *driver) countUnchecked() {
	counts := map[string]int{}
	for _, reason := range d.unchecked {
		counts[reason]++
	}
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		d.Result.NotTested = append(d.Result.NotTested, printable.Count(counts[reason], "earlier case")+" "+reason)
	}
}

// openEarlier reads the case of r. It returns nil if there is nothing to run.
func (d *driver) openEarlier(r *reported) *earlierCase {
	c, err := d.table.ReadCase(r.file)
	if err != nil {
		d.account(r, corpus.Unusable, "unreadable: "+cmp.Or(errors.Unwrap(err), err).Error(), nil)
		return nil
	}
	if corpus.HasCopy(d.Earlier.Corpus, c, d.table) { // the corpus answers for it now
		d.forget(r)
		return nil
	}

	e := &earlierCase{reported: r, review: (&corpus.CorpusCase{File: r.file, Case: c}).Review()}
	earlier := &corpus.Earlier{WasFixed: r.WasFixed}
	if d.test.mayBeOfAnother(r) {
		earlier.Doubts = []doubt.Doubt{{Kind: doubt.OtherTest}}
	}
	for _, input := range d.fitToTest(c, r) {
		earlier.Doubts = append(earlier.Doubts, doubt.Doubt{Kind: doubt.ExcludedInput, Subject: input})
	}
	e.review.Earlier = earlier
	e.review.Concludes = true
	e.review.Workers = pool.New(d.Triage.Workers).Workers
	e.review.Replay = d.Replay
	e.review.Triage = d.Triage
	e.review.Triage.Shrinks = corpus.MaxFurther
	e.review.Triage.PoolsTime = false
	return e
}

// watched calls work unless ctx has ended. Meanwhile the result has a check for e, so that the supervisor can name the
// case if one of its runs ends the process.
func (d *driver) watched(ctx context.Context, e *earlierCase, work func() error) (err error) {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	checks := d.Result.Checks
	pending := &result.Check{File: e.file, Scenario: e.Scenario, IsEarlier: true, IsUnfinished: true}
	d.Result.Checks = append(checks, pending)
	d.Watcher.Changed()
	inflight.Do(inflight.Run{Scenario: e.Scenario, File: e.file}, func() { err = work() })
	d.Result.Checks = checks
	return err
}

// runEarlier makes the own run of an earlier failure, and reports whether that has ended the work on it.
func (d *driver) runEarlier(ctx context.Context, e *earlierCase) (isDone bool) {
	err := d.watched(ctx, e, func() (err error) {
		e.result, err = e.review.Begin(ctx)
		return err
	})
	switch {
	case err != nil:
		d.account(e.reported, corpus.NoVerdict, d.unfinished(ctx, e, err), nil)
	case e.result.Status == corpus.CaseStale || corpus.LacksWrites(e.result.Report):
		return false
	default:
		d.finishEarlier(ctx, e)
	}
	return true
}

// finishEarlier concludes on a failure that has had its own run.
func (d *driver) finishEarlier(ctx context.Context, e *earlierCase) {
	err := d.watched(ctx, e, func() error {
		r, err := e.review.Conclude(ctx, e.result)
		e.result = cmp.Or(r, e.result)
		return err
	})
	violations := d.violationsOf(e, err)
	if err != nil {
		d.account(e.reported, corpus.NoVerdict, d.unfinished(ctx, e, err), violations)
		return
	}

	r := e.result
	save := d.Command("save", e.file, "-o", path.Clean(d.Earlier.Corpus)+"/")
	word, reason := corpus.Style{Replay: d.Replay(e.file), Save: save}.Line(r)
	d.account(e.reported, r.Outcome, word+": "+reason, violations)

	if r.Status == corpus.CaseReproduced && !doubt.Has(r.Caveats, doubt.OtherSimulator) {
		d.test.adopt(e.reported)
	}
	e.IsGone = r.Effects().Earlier == corpus.Pass
	e.isOpen = r.Effects().Earlier == corpus.Fail
	isSeenAgain := e.isOpen || r.Outcome == corpus.Known
	e.WasFixed = r.Outcome == corpus.Gone || e.WasFixed && !isSeenAgain
	d.store(e.reported)
}

// account gives the outcome of an earlier failure its effect, and adds its line and its violations to the result.
func (d *driver) account(r *reported, o corpus.Outcome, text string, violations []*result.Failure) {
	check := &result.Check{File: r.file, Scenario: r.Scenario, IsEarlier: true, Runs: 1, Failures: violations}
	file := printable.ShellWord(r.file)
	switch status := statusOf(o, corpus.EffectsOf(o).Earlier); {
	case status == result.Passed:
	case violations != nil:
		text += "; if your test no longer asks for such a run, delete " + file
	default:
		text += "; to dismiss it, delete " + file
		check.Runs = 0
		check.Fail(huntreport.NewProblem(status, "earlier failure", text, d.Replay(r.file)))
	}
	if check.Failures != nil {
		d.Result.Checks = append(d.Result.Checks, check)
	}

	line := "earlier  " + r.file + d.test.origin(r) + ": " + text
	d.Result.Remarks = append(d.Result.Remarks, line)
	d.Earlier.OnConclusion(line)
}

// violationsOf returns the violations in the runs of an earlier failure, which have ended with err.
func (d *driver) violationsOf(e *earlierCase, err error) []*result.Failure {
	check := &result.Check{Scenario: e.Scenario}
	r := e.result.Report
	// A hushed write may be the fix, so such a run counts only once the plain build has failed too.
	isReal := err == nil && e.result.Effects().Earlier == corpus.Fail || err != nil && !corpus.LacksWrites(r)
	if harness.AnswerOf(r) == harness.NewViolation && len(e.result.Further) == 0 && isReal {
		f := result.Failure{Status: result.Open, Kind: corpus.KindOf(r.Violations[0]), HasSeed: true}
		f.Seed = r.Seed
		f.Account = harness.BriefOf(r, nil) // the earlier call has printed the steps
		f.Headline = f.Account.Headline
		f.Command = d.Replay(e.file)
		check.Fail(f)
	}
	for _, further := range e.result.Further {
		d.addFurther(check, further, e.reported)
	}
	return check.Failures
}

// addFurther adds a further failure to the check of the earlier one in whose runs it was met.
func (d *driver) addFurther(check *result.Check, further *corpus.FurtherFailure, earlier *reported) {
	if !corpus.IsAlike(further) {
		if r := d.record(check.Scenario, further.Failure, earlier); r != nil {
			d.earlier = append(d.earlier, r)
		}
	}

	f := *further.Failure
	f.Status = result.Open
	f.Label = "VIOLATION"
	f.Text += "this is " + corpus.LabelOf(further) + "\n"
	check.Fail(f)
}

// shortenEarlier leaves out the details of each violation of an earlier case that a new finding reports too. A server
// that fails to start, for example, does so in every run, and its whole output would otherwise appear twice.
func (d *driver) shortenEarlier() {
	findings, _ := d.Result.Findings()
	for _, earlier := range findings {
		if !earlier.Check.IsEarlier {
			continue
		}
		looks := &reported{Kind: earlier.Kind, Shrunk: earlier.Shrunk}
		at := slices.IndexFunc(findings, func(f *result.Finding) bool {
			return f.Check.File == "" && f.Status == result.Failed && looks.looksLike(f.Failure)
		})
		if at >= 0 {
			earlier.Account = withoutDetails(earlier.Account, "see the similar failure in "+findings[at].Check.Scenario)
		}
	}
}

// withoutDetails returns a report without its steps, and with only the first line of each violation. where says which
// report has the rest.
func withoutDetails(r brief.Report, where string) brief.Report {
	short := r.WithoutSteps(where)
	short.Violations = nil
	for _, violation := range r.Violations {
		first, _, _ := strings.Cut(violation, "\n")
		short.Violations = append(short.Violations, first)
	}
	if len(r.Steps) == 0 && slices.Equal(short.Violations, r.Violations) {
		return r
	}
	return short
}

// unfinished returns the remark on a case whose runs have ended with an error.
func (d *driver) unfinished(ctx context.Context, e *earlierCase, err error) string {
	if ctx.Err() != nil {
		return "not finished; for a conclusion, run " + d.Replay(e.file)
	}
	headline, _, _ := strings.Cut(strings.TrimPrefix(err.Error(), e.file+": "), "\n")
	return "cannot be replayed: " + headline
}
