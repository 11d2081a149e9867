package hunt

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"
)

// runsPerRunner is the number of runs that a worker makes of one entry before the next, once a hunt is well advanced.
// The first run of a scenario's runner takes half a millisecond longer than the others.
const runsPerRunner = 16

// idle is the value in state.running for a worker without a job.
const idle = math.MaxInt

// state is shared by the workers of a hunt. Jobs are numbered as in [jobOrder], over the entries in own.
//
// A result waits until all earlier jobs are done, and is then counted and forgotten. So a hunt of millions of runs
// keeps only those of one round.
type state[R any] struct {
	*Hunt[R]
	// seeds holds the seeds of each entry, and own the indexes of the entries that have some.
	seeds []Seeds
	own   []int
	// jobs is the number of planned runs, and end the number after that of the last possible job.
	jobs, end int

	mu    sync.Mutex
	clock clock
	order jobOrder
	// shares is nil unless the entries share the time.
	shares *timeShares
	// running holds the job of each worker.
	running []int
	// assured counts the jobs that are still taken after the time limit, and done those finished or not needed.
	assured, done int
	// waiting holds the results that are not counted yet, in the order of their jobs.
	waiting []*Result[R]
	// ended records for each entry whether a counted result has ended it.
	ended []bool
	// hasPreflight records for each entry whether its preflight was made. err and failed are those of the [Outcome].
	hasPreflight []bool
	err          error
	failed       int
}

func newState[R any](h *Hunt[R]) *state[R] {
	s := &state[R]{Hunt: h, seeds: h.divide(), ended: make([]bool, len(h.Entries))}
	s.hasPreflight = make([]bool, len(h.Entries))
	var weights []int
	for i, seeds := range s.seeds {
		if seeds.Count > 0 {
			s.own = append(s.own, i)
			s.jobs += seeds.Count
			weights = append(weights, h.Entries[i].Weight)
		}
	}
	workers := h.workers(s.jobs)
	s.running = slices.Repeat([]int{idle}, workers)
	s.end = h.Seeds.Count * len(s.own)
	switch h.Order {
	case InRounds:
		s.order = newJobOrder(len(s.own), h.Seeds.Count, runsPerRunner*workers)
	case BySeed:
		s.order = newJobOrder(len(s.own), h.Seeds.Count, 1)
	case ByEntry:
		s.order = newEntryOrder(len(s.own), h.Seeds.Count)
	}
	s.assured = 1
	if h.RunsEachEntry {
		s.assured = len(s.own)
	}
	for place, i := range s.own {
		s.order.limit(place, s.seeds[i].Count)
	}
	if h.SharesTime && len(s.own) > 1 {
		s.shares = newTimeShares(weights, workers)
		for place, i := range s.own {
			s.shares.startsSlowly[place] = h.Entries[i].StartsSlowly
		}
	}
	return s
}

// begin returns the next run of a worker, or nil, with the context for that run.
func (s *state[R]) begin(worker int) (context.Context, *Result[R]) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.take(s.clock.ctx, worker)
	if r != nil {
		s.preflightGroup(r.Entry)
	}
	if s.err != nil {
		s.running[worker] = idle
		r = nil
	}
	return s.clock.ctx, r
}

// take returns the next run of a worker, still without a value, or nil if there is none. The caller holds s.mu.
func (s *state[R]) take(ctx context.Context, worker int) *Result[R] {
	if err := ctx.Err(); err != nil {
		mayExceed := s.assured > 0 || s.isInOvertime()
		if !mayExceed || !errors.Is(err, context.DeadlineExceeded) {
			return nil
		}
	}
	s.assured--
	job, ok := s.next(worker)
	if !ok {
		return nil
	}
	s.running[worker] = job
	place, seed := s.order.split(job)
	entry := s.own[place]
	return &Result[R]{Entry: entry, Seed: s.seeds[entry].At(seed), job: job, number: seed}
}

