package shrink

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// maxWitnesses is the size up to which a counterexample is kept whole.
const maxWitnesses = 4

// past holds the faults and operations of the best case that came before its violation. No others can have caused it.
type past struct {
	*Shrinking
	random
	// end is the time of the violation.
	end sim.Time
	// faults lists those that have had an effect, in the order in which they happened.
	faults []pastFault
	// lastTurn holds the faults of the turn in which no write has succeeded. They are not among faults, and every try
	// keeps them.
	lastTurn []pastFault
	// witnesses are the operations that contradict each other, and ops the others, in the order of their calls.
	witnesses, ops []pastOp
	// inCore holds the CallSeq of each call that has an attempt in the counterexample.
	inCore map[uint64]bool
}

// pastFault is the entry of the schedule with the given index, which has happened at a time.
type pastFault struct {
	index int
	at    sim.Time
}

// pastOp is the n-th operation of a client in the workload. Its Input is text.
type pastOp struct {
	sim.Op
	client, n int
}

// kind returns the name and the outcome of op, such as "read ok".
func (op pastOp) kind() string { return fmt.Sprint(copies.Parse(op.Input).Verb, " ", op.Outcome) }

// end returns the time at which op has returned, or that of its call if it has no known outcome.
func (op pastOp) end() sim.Time {
	if op.ReturnSeq == sim.StillOpen {
		return op.Call
	}
	return op.Return
}

// landmarks returns the times near which the cause of the violation probably lies: the ends of the witnesses, or the
// moment at which progress has halted.
func (p *past) landmarks() (times []sim.Time) {
	for _, w := range p.witnesses {
		times = append(times, w.end())
	}
	// A halt after all faults and operations does not show which of them matter.
	if halt := harness.HaltOf(p.report); halt != nil && halt.At < p.lastActivity() {
		times = append(times, halt.At)
	}
	return times
}

// firstLandmark returns the first of the landmarks, or 0 if there is none.
func (p *past) firstLandmark() sim.Time {
	if times := p.landmarks(); len(times) > 0 {
		return times[0]
	}
	return 0
}

// past returns the past of the violation of the best case.
func (s *Shrinking) past() *past {
	p := &past{Shrinking: s, random: s.newRandom(), end: cmp.Or(s.failedAt(), s.report.End)}
	p.findFaults()
	p.findLastTurn()
	p.findOps()
	return p
}

func (p *past) findFaults() {
	found := map[int]bool{}
	hits := p.report.Hits
	for _, f := range p.report.Applied {
		if _, expiry := classify.Fault(f.What); f.At >= expiry {
			continue
		}
		isMissed := len(hits) > 0 && hits[0].Missed != "" && !p.keepsMissed
		hits = hits[min(1, len(hits)):]
		if f.At > p.end || isMissed {
			continue
		}
		for i, e := range p.Best.Schedule {
			if isFault(e) && e.When == f.When && !found[i] && e.Do.String() == f.What.String() {
				found[i] = true
				p.faults = append(p.faults, pastFault{i, f.At})
				break
			}
		}
	}
}

func (p *past) findLastTurn() {
	if p.Best.Expect != failedTurn || len(p.faults) == 0 {
		return
	}
	last := p.Best.Schedule[p.faults[len(p.faults)-1].index]
	isOfLastTurn := func(f pastFault) bool {
		return caseedit.IsTurn(last) && p.Best.Schedule[f.index].When == last.When
	}
	p.lastTurn = filter(p.faults, isOfLastTurn)
	p.faults = slices.DeleteFunc(p.faults, isOfLastTurn)
}

func (p *past) findOps() {
	next := make([]int, len(p.Best.Workload))
	core := p.report.Judged().Core
	p.inCore = attempts.CallsOf(p.report.History, core)
	for _, op := range attempts.Calls(p.report.History) {
		client := op.Client.Number() - 1
		if client >= len(next) || !p.isFromWorkload(op, next[client]) {
			continue
		}
		called := pastOp{Op: op, client: client, n: next[client]}
		next[client]++
		// A counterexample leaves out a write that has failed, even if one of its reads has returned the value.
		hasRead := func(o sim.Op) bool {
			if op.Outcome != sim.Failed {
				return false
			}
			value := copies.Parse(op.Input).Value
			return value != "" && slices.Contains(strings.Fields(fmt.Sprint(o.Output)), value)
		}
		if len(core) <= maxWitnesses && (p.isInCore(op) || slices.ContainsFunc(core, hasRead)) {
			p.witnesses = append(p.witnesses, called)
		} else if op.Call <= p.end {
			p.ops = append(p.ops, called)
		}
	}
}

