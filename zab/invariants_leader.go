package zab

import "schism/sim"

// reign holds the messages that a leader has exchanged since its election.
type reign struct {
	// initial is the current epoch and the last zxid of the leader at its election.
	initial  Vote
	learners []downlink // by slot
	// halfTicks counts the expiries of the tick timer.
	halfTicks int
}

// downlink summarizes the last channel between a leader and a learner.
type downlink struct {
	// channel is 0 once it is closed.
	channel  sim.ChanID
	observer bool
	// registered, promised and accepted are set by FollowerInfo, an AckEpoch that counts, and the Ack of NewLeader.
	registered, promised, accepted bool
	// forwarding is set by NewLeader.
	forwarding bool
	stream
	// heard is the value of halfTicks at the last message from the learner, pinged that at the last ping to it.
	heard, pinged int
}

// those returns the leader and the learners that meet the condition.
func (m *monitor) those(meets func(*downlink) bool) Servers {
	set := Servers(0).With(m.p.self)
	for slot := range m.reign.learners {
		if meets(&m.reign.learners[slot]) {
			set = set.With(Slot(slot))
		}
	}
	return set
}

// needsQuorum checks that the leader and the learners that meet the condition are a quorum of the active and the
// pending ensemble.
func (m *monitor) needsQuorum(id, action string, meets func(*downlink) bool) {
	active, proposed := m.was.active, m.was.proposed
	if m.was.state != Leading {
		active, proposed = m.p.ensemble, m.p.proposed
	}
	if have := m.those(meets); !isJointQuorum(active, proposed, have) {
		m.fail(id, "%s with %v, which are no quorum", action, m.names(have))
	}
}

// fromLearner records an event on a channel of a leader.
func (m *monitor) fromLearner(ev *sim.Event) {
	slot, ok := m.p.slot(ev.From)
	if !ok {
		return
	}
	r, l := &m.reign, &m.reign.learners[slot]
	if info, ok := ev.Msg.(*FollowerInfo); ok && m.p.lead.learners[slot].channel == ev.Chan {
		*l = downlink{channel: ev.Chan, observer: info.Observer, registered: true}
	}
	if ev.Chan != l.channel {
		return
	}
	switch msg := ev.Msg.(type) {
	case nil:
		l.channel = 0
		return
	case *AckEpoch:
		l.promised = msg.Counts && !beats(Vote{Zxid: msg.Last, PeerEpoch: msg.CurrentEpoch}, r.initial)
	case *Ack:
		if l.accepted = true; msg.Zxid.Counter() > 0 {
			l.acked = max(l.acked, msg.Zxid)
		} else if !l.observer {
			l.acked = max(l.acked, l.synced)
		}
	}
	l.heard = r.halfTicks
}

// checkLeader checks a step after which the peer is a leader, established or not.
func (m *monitor) checkLeader() {
	p, ev, r := m.p, m.step.Event, &m.reign
	if m.was.state != Leading {
		*r = reign{initial: Vote{Zxid: p.history.Last().Zxid, PeerEpoch: p.currentEpoch},
			learners: make([]downlink, len(p.Servers))}
	}
	ticks := ev.Kind == sim.Timeout && ev.Timer == tickTimer
	if ticks {
		r.halfTicks++
	}
	for i := range m.step.Effects {
		f := &m.step.Effects[i]
		for slot := 0; slot < len(r.learners) && f.Chan != 0; slot++ {
			if r.learners[slot].channel == f.Chan {
				m.toLearner(Slot(slot), f.Msg)
				break
			}
		}
	}
	switch {
	case m.was.phase != Broadcast || p.phase != Broadcast:
		m.checkPhases()
	case ticks:
		m.checkTick()
	default:
		m.checkBroadcast()
	}
}

// checkPhases checks the three quorums on the way to the broadcast phase (ZAB 2011 §IV).
func (m *monitor) checkPhases() {
	p := m.p
	if p.acceptedEpoch != m.was.accepted {
		m.needsQuorum(discoveryRule, "chooses its epoch", func(l *downlink) bool { return l.registered })
	}
	if p.phase > Discovery && m.was.phase <= Discovery {
		m.needsQuorum(discoveryRule, "ends discovery", func(l *downlink) bool { return l.promised })
	}
	if p.phase == Broadcast {
		m.needsQuorum(syncRule, "establishes its epoch", func(l *downlink) bool { return l.accepted && !l.observer })
		disk := &m.ghost.shadow(m.step.Node).durable
		switch committed := m.zxidAt(p.committed); {
		case disk.current != p.acceptedEpoch:
			m.fail(syncRule, "establishes epoch %d while %d is current on its disk", p.acceptedEpoch, disk.current)
		case committed < m.reign.initial.Zxid:
			m.fail(syncRule, "establishes epoch %d, and commits its history only up to %v of %v", p.acceptedEpoch,
				committed, m.reign.initial.Zxid)
		}
	}
}

