package shrink

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/caseedit"
	"schism/scenarios/internal/cost"
	"schism/scenarios/internal/pool"
	"schism/sim/printable"
)

// ShrinkOptions configures [Shrink].
type ShrinkOptions struct {
	// Time aborts the search after this real time; 0 is no limit. It has no influence on a search that ends earlier.
	Time time.Duration
	// Runs and Events are the budget: the number of runs, and of events in all runs; 0 is no limit. The search divides
	// the budget between its phases, so that the result is simplified even if the budget is too small.
	Runs   int
	Events uint64
	// Workers is the number of parallel runs; 0 is one for each processor. The result does not depend on it, unless
	// Time ends the search.
	Workers int
	// Progress, if not nil, is called with the result so far whenever a smaller case has been found.
	Progress func(*Shrunk)
}

// Shrunk is the result of [Shrink].
type Shrunk struct {
	// Case is the smallest case found that fails with the violation of the original one. Once the search is over, its
	// expected result and its story are those of its own run.
	Case *harness.Case
	// From and To are the sizes of the original case and of Case. Runs and Wall are the number of runs and the real
	// time that the search took.
	From, To Size
	Runs     int
	Wall     time.Duration
	// Done reports whether the search is complete: no limit or interruption has ended it, and none of its steps makes
	// the case smaller.
	Done bool
	// Aborted reports whether the time limit or the context has ended the search. Only then can the result differ
	// between two machines.
	Aborted bool
}

// Note returns the reason why the search is not complete, "" if it is.
func (s *Shrunk) Note() string {
	switch {
	case s.Aborted:
		return "shrinking was interrupted or ran out of time: another machine may get another case"
	case !s.Done:
		return "shrinking used up its budget: a smaller case may exist"
	}
	return ""
}

// Size is the size of a case.
type Size struct {
	// Faults is the number of faults without those that only undo others, such as heal and restart. Ops is the number
	// of operations, including those of the probe.
	Faults, Ops, Servers int
	// Events is the number of events until the violation was found.
	Events uint64
}

// sizeOf returns the size of a case whose run is r.
func sizeOf(c *harness.Case, r *harness.Report) Size {
	faults := 0
	for _, e := range c.Schedule {
		if e.Do.Takes() != 0 {
			faults++
		}
	}
	return Size{Faults: faults, Ops: c.Workload.Ops() + len(probeOps(c, r)), Servers: c.Servers, Events: c.Events}
}

// String returns "214 -> 4 faults, 61 -> 3 operations, 5 -> 3 servers, 2944 -> 120 events (1180 runs, 0.9s)".
func (s *Shrunk) String() string {
	return fmt.Sprintf("%d -> %s, %d -> %s, %d -> %s, %d -> %s (%s, %.1fs)", s.From.Faults,
		printable.Count(s.To.Faults, "fault"), s.From.Ops, printable.Count(s.To.Ops, "operation"), s.From.Servers,
		printable.Count(s.To.Servers, "server"), s.From.Events, printable.Count(s.To.Events, "event"),
		printable.Count(s.Runs, "run"), s.Wall.Seconds())
}

// Shrink searches for a smaller case whose first violation has the same ID as that of c. First it removes faults,
// operations, clients and servers. Then it simplifies the network, the disks and the faults, and finally it makes times
// shorter and rounder. If the violation needs bad luck, such as several losses in a row, the result has them as pins.
// It may have another seed, and the violation may come about in another way: only its ID is preserved. It ends with a
// recovery, so that it passes once the bug is fixed, and its guard holds the original run.
func Shrink(ctx context.Context, c *harness.Case, o ShrinkOptions) (*Shrunk, error) {
	crew := pool.New(o.Workers)
	o.Workers = crew.Workers()
	if o.Time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Time)
		defer cancel()
	}
	s := &Shrinking{Ctx: ctx, O: o, start: time.Now(), Crew: crew}
	var err error
	runs := 0
	for _, s.again = range []bool{false, true} {
		s.Careful, s.Result.Runs, s.events = s.again, 0, 0
		if err := s.Begin(c); err != nil {
			return nil, err
		}
		want := s.Best.Expect
		if strings.HasPrefix(want, "hang:") {
			s.O.Runs = min(cmp.Or(s.O.Runs, hangRuns), hangRuns)
		}
		s.search()
		runs += s.Result.Runs
		if err = s.finish(want); err == nil {
			s.Result.Runs = runs
			return &s.Result, nil
		} // the quick checks took another result for the violation: search again, with full checks and a new budget
	}
	return nil, err
}

