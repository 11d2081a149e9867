package gotest

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"schism/scenarios/internal/cover"
	"schism/scenarios/programs/internal/solo"
)

const (
	// maxHangs is the number of hangs after which a test gets no more seeds, since each takes long.
	maxHangs = 3
	// lookahead is the number of runs for each worker that may be finished before an earlier one.
	lookahead = 32
	// namedSeeds is the number of failing seeds that a report lists.
	namedSeeds = 10
)

// test is a test, example or fuzz target, with the sum of its runs so far.
type test struct {
	// run and skip are its values of -test.run and -test.skip.
	name, run, skip string
	// stopped is set once further seeds are not worth their time.
	stopped atomic.Bool

	runs, failedRuns, hangs int
	// undelayed counts the runs without delays, and undelayedFailures those of them that have failed.
	undelayed, undelayedFailures int
	failedSeeds                  []uint64
	// first holds the first run with each status below late, and failures those with the others, by their symptoms.
	first    [late]*outcome
	failures []*failure
}

// failure holds the runs of a test that have the same symptom and status.
type failure struct {
	// example is the first of the simplest among them.
	example *outcome
	runs    int
}

func (t *test) add(o *outcome) {
	if t.runs++; o.delay == 0 {
		t.undelayed++
	}
	if o.End == solo.TimedOut {
		t.hangs++
	}
	if t.hangs == maxHangs || o.End == solo.Unsupported || o.End == solo.Exhausted {
		t.stopped.Store(true)
	}
	if o.status < late {
		if t.first[o.status] == nil {
			t.first[o.status] = o
		}
		return
	}
	if t.failedRuns++; o.delay == 0 {
		t.undelayedFailures++
	}
	if len(t.failedSeeds) < namedSeeds {
		t.failedSeeds = append(t.failedSeeds, o.seed)
	}
	i := slices.IndexFunc(t.failures, func(f *failure) bool {
		return f.example.symptom == o.symptom && f.example.status == o.status
	})
	if i < 0 {
		i, t.failures = len(t.failures), append(t.failures, &failure{example: o})
	}
	if t.failures[i].runs++; o.compare(t.failures[i].example) < 0 {
		t.failures[i].example = o
	}
}

// job is one run. Its results are valid once done is closed; outcome is nil if its test was stopped before.
type job struct {
	test *test
	seed uint64

	done    chan struct{}
	outcome *outcome
	covered cover.Profile
	err     error
}

// jobs returns the runs of this shard. Without -time they are ordered by tests, so that results appear early. With it
// they are ordered by seeds, and end at the deadline, though not before each test has had a run.
func (s *suite) jobs(deadline time.Time) iter.Seq[*job] {
	return func(yield func(*job) bool) {
		offer := func(test, seed int) bool {
			t := s.tests[test]
			return t.stopped.Load() || !s.shard.Has(test+seed) ||
				yield(&job{test: t, seed: s.seeds.At(seed), done: make(chan struct{})})
		}
		for test := 0; s.time == 0 && test < len(s.tests); test++ {
			for seed := 0; seed < s.seeds.Count() && !s.tests[test].stopped.Load(); seed++ {
				if !offer(test, seed) {
					return
				}
			}
		}
		isActive := func(t *test) bool { return !t.stopped.Load() }
		for seed := 0; s.time > 0 && seed < s.seeds.Count() && slices.ContainsFunc(s.tests, isActive); seed++ {
			for test := range s.tests {
				if seed >= s.shard.Of && time.Now().After(deadline) || !offer(test, seed) {
					return
				}
			}
		}
	}
}

// start starts the workers, and returns their jobs in order. So the report does not depend on the number of workers.
func (s *suite) start(ctx context.Context, workers *sync.WaitGroup, deadline time.Time) <-chan *job {
	todo, ordered := make(chan *job), make(chan *job, lookahead*s.workers)
	workers.Go(func() {
		defer close(todo)
		defer close(ordered)
		for j := range s.jobs(deadline) {
			todo <- j
			select {
			case ordered <- j:
			case <-ctx.Done():
				return
			}
		}
	})
	for range s.workers {
		workers.Go(func() {
			for j := range todo {
				if j.err = ctx.Err(); j.err == nil && !j.test.stopped.Load() {
					c := s.configure(j.test, j.seed)
					if s.cover {
						c.Cover = &j.covered
					}
					j.outcome, j.err = s.execute(ctx, j.test, j.seed, c)
				}
				close(j.done)
			}
		})
	}
	return ordered
}

// hunt runs the tests with their seeds, and reports each. After an interrupt it still reports the failures so far.
func (s *suite) hunt(ctx context.Context, deadline time.Time) (err error) {
	var workers sync.WaitGroup
	running, stop := context.WithCancel(ctx)
	open := s.tests
	for j := range s.start(running, &workers, deadline) {
		for ; s.time == 0 && open[0] != j.test && err == nil; open = open[1:] {
			err = s.report(ctx, open[0])
		}
		if <-j.done; err == nil && !j.test.stopped.Load() {
			err = j.err
		}
		if err != nil {
			break
		}
		if j.test.stopped.Load() {
			continue
		}
		j.test.add(j.outcome)
		s.covered.Add(&j.covered)
		s.runs, s.elapsed = s.runs+1, s.elapsed+j.outcome.Elapsed
		if s.failFast && j.outcome.status >= late && j.outcome.Outside == "" {
			break
		}
	}
	stop()
	workers.Wait()
	for _, t := range open {
		if err == nil {
			err = cmp.Or(ctx.Err(), s.report(ctx, t))
		} else if t.failedRuns > 0 {
			_ = s.report(ctx, t)
		}
	}
	return err
}
