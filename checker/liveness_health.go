package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// unhealthy returns why the system is not healthy, "" if it is. It ignores servers that are not in
// core.
func unhealthy(v liveView, core ServerSet) string {
	servers := core.of(v.Servers())
	clients := v.Clients()
	for _, nodes := range [...][]sim.NodeID{servers, clients} {
		for _, n := range nodes {
			switch {
			case v.Dead(n): // nobody waits for it any more
			case v.Machine(n) == nil:
				return n.String() + " is down"
			case v.Paused(n):
				return n.String() + " is paused"
			case isStopping(v, n):
				return n.String() + " is shutting down"
			}
		}
	}
	others := clients
	if whole, ok := v.(sim.View); ok {
		others = append(slices.Clip(clients), whole.Dependencies()...)
	}
	for _, n := range servers {
		for _, m := range servers {
			if m != n && v.IsCut(n, m) {
				return fmt.Sprintf("the link from %s to %s is cut", n, m)
			}
		}
		for _, c := range others {
			if v.IsCut(n, c) || v.IsCut(c, n) {
				return fmt.Sprintf("%s and %s are cut off from each other", c, n)
			}
		}
	}
	return v.Impaired()
}

// isStopping reports whether n is a whole program that has been told to stop, and has not exited yet.
func isStopping(v liveView, n sim.NodeID) bool {
	m, ok := v.Machine(n).(interface{ IsStopping() bool })
	return ok && m.IsStopping()
}

// hasStoppingServer reports whether isStopping holds for any server.
func hasStoppingServer(v liveView) bool {
	return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return isStopping(v, n) })
}

// highestReign returns the highest reign that any of the members is in, and whether one that is in it leads. The
// reigns of a program whose log has no terms only count announcements, so there any leader suffices.
func highestReign(v liveView, adapt Adapter, members ServerSet) (highest sim.Reign, led bool) {
	ledWithoutTerm := false
	for i, n := range v.Servers() {
		r := replicaOf(v, adapt, n)
		if r == nil || !members.has(i) {
			continue
		}
		reign, leads := r.Reign()
		if reign > highest {
			highest = reign
			led = false
		}
		led = led || leads && reign == highest
		if leads && !ledWithoutTerm {
			m, ok := v.Machine(n).(interface{ ReignIsOrdinal() bool })
			ledWithoutTerm = ok && m.ReignIsOrdinal()
		}
	}
	return highest, led || ledWithoutTerm
}

func replicaOf(v liveView, adapt Adapter, n sim.NodeID) Replica {
	if m := v.Machine(n); m != nil {
		return adapt(m)
	}
	return nil
}

// describeServers returns the role and the log positions of every server.
func describeServers(v liveView, adapt Adapter) string {
	var b strings.Builder
	for i, n := range v.Servers() {
		if i > 0 {
			b.WriteString("; ")
		}
		r := replicaOf(v, adapt, n)
		if r == nil {
			fmt.Fprintf(&b, "%s is down", n)
			continue
		}
		reign, leads := r.Reign()
		l, plain := r.(logless)
		if plain && l.Leader == sim.Leader(leaderless{}) {
			fmt.Fprintf(&b, "%s runs", n)
			continue
		}
		if _, program := l.Leader.(sim.External); program && !leads { // its output shows only the reigns that it leads
			fmt.Fprintf(&b, "%s does not lead", n)
			continue
		}
		role := "is in"
		if leads {
			role = "leads"
		}
		fmt.Fprintf(&b, "%s %s reign %d", n, role, reign)
		if !plain {
			fmt.Fprintf(&b, ", log to %d, committed %d, applied %d",
				r.LastPosition(), r.CommittedPosition(), r.AppliedPosition())
		}
	}
	return b.String()
}