// finish runs the result with full checks, and records the story of the run. It fails if the run does not have the
// violation wanted.
func (s *Shrinking) finish(want string) error {
	small := s.recovered()
	if small == nil {
		return fmt.Errorf("%s: the smaller case fails only without a recovery", s.Best.Name())
	}
	small.Guard = &harness.Guard{Violation: want, Original: caseedit.Inputs(s.original)}
	if g := s.original.Guard; g != nil && g.Original != nil {
		small.Guard.Original = g.Original
	}
	if err := small.Settle(); err != nil {
		return err
	}
	if small.Expect != want {
		return fmt.Errorf("%s: with full checks, the result of the smaller case is %s", small.Name(), small.Expect)
	}
	s.Result.Case = small
	s.Result.To.Events, s.Result.Wall = small.Events, time.Since(s.start)
	return nil
}

// recovered returns a copy of the best case that ends with a recovery: a quick search drops the recovery if the
// violation comes before it. The result is nil if the case then passes, and a careful search could do better.
func (s *Shrinking) recovered() *harness.Case {
	c := caseedit.Inputs(s.Best)
	if caseedit.Recovers(c) {
		return c
	}
	caseedit.RecoverLate(c, cmp.Or(s.failedAt(), s.report.End))
	if r := s.Crew.Run(0, c, harness.Options{}); r != nil && r.ID() == s.Best.Expect {
		return c
	}
	if caseedit.Recovers(s.original) && !s.again {
		return nil
	}
	return caseedit.Inputs(s.Best)
}

// spareEvents is the number of events that a smaller case may have beyond one and a half times those of the previous
// one. After SpinEvents events the search assumes that a run is a livelock. SpinMore is the factor by which this number
// grows each time the assumption was wrong.
const (
	spareEvents = 300
	SpinEvents  = 60_000
	SpinMore    = 4
)

// maxEvents returns the maximum number of events of a run. A run that takes more does not count as the same failure.
func (s *Shrinking) maxEvents() int {
	if s.Best.Expect == harness.Livelock {
		return s.Spin
	}
	return int(s.Best.Events)*3/2 + spareEvents
}

// sparePatience is the part of patience that does not depend on the violation, for runs that a violation ended.
const sparePatience = time.Second

// isConflict reports whether the violation is that operations contradict each other.
func (s *Shrinking) isConflict() bool { return len(s.report.Judged().Core) > 1 }

// maxSpin returns the number of events after which a run is a livelock without any doubt: at least that of the original
// case, if that is one.
func (s *Shrinking) maxSpin() int { return max(harness.MaxEvents, int(s.Result.From.Events)) }

// patience returns how long a run continues after its last fault and operation; 0 means until its ordinary end. The run
// can be short in two cases. If operations contradict each other, they do so whatever comes after them. And if a
// violation has ended the run, it came within a known time after the last fault and operation; twice that is enough.
func (s *Shrinking) patience() time.Duration {
	v := s.report.Violation
	switch {
	case s.Careful || v == nil && !s.isConflict():
		return 0
	case v == nil:
		return 1
	}
	last := harness.LastInstant(s.Best.Schedule)
	for i := range s.report.History {
		if op := &s.report.History[i]; op.ReturnSeq < v.Seq {
			last = max(last, op.Return)
		}
	}
	return sparePatience + 2*max(0, v.At.Sub(last))
}

// Shrinking is the state of a search for a smaller case.
type Shrinking struct {
	Ctx   context.Context
	O     ShrinkOptions
	start time.Time
	// original is the case with which the search began. again is set in a second search, after finish has failed.
	original *harness.Case
	again    bool
	// faultless caches the results of withoutFaults.
	faultless map[int]string
	// Best is the smallest failing case so far, report the report of its run.
	Best   *harness.Case
	report *harness.Report
	// Careful makes the search use full checks, although they take longer. It is set once quick checks have given a
	// wrong result.
	Careful bool
	// budget limits the search of each checker; 0 is the checker's own limit.
	budget checker.Budget
	Result Shrunk
	Crew   *pool.Pool
	// Part is the share of the budget, in percent, that the current phase of the search may use up.
	Part int
	// Spin is the number of events after which the search assumes that a run is a livelock.
	Spin int
	// events is the number of events of all runs whose results the search has used.
	events uint64
	// draws is the number of random sources made so far, see newRandom.
	draws uint64
	// sampledInVain is the number of faults and operations that the case had when keepSample last failed. It is not
	// tried again until half of them are left. 0 means that it has not failed.
	sampledInVain int
	// snapshots reports whether the system has the setting harness.SnapshotEvery.
	snapshots bool
}

