package checker

import (
	"fmt"
	"time"

	"schism/sim"
)

// lag records how far the followers in a core are behind the leader. It looks at one entry at a time, the goal: from
// the step in which the leader has committed it, each follower has the time Availability.Lag to apply it.
//
// A follower counts once it has been level with the leader, that is, once it has applied a goal: before that it may
// have much to catch up with. If it fails a goal after the loss of a message, or because it is getting a snapshot in
// parts, it has to become level again.
type lag struct {
	// goal is the position of the entry, committed at the time since. level has the followers that count, and missing
	// those of them that have not applied the goal. fresh has those that have become level during this goal: the next
	// one may have been committed before, so it does not count for them.
	goal                  Position
	since                 sim.Time
	level, missing, fresh ServerSet
	// ahead is the leader's committed position when it first went beyond the goal, at the time aheadAt; 0 if it has
	// not.
	ahead   Position
	aheadAt sim.Time
	// most is the longest time that a follower has taken without a loss.
	most time.Duration
}

// restart forgets the followers: the core or its leader has changed, or a fault such as the reset of a channel may make
// them begin anew.
func (l *lag) restart() { l.goal, l.ahead, l.level, l.missing, l.fresh = 0, 0, 0, 0, 0 }

// follow records a step of the server n in the core, whose log is r.
func (s *Service) follow(v sim.View, n sim.NodeID, r Replica) {
	l, i := &s.lag, n.Number()-1
	switch {
	case n == s.leader:
		if l.ahead == 0 && r.CommittedPosition() > l.goal {
			l.ahead, l.aheadAt = r.CommittedPosition(), v.Now()
		}
	case l.goal == 0 || (l.level &^ l.missing).has(i): // it has nothing to catch up with
		return
	case r.AppliedPosition() >= l.goal && s.follows(r):
		if l.missing.has(i) && s.serves(n) && !s.unlucky(v, n) {
			l.most = max(l.most, v.Now().Sub(l.since))
		}
		l.fresh |= 1 << i &^ l.level
		l.level |= 1 << i
		l.missing &^= 1 << i
	case l.missing.has(i) && receives(r):
		l.level &^= 1 << i
		l.missing &^= 1 << i
	}
	if l.missing == 0 && l.ahead != 0 {
		l.goal, l.since, l.ahead = l.ahead, l.aheadAt, 0
		for i, n := range v.Servers() {
			if (l.level &^ l.fresh).has(i) && s.serves(n) && !s.reached(v, n) {
				l.missing |= 1 << i
			}
		}
		l.fresh = 0
		s.next = min(s.next, s.lagsAt())
	}
}

// follows reports whether the server with the log r has joined the reign of the leader, and still follows it: one that
// does not may have had the goal for long, from the reign before.
func (s *Service) follows(r Replica) bool {
	d, ok := r.(Described)
	if reign, _ := r.Reign(); reign != s.reign {
		return false
	}
	return !ok || d.Follows() == s.leader
}

// reached reports whether the server n has applied the goal.
func (s *Service) reached(v sim.View, n sim.NodeID) bool {
	r := replicaOf(v, s.adapt, n)
	return r != nil && r.AppliedPosition() >= s.lag.goal
}

// unlucky reports whether a message of the server n was lost shortly before the goal was committed, or later. The
// leader notices a loss with the next message, and repairs it with the one after that.
func (s *Service) unlucky(v sim.View, n sim.NodeID) bool {
	lost := v.LostAt(n)
	return lost > 0 && lost >= s.lag.since.Add(-2*s.Lag)
}

// receives reports whether the server r is getting the state of another one in parts, which takes long.
func receives(r Replica) bool {
	in, ok := r.(Receiving)
	if !ok {
		return false
	}
	p, _ := in.Received()
	return p != 0
}

// lagsAt returns the time from which on a follower that has not applied the goal is late, sim.Never if all have.
func (s *Service) lagsAt() sim.Time {
	if s.lag.missing == 0 {
		return sim.Never
	}
	return s.lag.since.Add(s.Lag + 1)
}

// late returns a violation if a follower has not applied the goal in time.
func (s *Service) late(v sim.View) *sim.Violation {
	if v.Now() < s.lagsAt() {
		return nil
	}
	l := &s.lag
	for i, n := range v.Servers() {
		switch {
		case !l.missing.has(i) || !s.serves(n) || s.reached(v, n): // a member that was removed is not informed
		case !s.follows(replicaOf(v, s.adapt, n)): // it has lost the leader meanwhile
			l.level &^= 1 << i
		case s.unlucky(v, n) || max(v.Stalled(n), v.Late(n)) >= l.since || receives(replicaOf(v, s.adapt, n)):
			l.level &^= 1 << i
		default:
			ago := v.Now().Sub(l.since)
			return s.violation(v, "lag", fmt.Sprintf("%s has not applied entry %d, committed %s ago", n, l.goal, ago))
		}
	}
	l.missing = 0
	return nil
}
