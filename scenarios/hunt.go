package scenarios

import (
	"context"
	"errors"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// HuntGCPercent is the setting of the garbage collector (GOGC) with which hunts are fast, in percent. Runs allocate
// much memory and keep little of it. With the default of 100 there is a collection every few runs, and all workers
// wait for it. The commands of schism set this value; this package does not.
const HuntGCPercent = 800

// HuntOptions configures [HuntAll].
type HuntOptions struct {
	// Seeds are the seeds with which every scenario is run.
	Seeds harness.Seeds
	// Time bounds the hunt in real time; 0 is no bound. The report has the results up to then.
	Time time.Duration
	// Workers is the number of runs at once; 0 is one for each processor.
	Workers int
	// KeepGoing continues the hunt after a failure.
	KeepGoing bool
	// ExpectMutants treats the violations that a mutant must cause as expected: they do not stop the hunt. A mutant
	// is run until one is found. If there is none in [MutantRuns] runs, the mutant counts as missed, which is a
	// failure.
	ExpectMutants bool
	// Coverage counts which faults hit which states of the systems.
	Coverage bool
	// Progress, if not nil, is called after every run. done is the number of runs that are finished or not needed any
	// more, all the number of all runs, and soFar the results so far. Calls do not overlap.
	Progress func(done, all int, soFar *HuntReport)
	// ShareTime gives each scenario a share of the workers' time, by Scenario.Weight, instead of the same number of
	// seeds. It is for hunts that Time ends. Each scenario runs its seeds in order, but how far it gets depends on the
	// machine. So does the failure that ends the hunt, if several scenarios fail.
	ShareTime bool
}

// HuntAll runs every scenario with every seed until a run fails. Without o.ShareTime, the report does not depend on the
// order in which the workers make the runs: it has the first failure by seed, then by the order of the scenarios. A run
// that matches Scenario.Known is no failure. The first run of each scenario is made twice; if the two differ, the
// scenario fails as [NotDeterministic].
func HuntAll(ctx context.Context, all []*Scenario, o HuntOptions) *HuntReport {
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	if o.Time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Time)
		defer cancel()
	}
	start := time.Now()
	h := newHunt(all, o)
	var wg sync.WaitGroup
	for worker := range h.running {
		wg.Go(func() { h.work(ctx, worker) })
	}
	wg.Wait()
	return h.finish(ctx, time.Since(start))
}

// seedsPerRunner is the number of runs that a worker makes of one scenario before the next, once a hunt is under way.
// The first run of a runner takes half a millisecond longer than the others.
const seedsPerRunner = 16

// hunt is the state that the workers of a hunt share.
type hunt struct {
	scenarios []*harness.Scenario
	o         HuntOptions
	jobs      int

	mu    sync.Mutex
	order jobOrder
	// started is set once a job has been taken.
	started bool
	// shares is nil unless the scenarios share the time.
	shares *timeShares
	// running has the job of each worker, idle if it has none.
	running []int
	// found records for each scenario whether a run has found the planted bug.
	found []bool
	// runs is the number of runs that were made. skipped is the number of jobs that are not needed, because the bug
	// of their mutant was found.
	runs, skipped int
	// soFar has the results of all runs that were made, for Progress.
	soFar   HuntReport
	results results
}

// idle is the value in hunt.running for a worker without a job.
const idle = math.MaxInt

func newHunt(all []*harness.Scenario, o HuntOptions) *hunt {
	seeds := o.Seeds.Count()
	workers := min(o.Workers, seeds*len(all))
	h := &hunt{scenarios: all, o: o, jobs: seeds * len(all), found: make([]bool, len(all)),
		order: newJobOrder(len(all), seeds, seedsPerRunner*workers), running: slices.Repeat([]int{idle}, workers),
		results: newResults(all, o.ExpectMutants)}
	if o.ShareTime && len(all) > 1 {
		h.shares = newTimeShares(all, workers)
	}
	return h
}

// take returns the next job for a worker, or false if there is none.
func (h *hunt) take(ctx context.Context, worker int) (job int, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	// However busy the machine is, a time limit does not prevent the first run.
	if err := ctx.Err(); err != nil && (h.started || !errors.Is(err, context.DeadlineExceeded)) {
		return 0, false
	}
	h.started = true
	if job, ok = h.next(worker); ok {
		h.running[worker] = job
	}
	return job, ok
}

// next chooses the next job of a worker. A hunt that shares its time ends at a failure, without the lower seeds of the
// other scenarios.
func (h *hunt) next(worker int) (job int, ok bool) {
	if h.shares == nil {
		return h.order.next()
	}
	i, ok := h.shares.next(worker, h.order.hasSeeds)
	if !ok || h.order.stopAt < h.jobs {
		return 0, false
	}
	return h.order.take(i), true
}

