package zab

import "slices"

// isCommitted reports whether e is the first ensemble, or that of a committed reconfig.
func (m *monitor) isCommitted(e *Ensemble) bool {
	return e.Version == 0 || sameEnsemble(e, m.ghost.reconfigs[e.Version]) &&
		slices.ContainsFunc(m.ghost.committed, func(l link2) bool { return l.zxid == e.Version })
}

// checkEnsembles checks that the active ensemble is committed and never gets older, and that the pending one is in the
// history.
func (m *monitor) checkEnsembles() {
	p := m.p
	if e := p.ensemble; e != m.was.active && (e.Version < m.was.active.Version || !m.isCommitted(e)) {
		m.fail(reconfigRule, "replaces the ensemble %v by %v, which is older or not committed", m.was.active.Version,
			e.Version)
	}
	if e := p.proposed; e != nil {
		_, logged := m.ghost.shadow(m.step.Node).written.history.find(e.Version)
		if !logged || e.Version <= p.ensemble.Version {
			m.fail(reconfigRule, "takes the reconfig %v for pending, which is superseded or not in its history",
				e.Version)
		}
	}
}

// checkSavedEnsemble checks that the file of a snapshot holds a committed ensemble that is not older than its state.
func (m *monitor) checkSavedEnsemble(file []byte) {
	g := m.ghost
	if len(g.reconfigs) == 0 {
		return
	}
	at, _ := readSnapshot(file)
	saved := readSavedEnsemble(file)
	if !m.isCommitted(saved) {
		m.fail(reconfigRule, "saves a snapshot with the ensemble %v, which is not committed", saved.Version)
	}
	for i := min(at.Index, g.Committed()); g.at(i).zxid > saved.Version; i-- {
		if z := g.at(i).zxid; g.reconfigs[z] != nil {
			m.fail(reconfigRule, "saves a snapshot up to %v without the ensemble %v", at, z)
		}
	}
}

// checkReconfig checks that a quorum of the ensemble next receives the proposals of the leader that proposes it
// (Leader.isQuorumSynced).
func (m *monitor) checkReconfig(next *Ensemble) {
	p := m.p
	synced := m.those(func(l *downlink) bool { return l.channel != 0 && l.accepted && !l.observer })
	if synced &^= p.ensemble.Observers; !IsQuorum(next, synced) {
		m.fail(reconfigRule, "proposes the ensemble %v, of which the synchronized servers %v are no quorum",
			next.Version, m.names(synced))
	}
}

// checkDesignated checks that a leader which has committed a reconfig designates itself if it may lead the new
// ensemble, and otherwise a server that may and that has the reconfig (Leader.getDesignatedLeader).
func (m *monitor) checkDesignated() {
	p, e := m.p, m.p.ensemble
	slot, ok := p.slot(p.lead.designated)
	if !ok || !mayLead(e, slot) || slot != p.self && (mayLead(e, p.self) || !m.holders(e.Version).Has(slot)) {
		m.fail(reconfigRule, "designates %s to lead the ensemble %v", p.lead.designated, e.Version)
	}
}
