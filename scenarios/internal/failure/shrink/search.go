package shrink

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/observe/expense"
	"schism/sim"
)

// A search that ends with more than fewThings faults and operations is repeated from the original case, up to
// extraSearches times, with other random choices: up to vainSearches times if no search has made the case smaller.
const (
	fewThings     = 3
	extraSearches = 8
	vainSearches  = 2
)

// The share of the limits, in percent, that is used up at the end of each phase: of the first search, which goes in
// order, of the one that begins with random changes, and of the further searches. The rest is for simplifying the
// result. Some cases shrink best in order, others at random. If the explanation of the result is too long, the last
// search for a smaller case ends at polishPart, to leave room for wholeExplanation.
const (
	orderlyPart = 30
	randomPart  = 60
	searchPart  = 88
	polishPart  = 94
	WholePart   = 100
)

// The same shares for expensive runs: after removing faults and operations, and after simplifying the result. The rest
// is for the interruptions of goroutines.
const (
	frugalPart       = 70
	frugalPolishPart = 85
)

// search searches several times for the smallest failing case, and then simplifies it.
func (s *Shrinking) search() {
	first := s.first
	s.Part = orderlyPart
	if s.do(noSteadyWrites) && s.Confirmed() {
		first = s.state()
	}

	smallest := first
	cutShort := false
	searchFrom := func(from searchState, steps []step, part int) (complete bool) {
		s.Part = part
		s.sampledInVain = 0
		s.resume(from)
		s.loop(steps)
		over := s.over()
		smaller := s.Result.To.less(smallest.result.To)
		confirmed := smaller && s.Confirmed()
		if confirmed {
			smallest = s.state()
			cutShort = over
		}
		s.resume(smallest)
		return !over && confirmed == smaller
	}
	cutShort = !searchFrom(first, structureSteps, orderlyPart)
	if smallest.result.To.things() > fewThings {
		searchFrom(first, randomSteps, randomPart)
	}
	if cutShort {
		searchFrom(smallest, structureSteps, searchPart)
	}
	s.Part = searchPart
	if s.do(restartOnFewerServers) {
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
	if s.avoidableOverflow() > 0 { // the next loop often uses up its share
		s.Part = polishPart
	}
	s.loop(slices.Concat(structureSteps, polishSteps))
	complete = complete && !s.over()
	s.Part = WholePart
	if !s.Confirmed() {
		s.resume(smallest)
		s.loop(polishSteps)
	}
	complete = complete && !s.over()
	s.do(usualSnapshots)
	for s.do(wholeExplanation) {
		complete = complete && !s.over()
	}
	s.Result.Done = complete
}

// isFrugal reports whether the runs of a scenario are too expensive for searches that rely on many random tries.
func isFrugal(s *harness.Scenario) bool { return pool.IsCostly(s) || s.System.Protocol.Goroutines }

// searchFrugally is search for a system with expensive runs: it searches once, and never repeats a run.
func (s *Shrinking) searchFrugally() {
	for first := s.state(); ; s.resume(first) {
		s.Part = frugalPart
		s.rejected = map[string]bool{}
		s.do(pinClients)
		s.do(drawInterruptions)
		s.hasty = s.violatesLiveness() && !s.Careful
		s.mayHasten = !s.hasty && !s.Careful
		s.loop(frugalSteps)
		complete := !s.over()
		s.Part = frugalPolishPart
		if s.Result.To.Faults+s.listedOps() > readableThings { // a simpler world would not make such a case readable
			s.do(fewerUndos)
			s.do(step{byGuesses.name, func(s *Shrinking) bool { return s.guessFor(longPatience) }})
		}
		s.keepsEnding = false // the case has changed since, so the step has a new chance
		s.do(listEnding)
		s.do(fewerUndos)
		s.loop(frugalPolishSteps)
		complete = complete && !s.over()
		s.confirmWait()
		s.hasty = false
		s.mayHasten = false
		s.Part = WholePart
		s.do(usualSnapshots)
		s.do(listInterruptions)
		s.Result.Done = complete && !s.over()
		// Without a confirmation, the next round is more careful. An aborted search has no time for one, and finish
		// makes the same check.
		if s.Ctx.Err() != nil || s.Confirmed() {
			return
		}
	}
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
	s.Best = from.best
	s.report = from.report
	s.Result = from.result
	s.Result.Runs = runs
}

// fullCheckThings is the maximum number of faults and operations of a case that Confirmed checks in full. With more,
// that would take too long.
const fullCheckThings = 64

// confirmation is the name under which the runs with full checks are counted.
const confirmation = "(confirmation)"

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
	r := s.Crew.Run(0, s.Best, o)
	s.countRun(confirmation, r)
	if r != nil && s.sameKind(r) {
		return true
	}
	if s.Spin < s.maxSpin() && s.Best.Expect == harness.Livelock {
		s.Spin = min(s.maxSpin(), SpinMore*s.Spin)
	} else {
		s.Careful = true
	}
	return false
}

// loop repeats the steps until none of them improves the case any more.
func (s *Shrinking) loop(steps []step) {
	for improved := true; improved; {
		improved = false
		for _, step := range steps {
			improved = s.do(step) || improved
			if s.over() {
				return
			}
			if len(s.beforeHaste) >= maxUnconfirmed {
				s.confirmWait()
			}
		}
		s.confirmWait() // if it goes back, a step has improved the case, so another round follows
	}
}

