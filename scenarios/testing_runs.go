package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/observe/cover"
	"schism/sim/printable"
)

// This file makes the runs of a [Hunt]: by seeds, as the subject of a hunt, or as a library such as rapid draws them.

// testRun is the result of a run of a test.
type testRun struct {
	trial testconfig.Trial
	// err is set if the run could not be made, or has not repeated. The other fields are then not valid.
	err error
	// report is kept only if the run fails the test.
	report  *Report
	finding *Finding
	sum     *HuntSummary
	code    *cover.Profile
}

func (r *testRun) fails() bool { return r.err != nil || r.finding != nil && !r.finding.Known }

// Name implements [hunt.Subject].
func (h *testHunt) Name() string { return h.s.Name }

// Preflight implements [hunt.Subject].
func (h *testHunt) Preflight(context.Context) error {
	if err := harness.CheckBuiltInPlan(h.s); err != nil && h.CaseOf == nil { // a generator may replace the plan
		return err
	}

	var warnings strings.Builder
	err := Table{h.s}.Try(&warnings)
	if warnings.Len() > 0 {
		logf(h.t, "%s", strings.TrimSpace(warnings.String()))
	}
	return err
}

// NewRunner implements [hunt.Subject].
func (h *testHunt) NewRunner() hunt.Runner[*testRun] {
	runner := NewRunner(h.s)
	return func(_ context.Context, job hunt.Job) (*testRun, uint64) {
		trial := testconfig.Trial{Seed: job.Seed}
		if h.CaseOf != nil {
			trial.Case = h.CaseOf(trial.Seed)
		}
		return h.summarize(runner, trial)
	}
}

// runSeeds runs the seeds of the test, until one fails.
func (h *testHunt) runSeeds() {
	h.t.Helper()
	seeds := hunt.Hunt[*testRun]{Entries: []hunt.Entry[*testRun]{{Subject: h, RepeatsFirst: h.table.repeatsFirst(h.s)}},
		Seeds: drive.SeriesOf(h.Seeds), Workers: 1, Time: h.Time}
	if h.AllCores && h.CaseOf == nil {
		seeds.Workers = 0
	}
	seeds.Decide = func(r *hunt.Result[*testRun]) hunt.Decision {
		if r.Differs || r.Value.fails() {
			return hunt.EndHunt
		}
		return hunt.Continue
	}
	seeds.Count = func(r *hunt.Result[*testRun]) { _ = h.count(r.Value, r.Differs) }
	outcome := seeds.Run(context.Background())
	h.setupErr = outcome.Err
	switch {
	case h.report != nil:
	case outcome.Interrupted:
		h.isOutOfTime = true
		logf(h.t, "the time limit has ended the hunt after %d of %d seeds", h.sum.Runs, h.Seeds.Count())
	default:
		h.complete = h.CaseOf == nil
	}
}

// search lets a library draw the runs. It returns false if the library leaves the test to runSeeds.
func (h *testHunt) search() bool {
	h.t.Helper()
	h.setupErr = h.Preflight(context.Background())
	return h.setupErr != nil || h.Search(h.try)
}

// try makes one run for a library. If the run fails the test, try returns a short error and leaves the rest to
// conclude. It does not use h.t, which a fuzz target must not do.
func (h *testHunt) try(trial testconfig.Trial) error {
	seed := trial.Seed
	if trial.Drawn { // no seed identifies the case, so the number of its run takes that place
		seed = uint64(h.sum.Runs)
	}
	run := func(context.Context, hunt.Job) (*testRun, uint64) { return h.summarize(h.runner, trial) }
	job := hunt.Job{IsRepeated: h.sum.Runs == 0 || hunt.Repeats(h.s.Name, seed)}
	return h.count(hunt.Try(context.Background(), run, job))
}

