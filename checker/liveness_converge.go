package checker

import (
	"fmt"

	"schism/sim"
	"schism/sim/printable"
)

// converge checks that the members become equal while no operation is open.
func (l *Liveness) converge(v liveView, now sim.Time) *sim.Violation {
	committed := highestCommitted(v, l.adapt, l.members())
	if !l.aimed {
		l.aimed, l.goal, l.aimedAt = true, committed, v.Now()
		l.receives(v)
	}
	idle := max(l.owedFrom().Add(l.bounds.Leader), l.returned)
	if equal := idle.Add(l.bounds.Converge); now <= equal {
		l.next = min(l.next, equal.Add(1))
		return nil
	}
	lag, next := l.lag(v), v.Now().Add(l.bounds.Converge)
	switch until := l.aimedAt.Add(l.bounds.Converge); {
	case lag == "":
		l.settled, next = true, v.Now().Add(reignsEvery)
	case now != sim.Never && l.receives(v): // a large state takes long
	case committed == l.goal || l.passing(v) != "":
		return l.diverged(v, now, idle, lag)
	case now <= until: // the system writes by itself, as when leases end, and some server is always a little behind
		next = until.Add(1)
	case behind(v, l.adapt, l.members(), l.goal) != "":
		return l.diverged(v, now, idle, behind(v, l.adapt, l.members(), l.goal))
	default:
		l.goal, l.aimedAt = committed, v.Now()
		next++
	}
	l.ledger.meet(&l.convergence)
	l.next = min(l.next, next)
	return nil
}

// diverged handles members that still differ as lag describes, although the clients have been idle since the time idle.
func (l *Liveness) diverged(v liveView, now, idle sim.Time, lag string) *sim.Violation {
	o := &l.convergence
	if !o.open {
		l.owe(v, o, &l.promises.converge, idle)
	}
	if !o.counted {
		o.start = idle
	}
	l.next = min(l.next, v.Now().Add(l.bounds.Converge))
	return l.ledger.review(v, now, o, func() string { return l.describe(v, "%s", lag) })
}

// pollConvergence meets the obligation to converge if the members are equal.
func (l *Liveness) pollConvergence(v liveView) {
	if l.convergence.open && l.lag(v) == "" {
		l.ledger.meet(&l.convergence)
	}
}

// lag says what the members still have to do without being asked, "" if nothing: to leave a membership that they are
// only passing through, to be equal, and to have short logs.
func (l *Liveness) lag(v liveView) string {
	for _, lag := range []func(liveView) string{l.passing, l.unequal, l.long} {
		if what := lag(v); what != "" {
			return what
		}
	}
	return ""
}

// unequal names two members that differ, "" if there are none.
func (l *Liveness) unequal(v liveView) string { return difference(v, l.adapt, l.members()) }

// compaction holds the positions of a server when it last started or shortened its log.
type compaction struct{ first, applied Position }

// recordCompaction records whether the server of the step st has started or shortened its log.
func (l *Liveness) recordCompaction(v liveView, st *sim.StepInfo) {
	for len(l.compactions) < len(v.Servers()) {
		l.compactions = append(l.compactions, compaction{})
	}
	c, r := &l.compactions[st.Node.Number()-1], replicaOf(v, l.adapt, st.Node)
	if r != nil && !st.RefusesStart() && (st.Event.Kind == sim.Start || r.FirstPosition() != c.first) {
		*c = compaction{r.FirstPosition(), r.AppliedPosition()}
	}
}

// long names a member whose log has more applied entries than it may, "" if there is none.
func (l *Liveness) long(v liveView) string {
	for i, n := range v.Servers() {
		if l.bounds.Log+l.bounds.Growth == 0 || !l.members().has(i) {
			continue
		}
		r := replicaOf(v, l.adapt, n)
		applied, first := r.AppliedPosition(), r.FirstPosition()
		if l.bounds.Growth > 0 {
			if since := max(l.compactions[i].applied, first-1); applied > since+l.bounds.Growth {
				return fmt.Sprintf("%s has applied %d entries without shortening its log, and may apply %d",
					n, applied-since, l.bounds.Growth)
			}
		}
		if l.bounds.Log > 0 && applied >= first+l.bounds.Log {
			return fmt.Sprintf("%s keeps %s in its log, from %d on, and may keep %d",
				n, printable.Count(uint64(applied-first+1), "applied entry"), first, l.bounds.Log)
		}
	}
	return ""
}

// passing says that the membership is one that the members have to leave, "" if it is not.
func (l *Liveness) passing(liveView) string {
	if l.membership != nil {
		if m := l.membership(); m != nil && m.Passing() {
			return "the membership is in the middle of a change, of " + m.Members().String()
		}
	}
	return ""
}
