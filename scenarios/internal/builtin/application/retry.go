package application

import (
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
	if retry == nil || l.nondeterminism != nil {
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
	first := fmt.Sprintf("applies %s at position %d", c.name(), c.first().position)
	if l.losesReply(c, c.first().position) {
		first += "; the reply is lost"
	}
	cite(c.first().seq, first)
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

// isTakenForNew reports whether the machine has executed e, a retry of the write op. A changed snapshot does not show
// that, since a machine may count all entries. Nor need the retry change anything: a withdrawal empties an account, and
// the client gets the refusal of its retry.
func (l *ledger) isTakenForNew(e *entry, op *sim.Op) bool {
	first := e.call.first()
	hasOwnReply := op.Outcome == sim.OK && isEqual(op.Output, e.reply) && !isEqual(first.reply, e.reply)
	return hasOwnReply && l.affectsReplies(first) || l.affectsReplies(e)
}

// affectsReplies reports whether a later request would get another reply if the log lacked e.
func (l *ledger) affectsReplies(e *entry) (affects bool) {
	defer func() { affects = recover() != nil || affects }() // the whole log has caused no panic

	m := l.machineAt(e.position - 1)
	return slices.ContainsFunc(l.log[e.position:], func(later *entry) bool {
		reply := later.applyTo(m)
		return (!later.isOld || later.call == e.call) && !isEqual(reply, later.reply)
	})
}
