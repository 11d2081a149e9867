package drive

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// sharedCount is a number that several workers raise. It is read once they have ended.
type sharedCount struct {
	mu sync.Mutex
	n  int
}

func (c *sharedCount) add() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n++
}

// replayCases replays the saved cases of the plan. A regression among them is the first failure of the hunt.
func (d *driver) replayCases(ctx context.Context) {
	cases := slices.DeleteFunc(slices.Clone(d.Result.Checks), func(c *result.Check) bool {
		return c.File == "" || !c.IsUnfinished
	})
	for len(cases) > 0 && ctx.Err() == nil {
		d.replayUntilFirst(ctx, cases)
		for _, c := range cases {
			if d.awaitsFirst && d.triage.Regressed[c] != nil && ctx.Err() == nil {
				d.reportFirst(ctx, result.Located{Check: c, Failure: c.Failures[0]})
			}
		}
		cases = slices.DeleteFunc(cases, func(c *result.Check) bool { return !c.IsUnfinished })
	}

	if n := d.changedRuns.n; n > 0 {
		d.Result.Remarks = append(d.Result.Remarks, "another release of schism has saved "+printable.Count(n, "case")+
			" whose run now differs, so only the result counts")
	}
}

// replayUntilFirst replays cases. While the first failure is awaited, it begins none after one that has regressed. All
// cases before that one still run, so the first failure does not depend on the workers.
func (d *driver) replayUntilFirst(ctx context.Context, cases []*result.Check) {
	set, end := d.Watcher.Counting("corpus", "case")
	set(len(d.triage.Regressed), len(cases))
	start := time.Now()
	crew := pool.New(d.Triage.Workers)

	var mu sync.Mutex
	left := len(cases)
	last := len(cases)
	// The variants of the last cases get the workers that have no case of their own.
	share := func() int {
		mu.Lock()
		defer mu.Unlock()
		return (crew.Workers() + left - 1) / left
	}
	crew.All(ctx, len(cases), func(_, i int) {
		mu.Lock()
		isPostponed := i > last
		mu.Unlock()
		if isPostponed {
			return
		}

		regressed := d.replay(ctx, cases[i], share)
		mu.Lock()
		defer mu.Unlock()
		if regressed != nil && d.awaitsFirst {
			last = min(last, i)
		}
		d.triage.Regressed[cases[i]] = regressed
		left--
		set(len(d.triage.Regressed), left)
	})

	end()
	d.Result.Wall += time.Since(start)
	d.Watcher.Changed()
}

// replay replays a case of the corpus. It returns the run that has an unexpected violation, or nil.
func (d *driver) replay(ctx context.Context, c *result.Check, workers func() int) (regressed *harness.Case) {
	start := time.Now()
	c.IsUnfinished = false
	c.Runs = 1
	defer func() { c.Spent = time.Since(start) }()
	again := d.Command("replay", c.File)
	if d.Strict {
		again += " --strict"
	}
	kept, err := d.table.ReadCase(c.File)
	if err != nil {
		c.Fail(d.failureOfError("unreadable", err, again))
		return nil
	}
	review := (&corpus.CorpusCase{File: c.File, Case: kept}).Review()
	review.Workers = workers
	run := inflight.Run{Scenario: c.Scenario, File: c.File}
	inflight.Do(run, func() { regressed = d.compare(ctx, c, review, again) })
	if c.Status() > result.Unfinished {
		run.Violation = c.Failures[0].ID
		run.Detail = strings.Join(c.Failures[0].Account.Violations, "\nVIOLATION ")
		inflight.Found(run)
	} else if !c.IsUnfinished {
		inflight.Passed(run)
	}
	return regressed
}

// statusOf holds the status of a check for each effect.
var statusOf = [...]result.Status{corpus.Undecided: result.Unknown, corpus.Pass: result.Passed,
	corpus.Fail: result.Failed, corpus.Refuse: result.Unknown, corpus.Outdated: result.Stale}

// failureOfError returns the failure of a case that cannot be replayed because of an error.
func (d *driver) failureOfError(id string, err error, command string) result.Failure {
	headline, rest, _ := strings.Cut(strings.TrimSuffix(err.Error(), "\n")+"\n", "\n")
	f := huntreport.NewProblem(statusOf[corpus.EffectsOf(corpus.Unusable).Corpus], id, headline, command)
	f.Text = rest
	if _, differs := errors.AsType[*harness.Unrepeatable](err); differs {
		f.Status = result.Stale
	}
	return f
}

// compare checks a saved case, and records the result in c. The command again repeats the check. It returns the run
// that has an unexpected violation, or nil.
func (d *driver) compare(ctx context.Context, c *result.Check, review *corpus.Review, again string) *harness.Case {
	kept := corpus.ReviewedCase(review).Case
	review.Strict = d.Strict
	r, err := review.Check(ctx)
	if err != nil && ctx.Err() != nil {
		c.IsUnfinished = true
		return nil
	}
	if err != nil {
		c.Fail(d.failureOfError("unplayable", err, again))
		return nil
	}
	c.Runs = r.Runs
	if corpus.SimulatorRemarkOf(r) != "" {
		d.changedRuns.add()
	}
	status := statusOf[review.Effects().Corpus]
	if review.Outcome == corpus.Weakened {
		status = result.Weakened
	}
	if status == result.Passed {
		c.Caveat = strings.Join(corpus.CaveatsOf(r), "; ")
		return nil
	}

	f := huntreport.NewProblem(status, status.String(), "", again)
	f.Seed = r.Run.Seed
	f.HasSeed = true
	var regressed *harness.Case
	switch {
	case r.Status == corpus.CaseReproduced: // the case has this failure already, so it needs no triage
		f.Status = result.Open
		f.ID = kept.Expect
	case status == result.Failed:
		f.Kind = corpus.KindOf(r.Report.Violations[0])
		f.IsOfVariant = corpus.IsOfVariant(r, kept)
		regressed = r.Run
	}
	d.describeCase(&f, review, r)
	c.Fail(f)
	return regressed
}

// describeCase sets the texts of the failure of a saved case, whose status is set.
func (d *driver) describeCase(f *result.Failure, review *corpus.Review, r *corpus.CaseResult) {
	k := corpus.ReviewedCase(review)
	save := d.Command("save", k.File, "-o", k.File)
	switch {
	case len(r.Weaknesses) > 0:
		f.Headline = strings.Join(r.Weaknesses, "; ")
		return
	case review.Conclusion != "" && r.Report.Verdict == checker.Valid:
		f.Headline = review.WithAdvice(save)
		return
	case review.Conclusion != "":
		f.Text = review.Conclusion + "\n"
	case k.Open() && r.Report.Verdict == checker.Valid && k.Case.ChangedArguments() == "":
		f.Title = "its saved run now passes"
		f.Headline = "to see whether the bug is fixed, run " + d.Command("replay", k.File)
		return
	case k.Case.Regression() && f.Status != result.Stale:
		f.Text = r.Summary(k.Case) + "\n"
	case f.Status == result.Open:
		f.Text = "still fails as saved: not fixed\n"
	case f.Status == result.Failed: // beside a violation, the other differences do not matter
		f.Text = "the case expects " + cmp.Or(k.Case.Expect, "no result yet") + "\n"
	default:
		for _, mismatch := range r.Mismatches {
			f.Text += "mismatch " + mismatch + "\n"
		}
	}
	if f.Status == result.Stale {
		f.Title = "its run has changed"
		f.Headline = "if this change is intended, run " + save
		return
	}
	(&corpus.Failure{Report: r.Report}).Describe(f)
}