// isFromWorkload reports whether op is the n-th operation of its client in the workload. A busy client skips the rest
// of its operations at the heal, and the first one then continues with probes and final reads.
func (p *past) isFromWorkload(op sim.Op, n int) bool {
	c := p.Best
	lines := c.Workload[op.Client.Number()-1]
	if n >= len(lines) {
		return false
	}
	mayBeProbe := c.Probe && op.Client == sim.Client(1) && op.Call >= sim.Time(c.Scenario.HealTime())
	return !mayBeProbe || strings.HasSuffix(lines[n], fmt.Sprint(op.Input))
}

// isFault reports whether e does more than undo other faults.
func isFault(e nemesis.Entry) bool { return e.Do.Takes() != 0 }

// keep keeps the given faults and operations, and the witnesses.
func (p *past) keep(c *harness.Case, faults []pastFault, ops []pastOp) {
	p.keepFaults(c, faults)
	kept := map[[2]int]bool{}
	for _, op := range slices.Concat(ops, p.witnesses) {
		kept[[2]int{op.client, op.n}] = true
	}
	p.keepOps(c, func(client, n int) bool { return kept[[2]int{client, n}] || isRecipe(p.Best.Workload[client][n]) })
}

func isRecipe(line string) bool { return strings.HasPrefix(line, harness.RecipeWord) }

// keepFaults keeps the given faults, and the entries that may undo them: of equal entries the first after each fault,
// and those that wait for an event that has happened after a fault. If the violation is found only after the run, the
// recovery comes soon after it, which ends the run.
func (p *past) keepFaults(c *harness.Case, faults []pastFault) {
	const margin = 100 * time.Millisecond
	indexes := map[int]bool{}
	first := sim.Never
	waiting := 0
	for _, f := range slices.Concat(faults, p.lastTurn) {
		indexes[f.index] = true
		first = min(first, f.at)
		waiting += int(sim.Bit(c.Schedule[f.index].When.Waits()))
	}
	var kept nemesis.Schedule
	count := waiting
	undone := map[string]int{} // the value of count at the last equal entry
	for i, e := range c.Schedule {
		text := e.Do.String()
		switch {
		case indexes[i]:
			count++
		case isFault(e), e.When.Waits() && !p.hasHappened(e, first):
			continue
		case e.When.Waits():
		case undone[text] == count:
			continue
		default:
			undone[text] = count
			if !p.endsAtViolation() && waiting == 0 {
				e.When.After = min(e.When.After, time.Duration(p.end).Truncate(margin)+2*margin)
			}
		}
		kept = append(kept, e)
	}
	// A fault that had no effect has not caused the next takeover, so its occurrence still counts.
	var effective nemesis.Schedule
	for _, f := range p.faults {
		effective = append(effective, p.Best.Schedule[f.index])
	}
	c.Schedule = renumbered(kept, effective)
}

// hasHappened reports whether e has happened between the given time and the violation.
func (p *past) hasHappened(e nemesis.Entry, since sim.Time) bool {
	return slices.ContainsFunc(p.report.Applied, func(f sim.AppliedFault) bool {
		return f.When == e.When && since <= f.At && f.At <= p.end
	})
}

// recountAcknowledgements keeps the faults of c that wait for an acknowledged write in their places, when only the
// given operations remain. For example, a crash after the fifth write would never happen in a case with a single write.
// It then waits for the first write from about the time at which the fifth was acknowledged.
func (p *past) recountAcknowledgements(c *harness.Case, kept []pastOp) {
	const margin = 50 * time.Millisecond
	for i, e := range c.Schedule {
		applied := slices.IndexFunc(p.report.Applied, func(f sim.AppliedFault) bool { return f.When == e.When })
		if e.When.State != sim.StateAcknowledged || e.When.Nth <= 1 || applied < 0 {
			continue
		}
		at := p.report.Applied[applied].At.Add(-e.When.After)
		isCounted := func(op pastOp) bool { return sim.Time(e.When.Since) <= op.end() && op.Call <= at }
		if len(filter(kept, isCounted)) < len(filter(p.ops, isCounted)) {
			c.Schedule[i].When.Nth = 1
			c.Schedule[i].When.Since = max(0, time.Duration(at).Truncate(time.Millisecond)-margin)
		}
	}
}
