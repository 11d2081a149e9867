package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
	"schism/sim/printable"
)

// maxNamedKinds is the number of kinds of fault up to which a headline names them.
const maxNamedKinds = 3

// headline says what has happened, and claims only what the run shows. It blames a fault only if the loss of a value
// was seen. Otherwise it says that the violation came after the faults, and does so only for a shrunk run, since most
// faults of other runs have no part in the violation.
func (q *inquiry) headline() string {
	text := q.report.Headline(nil)
	if harness.SitesCauseOf(q.report) != "" {
		return text
	}
	needed := q.neededConditions()
	switch missed := q.missedWrite(); {
	case harness.AccountOf(q.report) != nil, q.damage.isUnordered:
	case q.damage.isOverwritten && q.damage.isErased:
		text = "A server erased a value that it had stored"
	case q.damage.isOverwritten:
		text = "A replaced value came back"
	case missed != nil:
		losers, keepers := q.fateOf(missed)
		switch {
		case losers != nil && keepers == nil:
			return "An acknowledged write was lost in a power failure" + q.extremeCondition(needed)
		case losers != nil:
			return "A read missed an acknowledged write that a power failure had undone on " +
				harness.Names(losers) + q.extremeCondition(needed)
		case q.violation.Subkind != lostUpdate:
			text = "A read missed an acknowledged write"
		}
	}
	if !q.isShrunk() {
		return text
	}
	return text + q.circumstancesOfViolation(needed)
}

// isShrunk reports whether the case of the run is the result of shrinking.
func (q *inquiry) isShrunk() bool {
	return q.of != nil && q.of.Guard != nil && q.of.Guard.Original != nil
}

// circumstancesOfViolation names the kinds of the faults before the violation: ", after a crash, during a
// partition". Of the extreme conditions, it names only the needed ones.
func (q *inquiry) circumstancesOfViolation(needed map[extreme.Condition]bool) string {
	var kinds []string
	for _, e := range q.faultsUpTo(q.violation.Seq) {
		if condition := q.conditionOf(q.scheduled(e)); condition != extreme.None && !needed[condition] {
			continue
		}

		kind := kindOfFault(q.scheduled(e))
		// A stall in which the process has crashed only selects the line of that crash.
		stall, _ := q.scheduled(e).(nemesis.StallGoroutine)
		switch last := q.endInStall(e); {
		case q.isLeftOfSlowStart(stall.Stall):
			kind = nameStallOfStart(stall.Stall)
		case last == nil, stall.Stall.Starting > 0:
		case last.Exit == "":
			continue // another fault has ended the process, and is named itself
		case stall.Stall.Crash:
			kind = aCrash
		}
		if r, ok := q.report.Scenario.System.Protocol.Deployment.Operator.Of(q.scheduled(e)); ok {
			kind = fmt.Sprintf("the operator's request %q", r.Name)
		}
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	if q.needsLoss && !slices.Contains(kinds, aLossOfMessages) {
		kinds = append(kinds, "a random loss of messages") // the schedule of the run may have no fault at all
	}
	if len(q.of.Interruptions) > 0 {
		kinds = append(kinds, "an interruption of a goroutine")
	}
	if len(kinds) > maxNamedKinds {
		return fmt.Sprintf(", after %d kinds of fault", len(kinds)) + q.extremeCondition(needed)
	}
	if needed[extreme.LargeValue] {
		kinds = slices.Insert(kinds, 0, "a write of "+nameLargeValue(harness.LargeWriteOf(q.report)))
	}
	var clauses []string
	i := slices.Index(kinds, aPartition)
	isCut := i >= 0 && len(q.SituationAt(q.violation.Seq).Cut) > 0
	if isCut {
		kinds = slices.Delete(kinds, i, i+1)
	}
	if len(kinds) > 0 {
		clauses = append(clauses, "after "+printable.List(kinds))
	}
	if isCut {
		clauses = append(clauses, "during "+aPartition)
	}
	if clauses == nil {
		return ""
	}
	return ", " + strings.Join(clauses, ", ")
}

// endInStall returns the last step of a process that has ended before the violation, while the given fault was stalling
// one of its goroutines. It returns nil if there is none.
func (q *inquiry) endInStall(fault *event) *event {
	steps := q.stalledBy(fault)
	for i := range q.Events {
		e := &q.Events[i]
		if e.Kind == sim.Crashed && e.Seq <= q.violation.Seq && slices.Contains(steps, q.Happening(e.Before)) {
			return q.Happening(e.Before)
		}
	}
	return nil
}

// scheduled returns the fault of the schedule that is the event e, without a time limit. The world sees the faults
// through a wrapper, so they are compared by their texts.
func (q *inquiry) scheduled(e *event) sim.Action {
	for _, entry := range q.report.Schedule {
		if entry.Do.String() != e.Action.String() {
			continue
		}
		fault, _ := classify.Fault(entry.Do)
		return fault
	}
	return e.Action
}

const aCrash, aPartition, aLossOfMessages = "a crash", "a partition", "a loss of messages"

// kindOfFault returns a plain noun for a fault: "a power failure".
func kindOfFault(fault sim.Action) string {
	if classify.ForcedMembers(fault) != "" {
		return "a restart with a forced member list"
	}

	broken := record.BrokenBy(fault)
	switch f := fault.(type) {
	case nemesis.Pause:
		return "a pause"
	case nemesis.StallGoroutine:
		if f.Stall.Starting > 0 {
			return string(extreme.SlowStart)
		}
		return "a stall of a goroutine"
	case nemesis.Provoke:
		return fmt.Sprintf("the action %q", f.What)
	case nemesis.SetLinks, nemesis.AddRule, nemesis.Blackhole, nemesis.SettleMessage:
		if broken&nemesis.TakesDelivery != 0 {
			return aLossOfMessages
		}
	}
	for _, kind := range faultKinds {
		if broken&kind.all == kind.all && broken != ^nemesis.Takes(0) {
			return kind.noun
		}
	}
	return "a fault"
}

// faultKinds has a noun for the faults that violate all of some assumptions. The first row that fits counts.
var faultKinds = []struct {
	all  nemesis.Takes
	noun string
}{
	{nemesis.TakesDurable, "a loss of durable data"},
	{nemesis.TakesDiskSuccess, "a disk fault"},
	{nemesis.TakesProcesses | nemesis.TakesUnsynced, "a power failure"},
	{nemesis.TakesProcesses, aCrash},
	{nemesis.TakesDelivery, aPartition},
	{nemesis.TakesOnce, "a duplication of messages"},
	{nemesis.TakesLatency, "a delay of messages"},
	{nemesis.TakesOrder, "a reordering of messages"},
	{nemesis.TakesStreams, "a fault of connections"},
	{nemesis.TakesDiskSpeed, "a slowdown of a disk"},
	{nemesis.TakesSpeed, "a slowdown of a node"},
	{nemesis.TakesWall, "a clock fault"},
	{nemesis.TakesRate, "a clock fault"},
	{nemesis.TakesRunning, "a clock fault"},
}
