package zab

import "schism/sim"

// This file is phase 3, broadcast (ZAB 2011 §IV). It resembles a two-phase commit without aborts, and a quorum is
// enough:
//
//	leader                             follower
//	Propose(zxid, data)           -->  appends it to its log
//	waits for a quorum            <--  Ack(zxid), once that is durable
//	Commit(zxid)                  -->  applies it
//
// A zxid is the leader's epoch and a counter. The channels keep their order, so a follower gets the proposals without
// gaps, and the leader never has to search for the place where their logs match, as it does in Raft. A follower cannot
// refuse just one proposal: if anything is wrong, it leaves the leader, and synchronizes again.

// Propose proposes a transaction with the given data, which the peer keeps, and returns its zxid. It may never be
// committed if this server loses the leadership. Propose returns false if the server does not lead, has too many
// outstanding proposals, or has used all counters of its epoch.
//
// A new leader's machine must first apply the whole inherited history, which the paper calls primary integrity. In
// ZooKeeper, a transaction is a change that the leader has computed from its state, such as "set the version to 4". If
// that state lacked an inherited transaction, the change would be wrong on every server.
func (p *Peer) Propose(data []byte, out *sim.Effects) (Zxid, bool) {
	return p.proposeTxn(data, nil, out)
}

// proposeTxn proposes a transaction, which is a reconfig if it has an ensemble.
func (p *Peer) proposeTxn(data []byte, e *Ensemble, out *sim.Effects) (Zxid, bool) {
	l := &p.lead
	if p.state != Leading || p.phase != Broadcast ||
		p.history.LastIndex() >= p.committed+Index(p.MaxOutstanding) {
		return 0, false
	}
	if l.counter == maxCounter {
		// The counter would wrap to 0, and zxids would repeat. In ZooKeeper, it overflowed into the epoch (ZK-1277).
		p.lookForLeader("the epoch has no numbers left", out)
		return 0, false
	}

	l.counter++
	t := Txn{NewZxid(l.epoch, l.counter), data, e}
	if e != nil {
		e.Version = t.Zxid
	}
	p.logTxn(t, out)

	// Followers that are still synchronizing get it too, since their difference ended before it. Observers get only
	// committed transactions.
	m := p.mail.proposals.Take()
	m.Txn = t
	for i := range l.learners {
		if x := &l.learners[i]; x.stage >= syncing && !x.observer {
			out.SendOn(x.channel, m)
		}
	}

	p.afterSync(duty{what: DutyAck, epoch: l.epoch}, out)
	p.disk.flush(out)
	return t.Zxid, true
}

// acknowledge confirms the durable transactions: a follower to its leader, and a leader to itself
// (SendAckRequestProcessor, AckRequestProcessor). If it confirmed one that is only in memory, a loss of power could
// leave a committed transaction on less than a quorum.
func (p *Peer) acknowledge(out *sim.Effects) {
	upTo := p.disk.durable
	if !p.rules.Waits(DutyAck) {
		upTo = p.disk.logged
	}

	switch n := &p.learn; {
	case p.state == Leading && p.phase == Broadcast && upTo > p.lead.acked[p.self]:
		p.lead.acked[p.self] = upTo
		p.tryCommit(out)
	case p.state == Following && n.stage == serving && upTo > n.acked:
		n.acked = upTo
		m := p.mail.acks.Take()
		m.Zxid = p.history.position(upTo).Zxid
		out.SendOn(n.channel, m)
	}
}

