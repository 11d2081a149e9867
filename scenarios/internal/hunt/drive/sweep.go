package drive

import (
	"cmp"
	"context"
	"io"
	"slices"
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

// sweepAll sweeps the scenarios with the given indexes, and adds the end of that to outcome. All of them advance seed
// by seed. They get their share of the time, which ends no sweep: it only keeps the next seed from beginning.
func (t *huntTotals) sweepAll(ctx context.Context, indexes []int, outcome *hunt.Outcome) {
	seeds := SeriesOf(t.o.Seeds)
	if t.o.SweepsOneSeed || t.o.isOfCI() { // the seeds of ci have no end
		seeds.Count = 1
	}
	for _, index := range indexes {
		outcome.Seeds[index] = seeds
	}
	firsts := t.planFirstSweeps(ctx, indexes, outcome)
	share := t.o.Time / time.Duration(max(1, len(t.all))) * time.Duration(len(indexes))

	for i := 0; i < seeds.Count && len(indexes) > 0 && !hasEnded(outcome); i++ {
		if i > 0 && t.o.Time > 0 && outcome.Wall >= share {
			outcome.Interrupted = true
			return
		}
		for place, index := range indexes {
			outcome.Interrupted = outcome.Interrupted || ctx.Err() != nil
			if hasEnded(outcome) {
				return
			}

			plan := firsts[place]
			var err error
			if i > 0 {
				plan, err = t.planSweep(index, seeds.At(i), outcome)
			}
			if err != nil { // the findings so far must not be lost
				t.sums[index].Refusal = err.Error()
				t.sums[index].RefusedSeed = seeds.At(i)
				indexes = slices.DeleteFunc(slices.Clone(indexes), func(other int) bool { return other == index })
				continue
			}
			t.sweep(ctx, index, plan, outcome)
		}
	}
}

// planFirstSweeps makes the trial runs, and plans the first seed of each scenario. So a sweep that is too long ends the
// hunt before any run.
func (t *huntTotals) planFirstSweeps(ctx context.Context, indexes []int, outcome *hunt.Outcome) (all []*ranges.Plan) {
	for _, index := range indexes {
		if ctx.Err() != nil {
			outcome.Interrupted = true
			return nil
		}
		var plan *ranges.Plan
		err := Try(cmp.Or(t.o.Warnings, io.Discard), t.all[index])
		if err == nil {
			plan, err = t.planSweep(index, t.o.Seeds.First, outcome)
		}
		if err != nil {
			outcome.Err = err
			outcome.Failed = index
			return nil
		}
		all = append(all, plan)
	}
	return all
}

// planSweep makes the base run of a seed.
func (t *huntTotals) planSweep(index int, seed uint64, outcome *hunt.Outcome) (plan *ranges.Plan, err error) {
	s := t.all[index]
	flight := inflight.Run{Scenario: harness.KeyOf(s), Seed: seed, Name: harness.NameOfSeed(s, seed)}
	if t.o.test != nil {
		flight = t.o.test.Flight(seed)
	}
	start := time.Now()
	inflight.Do(flight, func() { plan, err = harness.PlanSweep(s, seed) })
	outcome.Wall += time.Since(start)
	if err != nil {
		return nil, RefusedSweep{err}
	}
	return plan, nil
}

// RefusedSweep is the error of a sweep that cannot be planned, for example because it is too long. Unlike a failed
// trial run, it is a mistake in the call.
type RefusedSweep struct{ error }

// sweep makes the runs of a plan.
func (t *huntTotals) sweep(ctx context.Context, index int, plan *ranges.Plan, outcome *hunt.Outcome) {
	subject := sweepSubject{scenarioSubject{s: t.all[index], o: t.o, ctx: ctx}, plan}
	h := t.newHunt([]hunt.Entry[*scenarioRun]{{Subject: subject}}, []int{index}, outcome)
	h.Seeds = hunt.Seeds{Step: 1, Count: len(plan.Runs)}
	h.SharesTime = false
	h.Time = 0
	count := h.Count
	h.Count = func(r *hunt.Result[*scenarioRun]) {
		plan.Record(int(r.Seed), r.Value.cell)
		count(r)
	}
	addOutcome(outcome, h.Run(ctx))
	t.sums[index].Sweeps = append(t.sums[index].Sweeps, plan.Table)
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