// difference says how the logs and states of the members differ, "" if they are equal and everything is applied.
func difference(v liveView, adapt Adapter, members ServerSet) string {
	var ahead Replica
	var first sim.NodeID
	for i, n := range v.Servers() {
		r := replicaOf(v, adapt, n)
		switch {
		case !members.has(i):
			continue
		case r == nil:
			return n.String() + " is down"
		}
		if ahead == nil || r.LastPosition() > ahead.LastPosition() {
			ahead, first = r, n
		}
	}
	if ahead == nil {
		return ""
	}
	last := ahead.LastPosition()
	reign, content, _ := ahead.EntryAt(last)
	_, state := ahead.StateHash()
	for i, n := range v.Servers() {
		if !members.has(i) {
			continue
		}
		r := replicaOf(v, adapt, n)
		at, itsState := r.StateHash()
		itsReign, itsContent, held := r.EntryAt(last)
		switch {
		case r.LastPosition() < last:
			return fmt.Sprintf("the log of %s ends at %d and that of %s at %d", n, r.LastPosition(), first, last)
		case held && last >= ahead.FirstPosition() && (itsReign != reign || itsContent != content):
			return fmt.Sprintf("the logs of %s and %s differ at %d", n, first, last)
		case r.CommittedPosition() < last:
			return fmt.Sprintf("%s has committed %d of %d", n, r.CommittedPosition(), last)
		case r.AppliedPosition() < last:
			return fmt.Sprintf("%s has applied %d of %d", n, r.AppliedPosition(), last)
		case at == last && itsState != state:
			return fmt.Sprintf("the states of %s and %s differ at %d", n, first, last)
		}
	}
	return ""
}

// highestCommitted returns the highest position that a member has committed.
func highestCommitted(v liveView, adapt Adapter, members ServerSet) (highest Position) {
	for i, n := range v.Servers() {
		if r := replicaOf(v, adapt, n); r != nil && members.has(i) {
			highest = max(highest, r.CommittedPosition())
		}
	}
	return highest
}

// behind says which member has not committed and applied everything up to goal, "" if all have.
func behind(v liveView, adapt Adapter, members ServerSet, goal Position) string {
	for i, n := range v.Servers() {
		r := replicaOf(v, adapt, n)
		switch {
		case !members.has(i):
		case r == nil:
			return n.String() + " is down"
		case min(r.CommittedPosition(), r.AppliedPosition()) < goal:
			return fmt.Sprintf("%s has not applied %d, which is committed long since", n, goal)
		}
	}
	return ""
}

// delayedUntil returns the end of the work that faults have delayed on the given nodes and on the dependencies.
func delayedUntil(v liveView, nodes ...sim.NodeID) sim.Time {
	whole, ok := v.(sim.View)
	if !ok {
		return 0
	}
	return max(whole.DelayedUntil(nodes...), whole.DelayedUntil(whole.Dependencies()...))
}

// owedFrom returns the time from which the deadlines of a whole system count.
func (l *Liveness) owedFrom() sim.Time { return max(l.healed, l.delayed) }

// excuseReigns leaves out the reigns that begin while delayed work is in flight, since elections can time out then.
func (l *Liveness) excuseReigns(v liveView) {
	if !l.awaitsWork {
		return
	}

	highest, _ := highestReign(v, l.adapt, l.members())
	l.reign = max(l.reign, highest)
	l.awaitsWork = v.Now() < l.delayed
	if l.awaitsWork {
		l.next = min(l.next, l.delayed)
	}
}

// describeRecovery returns the reason of a valid report.
func (l *Liveness) describeRecovery(v liveView) string {
	answers := "every answer"
	caveat := ""
	if l.wrote {
		answers = "a write, every answer"
	} else if l.writes != nil && l.postponed { // the clients may have given up all their writes before
		answers = "no open operation"
		caveat = "; no write has succeeded since"
	}

	if _, isLogless := l.adapt(v.Machine(v.Servers()[0])).(logless); isLogless {
		return answers + " after " + l.beginning() + caveat
	}
	return fmt.Sprintf("a leader %s after %s, then %s and equal logs%s",
		l.ledAt.Sub(l.healed).Round(100*time.Microsecond), l.beginning(), answers, caveat)
}
