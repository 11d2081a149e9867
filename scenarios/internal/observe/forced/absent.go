package forced

import (
	"fmt"

	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file follows the servers that owe no progress although no fault holds them back, since the real system keeps
// them out too: removed members, and voters that have promised a later epoch than their leader's.

// Promising is a [Protocol] whose servers follow no leader with an earlier epoch than they have accepted, and whose
// leader goes on without them, as ZooKeeper's does.
type Promising interface {
	// AcceptedEpoch returns the latest epoch that a running server has promised to follow.
	AcceptedEpoch(sim.Machine) sim.Reign
}

// Removed returns the servers that are down because they have learned of their removal. m may be nil.
func (m *Monitor) Removed() checker.ServerSet {
	if m == nil {
		return 0
	}
	return m.removed
}

// IsRemoved reports whether n is among those. m may be nil.
func (m *Monitor) IsRemoved(n sim.NodeID) bool { return m.Removed()&setOf(n) != 0 }

func (m *Monitor) setAbsent(removed, outside checker.ServerSet) {
	hasChanged := removed|outside != m.removed|m.outside
	m.removed = removed
	m.outside = outside
	if hasChanged {
		m.Exempt(removed | outside)
	}
}

// followOutsiders updates the outsiders after a step of the server n.
func (m *Monitor) followOutsiders(n sim.NodeID) {
	protocol, ok := m.Protocol.(Promising)
	if !ok || !m.Protocol.IsFaithful() {
		return
	}
	m.leaderless &^= setOf(n)
	if m.leaderOf(n) == 0 {
		m.leaderless |= setOf(n)
	}
	if m.leaderless|m.outside == 0 {
		return
	}

	var outside checker.ServerSet
	for _, leader := range m.view.Servers() {
		if m.leads(leader) {
			outside |= m.outsidersOf(leader, protocol)
		}
	}
	m.hasHadOutsider = m.hasHadOutsider || outside != 0
	m.setAbsent(m.removed, outside)
}

// outsidersOf returns the members that have no leader, and have accepted a later epoch than the given one. That leader
// must have a quorum of followers. Otherwise it may be an old one that has not noticed its end: n1 of epoch 1 is cut
// off, and n2 and n3, which have promised epoch 2, owe their progress as ever.
func (m *Monitor) outsidersOf(leader sim.NodeID, protocol Promising) (outside checker.ServerSet) {
	epoch := protocol.AcceptedEpoch(m.view.Machine(leader))
	isAhead := func(n sim.NodeID) bool {
		machine := m.view.Machine(n)
		return machine != nil && m.leaderless&setOf(n) != 0 && protocol.AcceptedEpoch(machine) > epoch
	}
	ahead := sides.Where(m.view, isAhead)
	if ahead == 0 {
		return 0
	}

	list := m.listOf(leader)
	if !list.Quorum(sides.Where(m.view, func(n sim.NodeID) bool { return m.leaderOf(n) == leader })) {
		return 0
	}
	outside = ahead & list.Members() &^ m.Strangers(leader)
	for _, n := range m.view.Servers() {
		if outside&^m.outside&setOf(n) != 0 {
			m.Notice(fmt.Sprintf("%v has accepted a later epoch than that of the leader %v, so it stays outside and "+
				"owes no progress, as in real ZooKeeper; a voter that returns from an edited list can thus win the "+
				"next election without the latest writes", n, leader))
		}
	}
	return outside
}

// HasHadOutsider reports whether a voter has ever stayed outside. m may be nil.
func (m *Monitor) HasHadOutsider() bool { return m != nil && m.hasHadOutsider }

// UntilOutsider returns an observer that passes the events on to o until a server stays outside, and then calls ended.
func (m *Monitor) UntilOutsider(o sim.Observer, ended func()) sim.Observer {
	return observerFunc(func(v sim.View, s *sim.StepInfo) error {
		if m.hasHadOutsider {
			ended()
			return nil
		}
		return o.Observe(v, s)
	})
}
