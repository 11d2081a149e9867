package shrink

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// cutTail removes all faults and operations that come after the violation.
func (s *Shrinking) cutTail() bool {
	at := s.failedAt()
	if at == 0 {
		return false
	}
	called := make(map[sim.NodeID]int)
	for _, op := range attempts.Calls(s.report.History) {
		if op.Call <= at {
			called[op.Client]++
		}
	}
	small := s.changed(func(c *harness.Case) {
		c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool {
			return !e.When.Waits() && sim.Time(e.When.After) > at
		})
		for i := range c.Workload {
			c.Workload[i] = c.Workload[i][:min(len(c.Workload[i]), called[sim.Client(i+1)])]
		}
	})
	if small == nil || len(small.Schedule) == len(s.Best.Schedule) && small.Workload.Ops() == s.Best.Workload.Ops() {
		return false
	}
	return s.firstFailing([]*harness.Case{small}) >= 0
}

// violationInStep returns the violation of the best case if one step has it: that step has broken a rule of Raft, or
// has ended the run. Otherwise it returns nil.
func (s *Shrinking) violationInStep() *sim.Violation {
	if harness.BrokenRuleOf(s.report) != nil {
		return s.report.Violations[0]
	}
	return s.report.Violation
}

// endsAtViolation reports whether the violation of the best case has ended its run, which then needs no recovery.
func (s *Shrinking) endsAtViolation() bool {
	return s.report.Violation != nil && harness.BrokenRuleOf(s.report) == nil
}

// failedAt returns the time by which everything that the violation needs had happened, 0 if that time is unknown.
func (s *Shrinking) failedAt() sim.Time {
	if v := s.violationInStep(); v != nil {
		return v.At
	}
	at := sim.Time(0)
	if s.isConflict() {
		for _, op := range s.report.Judged().Core {
			at = max(at, op.Call)
			if op.ReturnSeq != sim.StillOpen {
				at = max(at, op.Return)
			}
		}
	}
	return at
}

// atInstants replaces triggers that wait for a mark or a state by the times at which the faults happened. The turns
// stay as they are, since the client acts on them.
func (s *Shrinking) atInstants() bool {
	waits := func(e nemesis.Entry) bool {
		_, before := e.Do.(nemesis.Before)
		return (e.When.Waits() || before) && !caseedit.IsTurn(e)
	}
	if !slices.ContainsFunc(s.Best.Schedule, waits) {
		return false
	}
	return s.try(func(c *harness.Case) {
		c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool { return !caseedit.IsTurn(e) })
		for _, f := range s.report.Applied {
			if f.When.Mark == nemesis.MarkTurn {
				break
			}
			do, expiry := classify.WithoutExpiry(f.What)
			if f.At >= expiry {
				continue
			}
			c.Schedule = append(c.Schedule, nemesis.Entry{When: sim.Trigger{After: time.Duration(f.At)}, Do: do})
		}
	})
}

// pinStalls removes the stalls that did not happen, and gives the others the places and the passes that they drew.
func (s *Shrinking) pinStalls() bool {
	var pinned nemesis.Schedule
	changes := false
	for _, e := range s.Best.Schedule {
		if stall, ok := places.StallOf(e); !ok || stall.At != "" || stall.Starting > 0 {
			pinned = append(pinned, e)
			continue
		}
		changes = true
		for _, stalled := range places.StallsBy(e, s.report.Result) {
			at := time.Duration(s.report.Applied[stalled.Fault].At)
			pinned = append(pinned, nemesis.Entry{When: sim.Trigger{After: at},
				Do: nemesis.StallGoroutine{Target: nemesis.Nodes(stalled.Node), Stall: stalled.Stall}})
		}
	}
	return changes && s.try(func(c *harness.Case) { c.Schedule = pinned })
}

// fewerFaults removes entries of the schedule.
func (s *Shrinking) fewerFaults() bool {
	before := len(s.Best.Schedule)
	s.leaveOut(func(c *harness.Case) int { return len(c.Schedule) }, func(c *harness.Case, i, j int) {
		c.Schedule = slices.Delete(c.Schedule, i, j)
	})
	if !s.over() && len(s.Best.Schedule) <= maxParts {
		s.hasTriedFaults = true
	}
	return len(s.Best.Schedule) < before
}