// summarize makes the run of a trial, and returns its result and digest.
func (h *testHunt) summarize(runner *Runner, trial testconfig.Trial) (*testRun, uint64) {
	r, err := h.run(runner, trial)
	if err != nil {
		return &testRun{trial: trial, err: err}, 0
	}
	run := &testRun{trial: trial, finding: drive.FindingOf(r, false), code: harness.ProfileOf(r)}
	run.sum = huntreport.SummaryOf(r, trial.Seed, run.finding)
	if trial.Drawn || trial.Unreported || trial.Duplicate {
		run.sum.Obligations = nil // the comparison with their baseline needs independent runs
	}
	if run.fails() {
		run.report = r
	}
	return run, drive.DigestOf(r)
}

// run makes the run of a trial. runner is for a trial without a case.
func (h *testHunt) run(runner *Runner, trial testconfig.Trial) (r *Report, err error) {
	o := Options{CodeCoverage: h.code != nil, Audit: true}
	switch c := trial.Case; {
	case c == nil && (trial.Drawn || h.CaseOf != nil), c != nil && c.Scenario != h.s:
		return nil, fmt.Errorf("the generator must draw cases of the test's scenario, %s", h.s.Name)
	case c != nil:
		inflight.Do(h.flight(trial), func() { r, err = c.Run(o) })
	default:
		inflight.Do(h.flight(trial), func() { r = runner.Run(trial.Seed, o) })
	}
	return r, err
}

// count adds a run to the summary. If the run fails the test, it prepares the message, and returns a short error.
// differs is set if the run has not repeated.
func (h *testHunt) count(run *testRun, differs bool) error {
	if differs && run.err == nil {
		c := h.caseOf(run.trial)
		run.err = &Unrepeatable{Run: c.Name(), Text: c.Divergence()}
		h.unrepeatable = &Finding{Scenario: h.s.Name, Seed: run.trial.Seed, ID: NotDeterministic}
	}
	h.hasUncounted = h.hasUncounted || run.err != nil || run.trial.Unreported
	if run.err != nil {
		h.report = run.err.Error
		return run.err
	}
	h.sum.Add(run.sum)
	if h.code != nil {
		huntreport.AddProfile(h.code, run.code)
	}
	if !run.fails() {
		return nil
	}
	if !run.trial.Unreported {
		h.report = func() string { return h.failure(run.trial, run.report) }
	}
	return errors.New(h.s.Name + ": " + run.report.ID())
}

// tableProgress reports the progress of [HuntEach], since go test prints nothing before the end of a test.
type tableProgress struct {
	w         io.Writer
	test      string
	scenarios int
	start     time.Time
	// reported is the time from start to the last line.
	reported time.Duration
}

// report prints a line unless the last one is recent, or all scenarios are done.
func (p *tableProgress) report(now time.Time, done, runs int) {
	const every = 10 * time.Second
	if spent := now.Sub(p.start); spent-p.reported >= every && done < p.scenarios {
		p.reported = spent
		fmt.Fprintf(p.w, "schism: %s: %s, %.1f runs/s, %d of %d scenarios\n", p.test, printable.Count(runs, "run"),
			float64(runs)/spent.Seconds(), done, p.scenarios)
	}
}

// watchTest makes sure that the test process has a watcher, which reports a run that ends the process. It returns the
// fields that all runs of the test t in the package pkg have in common.
func watchTest(t TB, pkg string) inflight.Run {
	t.Helper()
	if err := inflight.Watch(); err != nil {
		t.Fatalf("%v", err)
	}
	return inflight.Run{Test: inflight.TestPattern(t.Name()), Command: inflight.GoTest(pkg, t.Name())}
}

// flight returns the run of a trial for the watcher. No seed repeats a drawn case, so the watcher gets its text.
func (h *testHunt) flight(trial testconfig.Trial) inflight.Run {
	r := h.test
	if trial.Drawn {
		r.Scenario, r.Case, r.Artifacts = trial.Case.Scenario.Name, string(trial.Case.Text()), h.artifacts()
	} else {
		r.Scenario, r.Seed = h.s.Name, trial.Seed
		if h.needsTest() {
			r.Name = h.nameOf(h.s, trial).String()
		}
	}
	return r
}
