package forced

import (
	"fmt"

	"schism/checker"
	"schism/sim"
)

// This file follows the servers that owe no progress although no fault holds them back, since the real system keeps
// them out too: removed members, and voters that refuse their leader.

// Refusing is a [Protocol] whose leader goes on while a voter refuses it, as ZooKeeper's does.
type Refusing interface {
	// Refuses reports whether the server of a step has just refused the sender of its message for an old epoch.
	Refuses(s *sim.StepInfo) bool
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

// followOutsiders updates the voters that stay outside for as long as m.refused leads.
func (m *Monitor) followOutsiders(s *sim.StepInfo) {
	if m.outside != 0 && !m.leads(m.refused) {
		m.setAbsent(m.removed, 0)
	}
	if m.outside != 0 && m.leaderOf(s.Node) != 0 {
		m.setAbsent(m.removed, m.outside&^setOf(s.Node))
	}

	protocol, ok := m.Protocol.(Refusing)
	isRefusal := ok && m.Protocol.IsFaithful() && protocol.Refuses(s)
	if !isRefusal || !m.leads(s.Event.From) || m.outside&setOf(s.Node) != 0 {
		return
	}
	m.refused = s.Event.From
	m.hasHadOutsider = true
	m.setAbsent(m.removed, m.outside|setOf(s.Node))
	m.Notice(fmt.Sprintf("%v has accepted a later epoch than that of the leader %v, so it stays outside and owes no "+
		"progress, as in real ZooKeeper; a voter that returns from an edited list can thus win the next election "+
		"without the latest writes", s.Node, m.refused))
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
