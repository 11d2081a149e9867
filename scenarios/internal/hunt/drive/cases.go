package drive

import (
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// tryBeforeCases makes the trial runs of the chosen scenarios, if the plan has cases. A case needs the trial of its
// system, which runs only once. The case that happens to end first must not decide which scenario that trial uses.
func (d *driver) tryBeforeCases(ctx context.Context, chosen []*harness.Scenario) {
	for _, s := range chosen {
		hasCase := slices.ContainsFunc(d.Result.Checks, func(c *result.Check) bool {
			return c.File != "" && c.IsUnfinished && path.Dir(c.Scenario) == path.Dir(s.Name)
		})
		if hasCase && ctx.Err() == nil {
			_ = Try(io.Discard, s) // the cases and the new seeds each report the error
		}
	}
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

	if n := d.changedRuns.Load(); n > 0 {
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
	kept, err := d.table.ReadCase(c.File)
	if err != nil {
		c.Fail(d.failureOfError("unreadable", err, c.File))
		return nil
	}
	run := inflight.Run{Scenario: c.Scenario, File: c.File}
	inflight.Do(run, func() { regressed = d.compare(ctx, c, kept, workers) })
	if c.Status() > result.Unfinished {
		run.Violation = c.Failures[0].ID
		run.Detail = strings.Join(c.Failures[0].Account.Violations, "\nVIOLATION ")
		inflight.Found(run)
	} else if !c.IsUnfinished {
		inflight.Passed(run)
	}
	return regressed
}

// statusOf returns the status of a case whose outcome has the effect e.
func statusOf(o corpus.Outcome, e corpus.Effect) result.Status {
	switch {
	case e == corpus.Pass:
		return result.Passed
	case e == corpus.Outdated:
		return result.Stale
	case o == corpus.Open, o == corpus.Known:
		return result.Open
	case e == corpus.Fail:
		return result.Failed
	case o == corpus.Weakened:
		return result.Weakened
	}
	return result.Unknown
}

// styleOf returns the style for a case of the corpus.
func (d *driver) styleOf(file string) corpus.Style {
	s := corpus.Style{Replay: d.Command("replay", file), Save: d.Command("save", file, "-o", file), IsBrief: true,
		ShowsMismatches: true}
	if d.Strict {
		s.Replay += " --strict"
	}
	return s
}

// failureOfError returns the failure of the case in a file that cannot be replayed because of an error.
func (d *driver) failureOfError(id string, err error, file string) result.Failure {
	headline, rest, _ := strings.Cut(strings.TrimSuffix(err.Error(), "\n")+"\n", "\n")
	status := statusOf(corpus.Unusable, corpus.EffectsOf(corpus.Unusable).Corpus)
	f := huntreport.NewProblem(status, id, headline, d.styleOf(file).Replay)
	f.Text = rest
	if _, differs := errors.AsType[*harness.Unrepeatable](err); differs {
		f.Status = result.Stale
	}
	return f
}

// compare checks a saved case, and records the result in c. It returns the run that has an unexpected violation, or
// nil.
func (d *driver) compare(ctx context.Context, c *result.Check, kept *harness.Case, workers func() int) *harness.Case {
	review := (&corpus.CorpusCase{File: c.File, Case: kept}).Review()
	review.Workers = workers
	review.Strict = d.Strict
	r, err := review.Check(ctx)
	if err != nil && ctx.Err() != nil {
		c.IsUnfinished = true
		return nil
	}
	if err != nil {
		c.Fail(d.failureOfError("unplayable", err, c.File))
		return nil
	}

	c.Runs = r.Runs
	var caveats []string
	for _, caveat := range r.Caveats {
		if caveat.Kind == doubt.OtherSimulator { // after an upgrade, that is true of every case
			d.changedRuns.Add(1)
		} else {
			caveats = append(caveats, caveat.String())
		}
	}
	status := statusOf(r.Outcome, r.Effects().Corpus)
	if status == result.Passed {
		c.Caveat = strings.Join(caveats, "; ")
		return nil
	}

	c.Fail(d.failureOfCase(r, status))
	if status == result.Failed { // an open case has its failure already, so it needs no triage
		return r.Run
	}
	return nil
}

// failureOfCase returns the failure of a saved case that has not passed.
func (d *driver) failureOfCase(r *corpus.Conclusion, status result.Status) result.Failure {
	style := d.styleOf(r.File)
	f := huntreport.NewProblem(status, status.String(), "", style.Replay)
	f.Seed = r.Run.Seed
	f.HasSeed = true
	switch status {
	case result.Open:
		f.ID = r.Case.Expect
	case result.Failed:
		f.Kind = corpus.KindOf(r.Report.Violations[0])
		f.IsOfVariant = corpus.IsOfVariant(r)
	}

	if corpus.RestsOnRun(r) {
		f.Text = r.Summary() + "\n"
		(&corpus.Failure{Report: r.Report}).Describe(&f)
		return f
	}

	_, f.Headline = style.Line(r) // the heading has the word
	if corpus.NowPasses(r) {      // after a fix, the other differences mean nothing
		f.Title = "its saved run now passes"
		return f
	}
	f.Text = style.Notes(r)
	if status == result.Stale {
		f.Title = "its run has changed"
	}
	return f
}
