package application

import (
	"bytes"
	"fmt"
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// showRetry adds a request that was applied twice to a report that is not valid, if there is one. Without a
// verdict, it is the likely reason why the order of the log has failed.
func (l *ledger) showRetry(report *checker.Report, history []sim.Op) {
	retry := l.findRetry(report, history)
	if retry == nil {
		return
	}

	c := retry.call
	var positions []string
	for _, e := range c.copies[1:] {
		if e == retry || e.hasChanged {
			positions = append(positions, fmt.Sprint(e.position))
		}
	}
	report.Subkind = "retry"
	report.Reason += fmt.Sprintf("; %s was applied at position %d, and as a retry at %s", c.name(), c.first().position,
		printable.List(positions))

	cite := func(seq uint64, text string) {
		report.Evidence = append(report.Evidence, sim.Fact{Kind: sim.FactStep, Number: seq, Text: text})
	}
	cite(retry.seq, fmt.Sprintf("applies %s again, at position %d", c.name(), retry.position))
	cite(c.first().seq, fmt.Sprintf("applies %s at position %d", c.name(), c.first().position))
	for _, seq := range slices.Backward(c.receipts) {
		if seq <= retry.seq {
			cite(seq, "proposes a retry of "+c.name())
			break
		}
	}
}

// findRetry returns a retry that the machine has taken for a new request, or nil. It prefers the
// last one of the counterexample.
func (l *ledger) findRetry(report *checker.Report, history []sim.Op) (retry *entry) {
	var before uint64
	if v := report.Violation(); v != nil {
		before = v.Seq
	}

	for _, e := range l.log {
		// The retry itself may come after the violation, if another client has seen the first effect.
		if e.call == nil || e == e.call.first() || before != 0 && e.call.first().seq > before {
			continue
		}

		isItsCall := func(op sim.Op) bool { return l.calls[op.CallSeq] == e.call }
		isBetter := retry == nil || slices.ContainsFunc(report.Core, isItsCall)
		if i := slices.IndexFunc(history, isItsCall); i >= 0 && isBetter && l.isTakenForNew(e, &history[i]) {
			retry = e
		}
	}
	return retry
}

// isTakenForNew reports whether the machine has executed e, a retry of the write op. That may change nothing: a
// withdrawal empties an account, and the client gets the refusal of its retry.
func (l *ledger) isTakenForNew(e *entry, op *sim.Op) bool {
	if isReadOnly := l.app.Service.ReadOnly; l.unstable != nil || isReadOnly != nil && isReadOnly(e.call.Op) {
		return false
	}
	if e.hasChanged {
		return true
	}

	first := e.call.first()
	if op.Outcome != sim.OK || !isEqual(op.Output, e.reply) || isEqual(first.reply, e.reply) {
		return false
	}
	m := l.machineAt(first.position - 1)
	before := snapshotOf(m)
	first.applyTo(m)
	return !bytes.Equal(before, m.Snapshot())
}
