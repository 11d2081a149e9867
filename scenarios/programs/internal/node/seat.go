package node

import (
	"maps"
	"slices"

	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

// This file follows the servers that the operator removes and adds.

// standing is the operator's knowledge of whether a server belongs to the cluster.
type standing uint8

const (
	// isMember: the server has all the duties of a server.
	isMember standing = iota
	// isInDoubt: the server may be a member or not. It keeps running, but may exit, and need not answer or catch up.
	isInDoubt
	// isOutside: its removal has succeeded. It keeps running until the heal, so that clients can still get wrong
	// answers from it. Once it has ended, it does not start again unless it is added.
	isOutside
)

// seat is the standing of one server.
//
//	standing   request  result                    new standing
//	isMember   Removes  success                   isOutside
//	                    refused by all servers    isMember
//	                    any other                 isInDoubt
//	any other  Adds     success                   isMember, or isInDoubt if removalIsLate
//	                    any other                 isInDoubt
//
// The standing is isInDoubt during each request, and no other combination is sent.
type seat struct {
	standing
	// isChanging is set during a request.
	isChanging bool
	// An attempt with an unknown outcome can take effect at any later time, for example when a partition heals. A late
	// removal would undo an addition. A late addition would undo a removal, after which the operator would erase the
	// disk of a member.
	removalIsLate, additionIsLate bool
	// removalIsOpen is removalIsLate without the errors that are probably refusals. isProbableMember is set if the
	// standing would be isMember without these.
	removalIsOpen, isProbableMember bool
}

// standingOf returns the standing of a node.
func (m *Maintenance) standingOf(id sim.NodeID) standing {
	if m == nil || m.seats[id] == nil {
		return isMember
	}
	return m.seats[id].standing
}

func (m *Maintenance) isRemoved(id sim.NodeID) bool { return m.standingOf(id) == isOutside }

// IsInDoubt reports whether the operator cannot know if the server is a member, or if it still has a copy of the data.
func (p *process) IsInDoubt() bool {
	m := p.run.Maintenance
	return m.standingOf(p.id) == isInDoubt || m.standingOf(p.id) == isMember && m.isReduced()
}

// isProbableMember reports whether the server runs, and is in doubt only because of errors that are probably refusals.
func (p *process) isProbableMember() bool {
	m := p.run.Maintenance
	if !p.IsInDoubt() || !m.FollowsReplies || p.isStopped || m.isProbablyReduced() {
		return false
	}
	return m.standingOf(p.id) == isMember || m.seats[p.id].isProbableMember
}

// outsiders returns the number of servers that are not known to be members.
func (m *Maintenance) outsiders() int {
	seats := slices.Collect(maps.Values(m.seats)) // order: they are only counted
	return len(slices.DeleteFunc(seats, func(s *seat) bool { return s.standing == isMember }))
}

// beginChange records the start of a request, if it changes the membership. It returns the obstacle of
// [maintenance.Sender].Take.
func (m *Maintenance) beginChange(run *Run, f *flight) (obstacle string) {
	if !f.Removes && !f.Adds {
		return ""
	}
	if m.seats[f.Server] == nil {
		m.seats[f.Server] = new(seat)
	}
	s := m.seats[f.Server]
	switch {
	case s.isChanging:
		return "was being removed or added"
	case f.Adds && s.standing == isMember:
		return "was a member"
	case f.Removes && (s.standing != isMember || s.additionIsLate):
		return "was not known to be a member"
	case f.Removes && m.outsiders() >= maintenance.MayBeRemoved(len(run.Servers)):
		return "was needed for a majority"
	}
	if s.standing == isOutside && f.Replaces {
		run.installation(f.Server).replace = true
	}
	s.standing = isInDoubt
	s.isChanging = true
	s.isProbableMember = false
	return ""
}

// endChange records the end of a request, if it changes the membership.
func (m *Maintenance) endChange(f *flight, succeeded bool) {
	if !f.Removes && !f.Adds {
		return
	}
	s := m.seats[f.Server]
	s.isChanging = false
	s.removalIsLate = s.removalIsLate || f.Removes && f.isInDoubt
	s.additionIsLate = s.additionIsLate || f.Adds && f.isInDoubt
	s.removalIsOpen = s.removalIsOpen || f.Removes && f.isOpen
	s.isProbableMember = f.Adds == succeeded && !s.removalIsOpen
	switch {
	case f.Removes && succeeded:
		s.standing = isOutside
	case (f.Removes || succeeded) && !s.removalIsLate:
		s.standing = isMember
	}
}

// staysStopped handles an event of a server that the operator has removed, and reports whether the program must not
// see it. The operator stops such a server at the heal, since it could otherwise keep calling elections.
func (p *process) staysStopped(ev *sim.Event, out *sim.Effects) bool {
	isRemoved := p.run.Maintenance.isRemoved(p.id)
	if !isRemoved && !p.isStopped {
		return false
	}
	p.out = out
	isHealed := p.host.View().Now() >= p.run.Healed
	switch {
	case ev.Kind == sim.Start:
		p.isStopped = true
	case !p.isStopped && (!isHealed || len(p.stalled) > 0):
		return false
	case !p.isStopped:
		p.stop("the operator has removed it")
	case !isRemoved && (!isHealed || p.run.Maintenance.standingOf(p.id) == isMember):
		p.host.Respawn("the operator adds it again", restartDelay)
		return true
	}
	if !isHealed {
		out.SetTimer(timerOperator, pollInterval, pollInterval)
	}
	return true
}

// exitsAsOutsider handles the exit of a server that need not be a member, and reports whether this is one. Until the
// heal it starts again, since it may only have come too early for its addition.
func (p *process) exitsAsOutsider(reason string) bool {
	switch {
	case p.run.Maintenance.standingOf(p.id) == isMember:
		return false
	case p.host.View().Now() >= p.run.Healed && len(p.stalled) == 0:
		p.stop(reason)
	default:
		p.host.Respawn(reason, restartDelay)
		p.save("--- ends: " + reason)
		p.kill()
	}
	return true
}

// stop ends the program for the rest of the run. For the world the node keeps running, since the checks of liveness
// wait until all nodes do.
func (p *process) stop(reason string) {
	p.isStopped = true
	p.narrate("stops", reason)
	p.save("--- ends: " + reason)
	p.kill()
	p.stepDown()
	for _, channel := range slices.Sorted(maps.Keys(p.byChannel)) {
		p.out.Close(channel)
	}
	p.connections = newConnections()
}
