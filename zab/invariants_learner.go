package zab

import "schism/sim"

// stream holds the progress of replication on a channel from a leader to a learner.
type stream struct {
	// proposed and committed are the last zxids in the leader's messages, synced is the value of committed at
	// NewLeader, and acked the last zxid that the learner has acknowledged.
	proposed, committed, synced, acked Zxid
}

// record updates s for a message of the leader.
func (s *stream) record(msg sim.Message) {
	switch msg := msg.(type) {
	case *Sync:
		s.proposed, s.committed = msg.At.Zxid, msg.At.Zxid
	case *Propose:
		s.proposed = msg.Txn.Zxid
	case *Commit:
		s.committed = msg.Zxid
	case *CommitAndActivate:
		s.committed = msg.Zxid
	case *Inform:
		s.proposed, s.committed = msg.Txn.Zxid, msg.Txn.Zxid
	case *InformAndActivate:
		s.proposed, s.committed = msg.Txn.Zxid, msg.Txn.Zxid
	case *NewLeader:
		s.synced = s.committed
	}
}

// uplink summarizes the channel between a learner and its leader.
type uplink struct {
	channel sim.ChanID
	// epoch is that of LeaderInfo. isNew is set if the learner had not accepted it before.
	epoch Epoch
	isNew bool
	stream
	upToDate bool
}

// checkLearner checks a step after which the peer follows or observes a leader.
func (m *monitor) checkLearner() {
	p, ev, u := m.p, m.step.Event, &m.uplink
	if u.channel != p.learn.channel {
		*u = uplink{channel: p.learn.channel}
	}
	if u.channel == 0 {
		return
	}
	if ev.Chan == u.channel {
		m.fromLeader(ev.Msg)
	}
	for i := range m.step.Effects {
		if f := &m.step.Effects[i]; f.Chan == u.channel {
			m.toLeader(f.Msg)
		}
	}
	switch last, committed := p.history.Last().Zxid, m.zxidAt(p.committed); {
	case u.upToDate && p.phase != Broadcast:
		m.fail(syncRule, "has received UpToDate, and stays in the %v phase", p.phase)
	case !u.upToDate && p.phase == Broadcast:
		m.fail(syncRule, "enters the broadcast phase before it has received UpToDate")
	case !u.upToDate:
	case last != u.proposed || committed != u.committed:
		m.fail(broadcastRule, "has logged %v and committed %v, its leader has sent %v and %v", last, committed,
			u.proposed, u.committed)
	case ev.Kind == sim.Synced && p.state == Following && u.acked < m.zxidAt(p.disk.durable):
		m.fail(broadcastRule, "does not acknowledge %v, which is durable", m.zxidAt(p.disk.durable))
	}
}

// fromLeader records a message from the leader, which the learner still follows afterwards.
func (m *monitor) fromLeader(msg sim.Message) {
	u := &m.uplink
	u.record(msg)
	switch msg := msg.(type) {
	case *LeaderInfo:
		if u.epoch, u.isNew = msg.Epoch, msg.Epoch > m.was.accepted; m.p.acceptedEpoch != msg.Epoch {
			m.fail(discoveryRule, "follows the leader of epoch %d, and has accepted %d", msg.Epoch, m.p.acceptedEpoch)
		}
	case *UpToDate:
		u.upToDate = true
	}
}

// toLeader checks that a message to the leader describes the learner correctly (ZAB 2011 §IV).
func (m *monitor) toLeader(msg sim.Message) {
	p, u, last := m.p, &m.uplink, m.p.history.Last().Zxid
	switch msg := msg.(type) {
	case *FollowerInfo:
		if want := (FollowerInfo{p.acceptedEpoch, p.ensemble.Version, p.state == Observing}); *msg != want {
			m.fail(discoveryRule, "registers with %+v, want %+v", *msg, want)
		}
	case *AckEpoch:
		if msg.Last != last || msg.Counts != u.isNew || msg.Counts && msg.CurrentEpoch != p.currentEpoch {
			m.fail(discoveryRule, "answers epoch %d with %q, want %q", u.epoch, msg,
				&AckEpoch{p.currentEpoch, last, u.isNew})
		}
		if m.ghost.shadow(m.step.Node).durable.accepted < u.epoch {
			m.fail(discoveryRule, "answers epoch %d before its disk has accepted it", u.epoch)
		}
	case *Ack:
		switch {
		case msg.Zxid.Counter() > 0:
			u.acked = msg.Zxid
		case u.upToDate:
		case last < u.synced || last > u.proposed:
			m.fail(syncRule, "accepts the leader's history up to %v with one up to %v", u.synced, last)
		default:
			u.acked = last
		}
	}
}