// countable returns the condition under which a finished job can be counted: all jobs that precede it in the report are
// done. In a hunt that shares its time, these are only the jobs of its own scenario.
func (h *hunt) countable() func(job int) bool {
	if h.shares == nil {
		before := min(slices.Min(h.running), h.order.lowest(), h.order.stopAt)
		return func(job int) bool { return job < before }
	}
	return func(job int) bool {
		return !slices.ContainsFunc(h.running, func(j int) bool { return j < job && (job-j)%len(h.scenarios) == 0 })
	}
}

// work does jobs until none is left. It keeps only the runner of its current scenario: the runners of all scenarios
// take 100 MB, and the garbage collector lets the heap grow to a multiple of that.
func (h *hunt) work(ctx context.Context, worker int) {
	var runner *harness.Runner
	for {
		job, ok := h.take(ctx, worker)
		if !ok {
			return
		}
		if s := h.scenarios[job%len(h.scenarios)]; runner == nil || runner.Scenario != s {
			runner = harness.NewRunner(s)
		}
		seed := h.o.Seeds.At(job / len(h.scenarios))
		start := time.Now()
		first := job < len(h.scenarios)
		o := harness.Options{Coverage: h.o.Coverage, NoDigest: !first} // only the first run of a scenario is compared
		r, same := runner.Run(seed, o), true
		if first {
			r, same = runAgain(runner, r, o)
		}
		h.add(worker, r, same, time.Since(start))
	}
}

// runAgain makes the run of r again. It returns the new report, and whether the runs are equal.
func runAgain(runner *harness.Runner, r *harness.Report, o harness.Options) (again *harness.Report, same bool) {
	digest := r.Digest
	again = runner.Run(r.Seed, o)
	return again, again.Digest == digest
}

// add adds the report of the job that a worker has done. The parameter same is false if the run was repeated and the
// two runs differ.
func (h *hunt) add(worker int, r *harness.Report, same bool, spent time.Duration) {
	fired := firingOf(r)
	h.mu.Lock()
	defer h.mu.Unlock()
	job := h.running[worker]
	h.running[worker] = idle
	if h.shares != nil {
		h.shares.charge(worker, spent)
	}
	d := doneJob{job: job, events: r.Events, virtual: r.Virtual, spent: spent, ops: operationsOf(r), fired: fired,
		finding: h.findingOf(r), gaps: r.Gaps, used: r.Used, hits: h.results.kinds.Pack(r.Hits)}
	d.seed, d.obligations = r.Seed, r.Obligations
	if !same {
		d.finding = &Finding{Scenario: r.Scenario.Name, Seed: r.Seed, ID: harness.NotDeterministic}
	}
	for _, m := range r.Scenario.Want {
		if slices.ContainsFunc(r.Reached, func(x sim.Reached) bool { return x.Mark == m }) {
			d.marks = append(d.marks, m)
		}
	}
	switch i, f := job%len(h.scenarios), d.finding; {
	case f == nil || f.Unknown() || f.Known:
	case f.Expected && !h.found[i]:
		h.found[i] = true
		h.skipped += h.order.finish(i)
	case !f.Expected && !h.o.KeepGoing:
		h.order.stopAt = min(h.order.stopAt, job+1)
	}
	h.runs++
	h.results.waiting = append(h.results.waiting, d)
	if len(h.results.waiting) >= h.results.enough {
		h.results.count(h.countable())
	}
	if h.o.Progress != nil {
		h.soFar.count(&d)
		h.o.Progress(h.runs+h.skipped, h.jobs, &h.soFar)
	}
}

// findingOf returns the finding for a run with a violation or without a verdict, nil for a valid run.
func (h *hunt) findingOf(r *harness.Report) *Finding {
	f := &Finding{Scenario: r.Scenario.Name, Seed: r.Seed}
	switch r.Verdict {
	case checker.Valid:
		return nil
	case checker.Unknown:
		f.ID = harness.UnknownID
	default:
		f.ID = r.Violations[0].ID
		f.Expected = h.o.ExpectMutants && r.Scenario.Mutant() && r.Scenario.Found(r)
		if r.Known != nil && !f.Expected {
			return knownFinding(r)
		}
	}
	return f
}

// finish returns the report of the hunt. Unless the hunt shares its time, it covers only the jobs before stopAt,
// because it depends on the workers which later jobs were done.
func (h *hunt) finish(ctx context.Context, wall time.Duration) *HuntReport {
	_, left := h.order.next()
	h.results.count(func(job int) bool { return job < h.order.stopAt || h.shares != nil })
	r := &h.results.report
	r.Wall, r.Interrupted = wall, ctx.Err() != nil && left
	if h.o.Coverage {
		r.Coverage = h.results.covered.Table(h.scenarios)
	}
	h.results.close(h.o.Seeds, h.order.stopAt == h.jobs && !r.Interrupted)
	return r
}
