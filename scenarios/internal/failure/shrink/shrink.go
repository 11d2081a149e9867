package shrink

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/internal/observe/programio"
	"schism/sim/printable"
)

// ShrinkOptions configures [Shrink].
type ShrinkOptions struct {
	// Time aborts the search after this real time; 0 is no limit. It has no influence on a search that ends earlier.
	// After an abort, the runs that only add to the explanation of the result get as much time again.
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
	// Tried, if not nil, is called after each try with the number of runs so far. Whole programs can take minutes from
	// one smaller case to the next.
	Tried func(runs int)

	// If leastTries is not 0, the search is aborted once it has made that many runs, and has taken enoughTime.
	leastTries int
	enoughTime time.Duration
	// cut is the argument of [AfterCut], or nil.
	cut *Shrunk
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

	// fromOps and toOps count the operations of the two cases for String.
	fromOps, toOps operations
	// runTime is the real time of the search, divided by its runs.
	runTime time.Duration
}

// operations counts all operations of a run, as the text of a violation does, and the final reads among them. Size.Ops
// includes final reads only while the case has a probe, since the search cannot remove them.
type operations struct{ all, final int }

// operationsOf returns the operations of a case whose run is r.
func operationsOf(c *harness.Case, r *harness.Report) operations {
	all := c.Workload.Ops() + max(len(probeOps(c, r)), r.FinalReads)
	if slices.ContainsFunc(c.Schedule, caseedit.IsTurn) || classify.HasCalls(c.Schedule) { // the workload lacks these
		all = max(all, len(attempts.Calls(r.History)))
	}
	return operations{all, r.FinalReads}
}

// String returns "3 operations", or "10 operations (9 final reads)".
func (o operations) String() string {
	if o.final == 0 {
		return printable.Count(o.all, "operation")
	}
	return fmt.Sprintf("%s (%s)", printable.Count(o.all, "operation"), printable.Count(o.final, "final read"))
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
	// StateLines is the number of lines that declare a state.
	StateLines int
	// Events is the number of events until the violation was found.
	Events uint64
}

// sizeOf returns the size of a case whose run is r.
func sizeOf(c *harness.Case, r *harness.Report) Size {
	size := Size{Ops: c.Workload.Ops() + len(probeOps(c, r)), Servers: c.Servers, Events: c.Events}
	for _, e := range c.Schedule {
		switch {
		case classify.IsCall(e) && e.Do.String() != "end":
			size.Ops++
		case isFault(e):
			size.Faults++
		case classify.IsState(e.Do):
			size.StateLines++
		}
	}
	return size
}

// String returns "214 -> 4 faults, 61 -> 3 operations, 5 -> 3 servers, 2944 -> 120 events (1180 runs, 0.9s)".
func (s *Shrunk) String() string {
	to := cmp.Or(s.toOps, operations{all: s.To.Ops}) // a Shrunk from another package has only the sizes
	state := ""
	if s.From.StateLines > 0 {
		state = fmt.Sprintf("%d -> %s of a state, ", s.From.StateLines, printable.Count(s.To.StateLines, "line"))
	}
	return state + fmt.Sprintf("%d -> %s, %d -> %s, %d -> %s, %d -> %s (%s, %.1fs)", s.From.Faults,
		printable.Count(s.To.Faults, "fault"), cmp.Or(s.fromOps.all, s.From.Ops), to, s.From.Servers,
		printable.Count(s.To.Servers, "server"), s.From.Events, printable.Count(s.To.Events, "event"),
		printable.Count(s.Runs, "run"), s.Wall.Seconds())
}

// Shrink searches for a smaller case whose first violation has the same ID as that of c. First it removes faults,
// operations, clients and servers. Then it simplifies the network, the disks and the faults, and finally it makes times
// shorter and rounder. If the violation needs bad luck, such as several losses in a row, the result has them as pins.
// If runs are cheap and the explanation of the result leaves out lines, Shrink looks for a run with a complete one.
//
// The result may have another seed, and the violation may come about in another way: only its ID and its subkind are
// preserved. It ends with a recovery, so that it passes once the bug is fixed, and its guard holds the original run.
func Shrink(ctx context.Context, c *harness.Case, o ShrinkOptions) (*Shrunk, error) {
	s := &Shrinking{O: o, frugal: isFrugal(c.Scenario)}
	return s.shrink(ctx, c)
}