// handleAck records that a follower has all transactions up to a zxid on its disk. One acknowledgement covers all
// earlier ones, since the log has no gaps.
func (p *Peer) handleAck(slot Slot, m *Ack, out *sim.Effects) {
	l, x := &p.lead, &p.lead.learners[slot]
	// The counter 0 names no transaction. It acknowledges NewLeader, or later UpToDate.
	if m.Zxid.Counter() == 0 {
		switch {
		case m.Zxid.Epoch() != l.epoch || x.stage < syncing:
			p.dropLearner(slot, out)
		case x.stage == syncing:
			p.newLeaderAcked(slot, out)
		}
		return
	}

	i, ok := p.history.find(m.Zxid)
	if base := p.history.base; m.Zxid < base.Zxid && m.Zxid.Epoch() == base.Zxid.Epoch() {
		// A slow follower may acknowledge a transaction that is already compacted. Its index follows from its counter.
		i, ok = base.Index-Index(base.Zxid-m.Zxid), true
	}
	if !ok || x.stage < accepted {
		p.dropLearner(slot, out)
		return
	}

	if i > l.acked[slot] {
		l.acked[slot] = i // also for a server without a vote, since a reconfig may give it one
		p.tryCommit(out)
	}
}

// tryCommit commits the transactions that a quorum has on its disks, in order and without gaps (Leader.tryToCommit).
// Each later leader needs the promise of a server of that quorum, and must not be behind it, so it has them too. Unlike
// Raft, ZAB needs no rule for the transactions of earlier epochs: the synchronization has committed them.
//
// Once a reconfig is committed, the proposals after it need only a quorum of the new ensemble. The removed servers may
// be gone by then (TestOutstandingTransactionsNeedTheNewQuorumOnly). That is safe, since a later leader that starts
// from the old ensemble finds the reconfig in its quorum, and then needs a quorum of the new ensemble too. ZooKeeper
// keeps asking for both (SyncedLearnerTracker).
func (p *Peer) tryCommit(out *sim.Effects) {
	if p.phase != Broadcast || !p.rules.Remains(p.ensemble, p.self) {
		return
	}

	// While a reconfig is pending, the next leader may count by either ensemble, so both must have the transaction (the
	// planted bug "a reconfig needs no quorum of the new ensemble").
	l := &p.lead
	a, b := p.rules.InForce(p.ensemble, p.proposed)
	i := p.rules.Committed(a, l.acked)
	if b != nil {
		i = min(i, p.rules.Committed(b, l.acked))
	}
	if p.proposed != nil && i > p.committed {
		if at, ok := p.history.find(p.proposed.Version); ok {
			i = min(i, at) // the rest may be up to another leader, if the reconfig removes this one
		}
	}
	if i <= p.committed {
		return
	}

	p.committed = i
	m := p.commitMessage()
	for s := range l.learners {
		switch x := &l.learners[s]; {
		case x.stage < syncing:
		case x.observer:
			p.inform(Slot(s), out)
		default:
			out.SendOn(x.channel, m)
		}
	}

	if p.activate(out) {
		p.tryCommit(out) // what waited for the old ensemble only
	}
}

// commitMessage returns the message that tells the followers the present commit.
func (p *Peer) commitMessage() sim.Message {
	z := p.history.position(p.committed).Zxid
	if p.proposed != nil && p.proposed.Version == z {
		p.designate(p.committed)
		return &CommitAndActivate{z, p.lead.designated}
	}
	m := p.mail.commits.Take()
	m.Zxid = z
	return m
}

// inform sends an observer the committed transactions that it lacks.
func (p *Peer) inform(slot Slot, out *sim.Effects) {
	x := &p.lead.learners[slot]
	for ; x.observer && x.informed < p.committed; x.informed++ {
		t, _ := p.history.At(x.informed + 1)
		if p.proposed != nil && p.proposed.Version == t.Zxid {
			out.SendOn(x.channel, &InformAndActivate{t, p.lead.designated})
			continue
		}
		out.SendOn(x.channel, &Inform{t})
	}
}

// handlePropose logs a proposal, or queues it during the synchronization.
func (p *Peer) handlePropose(t Txn, out *sim.Effects) {
	n := &p.learn
	switch {
	case n.stage < syncing:
		p.lookForLeader("a proposal out of turn", out)
	case n.stage < serving:
		p.queueTxn(t, out)
	case !t.Zxid.follows(p.history.Last().Zxid):
		// To acknowledge this proposal would also confirm the missing one.
		p.lookForLeader("a proposal is missing", out)
	default:
		p.logTxn(t, out)
		p.afterSync(duty{what: DutyAck, epoch: n.epoch}, out)
	}
}

