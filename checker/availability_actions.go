package checker

import (
	"slices"

	"schism/sim"
)

// This file has the one rule for the actions of an operator, such as a provoked election, a transfer of the leadership
// or a change of the membership. An action suspends all obligations of [Service] until it has ended. The deadlines then
// begin anew, as after a fault. The checks of the answers do not depend on it.
//
//	action                                        it ends
//	a call that Availability.Disrupts selects     when it returns, and after the longest deadline at the latest
//	a request of a whole program's operator       with its reply, and after its time limit at the latest
//	a provocation of a machine                    at once
//
// A fault can cut an action short, and the rest of it then follows the end of that fault. For example, n2 is isolated
// just after it was told to campaign. It returns 10 s later with a higher term, and deposes the leader. So until all
// servers have worked together again, a recent fault of any server excuses a change of the leader.

// actions is the state of that rule.
type actions struct {
	// callsUntil is the time at which the open action of each client ends at the latest, or 0.
	callsUntil []sim.Time
	// suspends is set from the beginning of an action until its end has been noticed.
	suspends bool
	// isUnfinished is set from the beginning of an action until the core has had all servers again.
	isUnfinished bool
}

// NoteProvocation records that the fault in progress has made a server act. It is exported for schism's own packages
// only.
func (s *Service) NoteProvocation() { s.actions.suspends = true }

// setActing records the beginning or the end of a client's action.
func (s *Service) setActing(v liveView, client sim.NodeID, isActing bool) {
	until := sim.Time(0)
	if isActing {
		until = v.Now().Add(s.longest())
	}

	if i := client.Number() - 1; s.actions.callsUntil[i] != until {
		s.actions.callsUntil[i] = until
		s.update(v)
	}
}

// isActing reports whether any action is open.
func (s *Service) isActing(v liveView) bool {
	isOpen := func(until sim.Time) bool { return v.Now() < until }
	hasRequest := func(id sim.NodeID) bool {
		c, ok := v.Machine(id).(interface{ DisruptsService() bool })
		return ok && c.DisruptsService()
	}
	return slices.ContainsFunc(s.actions.callsUntil, isOpen) || slices.ContainsFunc(v.Clients(), hasRequest)
}

// reviewActions reports whether the service is suspended. The beginning and the end of that are disturbances.
func (s *Service) reviewActions(v liveView) (isSuspended bool) {
	isSuspended = s.isActing(v)
	if isSuspended || s.actions.suspends {
		s.actions.isUnfinished = true
		s.disturb(v.Now())
	}
	s.actions.suspends = isSuspended
	return isSuspended
}

// finishActions records that no action can have a late effect any more, if the core has all servers that may return.
func (s *Service) finishActions(v liveView) {
	for i, n := range v.Servers() {
		if !s.core.servers.has(i) && !v.Dead(n) {
			return
		}
	}
	s.actions.isUnfinished = false
}
