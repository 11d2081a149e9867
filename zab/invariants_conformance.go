package zab

import (
	"slices"

	"schism/sim"
)

// The IDs of the violations that a [Conformance] reports. The package comment lists the rules of each.
const (
	timerRule     = "zab-timer-rule"
	electionRule  = "zab-election-rule"
	discoveryRule = "zab-discovery-rule"
	syncRule      = "zab-sync-rule"
	broadcastRule = "zab-broadcast-rule"
	stepDownRule  = "zab-step-down-rule"
	snapshotRule  = "zab-snapshot-rule"
	reconfigRule  = "zab-reconfig-rule"
)

// Conformance is a [sim.Observer] that checks each step of a peer against the rules of ZAB. A [Ghost] reports the harm,
// such as a leader without a committed transaction, which may need a rare coincidence. Conformance reports the cause,
// such as a phase that ends without a quorum, whenever it occurs. It counts votes, promises and acknowledgements from
// the messages that a peer receives.
//
// The start of a peer resets its state, so one value serves many runs.
type Conformance struct {
	// AnyLeader leaves out the rules of Fast Leader Election, on which safety does not depend.
	AnyLeader bool

	ghost    *Ghost
	monitors []monitor // by server number - 1
}

// NewConformance returns an observer that takes the contents of disks and the committed transactions from g, which must
// observe each step before it.
func NewConformance(g *Ghost) *Conformance { return &Conformance{ghost: g} }

// monitor checks one incarnation of a peer.
type monitor struct {
	*Conformance
	p *Peer
	// was is the state of the peer before the step.
	was peerState
	// timers has a bit for each timer that is set.
	timers uint32
	// ballots holds the distinct notifications of the current election.
	ballots []ballot
	reign   reign
	uplink  uplink

	// step is the step in progress, and err its first violation.
	step *sim.StepInfo
	err  error
}

// peerState is the part of a peer's state that the rules compare across a step.
type peerState struct {
	state            ServerState
	phase            Phase
	accepted         Epoch
	last, committed  Index
	active, proposed *Ensemble
	round            Round
	vote             Vote
	deaf             bool
}

// Observe implements [sim.Observer].
func (c *Conformance) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(c, beyondPings)
	if st.Machine == nil || st.Node.IsClient() {
		return nil
	}
	i := st.Node.Number() - 1
	for len(c.monitors) <= i {
		c.monitors = append(c.monitors, monitor{})
	}
	m := &c.monitors[i]
	if st.Event.Kind == sim.Start {
		*m = monitor{Conformance: c, ballots: m.ballots[:0]}
		if host, ok := st.Machine.(Host); ok && !st.RefusesStart() {
			m.p = host.Zab()
			m.was = peerState{active: &m.p.Config.Ensemble, committed: m.p.committed}
		}
	}
	p := m.p
	if p == nil {
		return nil
	}
	m.step, m.err = st, nil
	if p.state == Leading {
		v.Revisit(st.Node) // the pings of its learners count
	}
	if m.was.state == Leading && st.Event.Chan != 0 {
		m.fromLearner(st.Event)
	}
	if _, ping := st.Event.Msg.(*Ping); ping && onlyPings(st.Effects) {
		return m.err
	}
	m.check()
	m.remember()
	return m.err
}

// remember records the state of the peer for the next step.
func (m *monitor) remember() {
	p, w := m.p, &m.was
	w.state, w.phase, w.accepted = p.state, p.phase, p.acceptedEpoch
	w.last, w.committed, w.active, w.proposed = p.history.LastIndex(), p.committed, p.ensemble, p.proposed
	w.round, w.vote, w.deaf = p.election.round, p.election.vote, p.disk.missesSnapshot
}

// fail records the first violation of a step. The text follows the name of the server.
func (m *monitor) fail(id, format string, args ...any) {
	if m.err == nil {
		m.err = sim.Violatef(id, m.step.Node.String()+" "+format, args...)
	}
}

// check checks the step in progress.
func (m *monitor) check() {
	p, ev := m.p, m.step.Event
	if ev.Kind == sim.SyncFailed || ev.Kind == sim.WriteFailed {
		if !slices.ContainsFunc(m.step.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectExit }) {
			m.fail(stepDownRule, "continues after a disk error")
		}
		return
	}
	if at := p.snapshots.last.at; ev.Kind == sim.Start && m.ghost.shadow(m.step.Node).foundGap(at) &&
		!p.disk.missesSnapshot {
		m.fail(snapshotRule, "continues a log on its disk that does not reach its snapshot at %v", at)
	}
	if !m.AnyLeader && !p.disk.missesSnapshot {
		m.checkElection()
	}
	switch p.state {
	case Leading:
		m.checkLeader()
	case Following, Observing:
		m.checkLearner()
	}
	if p.ensemble != m.was.active || p.proposed != nil {
		m.checkEnsembles()
	}
	if ev.Kind == sim.Timeout {
		m.timers &^= 1 << ev.Timer
	}
	for i := range m.step.Effects {
		switch f := &m.step.Effects[i]; {
		case f.Kind == sim.EffectSetTimer:
			m.timers |= 1 << f.Timer
		case f.Kind == sim.EffectStopTimer:
			m.timers &^= 1 << f.Timer
		case f.Kind == sim.EffectReplace && f.Name == SnapshotFile:
			m.checkSavedEnsemble(f.Data)
		}
	}
	m.checkTimer()
	if ev.Kind == sim.Synced {
		m.checkCompaction()
	}
}

// checkCompaction checks that the log on the disk is cut like the history in memory.
func (m *monitor) checkCompaction() {
	if base := m.ghost.shadow(m.step.Node).written.history.base; base != m.p.history.base.Index {
		m.fail(snapshotRule, "has compacted its history up to %d, and its log up to %d", m.p.history.base.Index, base)
	}
}

// checkTimer checks that the timer runs which gets the peer out of its phase if the others stay silent.
func (m *monitor) checkTimer() {
	p, needed := m.p, readTimer
	switch {
	case p.state == Looking:
		needed = electionTimer
	case p.phase != Broadcast:
		needed = initTimer
	case p.state == Leading:
		needed = tickTimer
	}
	if m.timers>>needed&1 == 0 && !p.disk.missesSnapshot {
		m.fail(timerRule, "is %v in the %v phase without a timeout", p.state, p.phase)
	}
}

// isJointQuorum reports whether have is a quorum of active and, unless it is nil, of proposed.
func isJointQuorum(active, proposed *Ensemble, have Servers) bool {
	return IsQuorum(active, have) && (proposed == nil || IsQuorum(proposed, have))
}

// names returns the servers in set.
func (m *monitor) names(set Servers) (ids []sim.NodeID) {
	for slot, id := range m.p.Servers {
		if set.Has(Slot(slot)) {
			ids = append(ids, id)
		}
	}
	return ids
}

// zxidAt returns the zxid of the transaction at i in the peer's history.
func (m *monitor) zxidAt(i Index) Zxid {
	switch h := &m.p.history; {
	case i <= h.base.Index:
		return h.base.Zxid
	case i <= h.LastIndex():
		return h.txns[i-h.base.Index-1].Zxid
	}
	return 0
}