// toLearner records and checks a message to the learner at slot. A nil message closes the channel.
func (m *monitor) toLearner(slot Slot, msg sim.Message) {
	p, l := m.p, &m.reign.learners[slot]
	if proposal, ok := msg.(*Propose); ok && !l.forwarding {
		m.checkNoGap(slot, proposal.Txn.Zxid)
	}
	l.record(msg)
	switch msg.(type) {
	case nil:
		l.channel = 0
	case *Ping:
		l.pinged = m.reign.halfTicks
	case *Sync:
		if p.phase == Discovery {
			m.fail(discoveryRule, "synchronizes %s before a quorum has promised its epoch", p.Servers[slot])
		}
	case *NewLeader:
		l.forwarding = true
		m.checkForwarded(slot)
	case *UpToDate:
		if !l.accepted {
			m.fail(syncRule, "lets %s serve, which has not accepted the history", p.Servers[slot])
		} else if p.phase != Broadcast {
			m.fail(syncRule, "lets %s serve while it is itself in the %v phase", p.Servers[slot], p.phase)
		}
	}
}

// checkNoGap checks that the synchronization of the learner at slot leaves out no transaction before z. The learner
// cannot notice that the last ones of an epoch are missing.
func (m *monitor) checkNoGap(slot Slot, z Zxid) {
	sent := m.reign.learners[slot].proposed
	h := &m.ghost.shadow(m.step.Node).written.history
	if i, ok := h.find(sent); ok && i < h.last() && m.zxidAt(i+1) < z {
		m.fail(syncRule, "synchronizes %s with %v after %v, and leaves out %v", m.p.Servers[slot], z, sent,
			m.zxidAt(i+1))
	}
}

// checkForwarded checks that the learner at slot has been sent exactly the leader's commits and, unless it observes,
// its proposals.
func (m *monitor) checkForwarded(slot Slot) {
	p, l := m.p, &m.reign.learners[slot]
	proposed, committed := p.history.Last().Zxid, max(m.zxidAt(p.committed), m.reign.initial.Zxid)
	if l.observer {
		proposed = committed
	}
	if l.proposed != proposed || l.committed != committed {
		m.fail(broadcastRule, "has sent %s transactions up to %v and commits up to %v, want %v and %v",
			p.Servers[slot], l.proposed, l.committed, proposed, committed)
	}
}

// checkTick checks that an established leader pings its learners, and still hears from a quorum. Silence is noticed at
// the first full tick after SyncLimit ticks.
func (m *monitor) checkTick() {
	r := &m.reign
	for slot := range r.learners {
		if l := &r.learners[slot]; l.channel != 0 && l.accepted && l.pinged != r.halfTicks {
			m.fail(broadcastRule, "does not ping %s", m.p.Servers[slot])
		}
	}
	if r.halfTicks%2 == 0 {
		m.needsQuorum(stepDownRule, "continues to lead", func(l *downlink) bool {
			return l.accepted && r.halfTicks/2-l.heard/2 <= m.p.SyncLimit
		})
	}
}

// checkBroadcast checks the proposals and commits of an established leader.
func (m *monitor) checkBroadcast() {
	p, last := m.p, m.p.history.LastIndex()
	if p.committed < last && mayLead(p.ensemble, p.self) {
		if z := m.zxidAt(p.committed + 1); isJointQuorum(p.ensemble, p.proposed, m.holders(z)) {
			m.fail(broadcastRule, "does not commit %v, which %v have acknowledged", z, m.names(m.holders(z)))
		}
	}
	if last == m.was.last && p.committed == m.was.committed {
		return
	}
	if p.committed != m.was.committed {
		m.checkCommit(p.ensemble, m.zxidAt(p.committed))
	}
	if p.ensemble != m.was.active {
		m.checkCommit(m.was.active, p.ensemble.Version)
		m.checkDesignated()
	}
	if p.proposed != nil && p.proposed != m.was.proposed {
		m.checkReconfig(p.proposed)
	}
	if last > p.committed+Index(p.MaxOutstanding) {
		m.fail(broadcastRule, "has %d proposals outstanding, the limit is %d", last-p.committed, p.MaxOutstanding)
	}
	for slot := range m.reign.learners {
		if l := &m.reign.learners[slot]; l.channel != 0 && l.forwarding {
			m.checkForwarded(Slot(slot))
		}
	}
}

// checkCommit checks that a quorum of e has acknowledged z.
func (m *monitor) checkCommit(e *Ensemble, z Zxid) {
	if have := m.holders(z); !IsQuorum(e, have) {
		m.fail(broadcastRule, "commits %v with the acknowledgements of %v, which are no quorum of the ensemble %v", z,
			m.names(have), e.Version)
	}
}

// holders returns the servers that the leader may count for the transaction z.
func (m *monitor) holders(z Zxid) Servers {
	have := m.those(func(l *downlink) bool { return l.acked >= z })
	if m.zxidAt(m.p.disk.durable) < z {
		have &^= 1 << m.p.self
	}
	return have
}
