package drive

import (
	"cmp"
	"context"
	"io"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/tool/inflight"
)

// This file hunts in the scenarios whose faults have a range. The sweep of one seed is a hunt of its own, whose seeds
// are the indexes of its runs. So it has the workers, the shards and the repetitions of any other.

// sweepAll sweeps the scenario with an index for each seed of the hunt, and adds the end of that to outcome.
func (t *huntTotals) sweepAll(ctx context.Context, index int, outcome *hunt.Outcome) {
	s := t.all[index]
	seeds := SeriesOf(t.o.Seeds)
	if t.o.SweepsOneSeed || t.o.isOfCI() { // the seeds of ci have no end
		seeds.Count = 1
	}
	outcome.Seeds[index] = seeds
	if hasEnded(outcome) {
		return
	}
	if err := Try(cmp.Or(t.o.Warnings, io.Discard), s); err != nil {
		outcome.Err, outcome.Failed = err, index
		return
	}

	for i := 0; i < seeds.Count && !hasEnded(outcome); i++ {
		if ctx.Err() != nil || t.o.Time > 0 && outcome.Wall >= t.o.Time {
			outcome.Interrupted = true
			return
		}

		var plan *ranges.Plan
		var err error
		start := time.Now()
		flight := inflight.Run{Scenario: harness.KeyOf(s), Seed: seeds.At(i), Name: harness.NameOfSeed(s, seeds.At(i))}
		if t.o.test != nil {
			flight = t.o.test.Flight(flight.Seed)
		}
		inflight.Do(flight, func() { plan, err = harness.PlanSweep(s, seeds.At(i)) })
		outcome.Wall += time.Since(start)
		if err != nil {
			outcome.Err, outcome.Failed = err, index
			return
		}

		subject := sweepSubject{scenarioSubject{s: s, o: t.o, ctx: ctx}, plan}
		h := t.newHunt([]hunt.Entry[*scenarioRun]{{Subject: subject}}, []int{index}, outcome)
		h.Seeds = hunt.Seeds{Step: 1, Count: len(plan.Runs)}
		h.SharesTime = false
		count := h.Count
		h.Count = func(r *hunt.Result[*scenarioRun]) {
			plan.Record(int(r.Seed), r.Value.cell)
			count(r)
		}
		addOutcome(outcome, h.Run(ctx))
		t.sums[index].Sweeps = append(t.sums[index].Sweeps, plan.Table)
	}
}

func hasEnded(o *hunt.Outcome) bool { return o.Stopped || o.Interrupted || o.Err != nil }

// addOutcome adds the time and the end of one part of a hunt to those of the whole.
func addOutcome(whole *hunt.Outcome, part hunt.Outcome) {
	whole.Wall += part.Wall
	whole.Interrupted = whole.Interrupted || part.Interrupted
	whole.Stopped = whole.Stopped || part.Stopped
}

// sweepSubject is the sweep of one seed.
type sweepSubject struct {
	scenarioSubject
	plan *ranges.Plan
}

// Preflight implements [hunt.Subject]. The trial has preceded the base run.
func (sweepSubject) Preflight(context.Context) error { return nil }

// NewRunner implements [hunt.Subject].
func (s sweepSubject) NewRunner() hunt.Runner[*scenarioRun] {
	return func(_ context.Context, job hunt.Job) (*scenarioRun, uint64) {
		o := s.options(job)
		o.NoDigest = o.NoDigest && s.o.test == nil // a test prints the digest of its failure
		seed := s.plan.Table.Seed
		line := s.plan.Runs[job.Seed].Line.String()
		flight := inflight.Run{Scenario: s.Name(), Seed: seed, Line: line}
		flight.Name = huntreport.NameIn(s.s, &huntreport.Finding{Seed: seed, Line: line})
		if s.o.test != nil {
			flight = s.o.test.Flight(seed)
		}

		var r *harness.Report
		var cell ranges.Result
		start := time.Now()
		inflight.Do(flight, func() { r, cell = harness.RunOfSweep(s.s, s.plan, int(job.Seed), o) })
		run := newScenarioRun(r, FindingOf(r, false))
		run.name = flight.Name
		run.spent = time.Since(start)
		run.cell = cell

		// The runs are not independent, so they count neither for the shares of missed deadlines nor for outages.
		run.sum.Obligations = nil
		run.sum.WriteGaps = writegap.Tally{}
		return run, DigestOf(r)
	}
}