// fewerWaits removes faults that wait for the n-th occurrence of a mark or a state, see leaveOutTrigger.
func (s *Shrinking) fewerWaits() bool {
	helped := false
	for i := len(s.Best.Schedule) - 1; i >= 0 && !s.over(); i-- {
		if i < len(s.Best.Schedule) && s.Best.Schedule[i].When.Waits() {
			when := s.Best.Schedule[i].When
			c := s.reduced(func(c *harness.Case) { leaveOutTrigger(c, when) })
			helped = s.firstFailing([]*harness.Case{c}) >= 0 || helped
		}
	}
	return helped
}

// leaveOutTrigger removes all faults with the given trigger. If the trigger waits for the n-th occurrence of a mark or
// a state, faults that wait for later occurrences then wait for one occurrence less.
func leaveOutTrigger(c *harness.Case, when sim.Trigger) {
	nth := max(1, when.Nth)
	same := func(t sim.Trigger) bool { return series(t) == series(when) }
	c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool {
		if !when.Waits() {
			return e.When == when
		}
		return same(e.When) && max(1, e.When.Nth) == nth
	})
	for i := range c.Schedule {
		if t := &c.Schedule[i].When; when.Waits() && same(*t) && t.Nth > nth {
			t.Nth--
		}
	}
}

// fewerClients removes all operations of some clients.
func (s *Shrinking) fewerClients() bool {
	busy := func(c *harness.Case) (list []int) {
		for i := range c.Workload {
			if len(c.Workload[i]) > 0 {
				list = append(list, i)
			}
		}
		return list
	}
	return s.leaveOut(func(c *harness.Case) int { return len(busy(c)) }, func(c *harness.Case, i, j int) {
		for _, client := range busy(c)[i:j] {
			c.Workload[client] = nil
		}
	})
}

// fewerOps removes operations. The remaining operations of the client are still called at the same times.
func (s *Shrinking) fewerOps() bool {
	return s.leaveOut(func(c *harness.Case) int { return c.Workload.Ops() }, func(c *harness.Case, i, j int) {
		at := 0 // the index of the operation among those of all clients
		s.keepOps(c, func(int, int) bool {
			at++
			return at <= i || at > j
		})
	})
}

// keepOps removes the operations for which keeps returns false. It is called for the n-th operation of each client, in
// order. The remaining operations are still called at the same times.
func (s *Shrinking) keepOps(c *harness.Case, keeps func(client, n int) bool) {
	for client := range c.Workload {
		begun := s.timeTaken(client)
		var kept []string
		missing := time.Duration(0)
		for n, line := range c.Workload[client] {
			if keeps(client, n) {
				kept = append(kept, harness.WithPause(line, missing))
				missing = 0
			} else {
				missing += begun(n)
			}
		}
		c.Workload[client] = kept
	}
}

// timeTaken returns a function that returns the duration of a client's n-th operation in the run of the best case,
// including the pause before it. If the operation was the last one, or was not called, it returns the pause alone.
func (s *Shrinking) timeTaken(client int) func(n int) time.Duration {
	lines := s.Best.Workload[client]
	var calls []sim.Time
	for _, op := range attempts.Calls(s.report.History) {
		if op.Client == sim.Client(client+1) {
			calls = append(calls, op.Call)
		}
	}
	// free returns the time at which the pause before the n-th operation began.
	free := func(n int) time.Duration {
		pause, _ := harness.CutPause(lines[n])
		return time.Duration(calls[n]) - pause
	}
	return func(n int) time.Duration {
		if n+1 >= min(len(calls), len(lines)) {
			pause, _ := harness.CutPause(lines[n])
			return pause
		}
		return max(0, free(n+1)-free(n))
	}
}

// maxMoves is more than the number of moves of any recipe.
const maxMoves = 1 << 12

// fewerMoves reduces the number of moves of recipes.
func (s *Shrinking) fewerMoves() bool {
	helped := false
	for i := range s.Best.Workload {
		lines := s.Best.Workload[i]
		if len(lines) != 1 || !strings.HasPrefix(lines[0], harness.RecipeWord) {
			continue
		}
		most := recipeMoves(lines[0])
		for step := (most + 1) / 2; step > 0; step /= 2 {
			for most >= step && s.try(func(c *harness.Case) { c.Workload[i] = []string{recipeLine(most - step)} }) {
				most -= step
				helped = true
			}
		}
	}
	return helped
}

// recipeMoves returns the number of moves in a workload line that plays a recipe. recipeLine returns such a line.
func recipeMoves(line string) int {
	words := strings.Fields(line)
	if len(words) < 3 || words[1] != "for" {
		return maxMoves
	}
	n, _ := strconv.Atoi(words[2])
	return n
}

func recipeLine(moves int) string {
	return harness.RecipeWord + " for " + strconv.Itoa(moves) + " moves"
}

