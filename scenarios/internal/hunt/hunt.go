// Package hunt runs subjects with many seeds. It owns the order of the runs, the workers, shards, the time limit, the
// repetitions that check determinism, and the preflight before the first seed. It does not judge: callers decide what a
// result means, and add the results up.
//
// Unless a hunt shares its time, the results that it counts do not depend on the number of workers or on their timing.
package hunt

import (
	"context"
	"runtime"
	"sync"
	"time"
)

// A Subject is something that runs with a seed, such as a scenario. R is the result of one run.
type Subject[R any] interface {
	// Name selects the seeds that are repeated.
	Name() string
	// Preflight runs once, before the first seed of the subject; see Entry.Group. An error ends the hunt.
	Preflight(ctx context.Context) error
	// NewRunner returns a function that makes runs for one worker, one after the other.
	NewRunner() Runner[R]
}

// A Runner makes one run. Equal seeds must give equal digests. The digest is needed only if Job.IsRepeated is set.
type Runner[R any] func(ctx context.Context, job Job) (result R, digest uint64)

// Job describes a run.
type Job struct {
	Seed uint64
	// Number counts the earlier runs of the entry. Workers have taken all of them, but may still be making some.
	Number int
	// IsRepeated is set in both runs of a seed that is run twice.
	IsRepeated bool
}

// Entry is a subject with its part in a hunt.
type Entry[R any] struct {
	Subject[R]
	// Weight is its share of the time if the hunt shares that; 0 is 1. MaxRuns bounds its runs, unless it is 0.
	Weight, MaxRuns int
	// WeightAfter, if not nil, is called after each run of the entry with the number of these, and returns the weight
	// from then on.
	WeightAfter func(runs int) int
	// StartsSlowly is set if its first run begins with a long preparation, for which its other runs would wait.
	StartsSlowly bool
	// Group joins the entries whose preflights are made together, in the order of the entries. A hunt that shares its
	// time makes them just before the first run in the group. Those of group 0, and of any other hunt, come first.
	Group int
	// RowOf joins entries whose results are compared, unless it is "". If the hunt shares its time, they advance seed
	// by seed.
	RowOf string
	// IsIndivisible gives all its seeds to one shard. It is for a subject whose first finding ends its runs.
	IsIndivisible bool
	// RepeatsFirst repeats its run with the first seed of the hunt, so that a short hunt has a check, too.
	RepeatsFirst bool
	// Reseed, if not nil, returns the seed that the entry runs in place of a seed of the hunt. No two seeds may get the
	// same result. It is called by the worker of the run, and may take long.
	Reseed func(seed uint64) uint64
}

// Result is a finished run.
type Result[R any] struct {
	// Entry is the index of the run's entry.
	Entry int
	Seed  uint64
	// Value is that of the second run if there were two. Differs is set if their digests differ.
	Value   R
	Differs bool
	// Spent is the real time of the run, or of both.
	Spent time.Duration

	job, number int
	decision    Decision
}

// Decision is the effect of a result on the rest of a hunt.
type Decision uint8

// The decisions. "Later" refers to the [Order] of the hunt. Later runs may have been made already, but they are not
// counted.
const (
	// Continue has no effect.
	Continue Decision = iota
	// EndEntry leaves out the later runs of the same entry.
	EndEntry
	// EndHunt leaves out all later runs. A hunt that shares its time begins no further run, and counts all others.
	EndHunt
)

// Order is the order in which the runs of a hunt count.
type Order uint8

const (
	// InRounds counts by seed, and then by entry. A worker makes several runs of one entry in a row, with one runner.
	InRounds Order = iota
	// BySeed counts likewise, and also starts the runs in that order. So a time limit treats all entries alike.
	BySeed
	// ByEntry counts by entry, and then by seed. So the first entries are complete early.
	ByEntry
)