// shrink implements [Shrink].
func (s *Shrinking) shrink(ctx context.Context, c *harness.Case) (*Shrunk, error) {
	c, err := c.Literal()
	if err != nil {
		return nil, err
	}
	crew := pool.New(s.O.Workers)
	s.O.Workers = crew.Workers()
	s.caller = ctx
	if s.O.Time > 0 {
		ctx, s.abort = context.WithTimeout(ctx, s.O.Time)
		defer s.abort()
	}
	s.Ctx = ctx
	s.Crew = crew
	s.start = time.Now()
	runs := 0
	for _, s.again = range []bool{false, true} {
		s.Careful = s.again
		s.Result.Runs = 0
		s.events = 0
		s.hasTriedFaults = false
		if err := s.Begin(c); err != nil {
			return nil, err
		}
		s.first = s.state()
		want := s.Best.Expect
		if strings.HasPrefix(want, "hang:") && !programio.IsBlockage(want) { // that costs only virtual time
			s.O.Runs = min(cmp.Or(s.O.Runs, hangRuns), hangRuns)
		}
		s.Spin = SpinEvents
		if s.Careful {
			s.Spin = s.maxSpin()
		}
		if s.frugal {
			s.searchFrugally()
		} else {
			s.search()
		}
		s.Result.Aborted = s.Ctx.Err() != nil
		s.Result.Done = s.Result.Done && !s.Result.Aborted
		runs += s.Result.Runs
		s.Result.runTime = time.Since(s.start) / time.Duration(runs+1) // Begin does not count its run
		if err = s.finish(want); err == nil {
			s.Result.Runs = runs
			return &s.Result, nil
		} // the quick checks took another result for the violation: search again, with full checks and a new budget
	}
	return nil, err
}

// leastExplainTime is the time that the optional runs of an explanation get even after a very short search. It is
// enough for all of them if runs are cheap.
const leastExplainTime = 2 * time.Second

// unshrunk returns the original run for the guard of the result. A case that was shrunk before keeps its own.
func (s *Shrinking) unshrunk() *harness.Case {
	if g := s.original.Guard; g != nil && g.Original != nil {
		return g.Original
	}
	original := caseedit.Inputs(s.original)
	program := original.Scenario.System.Protocol.Deployment.Statements
	original.Places = s.original.Places.Record(program, original.Schedule, s.first.report.Result)
	return original
}

// unshrunkElections returns the times of the elections in the result of unshrunk.
func (s *Shrinking) unshrunkElections() []time.Duration {
	if g := s.original.Guard; g != nil && g.Original != nil {
		return g.OriginalElections
	}
	return harness.ElectionsOf(s.first.report)
}

// finish runs the result with full checks, and records the story of the run. It fails if the run does not have the
// violation wanted.
func (s *Shrinking) finish(want string) error {
	small := s.recovered()
	if small == nil {
		return fmt.Errorf("%s: the smaller case fails only without a recovery", s.Best.Name())
	}
	small = s.repaired(small)
	if small.Schedule.String() == s.original.Schedule.String() {
		small.Waits = s.original.Waits
	}
	small.Guard = &harness.Guard{Violation: want, Original: s.unshrunk(), Aborted: s.Result.Aborted,
		OriginalElections: s.unshrunkElections()}
	if s.Result.Aborted {
		small.Guard.MayRun = expense.Allow(s.caller, max(cmp.Or(s.O.enoughTime, s.O.Time), leastExplainTime))
	}
	if err := settle(small); err != nil {
		return err
	}
	small.Guard.MayRun = nil // a later explanation has its own time
	if s.hasTriedFaults {
		small.Places = small.Places.Confirmed()
	} else {
		small.Places = small.Places.Doubted(small.Guard.Original.Places)
	}
	if small.Expect != want {
		return fmt.Errorf("%s: with full checks, the result of the smaller case is %s", small.Name(), small.Expect)
	}
	if !s.again && !s.sameKind(small.Settled) {
		return fmt.Errorf("%s: with full checks, the smaller case has another subkind of %s", small.Name(), want)
	}
	s.Result.Case = small
	s.Result.toOps = operationsOf(small, small.Settled)
	s.Result.To.Events = small.Events
	s.Result.Wall = time.Since(s.start)
	if cut := s.O.cut; cut != nil {
		s.Result.From = cut.From
		s.Result.fromOps = cut.fromOps
	}
	return nil
}