// isInOvertime reports whether some entry may still have its first run after the time limit; see Hunt.HasOvertime.
func (s *state[R]) isInOvertime() bool {
	if !s.HasOvertime || s.shares == nil || s.clock.parent.Err() != nil {
		return false
	}
	_, unrun := s.shares.heaviestUnrun(s.order.hasSeeds)
	return unrun > 0 && time.Since(s.clock.deadline) < s.shares.further/time.Duration(len(s.running))
}

// next chooses the next job of a worker.
func (s *state[R]) next(worker int) (job int, ok bool) {
	if s.shares == nil {
		return s.order.next()
	}
	if !s.clock.deadline.IsZero() {
		s.shares.serveOverdue(worker, s.order.hasSeeds, time.Until(s.clock.deadline), s.Time)
	}
	place, ok := s.shares.next(worker, s.mayAdvance)
	if !ok || s.isStopped() {
		return 0, false
	}
	return s.order.take(place), true
}

// mayAdvance reports whether the entry at a place in own has seeds left, and is not ahead of another row.
func (s *state[R]) mayAdvance(place int) bool {
	row := s.Entries[s.own[place]].RowOf
	for other := 0; other < len(s.own) && row != ""; other++ {
		isBehind := s.order.hasSeeds(other) && s.order.taken[other] < s.order.taken[place]
		if isBehind && s.Entries[s.own[other]].RowOf == row {
			return false
		}
	}
	return s.order.hasSeeds(place)
}

func (s *state[R]) isStopped() bool { return s.order.stopAt < s.end }

// add handles the run that a worker has finished, and returns the decision on it.
func (s *state[R]) add(worker int, r *Result[R]) Decision {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[worker] = idle
	s.done++
	if s.shares != nil {
		s.shares.charge(worker, r.Spent)
		if weightAfter := s.Entries[r.Entry].WeightAfter; weightAfter != nil {
			place, earlierRuns := s.order.split(r.job)
			s.shares.reweigh(place, weightAfter(earlierRuns+1))
		}
	}
	r.decision = s.Decide(r)
	switch r.decision {
	case EndEntry:
		place, _ := s.order.split(r.job)
		s.done += s.order.finish(place)
	case EndHunt:
		s.order.stopAt = min(s.order.stopAt, r.job+1)
	}
	at, _ := slices.BinarySearchFunc(s.waiting, r, func(a, b *Result[R]) int { return cmp.Compare(a.job, b.job) })
	s.waiting = slices.Insert(s.waiting, at, r)
	s.count(s.isSettled())
	if s.Progress != nil {
		s.Progress(s.done, s.jobs)
	}
	if s.Pause != nil {
		if work := s.Pause(); work != nil {
			s.clock.pause(work)
		}
	}
	return r.decision
}

// isSettled returns the condition under which a finished job can be counted: all jobs that precede it are done. In a
// hunt that shares its time, these are only the jobs of its own entry.
func (s *state[R]) isSettled() func(job int) bool {
	if s.shares == nil {
		before := min(slices.Min(s.running), s.order.lowest(), s.order.stopAt)
		return func(job int) bool { return job < before }
	}
	return func(job int) bool {
		return !slices.ContainsFunc(s.running, func(j int) bool { return j < job && (job-j)%len(s.own) == 0 })
	}
}

// count counts and removes the waiting results whose jobs are ready. It skips those after the end of their entry, since
// their number depends on the timing of the workers.
func (s *state[R]) count(isReady func(job int) bool) {
	left := s.waiting[:0]
	for _, r := range s.waiting {
		switch {
		case !isReady(r.job):
			left = append(left, r)
		case !s.ended[r.Entry]:
			s.ended[r.Entry] = r.decision == EndEntry
			s.Count(r)
		}
	}
	clear(s.waiting[len(left):])
	s.waiting = left
}

// finish counts the last results, once all workers have ended. After an interruption, earlier jobs may be missing.
func (s *state[R]) finish(ctx context.Context) Outcome {
	_, isLeft := s.order.next()
	s.count(func(job int) bool { return job < s.order.stopAt })
	return Outcome{Seeds: s.seeds, Interrupted: ctx.Err() != nil && isLeft, Stopped: s.isStopped()}
}
