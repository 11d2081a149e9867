package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/collector"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// This file makes the runs of a [Hunt]: by seeds, through a plan of package drive, or as a library such as rapid draws
// them.

// runSeeds runs the seeds of the test, until one fails.
func (h *testHunt) runSeeds() {
	h.t.Helper()
	if h.CaseOf != nil {
		h.drawSeeds()
		return
	}

	plan := drive.NewPlan(Table{h.s})
	plan.Test = &drive.Test{Flight: func(seed uint64) inflight.Run { return h.flight(testconfig.Trial{Seed: seed}) }}
	var warnings strings.Builder
	plan.Hunt = &HuntOptions{Seeds: h.Seeds, Time: h.Time, Workers: 1, NoRepeat: !h.table.repeatsFirst(h.s),
		CodeCoverage: h.code != nil, Warnings: &warnings, ExpectMutants: h.expectsMutant()}
	if h.IsSwept {
		plan.Hunt.Shard = h.Shard
	}
	if h.AllCores {
		plan.Hunt.Workers = 0
		defer collector.RelaxAllCores()()
	}
	drive.Run(context.Background(), Table{h.s}, plan)
	h.logWarnings(&warnings)

	h.setupErr = plan.Report.TrialError
	h.sum = plan.Report.Summaries[0]
	h.code = plan.Report.Code
	switch test := plan.Test; {
	case test.Differing != nil:
		h.s = harness.WithLine(h.s, test.Differing.Line)
		h.noteDifference(testconfig.Trial{Seed: test.Differing.Seed})
	case test.Failed != nil:
		h.s = harness.WithLine(h.s, harness.ChangesOf(test.Failed.Scenario).Line)
		h.report = func() string { return h.failure(testconfig.Trial{Seed: test.Failed.Seed}, test.Failed) }
	case plan.Report.Interrupted:
		h.noteTimeLimit()
	default:
		h.complete = true
	}
}

func (h *testHunt) logWarnings(warnings *strings.Builder) {
	h.t.Helper()
	if warnings.Len() > 0 {
		logf(h.t, "%s", strings.TrimSpace(warnings.String()))
	}
}

func (h *testHunt) noteTimeLimit() {
	h.t.Helper()
	h.isOutOfTime = true
	logf(h.t, "the time limit has ended the hunt after %d of %d seeds", h.sum.Runs, h.Seeds.Count())
}

// noteDifference fails the test with a run that has not repeated, and returns the error about it.
func (h *testHunt) noteDifference(trial testconfig.Trial) error {
	c := h.caseOf(trial)
	h.unrepeatable = &huntreport.Finding{Scenario: h.s.Name, Seed: trial.Seed, ID: NotDeterministic}
	return h.noteError(&harness.Unrepeatable{Run: c.Name(), Text: c.Divergence()})
}

// noteError fails the test with an error, and returns it.
func (h *testHunt) noteError(err error) error {
	h.hasUncounted = true
	h.report = err.Error
	return err
}

// search lets a library draw the runs. It returns false if the library leaves the test to runSeeds.
func (h *testHunt) search() bool {
	h.t.Helper()
	var warnings strings.Builder
	h.setupErr = Table{h.s}.Try(&warnings)
	h.logWarnings(&warnings)
	h.Artifacts = h.artifacts() // a fuzz target must not call the methods of h.t
	return h.setupErr != nil || h.Search(h.try)
}

// drawSeeds runs the case that the library draws from each seed of the test, until one fails.
func (h *testHunt) drawSeeds() {
	h.t.Helper()
	start := time.Now()
	for i := range h.Seeds.Count() {
		if h.Time > 0 && i > 0 && time.Since(start) > h.Time {
			h.noteTimeLimit()
			return
		}
		if seed := h.Seeds.At(i); h.try(testconfig.Trial{Seed: seed, Case: h.CaseOf(seed)}) != nil {
			return
		}
	}
}

// try makes one run for a library. If the run fails the test, try returns a short error and leaves the rest to
// conclude. It does not use h.t, which a fuzz target must not do.
func (h *testHunt) try(trial testconfig.Trial) error {
	seed := trial.Seed
	if trial.Drawn { // no seed identifies the case, so the number of its run takes that place
		seed = uint64(h.sum.Runs)
	}
	var err error
	run := func(context.Context, hunt.Job) (r *Report, digest uint64) {
		if r, err = h.run(trial); err != nil {
			return nil, 0
		}
		return r, drive.DigestOf(r)
	}
	job := hunt.Job{IsRepeated: h.sum.Runs == 0 || hunt.Repeats(h.s.Name, seed)}
	r, differs := hunt.Try(context.Background(), run, job)
	switch {
	case err != nil:
		return h.noteError(err)
	case differs:
		return h.noteDifference(trial)
	}

	finding := drive.FindingOf(r, false)
	sum := huntreport.SummaryOf(r, trial.Seed, finding)
	if trial.Drawn || trial.Unreported || trial.Duplicate {
		sum.Obligations = nil // the comparison with their baseline needs independent runs
	}
	h.sum.Add(sum)
	h.hasUncounted = h.hasUncounted || trial.Unreported
	if h.code != nil {
		huntreport.AddProfile(h.code, harness.ProfileOf(r))
	}

	if finding == nil || finding.Known {
		return nil
	}
	if !trial.Unreported {
		h.report = func() string { return h.failure(trial, r) }
	}
	return errors.New(h.s.Name + ": " + r.ID())
}

// run makes the run of a trial.
func (h *testHunt) run(trial testconfig.Trial) (r *Report, err error) {
	o := Options{CodeCoverage: h.code != nil, Audit: true}
	switch c := trial.Case; {
	case c == nil && (trial.Drawn || h.CaseOf != nil), c != nil && c.Scenario != h.s:
		return nil, fmt.Errorf("the generator must draw cases of the test's scenario, %s", h.s.Name)
	case c != nil:
		o.Coverage = harness.ChangesOf(h.s).Script != nil // a case does not record the effects of its faults by itself
		inflight.Do(h.flight(trial), func() { r, err = c.Run(o) })
	default:
		inflight.Do(h.flight(trial), func() { r = h.s.Run(trial.Seed, o) })
	}
	return r, err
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

// expectsMutant reports whether the hunt must find the planted bug of its scenario, if that has one.
func (h *testHunt) expectsMutant() bool { return h.table != nil && !h.hasOtherFaults() }

// hasOtherFaults reports whether a library draws the runs, in place of the scenario's plan.
func (h *testHunt) hasOtherFaults() bool { return h.CaseOf != nil || h.Search != nil }