// Begin runs c to determine its violation, first with a small budget for the checkers, then if necessary with the full
// one.
func (s *Shrinking) Begin(c *harness.Case) error {
	first := *c
	s.original, s.faultless = c, make(map[int]string)
	s.Best, s.snapshots = &first, c.Runner().Picks(harness.SnapshotEvery)
	budgets := []checker.Budget{harness.QuickBudget, 0}
	if s.Careful {
		budgets = budgets[1:]
	}
	for _, s.budget = range budgets {
		r, err := s.Best.Run(harness.Options{Budget: s.budget})
		if err == nil && r.Verdict == checker.Unknown && s.Best.Expect != "" && s.Best.Expect != harness.Clean {
			s.accept(s.Best, r) // c fails according to its file; a smaller case can confirm that
			s.Result.From = sizeOf(s.Best, r)
			return nil
		}
		switch {
		case err != nil:
			return err
		case r.Verdict == checker.Invalid:
			s.Best.Expect, s.Best.Events = r.ID(), r.Events
			s.report = detach(s.Best, r)
			size := sizeOf(s.Best, r)
			s.Result = Shrunk{Case: s.Best, From: size, To: size, Runs: s.Result.Runs}
			return nil
		case r.Verdict == checker.Valid:
			return fmt.Errorf("%s: %w", s.Best.Name(), harness.ErrClean)
		}
	}
	return fmt.Errorf("%s: the run has no verdict", s.Best.Name())
}

// A search that ends with more than fewThings faults and operations is repeated from the original case, up to
// extraSearches times, with other random choices: up to vainSearches times if no search has made the case smaller.
const (
	fewThings     = 3
	extraSearches = 8
	vainSearches  = 2
)

// The share of the limits, in percent, that is used up at the end of each phase: of the first search, which goes in
// order, of the one that begins with random changes, and of the further searches. The rest is for simplifying the
// result. Some cases shrink best in order, others at random.
const (
	orderlyPart = 30
	randomPart  = 60
	searchPart  = 88
	WholePart   = 100
)

// search searches several times for the smallest failing case, and then simplifies it.
func (s *Shrinking) search() {
	s.Spin = SpinEvents
	if s.Careful {
		s.Spin = s.maxSpin()
	}
	first := s.state()
	smallest, cutShort := first, false
	searchFrom := func(from searchState, steps []step, part int) (complete bool) {
		s.Part, s.sampledInVain = part, 0
		s.resume(from)
		s.loop(steps)
		over, smaller := s.over(), s.Result.To.less(smallest.result.To)
		confirmed := smaller && s.Confirmed()
		if confirmed {
			smallest, cutShort = s.state(), over
		}
		s.resume(smallest)
		return !over && confirmed == smaller
	}
	if cost.High(s.Best.Scenario) {
		cutShort = !searchFrom(first, frugalSteps, searchPart)
	} else {
		cutShort = !searchFrom(first, structureSteps, orderlyPart)
	}
	if smallest.result.To.things() > fewThings {
		searchFrom(first, randomSteps, randomPart)
	}
	if cutShort {
		searchFrom(smallest, structureSteps, searchPart)
	}
	// A smaller cluster may need other faults than those that are left.
	s.Part = searchPart
	if s.resume(first); s.tryServers(smallest.best.Servers, restartSeeds) {
		searchFrom(s.state(), structureSteps, searchPart)
	}
	s.resume(smallest)
	for n := 0; n < extraSearches && smallest.result.To.things() > fewThings && !s.over(); n++ {
		if n >= vainSearches && smallest.result.To.things() == first.result.To.things() {
			break
		}
		steps := structureSteps
		if n%2 == 1 {
			steps = randomSteps
		}
		searchFrom(first, steps, searchPart)
	}
	s.Part = searchPart
	complete := !s.over()
	s.Part = WholePart
	s.loop(polishSteps)
	s.loop(slices.Concat(structureSteps, polishSteps))
	if !s.Confirmed() {
		s.resume(smallest)
		s.loop(polishSteps)
	}
	s.Result.Done = complete && !s.over()
	s.usualSnapshots()
	s.Result.Aborted = s.Ctx.Err() != nil
	s.Result.Done = s.Result.Done && !s.Result.Aborted
}

// searchState is the part of a search's state that a later search can resume.
type searchState struct {
	best   *harness.Case
	report *harness.Report
	result Shrunk
}