// handleCommit commits all transactions up to z. The channel keeps its order, so their proposals have arrived. If not,
// the history is damaged, and the server stops (Follower.processPacket, exit code UNMATCHED_TXN_COMMIT).
func (p *Peer) handleCommit(z Zxid, designated sim.NodeID, out *sim.Effects) {
	n := &p.learn
	switch {
	case n.stage < syncing:
		p.lookForLeader("a commit out of turn", out)
	case n.stage < serving:
		p.commitQueued(z, out)
	default:
		i, ok := p.history.find(z)
		if !ok || i < p.committed {
			out.Exit("a commit of " + z.String() + ", which was not proposed")
			return
		}
		p.committed = i
		if p.activate(out) {
			p.activated(designated, out)
		}
	}
}

// handleInform takes a committed transaction (Observer.processPacket).
func (p *Peer) handleInform(t Txn, designated sim.NodeID, out *sim.Effects) {
	n := &p.learn
	switch {
	case n.stage < syncing:
		p.lookForLeader("a transaction out of turn", out)
	case n.stage < serving:
		p.queueTxn(t, out)
		if n.stage >= syncing {
			n.committed = len(n.queue)
		}
	case !t.Zxid.follows(p.history.Last().Zxid):
		p.lookForLeader("a transaction is missing", out)
	default:
		p.logTxn(t, out)
		p.committed = p.history.LastIndex()
		if p.activate(out) {
			p.activated(designated, out)
		}
	}
}

// halfTick is the leader's clock (Leader.lead). It pings the learners twice in a tick, and checks its quorum once.
func (p *Peer) halfTick(out *sim.Effects) {
	l := &p.lead
	if !p.rules.Remains(p.ensemble, p.self) {
		p.retire(out)
		return
	}

	out.SetTimer(tickTimer, p.Tick/2, p.Tick/2)
	for i := range l.learners {
		if l.learners[i].stage == serving {
			out.SendOn(l.learners[i].channel, bare)
		}
	}
	if l.half = !l.half; l.half {
		return
	}

	l.tick++
	alive := Servers(0).With(p.self)
	for i := range l.learners {
		x := &l.learners[i]
		if x.stage == absent {
			continue
		}
		p.checkSyncLimit(Slot(i), out)
		if x.stage >= accepted && x.deadline >= l.tick {
			alive = alive.With(Slot(i))
		}
	}

	// A leader without a quorum cannot commit, but its side of a partition would keep answering reads with old data. So
	// it steps down, and its followers stop serving with it. Only voters count here (the planted bug "observers keep a
	// leader in office").
	if !p.everyQuorum(func(e *Ensemble) bool { return p.rules.MayLead(e, alive) }) {
		out.Mark("quorum-lost")
		p.lookForLeader("a quorum is not heard any more", out)
	}
}

// checkSyncLimit drops a learner that has been silent for too long (LearnerHandler.SyncLimitCheck). It also drops a
// follower that answers pings but acknowledges nothing, as with a hung disk. Such followers would otherwise keep a
// leader in office that cannot commit (TestLeaderCutsOffWhoAcknowledgesNothing).
func (p *Peer) checkSyncLimit(slot Slot, out *sim.Effects) {
	l, x := &p.lead, &p.lead.learners[slot]
	if x.observer || l.acked[slot] >= x.awaitedAck {
		x.awaitedAck, x.awaitedSince = p.history.LastIndex(), l.tick
	}
	if x.deadline < l.tick || x.stage == serving && l.tick-x.awaitedSince > p.SyncLimit {
		out.Decide("a learner does not keep up", "drop it")
		p.dropLearner(slot, out)
	}
}
