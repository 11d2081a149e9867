package checker

import (
	"fmt"

	"schism/sim"
	"schism/sim/printable"
)

// Any single write that a client gives up may have an excuse, such as a late message or an election, which leaves the
// decision to later writes. The last write of a run has none after it. So a rerun makes them, and the run itself keeps
// its events.

// probingClient is a client that can make further writes. The default client of the harness is one.
type probingClient interface {
	// KeepWriting makes the client follow its open write with new ones, at each server in turn, until one succeeds. It
	// then calls succeeded.
	KeepWriting(succeeded func())
}

// failedWrite is a write that a whole system has not done. The zero value stands for none.
type failedWrite struct {
	client sim.NodeID
	// seq and at are the event and the time at which the client has given up.
	seq uint64
	at  sim.Time
	// text describes the failure.
	text string
}

// noteWrite updates l.wrote and l.lastWrite at the end f of an operation of the client c.
func (l *Liveness) noteWrite(v liveView, c sim.NodeID, f *sim.Effect) {
	w := &l.waiting[c.Number()-1]
	if l.writes == nil || !l.whole || v.Now() < l.after || !l.writes(w.input) {
		return
	}

	if looksDone(f) {
		l.wrote = l.wrote || w.since >= l.healed
		l.lastWrite = failedWrite{}
		return
	}

	// A noncommittal answer may mean success.
	if _, canProbe := v.Machine(c).(probingClient); canProbe && !w.noncommittal {
		text := l.describe(v, "%s gave up %s (called at %s)", c, printable.Line(w.input), w.since)
		l.lastWrite = failedWrite{c, v.Seq(), v.Now(), text + lastError(v, c)}
	}
}

// RetryLastWrite checks whether a system that has failed the last write of a finished run ever writes again.
// The report is invalid if the system is stuck. Otherwise it has no verdict, and it has a reason only if a rerun has
// made a write that the run lacks. RetryLastWrite is exported for schism's own packages only.
func (l *Liveness) RetryLastWrite(v sim.View) Report {
	last := l.lastWrite
	r := NotTold(LivenessCheck, "")
	if last.client == 0 || l.writes == nil || !l.whole || l.ledger.Rerun == nil {
		return r
	}

	// A late election or delayed work does not use up the time of the rerun.
	terms := l.promises.answer
	terms.horizon += max(0, max(l.owedFrom(), l.ledAt).Sub(last.at))
	o := &obligation{promise: &terms, servers: l.core, node: last.client}
	result := l.ledger.decideOnce(o, last.seq, func() trialResult { return l.ledger.awaitWrite(o, last.seq-1) })

	if result.recovers && !l.wrote && !l.postponed {
		r.Reason = fmt.Sprintf("in a rerun with more writes, one is accepted at %s", result.end.at)
	}
	if result.evidence == "" {
		return r
	}

	clause, lines := result.conclusion("System.Bounds")
	found := l.ledger.violation(v, o, last.text+"; "+clause)
	return Report{Check: found.ID, Subkind: Stuck, Verdict: Invalid, Reason: found.Detail + lines,
		Nodes: []sim.NodeID{last.client}, Blocked: -1, Seen: last.seq, SeenAt: last.at}
}

// awaitWrite makes a rerun that is stabilized after the event seq, and in which the client of o keeps writing.
func (l *Ledger) awaitWrite(o *obligation, seq uint64) (result trialResult) {
	l.Rerun(seq, func(w *sim.World, rerun *Ledger) {
		v := w.View()
		client, ok := v.Machine(o.node).(probingClient)
		if !ok {
			return // the system is not deterministic
		}

		t := &trial{suspect: o, seq: seq}
		t.stabilize(w, rerun)
		client.KeepWriting(func() { result.recovers = true })
		result.at = t.at
		result.end = rerun.await(w, o, func() bool { return result.recovers })

		waited := result.end.at.Sub(t.at)
		if !result.recovers && result.end.violation == nil && waited >= o.patience && t.wasTimely(v, rerun, waited) {
			result.evidence = fmt.Sprintf("the client keeps writing without success until %s", result.end.at)
		}
	})
	return result
}
