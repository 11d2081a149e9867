package shrink

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// The ending of a run consists of the operations that the first client adds to its workload: the probes, the final
// reads and those of the turns. They can be most of a small case, and no step can remove single ones. So the search
// writes the needed ones into the workload, and turns the ending off.
//
// It does that late. Until then the final reads find whichever value a changed run loses, and a probe that succeeds
// lets them begin without a wait.

// noFinalReads turns off the final reads, also those of the turns, if the violation is one of liveness. It has no
// witness among them, so they can go at the start, which makes each later try cheaper. The probes and the writes of the
// turns stay, since they are the operations that make no progress.
func (s *Shrinking) noFinalReads() bool {
	return s.violatesLiveness() && s.report.FinalReads > 0 && s.try(caseedit.RemoveFinalReads)
}

// hasEnding reports whether the best case has an ending that listEnding has yet to try. Only linearizability can be
// judged without one: at weaker levels a read may be stale unless it is final.
func (s *Shrinking) hasEnding() bool {
	return s.frugal && !s.keepsEnding && s.report.FinalReads > 0 && s.report.Violation == nil &&
		s.isConflict() && s.report.Judged().Check == checker.Linearizability
}

// listedOps returns the number of operations of the best case, without those that listEnding is going to remove.
func (s *Shrinking) listedOps() int {
	if s.hasEnding() {
		return s.Best.Workload.Ops()
	}
	return s.Result.To.Ops
}

// shorterEnding removes the ending, unless the case is still large and only the ending shows its violation.
func (s *Shrinking) shorterEnding() bool {
	if !s.hasEnding() {
		return s.witnessesAsOps()
	}
	p := s.past()
	if len(p.faults)+s.listedOps() > maxPairThings && slices.ContainsFunc(p.ending(), p.isInCore) {
		return false
	}
	return s.do(listEnding)
}

// listEnding replaces the ending by its witnesses. If these are not enough, it also keeps its writes, and at last all
// of it up to the violation. Its few runs are made even if the search is over, since the runs that confirm and explain
// the result then save a minute of final reads each.
func (s *Shrinking) listEnding() bool {
	if !s.hasEnding() {
		return false
	}
	p := s.past()
	ending := p.ending()
	isWriteOrWitness := func(op sim.Op) bool { return p.isInCore(op) || copies.Parse(op.Input).Verb != "read" }
	choices := [][]sim.Op{filter(ending, p.isInCore), filter(ending, isWriteOrWitness), ending}
	for _, kept := range slices.CompactFunc(choices, func(a, b []sim.Op) bool { return len(a) == len(b) }) {
		c := p.withListedEnding(kept)
		if c == nil {
			break
		}
		r := s.run(0, c)
		s.countTry(s.current, r)
		if r != nil && s.sameFailure(r) {
			s.succeed(s.current, c, r)
			return true
		}
	}
	s.keepsEnding = true
	return false
}

// isInCore reports whether an attempt of the call op belongs to the counterexample.
func (p *past) isInCore(op sim.Op) bool { return p.inCore[op.CallSeq] }

// ending returns the operations of the ending that began before the violation.
func (p *past) ending() []sim.Op {
	last := p.lastListedOp()
	return filter(attempts.Calls(p.report.History), func(op sim.Op) bool {
		return op.Client == sim.Client(1) && op.CallSeq > last.CallSeq && op.Call <= p.end
	})
}

// lastListedOp returns the first client's last operation from the workload. If it has none, the result is an empty
// operation that returns when the clients begin.
func (p *past) lastListedOp() sim.Op {
	last := sim.Op{Return: sim.Time(p.Best.Scenario.System.Startup)}
	for _, op := range slices.Concat(p.ops, p.witnesses) {
		if op.client == 0 && op.CallSeq > last.CallSeq {
			last = op.Op
		}
	}
	return last
}

// withListedEnding returns the best case without its ending, in which the first client calls the given operations at
// their former times. It returns nil if there is no such case.
func (p *past) withListedEnding(kept []sim.Op) *harness.Case {
	c := p.changed(p.everything().apply)
	if c == nil || slices.ContainsFunc(c.Workload[0], isRecipe) {
		return nil
	}
	caseedit.RemoveEnding(c)
	free := p.lastListedOp().Return
	for _, op := range kept {
		c.Workload[0] = append(c.Workload[0], fmt.Sprint(max(0, op.Call.Sub(free)), " ", ordinary(op, c.Servers)))
		free = op.Return
	}
	p.listTurns(c)
	return c
}

// ordinary returns the text of op for a workload. A final read names the only server that may answer it, whereas the
// workload names the first one to be asked: "read x at n2" becomes "n2 read x".
func ordinary(op sim.Op, servers int) string {
	text := fmt.Sprint(op.Input)
	for n := range servers {
		server := sim.Server(n + 1).String()
		if read, isFinal := strings.CutSuffix(text, " at "+server); isFinal {
			return server + " " + read
		}
	}
	return text
}

// listTurns replaces the turns of c by the faults and recoveries that they have caused before the violation, at their
// former times.
func (p *past) listTurns(c *harness.Case) {
	const margin = 2 * time.Second // the reads no longer know which servers are down, and may have to ask several
	c.Schedule = slices.DeleteFunc(c.Schedule, caseedit.IsTurn)
	applied := filter(p.report.Applied, func(f sim.AppliedFault) bool { return f.At <= p.end })
	first := slices.IndexFunc(applied, func(f sim.AppliedFault) bool { return f.When.Mark == nemesis.MarkTurn })
	if first < 0 {
		return
	}
	add := func(at sim.Time, do nemesis.Fault) {
		c.Schedule = append(c.Schedule, nemesis.Entry{When: sim.Trigger{After: time.Duration(at)}, Do: do})
	}
	for _, f := range applied[first:] {
		if _, hasExpired := f.What.(nemesis.Before); !hasExpired {
			add(f.At, f.What.(nemesis.Fault))
		}
	}
	add(p.end.Add(margin), nemesis.Recover{})
}
