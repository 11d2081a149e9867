package checker

import (
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// waiting is the last operation of a client. Its obligation is open only after the heal.
type waiting struct {
	obligation
	// pending is set until the operation returns. since is the time of its call.
	pending bool
	since   sim.Time
	input   any
	// disrupts is set if the operation counts as a fault.
	disrupts bool
	// noncommittal is set once the client has reached MarkNoncommittal.
	noncommittal bool
	// asked is the time at which the client last turned to a server. outside is set if that server is no member, or has
	// failed for good. wasted is the time that the client has spent on such servers before.
	asked   sim.Time
	outside bool
	wasted  time.Duration
	// byMessage is set if the client has turned to that server without a channel.
	byMessage bool
}

// MarkNoncommittal is the mark of a client whose open operation has got an answer that leaves its outcome open, such as
// HTTP's 202 Accepted. The system owes no further answer to that operation, which does not count as a success either.
const MarkNoncommittal = "noncommittal-answer"

// openOutcome is the output of an operation that a reply has left with an unknown outcome.
type openOutcome interface {
	// Continues reports whether the client calls another attempt in the same step. All attempts are one obligation.
	Continues() bool
	// LooksDone reports whether the reply looks like success.
	LooksDone() bool
}

// isBetweenAttempts reports whether the effect effects[i] ends an attempt that another one follows, or begins that one.
func isBetweenAttempts(effects []sim.Effect, i int) bool {
	if effects[i].Kind == sim.EffectInvoke && i > 0 {
		i--
	}
	if effects[i].Kind != sim.EffectReturn {
		return false
	}
	o, ok := effects[i].Value.(openOutcome)
	return ok && o.Continues()
}

// looksDone reports whether the effect f ends an operation with success, or with a reply that looks like it.
func looksDone(f *sim.Effect) bool {
	o, isOpen := f.Value.(openOutcome)
	return f.Outcome == sim.OK || isOpen && o.LooksDone()
}

// turn records that the client turns to another server, by an effect of the given kind. A client that has sent a single
// message to a dead server still waits for that one while it uses a channel, such as the stream of its watches.
func (w *waiting) turn(now sim.Time, outside bool, by sim.EffectKind) {
	if w.outside && w.byMessage && by == sim.EffectSendOn {
		return
	}

	if w.outside {
		w.wasted += now.Sub(w.asked)
	}
	w.asked = now
	w.outside = outside
	w.byMessage = by == sim.EffectSend || by == sim.EffectSendSafe
}

// client handles a step of a client. It returns a violation if the client gave up an operation that the healed system
// should have answered.
func (l *Liveness) client(v liveView, st *sim.StepInfo) *sim.Violation {
	w := &l.waiting[st.Node.Number()-1]
	for i := range st.Effects {
		if isBetweenAttempts(st.Effects, i) {
			continue
		}
		switch f := &st.Effects[i]; f.Kind {
		case sim.EffectInvoke:
			*w = waiting{pending: true, since: st.At, input: f.Value}
			w.disrupts = l.disrupts != nil && l.disrupts(f.Value)
			l.settled = false
			l.aimed = false
			if l.ledger.isAction(f.Value) {
				l.actions++
			}
			if w.disrupts {
				l.heal(v)
			}
			if l.whole && st.At >= l.healed {
				l.awaitAnswer(v, st.Node, st.At)
			}
		case sim.EffectMark:
			if f.Name == MarkNoncommittal {
				w.noncommittal = true
				l.ledger.waive(&w.obligation, waivedUnknown)
			}
		case sim.EffectReturn:
			if f.Outcome == sim.Unknown && w.open {
				if found := l.gaveUp(v, w); found != nil {
					return found
				}
			}
			l.ledger.meet(&w.obligation)
			l.noteWrite(v, st.Node, f)
			w.pending = false
			l.returned = st.At
			if w.disrupts {
				l.heal(v)
				l.postponed = st.At > l.after
			}
			l.next = min(l.next, max(st.At, l.healed))
		default:
			if to := addressee(v, st.Node, f); w.open && to != 0 && !to.IsClient() {
				w.turn(st.At, !l.members().has(to.Number()-1), f.Kind)
			}
		}
	}
	return nil
}

// awaitAnswer opens the obligation to answer the client c. Its time runs from since, or from when a leader is due.
func (l *Liveness) awaitAnswer(v liveView, c sim.NodeID, since sim.Time) {
	o := &l.waiting[c.Number()-1].obligation
	l.owe(v, o, &l.promises.answer, max(since, l.owedFrom().Add(l.bounds.Leader)))
	o.node, l.next = c, min(l.next, o.due())
}

// gaveUp ends the obligation of w, whose outcome is unknown. An election explains that, unless the network of a rerun
// has long been timely and the system has no reason to change its leader.
func (l *Liveness) gaveUp(v liveView, w *waiting) *sim.Violation {
	f := failure{grace: l.bounds.Leader / newLeaderDivisor}
	if l.mode == estimatedDeadlines && l.begun {
		l.lookForLeader(v)
		f.disturbed, f.conclusive = l.changed, l.leads && w.since >= l.changed.Add(f.grace)
		mayMove := l.ledger.moves || l.actions > 0 || l.membership != nil
		switch t := l.ledger.trial; {
		case w.outside || w.wasted > v.Now().Sub(w.since)/wastedDivisor:
			l.ledger.waive(&w.obligation, waivedOutside)
		case !f.conclusive && mayMove, suspectsElection(v.Machine(w.node)):
			l.ledger.waive(&w.obligation, waivedNoLeader)
		case t != nil && w.since >= t.at.Add(l.bounds.Leader):
			f.conclusive = true
		}
	}
	if w.since < l.owedFrom().Add(l.bounds.Leader) {
		l.ledger.waive(&w.obligation, waivedUnknown)
	}
	return l.ledger.abandon(v, &w.obligation, f, func() string {
		return l.describe(v, "%s gave up %s (called at %s)", w.node, printable.Line(w.input), w.since) +
			lastError(v, w.node)
	})
}

// lastError returns a clause with the reply that explains why a client has given up, or "".
func lastError(v liveView, client sim.NodeID) string {
	if c, ok := v.Machine(client).(interface{ LastError() string }); ok && c.LastError() != "" {
		return "; " + c.LastError()
	}
	return ""
}

// suspectsElection reports whether a client puts the end of its last operation down to an election that no check sees.
func suspectsElection(client sim.Machine) bool {
	c, ok := client.(interface{ SuspectsElection() bool })
	return ok && c.SuspectsElection()
}

// reviewCalls checks the pending operations, and reports whether there is none.
func (l *Liveness) reviewCalls(v liveView, now sim.Time) (idle bool, found *sim.Violation) {
	idle = true
	for i := range l.waiting {
		w := &l.waiting[i]
		c := sim.Client(i + 1)
		if !w.pending {
			continue
		}
		idle = false
		if w.noncommittal {
			continue
		}
		if !w.open { // it was called before the heal
			l.awaitAnswer(v, c, w.since)
		}
		if found := l.ledger.review(v, now, &w.obligation, func() string {
			return l.describe(v, "%s waits for %s since %s", c, printable.Line(w.input), w.since)
		}); found != nil {
			return false, found
		}
		if !w.open { // it was waived, and its time begins anew
			l.awaitAnswer(v, c, v.Now())
		}
		l.next = min(l.next, w.due())
	}
	return idle, nil
}
