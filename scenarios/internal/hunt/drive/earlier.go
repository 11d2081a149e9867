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
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/result"
	"schism/sim"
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
	// OnConclusion gets the line about each failure at once. The result has it too.
	OnConclusion func(line string)
}

// earlierCase is the work on one earlier failure.
type earlierCase struct {
	*reported
	review *corpus.Review
	// own is the result of the case's own run, or nil.
	own *corpus.CaseResult
	// lacksFaults is set if the case has lost faults that the test no longer claims.
	lacksFaults bool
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
		return !r.isOf(d.Shard) || err == nil && !slices.ContainsFunc(chosen, isIts)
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
	e := &earlierCase{reported: r, review: k.Review()}
	if _, isKept := e.review.FileIn(d.Earlier.Corpus, d.table); isKept || !k.Open() || c.Expect == "" {
		r.forget()
		return nil
	}

	unclaimed := assumptionsOf(c.Scenario) &^ r.Assumes
	e.lacksFaults = removeFaults(c, unclaimed)
	if c.Guard != nil && c.Guard.Original != nil {
		removeFaults(c.Guard.Original, unclaimed)
	}

	e.review.Concludes = true
	e.review.Workers = pool.New(d.Triage.Workers).Workers
	e.review.Replay = d.Replay
	e.review.Triage = d.Triage
	e.review.Triage.Shrinks = corpus.MaxFurther
	e.review.Triage.PoolsTime = false
	return e
}

// removeFaults removes the faults from c that take one of the given assumptions, and reports whether there were any. A
// power loss becomes a plain crash if that is enough.
func removeFaults(c *harness.Case, assumed nemesis.Takes) (hasChanged bool) {
	isUnclaimed := func(e nemesis.Entry) bool { return e.Do.Takes()&assumed != 0 }
	var rest nemesis.Schedule
	for _, e := range c.Schedule {
		if !isUnclaimed(e) {
			rest = append(rest, e)
			continue
		}
		hasChanged = true
		rest = append(rest, slices.DeleteFunc(result.PowerLoss.RemoveFrom(nemesis.Schedule{e}), isUnclaimed)...)
	}
	c.Schedule = rest
	return hasChanged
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
	switch {
	case err != nil:
		d.remark(e.reported, d.unfinished(ctx, e, err))
	case e.lacksFaults && corpus.IsUnseen(v): // without its faults, the runs say nothing about a fix
		d.remark(e.reported, "needs a fault that the test no longer claims"+corpus.FurtherClauses(v))
		e.IsGone = true
		d.store(e.reported)
	default:
		d.remark(e.reported, v.WithAdvice(d.Command("save", e.file, "-o", path.Clean(d.Earlier.Corpus)+"/")))
		e.IsGone = v.IsGone
		d.store(e.reported)
	}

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
		d.addFurther(check, further)
	}
	if len(check.Failures) > 0 {
		e.isOpen = err == nil && !e.IsGone
		d.Result.Checks = append(d.Result.Checks, check)
	}
}

// addFurther adds a further failure to the check of an earlier one.
func (d *driver) addFurther(check *result.Check, further *corpus.FurtherFailure) {
	if !corpus.IsAlike(further) {
		if r := d.record(check.Scenario, further.ResultFailure); r != nil {
			d.earlier = append(d.earlier, r)
		}
	}

	f := *further.ResultFailure
	f.Status = result.Open
	f.Label = "VIOLATION"
	f.Text += "this is " + corpus.LabelOf(further) + "\n"
	check.Fail(f)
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
	line := "earlier  " + r.file + ": " + text
	d.Result.Remarks = append(d.Result.Remarks, line)
	d.Earlier.OnConclusion(line)
}