// Hunt describes a hunt. Its functions are called one at a time, except for Finish.
type Hunt[R any] struct {
	Entries []Entry[R]
	Seeds   Seeds
	Order   Order
	// Shard is the part of the work that the hunt does. With Rotates, the first seed of each entry is in the shard
	// after that of the entry before it, so that the shards are even also if there are more of them than seeds.
	Shard   Shard
	Rotates bool
	// Workers is the number of runs at once; 0 is one for each processor. A single one is the calling goroutine.
	Workers int
	// Time bounds the runs in real time, unless it is 0. However busy the machine is, it does not prevent the first.
	// With RunsEachEntry it does not prevent the first run of any entry; that is not for the order ByEntry.
	Time          time.Duration
	RunsEachEntry bool
	// SharesTime gives each entry a share of the workers' time, by its weight, instead of the same seeds.
	SharesTime bool
	// HasOvertime lets entries have their first run after Time, for as long as the others have spent on further runs.
	// So a limit that has room for one run of each entry is still enough when they share the time.
	HasOvertime bool

	// Finish, if not nil, is called by the worker of a run as soon as that run has finished. It does not wait for a
	// pause or a preflight, and its calls may overlap. It may change r.Value.
	Finish func(r *Result[R])
	// Decide is called for each finished run, in an order that depends on the workers. It may change r.Value.
	// After any decision but Continue, the runner of that run makes no other.
	Decide func(r *Result[R]) Decision
	// Progress, if not nil, follows each call of Decide. done counts the runs that are finished or not needed any more.
	Progress func(done, all int)
	// Count is called for the runs that count, in their order. If the hunt shares its time, only the runs of each entry
	// are in order.
	Count func(r *Result[R])
	// Pause, if not nil, follows each call of Progress, and returns work that cannot wait for the end of the hunt, or
	// nil. No run begins during that work, and its time counts neither against Time nor for Outcome.Wall.
	Pause func() (work func())
}

// Outcome describes how a hunt has ended.
type Outcome struct {
	// Seeds holds for each entry the seeds that were planned in this shard. Those that were counted come first.
	Seeds []Seeds
	// Interrupted is set if the context or the time limit has left out runs, and Stopped if EndHunt has.
	Interrupted, Stopped bool
	// Wall is the real time of the runs, without the preflights.
	Wall time.Duration
	// Err is the error of a preflight, and Failed the index of its entry. No run has begun after it.
	Err    error
	Failed int
}

// Run performs the hunt.
func (h *Hunt[R]) Run(ctx context.Context) Outcome {
	s := newState(h)
	start := time.Now()
	s.clock.start(ctx, h.Time)
	defer s.clock.stop()
	s.preflightAtStart()
	if s.err != nil {
		return Outcome{Seeds: s.seeds, Err: s.err, Failed: s.failed}
	}

	if len(s.running) == 1 {
		h.work(s, 0) // so that a run can call the methods of a test, and its panic reaches the caller
	} else {
		var workers sync.WaitGroup
		for worker := range s.running {
			workers.Go(func() { h.work(s, worker) })
		}
		workers.Wait()
	}

	o := s.finish(s.clock.ctx)
	o.Wall = time.Since(start) - s.clock.paused
	s.preflightAtEnd(ctx)
	o.Err, o.Failed = s.err, s.failed
	return o
}

// workers returns the number of workers for the given number of runs.
func (h *Hunt[R]) workers(runs int) int { return min(WorkerCount(h.Workers), runs) }

// WorkerCount returns the number of workers that a value of Hunt.Workers stands for.
func WorkerCount(workers int) int {
	if workers <= 0 {
		return runtime.GOMAXPROCS(0)
	}
	return workers
}

// work makes runs until none is left. A worker keeps only the runner of its current entry. Those of all built-in
// scenarios take 100 MB, and the garbage collector lets the heap grow to a multiple of that.
func (h *Hunt[R]) work(s *state[R], worker int) {
	var run Runner[R]
	current := -1
	for {
		ctx, r := s.begin(worker)
		if r == nil {
			return
		}

		e := &h.Entries[r.Entry]
		if r.Entry != current {
			run = e.NewRunner()
			current = r.Entry
		}
		start := time.Now()
		isFirst := r.Seed == h.Seeds.First
		if e.Reseed != nil {
			r.Seed = e.Reseed(r.Seed)
		}
		job := Job{Seed: r.Seed, IsRepeated: (e.RepeatsFirst && isFirst) || Repeats(e.Name(), r.Seed)}
		job.Number = r.number
		r.Value, r.Differs = Try(ctx, run, job)
		r.Spent = time.Since(start)
		if h.Finish != nil {
			h.Finish(r)
		}
		if s.add(worker, r) != Continue {
			current = -1 // the result may refer to the memory of the runner
		}
	}
}
