package shrink

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// A broken rule of Raft does not end its run, since the other checks must still judge the answers. The run may go on
// for minutes after an alarm in its first second, and each repetition would pay for that. So such a run is cut first.

// cutMargin is the time from the alarm to the recovery of a cut run.
const cutMargin = 200 * time.Millisecond

// Cut returns c without the faults and operations that follow the first violation of r, which is the run of c. The new
// case is settled, and its guard holds the whole run. It counts as the result of an aborted search, since it may need
// few of its faults.
//
// Cut returns nil unless the violation is a broken rule in the first half of the run, and the shorter run has it too.
// A known rule is never a reason to cut, since the rest of its run may have a new bug. A saved case stays as it is.
func Cut(c *harness.Case, r *harness.Report) *Shrunk {
	isNewRule := harness.BrokenRuleOf(r) != nil && r.Known == nil
	if !isNewRule || 2*r.Violations[0].Seq > r.Events || c.Guard != nil {
		return nil
	}

	whole := *harness.LiteralOf(c, r)
	whole.Expect = r.ID()
	whole.Events = r.Events
	s := &Shrinking{original: &whole, Best: &whole, report: r, keepsMissed: true}
	s.first = s.state()
	for _, short := range s.past().cuts() {
		// Most of these runs fail alike, so a try before the runs that settle the case would rarely save anything.
		if settle(short) != nil || !s.sameFailure(short.Settled) || short.Events >= r.Events {
			continue
		}
		guard := *short.Guard
		guard.Original = s.unshrunk()
		guard.OriginalElections = s.unshrunkElections()
		guard.Aborted = true
		short.Guard = &guard
		return &Shrunk{Case: short, From: sizeOf(&whole, r), To: sizeOf(short, short.Settled), Aborted: true,
			fromOps: operationsOf(&whole, r), toOps: operationsOf(short, short.Settled)}
	}
	return nil
}

// AfterCut returns the options for a search that begins with the case of cut. Its result is compared with the whole
// run.
func AfterCut(o ShrinkOptions, cut *Shrunk) ShrinkOptions {
	o.cut = cut
	return o
}

// cuts returns the cases that end soon after the violation, the shortest first. They have no probes and no final reads
// after that time, for which a stuck cluster would keep the run waiting.
func (p *past) cuts() []*harness.Case {
	if len(p.Best.Workload) == 0 || classify.HasCalls(p.Best.Schedule) {
		return nil
	}
	listed := p.withListedEnding(p.ending())
	if listed == nil {
		return nil
	}

	// A fault that waits for an event keeps the run going until the heal of its scenario. At a fixed time it does not,
	// but it may then strike just before or after its event.
	timed := caseedit.Inputs(listed)
	timed.Schedule = p.faultsUntil(p.end)
	recovery := sim.Trigger{After: time.Duration(p.end).Truncate(time.Millisecond) + cutMargin}
	timed.Schedule = append(timed.Schedule, nemesis.Entry{When: recovery, Do: nemesis.Recover{}})

	isSame := func(a, b *harness.Case) bool { return inputs(a) == inputs(b) }
	return slices.CompactFunc([]*harness.Case{timed, caseedit.Inputs(listed)}, isSame)
}

// faultsUntil returns the entries that have been applied up to the time end, each at its time.
func (p *past) faultsUntil(end sim.Time) (applied nemesis.Schedule) {
	for _, f := range p.report.Applied {
		if do, expiry := classify.WithoutExpiry(f.What); f.At <= end && f.At < expiry {
			applied = append(applied, nemesis.Entry{When: sim.Trigger{After: time.Duration(f.At)}, Do: do})
		}
	}
	return applied
}
