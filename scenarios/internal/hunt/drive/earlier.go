package drive

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/result"
	"schism/sim"
	"schism/sim/printable"
)

// This file concludes on the failures that earlier calls of ci have reported. New seeds may miss a bug that is only
// half fixed, but its case does not. These cases are no part of the test, so only a violation changes the verdict.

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
	// OnConclusion gets the line about each failure at once. The result has it too.
	OnConclusion func(line string)
}

// earlierCase is the work on one earlier failure.
type earlierCase struct {
	*reported
	review *corpus.Review
	// own is the result of the case's own run, or nil.
	own *corpus.CaseResult
	// excluded names the inputs that the case has lost, since today's test excludes them.
	excluded []string
}

// concludeEarlier concludes on the earlier failures of the chosen scenarios.
func (d *driver) concludeEarlier(ctx context.Context, chosen []*harness.Scenario) {
	if d.Earlier.Time == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, d.Earlier.Time)
	defer cancel()

	d.earlier = slices.DeleteFunc(d.readRecords(), func(r *reported) bool {
		isIts := func(s *harness.Scenario) bool { return s.Name == r.Scenario }
		_, err := d.table.Find(r.Scenario) // the case of a scenario that is gone is named as unreadable
		return !r.isOf(d.Shard) || d.test.isForeign(r) || err == nil && !slices.ContainsFunc(chosen, isIts)
	})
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

// openEarlier reads the case of r. It returns nil if there is nothing to conclude on.
func (d *driver) openEarlier(r *reported) *earlierCase {
	c, err := d.table.ReadCase(r.file)
	if err != nil {
		d.remark(r, "unreadable: "+cmp.Or(errors.Unwrap(err), err).Error())
		return nil
	}
	k := &corpus.CorpusCase{File: r.file, Case: c}
	if !k.Open() || c.Expect == "" || corpus.HasCopy(d.Earlier.Corpus, c, d.table) {
		d.forget(r)
		return nil
	}

	e := &earlierCase{reported: r, review: k.Review(), excluded: d.fitToTest(c, r)}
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
		e.own, _, err = corpus.RunCase(ctx, e.review)
		return err
	})
	if err != nil {
		d.remark(e.reported, d.unfinished(ctx, e, err))
		return true
	}

	r := e.own.Report
	stillFails := r.ID() == corpus.ReviewedCase(e.review).Case.Expect
	// The system still gets the value of such a setting, although the test no longer offers it.
	withdrawn := slices.IndexFunc(r.Unread, func(lost harness.Setting) bool {
		return slices.ContainsFunc(r.Settings, func(s harness.Setting) bool { return s.Name == lost.Name })
	})
	switch {
	case stillFails && r.Known != nil:
		d.remark(e.reported, "is a known finding now: "+r.Known.Reason)
	case withdrawn >= 0:
		d.remark(e.reported, "no verdict: "+regression.LostSetting(r.Unread[withdrawn]))
	case e.own.Status == corpus.CaseReproduced && !corpus.LacksWrites(r):
		d.finishEarlier(ctx, e)
	default:
		return false
	}
	return true
}

// finishEarlier concludes on a failure that has had its own run, and adds its violations to the result.
func (d *driver) finishEarlier(ctx context.Context, e *earlierCase) {
	v := e.review
	err := d.watched(ctx, e, func() error {
		own, err := corpus.ConcludeFrom(ctx, v, e.own)
		e.own = cmp.Or(own, e.own)
		return err
	})
	check := d.checkOf(e, err)
	isExcluded := len(e.excluded) > 0 && corpus.IsUnseen(v)
	switch {
	case err != nil:
		d.remark(e.reported, d.unfinished(ctx, e, err))
	case (v.IsGone || isExcluded) && d.test.mayBeOfAnother(e.reported):
		d.remark(e.reported, "no verdict: it does not fail in this test, but may belong to another one; if it is this "+
			"test's, run "+d.Replay(e.file)+corpus.FurtherClauses(v))
	case isExcluded: // without these inputs, the runs say nothing about a fix
		d.remark(e.reported, "excluded: the test no longer has "+e.excluded[0]+corpus.FurtherClauses(v))
		e.IsGone = true
		d.store(e.reported)
	default:
		conclusion := v.WithAdvice(d.Command("save", e.file, "-o", path.Clean(d.Earlier.Corpus)+"/"))
		if len(check.Failures) > 0 && !v.IsGone {
			conclusion += "; if your test no longer asks for such a run, delete " + printable.ShellWord(e.file)
		}
		d.remark(e.reported, conclusion)
		if e.own.Status == corpus.CaseReproduced {
			d.test.adopt(e.reported)
		}
		e.IsGone = v.IsGone
		d.store(e.reported)
	}

	if len(check.Failures) > 0 {
		e.isOpen = err == nil && !e.IsGone
		d.Result.Checks = append(d.Result.Checks, check)
	}
}

// checkOf returns the check with the violations in the runs of an earlier failure, which have ended with err.
func (d *driver) checkOf(e *earlierCase, err error) *result.Check {
	v := e.review
	check := &result.Check{File: e.file, Scenario: e.Scenario, IsEarlier: true, Runs: 1}
	r := e.own.Report
	// A hushed write may be the fix, so such a run counts only once the plain build has failed too.
	isReal := err == nil || !corpus.LacksWrites(r)
	if r.Verdict == checker.Invalid && r.Known == nil && len(v.Further) == 0 && isReal && !v.IsGone {
		f := result.Failure{Status: result.Open, Kind: corpus.KindOf(r.Violations[0]), HasSeed: true}
		f.Seed = r.Seed
		f.Account = harness.BriefOf(r, nil) // the earlier call has printed the steps
		f.Headline = f.Account.Headline
		f.Command = d.Replay(e.file)
		check.Fail(f)
	}
	for _, further := range v.Further {
		d.addFurther(check, further, e.reported)
	}
	return check
}

// addFurther adds a further failure to the check of the earlier one in whose runs it was met.
func (d *driver) addFurther(check *result.Check, further *corpus.FurtherFailure, earlier *reported) {
	if !corpus.IsAlike(further) {
		if r := d.record(check.Scenario, further.ResultFailure, earlier); r != nil {
			d.earlier = append(d.earlier, r)
		}
	}

	f := *further.ResultFailure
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

// remark adds a line about an earlier failure to the result.
func (d *driver) remark(r *reported, text string) {
	line := "earlier  " + r.file + d.test.origin(r) + ": " + text
	d.Result.Remarks = append(d.Result.Remarks, line)
	d.Earlier.OnConclusion(line)
}