// settle settles c without the pins that have no effect, which would make it stale. The search leaves such pins if its
// budget ends between pinLosses and fewerLosses. It may also leave an interval of snapshots that the system does not
// read, which would weaken the case.
func settle(c *harness.Case) error {
	isInterval := func(s harness.Setting) bool { return s.Name == harness.SnapshotEvery }
	for {
		if err := c.Settle(); err != nil {
			return err
		}
		if c.SnapshotEvery != 0 && slices.ContainsFunc(c.Settled.Unread, isInterval) {
			c.SnapshotEvery = 0
		} else if len(c.Settled.Idle) == 0 {
			return nil
		}

		for _, idle := range c.Settled.Idle {
			// Of equal pins the first one answers, so the last one is idle.
			for i, p := range slices.Backward(c.Pins) {
				if p == idle {
					c.Pins = slices.Delete(c.Pins, i, i+1)
					break
				}
			}
		}
	}
}

// recovered returns a copy of the best case that ends with a recovery: a quick search drops the recovery if the
// violation comes before it. The result is nil if the case then passes, and a careful search could do better.
func (s *Shrinking) recovered() *harness.Case {
	c := caseedit.Inputs(s.Best)
	if caseedit.Recovers(c) {
		return c
	}
	caseedit.RecoverLate(c, cmp.Or(s.failedAt(), s.report.End))
	if r := s.Crew.Run(0, c, harness.Options{}); r != nil && s.sameKind(r) {
		return c
	}
	if caseedit.Recovers(s.original) && !s.again {
		return nil
	}
	return caseedit.Inputs(s.Best)
}

// repaired returns c with a repair of its damaged disks just before its recovery, if the original case has one and the
// violation stays. The violation does not need that repair, so the search has removed it. But a correct server may
// refuse to start on unreadable sectors, and the case would then fail after the fix.
func (s *Shrinking) repaired(c *harness.Case) *harness.Case {
	isRepair := func(e nemesis.Entry) bool {
		_, ok := e.Do.(nemesis.Repair)
		return ok
	}
	isDamage := func(e nemesis.Entry) bool {
		switch e.Do.(type) {
		case nemesis.Rot, nemesis.BreakSectors, nemesis.Misdirect:
			return true
		}
		return false
	}
	last := len(c.Schedule) - 1
	if !slices.ContainsFunc(c.Schedule, isDamage) || !slices.ContainsFunc(s.original.Schedule, isRepair) ||
		c.Schedule[last].Do != nemesis.Fault(nemesis.Recover{}) {
		return c
	}

	repaired := caseedit.Inputs(c)
	repair := nemesis.Entry{When: c.Schedule[last].When, Do: nemesis.Repair{Target: nemesis.All}}
	repaired.Schedule = slices.Insert(repaired.Schedule, last, repair)
	if r := s.Crew.Run(0, repaired, harness.Options{}); r != nil && s.sameKind(r) {
		return repaired
	}
	return c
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
	events := s.Best.Events
	if s.frugal { // a run that is cut off is a wasted one, and a healthier cluster does more work
		events = max(events, s.Result.From.Events)
	}
	return int(events)*3/2 + spareEvents
}

// sparePatience is the part of patience that does not depend on the violation, for runs that a violation ended.
const sparePatience = time.Second

// isConflict reports whether the violation is that operations contradict each other. For expensive runs, a single wrong
// answer counts too, such as a read of a value whose write has failed.
func (s *Shrinking) isConflict() bool {
	judged := s.report.Judged()
	if len(judged.Core) == 1 && s.frugal {
		return judged.Check == checker.Linearizability
	}
	return len(judged.Core) > 1
}

// maxSpin returns the number of events after which a run is a livelock without any doubt: at least that of the original
// case, if that is one.
func (s *Shrinking) maxSpin() int { return max(harness.MaxEvents, int(s.Result.From.Events)) }