// probeOps returns the operations of the probe in r, the run of c.
func probeOps(c *harness.Case, r *harness.Report) (ops []*sim.Op) {
	if !c.Probe || len(c.Workload) == 0 {
		return nil
	}
	left := len(c.Workload[0])
	calls := attempts.Calls(r.History)
	for i := range calls {
		if op := &calls[i]; op.Client == sim.Client(1) {
			left--
			if left < 0 {
				ops = append(ops, op)
			}
		}
	}
	return ops
}

// probeAsOps replaces the probe by equal operations of the first client, so that they can be removed one by one.
func (s *Shrinking) probeAsOps() bool {
	ops := probeOps(s.Best, s.report)
	if len(ops) == 0 {
		return false
	}
	free := sim.Time(0)
	for _, op := range attempts.Calls(s.report.History) {
		if op.Client == sim.Client(1) && op.Return <= ops[0].Call {
			free = op.Return
		}
	}
	return s.try(func(c *harness.Case) {
		c.Probe = false
		for i := range ops {
			pause := max(0, ops[i].Call.Sub(free))
			c.Workload[0] = append(c.Workload[0], fmt.Sprintf("%s %v", pause, ops[i].Input))
			free = ops[i].Return
		}
	})
}

// witnessesAsOps is probeAsOps, after which only the witnesses remain of the new operations, if that is enough. It
// follows the removal of the other operations, since the final reads find whichever value a changed run loses.
func (s *Shrinking) witnessesAsOps() bool {
	own := 0
	if len(s.Best.Workload) > 0 {
		own = len(s.Best.Workload[0])
	}
	if !s.probeAsOps() {
		return false
	}
	p := s.past()
	ops := filter(p.ops, func(op pastOp) bool { return op.client > 0 || op.n < own })
	s.firstFailing([]*harness.Case{s.reduced(func(c *harness.Case) { p.keep(c, p.faults, ops) })})
	return true
}

// noProbe removes the probe, that is, the writes after the recovery.
func (s *Shrinking) noProbe() bool {
	return s.Best.Probe && !s.hasEnding() && s.try(func(c *harness.Case) { c.Probe = false })
}

// soonerSnapshots makes servers take snapshots after fewer entries.
func (s *Shrinking) soonerSnapshots() bool {
	if !s.snapshots {
		return false
	}
	var candidates []*harness.Case
	for every := 1; every <= 3 && (s.Best.SnapshotEvery == 0 || every < s.Best.SnapshotEvery); every++ {
		candidates = append(candidates, s.changed(func(c *harness.Case) { c.SnapshotEvery = every }))
	}
	return s.firstFailing(candidates) >= 0
}

// usualSnapshots restores the snapshot interval of the scenario, if the smallest case still fails with it.
func (s *Shrinking) usualSnapshots() bool {
	return s.Best.SnapshotEvery != 0 && s.try(func(c *harness.Case) { c.SnapshotEvery = 0 })
}

// revision matches the revision that an operation names: " rev 12".
var revision = regexp.MustCompile(` rev ([1-9][0-9]*)`)

// lowerRevisions reduces all revisions that operations name by the given number. It reports whether there are any.
func lowerRevisions(c *harness.Case, by int) bool {
	named := false
	for _, lines := range c.Workload {
		for n, line := range lines {
			lines[n] = revision.ReplaceAllStringFunc(line, func(text string) string {
				r, _ := strconv.Atoi(strings.TrimPrefix(text, " rev "))
				return " rev " + strconv.Itoa(max(1, r-by))
			})
			named = named || lines[n] != line
		}
	}
	return named
}

// namesRevisions reports whether any operation names a revision.
func namesRevisions(w harness.Workload) bool {
	return slices.ContainsFunc(w, func(lines []string) bool { return slices.ContainsFunc(lines, revision.MatchString) })
}

// LowerRevisions removes single faults and operations, and at the same time reduces all revisions that the remaining
// operations name by 1. Without a write, all later writes have lower revisions.
func (s *Shrinking) LowerRevisions() bool {
	if !namesRevisions(s.Best.Workload) {
		return false
	}
	helped := false
	for i := 0; i < s.Best.Things() && s.Best.Things() <= maxParts && !s.over(); {
		named := false
		c := s.reduced(func(c *harness.Case) {
			c.Leave(i)
			named = lowerRevisions(c, 1)
		})
		// named is false if only the removed operation has named a revision.
		if named && s.firstFailing([]*harness.Case{c}) >= 0 {
			helped = true
		} else {
			i++
		}
	}
	return helped
}