// firstFailing runs the candidates and returns the index of the first one that fails with the violation, or -1 if there
// is none. That one becomes the best case. Candidates that are nil are skipped, and have no index.
func (s *Shrinking) firstFailing(candidates []*harness.Case) int {
	candidates = slices.DeleteFunc(candidates, func(c *harness.Case) bool { return c == nil })
	return s.firstFailingOf(candidates, func(int) string { return s.current })
}

// firstFailingOf is firstFailing for candidates that are not nil. The try of candidate i is counted under nameOf(i).
func (s *Shrinking) firstFailingOf(candidates []*harness.Case, nameOf func(i int) string) int {
	for from := 0; from < len(candidates) && !s.over(); from += s.O.Workers {
		some := candidates[from:min(from+s.O.Workers, len(candidates))]
		reports := make([]*harness.Report, len(some))
		s.Crew.All(context.WithoutCancel(s.Ctx), len(some), func(worker, i int) {
			if !s.isRejected(some[i]) {
				reports[i] = s.run(worker, some[i])
			}
		})
		for i, r := range reports { // runs after the first failing one do not count, so that Workers has no influence
			if s.spent() {
				return -1
			}
			if s.isRejected(some[i]) {
				continue
			}
			s.countTry(nameOf(from+i), r)
			if r != nil && s.sameFailure(r) {
				s.succeed(nameOf(from+i), some[i], r)
				return from + i
			}
			if s.rejected != nil {
				s.rejected[inputs(some[i])] = true
			}
		}
	}
	return -1
}

// isRejected reports whether a run of c is known not to fail.
func (s *Shrinking) isRejected(c *harness.Case) bool {
	return s.rejected != nil && s.rejected[inputs(c)]
}

// inputs returns a text that differs between cases with different runs.
func inputs(c *harness.Case) string {
	return fmt.Sprint(c.Seed, c.Servers, c.Network, c.Disk, c.Probe, c.SnapshotEvery, c.Settings, c.Workload,
		c.Schedule, c.Pins, c.Interruptions == nil, c.Interruptions)
}

// sameFailure reports whether r fails as the best case does. A new finding must not shrink into a known one with the
// same ID, nor a wrong value into a contradiction of versions alone.
func (s *Shrinking) sameFailure(r *harness.Report) bool {
	return r.Verdict == checker.Invalid && s.sameKind(r) && (r.Known == nil) == (s.report.Known == nil) &&
		(!r.Judged().Indirect || s.report.Judged().Indirect || s.report.Verdict != checker.Invalid)
}

// sameKind reports whether the violation of r has the ID and the subkind of the best case's. Without the subkind, a
// read of a corrupted value could shrink into a stale read, and the report would explain another bug than the hunt has
// found. A best case whose run has no verdict accepts any subkind.
func (s *Shrinking) sameKind(r *harness.Report) bool {
	if r.ID() != s.Best.Expect {
		return false
	}
	if len(r.Violations) == 0 || len(s.report.Violations) == 0 {
		return true
	}
	v, best := r.Violations[0], s.report.Violations[0]
	return v.Subkind == best.Subkind && v.Place == best.Place // one function may have two panics
}

// succeed accepts c, and counts that as a success of the named step.
func (s *Shrinking) succeed(name string, c *harness.Case, r *harness.Report) {
	if s.hasty {
		s.beforeHaste = append(s.beforeHaste, s.state())
	}
	before := s.Result.To
	s.accept(c, r)
	s.hastenAfter(r)
	after := s.Result.To
	s.countOf(name).add(count{successes: 1, faults: before.Faults - after.Faults, ops: before.Ops - after.Ops})
}

// accept makes c the best case. r is the report of its run.
func (s *Shrinking) accept(c *harness.Case, r *harness.Report) {
	c.Events = r.Events
	s.Best = c
	s.report = s.detach(c, r)
	s.Result.Case = c
	s.Result.To = sizeOf(c, r)
	s.Result.Wall = time.Since(s.start)
	s.Result.toOps = operationsOf(c, r)
	s.reportProgress()
}

// reportProgress passes the best case to the caller, unless it awaits its confirmation. The caller may save it.
func (s *Shrinking) reportProgress() {
	if s.O.Progress != nil && len(s.beforeHaste) == 0 {
		s.O.Progress(&s.Result)
	}
}

// detach returns r, the report of c, with the operations that later steps read as text. These may refer to memory that
// the worker's next run overwrites.
func (s *Shrinking) detach(c *harness.Case, r *harness.Report) *harness.Report {
	for _, op := range probeOps(c, r) {
		op.Input = fmt.Sprint(op.Input)
	}
	if !s.frugal {
		return r
	}
	for _, ops := range [][]sim.Op{r.History, r.Judged().Core} {
		for i := range ops {
			ops[i].Input = fmt.Sprint(ops[i].Input)
			if !attempts.IsSuperseded(ops[i]) {
				ops[i].Output = fmt.Sprint(ops[i].Output)
			}
		}
	}
	return r
}

// run runs c on a worker, only as long as the search needs. It returns nil if c cannot be run.
func (s *Shrinking) run(worker int, c *harness.Case) *harness.Report {
	return s.Crew.Run(worker, c, s.runOptions())
}

// runOptions returns the options of a try. Coverage shows the faults that have no effect.
func (s *Shrinking) runOptions() harness.Options {
	o := harness.Options{MaxEvents: s.maxEvents(), Budget: s.budget, Patience: s.patience(), NoDigest: true,
		Coverage: s.frugal, Hasty: s.hasty, NoPhases: true}
	if s.Best.Scenario.System.Protocol.Goroutines { // a try of programs may last far beyond the end of the search
		o.Watch = expense.AbortAtEnd(s.Ctx)
	}
	return o
}