// patience returns how long a run continues after its last fault and operation; 0 means until its ordinary end. The run
// can be short in two cases. If operations contradict each other, they do so whatever comes after them. And if a
// violation has ended the run, it came within a known time after the last fault and operation; twice that is enough.
func (s *Shrinking) patience() time.Duration {
	v := s.violationInStep()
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

// workers makes the runs of a search. It is a [pool.Pool], except in the tests of the steps, which fake the runs.
type workers interface {
	All(ctx context.Context, n int, job func(worker, i int))
	Run(worker int, c *harness.Case, o harness.Options) *harness.Report
}

// Shrinking is the state of a search for a smaller case.
type Shrinking struct {
	// Ctx ends the search. caller is the same context without the time limit.
	Ctx, caller context.Context
	O           ShrinkOptions
	start       time.Time
	// abort ends Ctx. It is nil without a time limit.
	abort context.CancelFunc
	// hasTriedFaults is set once the search has tried to remove each single fault.
	hasTriedFaults bool
	// frugal selects the search for expensive runs.
	frugal bool
	// current is the name of the step that is running, and counts holds the counts of all steps by their names. without
	// is Table.Without.
	current string
	counts  map[string]*count
	without []string
	// hasty is set while tries have a short wait for progress. beforeHaste holds the state before each of their
	// successes since the last confirmation; see confirmWait.
	hasty       bool
	beforeHaste []searchState
	// mayHasten is set while long final reads can still make the search hasty; see hastenAfter.
	mayHasten bool
	// first is the state before the first step.
	first searchState
	// original is the case with which the search began. again is set in a second search, after finish has failed.
	original *harness.Case
	again    bool
	// faultless caches the results of withoutFaults.
	faultless map[int]string
	// rejected, if not nil, holds the inputs of the cases that were run and did not fail; see inputs.
	rejected map[string]bool
	// Best is the smallest failing case so far, report the report of its run.
	Best   *harness.Case
	report *harness.Report
	// Careful makes the search use full checks, although they take longer. It is set once quick checks have given a
	// wrong result.
	Careful bool
	// budget limits the search of each checker; 0 is the checker's own limit.
	budget checker.Budget
	Result Shrunk
	Crew   workers
	// Part is the share of the budget, in percent, that the current phase of the search may use up.
	Part int
	// Spin is the number of events after which the search assumes that a run is a livelock.
	Spin int
	// events is the number of events of all runs whose results the search has used.
	events uint64
	// draws is the number of random sources made so far, see newRandom.
	draws uint64
	// pinnedInVain is like sampledInVain, for pinSlowStarts.
	pinnedInVain int
	// sampledInVain is the number of faults and operations that the case had when keepSample last failed. It is not
	// tried again until half of them are left. 0 means that it has not failed.
	sampledInVain int
	// keepsMissed is set once the violation has needed a fault that seemed to have no effect. Otherwise every later try
	// would leave that fault out, and fail.
	keepsMissed bool
	// keepsEnding is set once listEnding has failed.
	keepsEnding bool
	// snapshots reports whether the system has the setting harness.SnapshotEvery.
	snapshots bool
}

// Begin runs c to determine its violation, first with a small budget for the checkers, then if necessary with the full
// one.
func (s *Shrinking) Begin(c *harness.Case) error {
	first := *c
	first.Waits = nil // a smaller run has other times and calls, and may fail just because it does not wait
	s.original = c
	s.faultless = make(map[int]string)
	s.Best = &first
	s.snapshots = c.Runner().Picks(harness.SnapshotEvery)
	budgets := []checker.Budget{harness.QuickBudget, 0}
	if s.Careful {
		budgets = budgets[1:]
	}
	for _, s.budget = range budgets {
		r, err := s.Best.Run(harness.Options{Budget: s.budget, Coverage: s.frugal})
		if err == nil && r.Verdict == checker.Unknown && s.Best.Expect != "" && s.Best.Expect != harness.Clean {
			s.accept(s.Best, r) // c fails according to its file; a smaller case can confirm that
			s.Result.From, s.Result.fromOps = sizeOf(s.Best, r), operationsOf(s.Best, r)
			return nil
		}
		switch {
		case err != nil:
			return err
		case r.Verdict == checker.Invalid:
			s.Best.Expect = r.ID()
			s.Best.Events = r.Events
			s.report = s.detach(s.Best, r)
			size := sizeOf(s.Best, r)
			ops := operationsOf(s.Best, r)
			s.Result = Shrunk{Case: s.Best, From: size, To: size, Runs: s.Result.Runs, fromOps: ops, toOps: ops}
			return nil
		case r.Verdict == checker.Valid:
			return fmt.Errorf("%s: %w", s.Best.Name(), harness.ErrClean)
		}
	}
	return fmt.Errorf("%s: the run has no verdict", s.Best.Name())
}

// things returns the number of faults, operations and lines of a state, which the search minimizes first.
func (z Size) things() int { return z.Faults + z.Ops + z.StateLines }

// less reports whether z has fewer faults and operations than other, or as many on fewer servers.
func (z Size) less(other Size) bool {
	return cmp.Or(cmp.Compare(z.things(), other.things()), cmp.Compare(z.Servers, other.Servers)) < 0
}