// state returns the current state.
func (s *Shrinking) state() searchState { return searchState{s.Best, s.report, s.Result} }

// resume continues the search from an earlier state. The number of runs goes on counting.
func (s *Shrinking) resume(from searchState) {
	runs := s.Result.Runs
	s.Best, s.report, s.Result = from.best, from.report, from.result
	s.Result.Runs = runs
}

// fullCheckThings is the maximum number of faults and operations of a case that Confirmed checks in full. With more,
// that would take too long.
const fullCheckThings = 64

// Confirmed runs the best case again with full checks and reports whether it really fails with the violation. If not,
// it makes the rest of the search more careful: a livelock takes more events, or every run gets full checks.
func (s *Shrinking) Confirmed() bool {
	if s.Careful {
		return true
	}
	o := harness.Options{Budget: s.budget}
	if s.Best.Things() <= fullCheckThings {
		o.Budget = 0
	}
	s.Result.Runs++
	if r := s.Crew.Run(0, s.Best, o); r != nil && r.ID() == s.Best.Expect {
		return true
	}
	if s.Spin < s.maxSpin() && s.Best.Expect == harness.Livelock {
		s.Spin = min(s.maxSpin(), SpinMore*s.Spin)
	} else {
		s.Careful = true
	}
	return false
}

// things returns the number of faults and operations, which the search minimizes first.
func (z Size) things() int { return z.Faults + z.Ops }

// less reports whether z has fewer faults and operations than other, or as many on fewer servers.
func (z Size) less(other Size) bool {
	return cmp.Or(cmp.Compare(z.things(), other.things()), cmp.Compare(z.Servers, other.Servers)) < 0
}

// loop repeats the steps until none of them improves the case any more.
func (s *Shrinking) loop(steps []step) {
	for improved := true; improved; {
		improved = false
		for _, step := range steps {
			improved = step(s) || improved
			if s.over() {
				return
			}
		}
	}
}

// firstFailing runs the candidates and returns the index of the first one that fails with the violation, or -1 if there
// is none. That one becomes the best case. Candidates that are nil are skipped, and have no index.
func (s *Shrinking) firstFailing(candidates []*harness.Case) int {
	candidates = slices.DeleteFunc(candidates, func(c *harness.Case) bool { return c == nil })
	for from := 0; from < len(candidates) && !s.over(); from += s.O.Workers {
		some := candidates[from:min(from+s.O.Workers, len(candidates))]
		reports := make([]*harness.Report, len(some))
		s.Crew.All(context.WithoutCancel(s.Ctx), len(some), func(worker, i int) { reports[i] = s.run(worker, some[i]) })
		for i, r := range reports { // runs after the first failing one do not count, so that Workers has no influence
			if s.spent() {
				return -1
			}
			s.Result.Runs++
			if r == nil {
				continue
			}
			s.events += r.Events
			if s.sameFailure(r) {
				s.accept(some[i], r)
				return from + i
			}
		}
	}
	return -1
}

// sameFailure reports whether r fails as the best case does. A new finding must not shrink into a known one with the
// same ID, nor a wrong value into a contradiction of versions alone.
func (s *Shrinking) sameFailure(r *harness.Report) bool {
	return r.Verdict == checker.Invalid && r.ID() == s.Best.Expect && (r.Known == nil) == (s.report.Known == nil) &&
		(!r.Judged().Indirect || s.report.Judged().Indirect || s.report.Verdict != checker.Invalid)
}

// accept makes c the best case. r is the report of its run.
func (s *Shrinking) accept(c *harness.Case, r *harness.Report) {
	c.Events = r.Events
	s.Best, s.report = c, detach(c, r)
	s.Result.Case, s.Result.To, s.Result.Wall = c, sizeOf(c, r), time.Since(s.start)
	if s.O.Progress != nil {
		s.O.Progress(&s.Result)
	}
}

// detach returns r, the report of c, with the inputs of the probe's operations as text. The inputs may refer to memory
// that the worker's next run overwrites.
func detach(c *harness.Case, r *harness.Report) *harness.Report {
	for _, op := range probeOps(c, r) {
		op.Input = fmt.Sprint(op.Input)
	}
	return r
}

// run runs c on a worker, only as long as the search needs. It returns nil if c cannot be run.
func (s *Shrinking) run(worker int, c *harness.Case) *harness.Report {
	o := harness.Options{MaxEvents: s.maxEvents(), Budget: s.budget, Patience: s.patience(), NoDigest: true}
	return s.Crew.Run(worker, c, o)
}
