package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/scenarios"
	"schism/scenarios/inflight"
	"schism/sim"
)

// This file turns the example of a failure into a report and a case, for all subcommands that hunt.

// example is the run of a failure after it was repeated and explained.
type example struct {
	check   *checked
	failure *failure
	// settled is the case of the run. It is valid only if err is nil.
	settled *scenarios.Case
	err     error
	// took is the real time of the repetition and the explanation, which are about examineRuns runs.
	took time.Duration
}

// examineRuns is the usual number of runs that [program.examine] makes.
const examineRuns = 3

// describable returns the examples of the first findings that are violations of single runs.
func describable(result *scenarios.Result) (all []example) {
	findings, _ := result.Findings()
	for _, f := range findings[:min(len(findings), maxExamples)] {
		if f.Status == failed && f.HasSeed {
			all = append(all, example{check: f.Check, failure: f.Failure})
		}
	}
	return all
}

// examine repeats the example of a failure, and sets its report. The example is the case regressed, or else the run of
// the failure's seed. If that run has another result now, the failure becomes stale.
func (p *program) examine(c *checked, f *failure, regressed *scenarios.Case) example {
	e := example{check: c, failure: f}
	start := time.Now()
	inflight.Do(e.flight(), func() {
		e.settled, e.err = p.caseOfFailure(c, f, regressed)
		if e.err == nil {
			(&scenarios.Failure{Report: e.settled.Settled}).Describe(f)
		}
	})
	e.took = time.Since(start)
	noteLostCase(f, e.err)
	if e.err == nil && !f.Without.IsZero() {
		f.Text += fmt.Sprintf("shrinking began with this run, changed so that it lacks %v\n", f.Without)
	}
	return e
}

// noteLostCase adds to a failure the error that has left it without a case. It does nothing if err is nil.
func noteLostCase(f *failure, err error) {
	if err != nil {
		f.Text += "no case was kept: " + strings.TrimSuffix(err.Error(), "\n") + "\n"
	}
}

// flight returns the run that is in flight during the work on e.
func (e example) flight() inflight.Run {
	return inflight.Run{Scenario: e.check.Scenario, File: e.check.File, Seed: e.failure.Seed, Violation: e.failure.ID}
}

// saveExample saves an example that was examined, and sets the story of its failure. The failure has its case and its
// final report when o.Written is called.
func (p *program) saveExample(ctx context.Context, e example, o scenarios.SaveOptions) {
	if e.err != nil {
		return
	}
	f := e.failure
	saved := scenarios.Failure{Report: e.settled.Settled}
	o.Replay = func(file string) string { return cmp.Or(p.parent, p).again("replay", filepath.ToSlash(file)) }
	o.Name = runName(e.check, e.settled)
	if written := o.Written; written != nil {
		o.Written = func() {
			saved.Describe(f)
			written()
		}
	}
	inflight.Do(e.flight(), func() {
		if err := saved.Save(ctx, e.settled, o); err != nil {
			noteLostCase(f, err)
			return
		}
		saved.Describe(f)
	})
}

// reportSaving starts to report the progress of work that counts failures, in the given unit.
func (p *program) reportSaving(stderr io.Writer, title, unit string) (s *progress, end func()) {
	s, end = p.report(stderr, title, 0)
	s.counts(unit)
	return s, end
}

// exampleOf returns the case of the example of a failure in s, which has not been run yet.
func exampleOf(s *scenarios.Scenario, f *failure) *scenarios.Case {
	c := scenarios.DrawCase(s, f.Seed, sim.NewSeeded(f.Seed))
	if faults := f.Without.Faults; faults != 0 {
		c.Schedule = faults.RemoveFrom(c.Schedule)
	}
	for i, setting := range c.Settings {
		if slices.Contains(f.Without.Settings, setting.Name) {
			c.Settings[i] = setting.Usual()
		}
	}
	return c
}

// describeSeed repeats the run of a failure's seed, and sets the report of the failure. If the run has another result
// now, as with another build, the failure keeps its headline and gets no steps.
func (p *program) describeSeed(c *checked, f *failure) {
	s := p.table.Must(c.Scenario)
	isRepeatable := f.ID != inflight.CrashID && f.ID != scenarios.NotDeterministic
	if f.Status != failed || !f.HasSeed || !isRepeatable || !s.Equipped() {
		return
	}
	inflight.Do(inflight.Run{Scenario: c.Scenario, Seed: f.Seed, Violation: f.ID}, func() {
		if r := s.Run(f.Seed, scenarios.Options{}); r.ID() == f.ID {
			(&scenarios.Failure{Report: r}).Describe(f)
		}
	})
}

// caseOfFailure returns the case that fails. It repeats the run, and marks f as stale if the result is another one.
func (p *program) caseOfFailure(c *checked, f *failure, regressed *scenarios.Case) (*scenarios.Case, error) {
	if regressed != nil {
		return regressed, regressed.Settle()
	}
	kept := exampleOf(p.table.Must(c.Scenario), f)
	err := kept.Settle()
	if _, differs := errors.AsType[*scenarios.Unrepeatable](err); differs {
		f.Status = stale
		return nil, err
	}
	if err == nil && kept.Expect != f.ID {
		f.Status = stale
		err = fmt.Errorf("the run ended with %s, and its repetition with %s: %s", f.ID, kept.Expect, kept.Divergence())
	}
	return kept, err
}

// runName names the run that failed, in the names of files: the case of the corpus that was replayed, or the scenario
// and its seed.
func runName(c *checked, kept *scenarios.Case) string {
	if c.File != "" {
		return c.Name()
	}
	return strings.TrimSuffix(kept.FileName(), caseExtension)
}
