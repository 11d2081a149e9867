package zab

import "schism/sim"

// This file is phase 2, synchronization (ZAB 2011 §IV). The leader makes each learner's history equal to its own, and
// proposes nothing new until a quorum has that history on its disks. This commits all of it, including proposals that
// the previous leader had not committed. The new leader cannot distinguish those from the committed ones, which a
// client may have seen succeed.
//
//	leader                                  learner
//	Sync, the missing transactions     -->  keeps them in memory
//	NewLeader(epoch)                   -->  writes the history, and then the current epoch   (NEWLEADER)
//	waits for a quorum                 <--  Ack(epoch:0)                                     (ACK-LD)
//	UpToDate                           -->  begins to serve                                  (COMMIT-LD)
//
// Raft has no such phase: its leader repairs each log while it already takes proposals.

// committedEnd returns the last transaction that a learner gets with a Commit: the end of the leader's initial history,
// or its last commit since.
//
// The initial history is truly committed only once a quorum has accepted it. Its Commit messages can leave earlier
// because a learner applies nothing before UpToDate. Until then, they only mark the transactions that it must write
// before it acknowledges.
func (p *Peer) committedEnd() Index { return max(p.lead.initial.Index, p.committed) }

// syncLearner sends a learner the difference between their histories. From then on, the learner also gets each new
// proposal (LearnerHandler.syncFollower, Leader.startForwarding).
//
//	Diff|Trunc|Snap   Propose Commit Propose Commit …   Propose …      NewLeader
//	                  up to committedEnd                outstanding
func (p *Peer) syncLearner(slot Slot, out *sim.Effects) {
	l, x := &p.lead, &p.lead.learners[slot]
	end := p.committedEnd()

	// Find the last transaction that both have. With Diff, the learner only lacks some. With Trunc, it also has
	// proposals that are not committed. With Snap, it is too far behind.
	choice := p.rules.ChooseSync(x.last, LogView{
		Base: p.history.base.Zxid, Txns: p.history.Txns(p.history.base.Index, end), Last: p.history.position(end).Zxid})
	m := &Sync{Mode: choice.Mode}
	if choice.Mode == Snap {
		m.At, m.Snapshot = p.snapshots.last.at, p.snapshots.last.file
	} else {
		i, ok := p.history.find(choice.Keep)
		if !ok {
			panic("zab: a synchronization from a transaction that is not here")
		}
		m.At = Position{choice.Keep, i}
	}
	out.Decide("its history ends at "+x.last.String(), m.Mode.String())
	out.Mark("sync-" + m.Kind())
	out.SendOn(x.channel, m)

	// Send everything after it. A follower also gets the outstanding proposals, or it would later find a gap before the
	// next one (the planted bug "a new follower gets no outstanding proposals").
	for i := m.At.Index + 1; i <= p.history.LastIndex(); i++ {
		t, _ := p.history.At(i)
		switch {
		case i <= end:
			out.SendOn(x.channel, &Propose{t})
			out.SendOn(x.channel, &Commit{t.Zxid})
		case !x.observer:
			out.SendOn(x.channel, &Propose{t})
		}
	}

	out.SendOn(x.channel, &NewLeader{l.epoch, p.lastSeen()})
	x.stage, x.synced, x.informed = syncing, end, p.rules.Informed(end, p.history.LastIndex())
	x.awaitedAck, x.awaitedSince = end, l.tick
}

// handleSync begins a synchronization. Unless Config.Rewinds is set, the learner changes its history only when
// NewLeader arrives, so a leader that dies halfway leaves no mixture of two histories behind (ZK-3642, ZK-5094;
// TestFollowerForgetsAnInterruptedSnapshot).
func (p *Peer) handleSync(m *Sync, out *sim.Effects) {
	n := &p.learn
	if n.stage != promised {
		p.lookForLeader("a synchronization out of turn", out)
		return
	}

	t, ok := p.history.At(m.At.Index)
	hasStart := m.Mode == Snap || ok && t.Zxid == m.At.Zxid
	cutsSnapshot := m.Mode != Snap && m.At.Index < max(p.snapshots.last.at.Index, p.snapshots.saving.at.Index)
	// The histories can be unrelated only after an operator's mistake; see standalone.go.
	if p.Rewinds && (!hasStart || cutsSnapshot) {
		p.forgetHistory(out)
		p.lookForLeader("the leader has another history", out)
		return
	}
	if !hasStart {
		panic("zab: a synchronization from a transaction that is not here")
	}

	n.stage, n.sync = syncing, m
}

// queueTxn keeps a transaction in memory that arrives during the synchronization. Like handlePropose it accepts no gap,
// since the acknowledgement of NewLeader would also confirm the missing transaction (ZK-4925).
func (p *Peer) queueTxn(t Txn, out *sim.Effects) {
	n := &p.learn
	last := n.sync.At.Zxid
	if len(n.queue) > 0 {
		last = n.queue[len(n.queue)-1].Zxid
	}
	if !t.Zxid.follows(last) {
		p.lookForLeader("a proposal that does not follow "+last.String(), out)
		return
	}
	n.queue = append(n.queue, t)
}

// commitQueued notes that everything queued up to z is committed.
func (p *Peer) commitQueued(z Zxid, out *sim.Effects) {
	n := &p.learn
	for n.committed < len(n.queue) && n.queue[n.committed].Zxid <= z {
		n.committed++
	}
	if n.committed == 0 || n.queue[n.committed-1].Zxid != z {
		p.lookForLeader("a commit of an unknown transaction", out)
	}
}

// handleNewLeader accepts the history that the leader has sent. It writes the snapshot, the transactions that came with
// a Commit, and the epoch, each durably before the next, and only then acknowledges. The leader commits on that
// acknowledgement, so a loss of power must not undo any of them (ZK-4643, ZK-3911). The outstanding proposals stay in
// the queue (ZK-4394).
//
// The paper stores the history and the epoch in one atomic step. Two files cannot be written in that way, so the order
// takes its place. A crash in between leaves the old epoch with a part or all of the leader's history. That is
// harmless: no commit relies on a copy that the server has dropped, and it has acknowledged nothing new. The reverse
// would be fatal; see learnerDuty.
func (p *Peer) handleNewLeader(m *NewLeader, out *sim.Effects) {
	n := &p.learn
	if n.stage != syncing || m.Epoch != n.epoch || n.ensemble != nil {
		p.lookForLeader("a NewLeader out of turn", out)
		return
	}

	n.ensemble = m.Ensemble
	if n.sync.Mode != Snap {
		// Without Config.Rewinds, a follower drops logged proposals only here, or when the leader's snapshot replaces
		// its whole log. No commit relies on the dropped copies. If the leader has such a proposal, it is outstanding,
		// and the leader sends it again. If the leader lacks it although a quorum has promised, it was never committed,
		// and this follower alone would apply it if it stayed (TestFollowerCutsOffWhatFailedWithItsLeader).
		p.cutHistory(n.sync.At.Index, out)
		p.acceptHistory(out)
		return
	}

	got, ok := openImage(n.sync.Snapshot)
	if !ok || got.at != n.sync.At {
		panic("zab: a snapshot arrived damaged")
	}
	p.snapshots.saving = image{} // the leader's takes its place
	out.Replace(SnapshotFile, got.file)
	p.afterSync(duty{what: DutySnapshot, epoch: n.epoch}, out)
}

// installSnapshot makes the history that of the leader's snapshot, which is durable.
func (p *Peer) installSnapshot(out *sim.Effects) {
	got, _ := openImage(p.learn.sync.Snapshot)
	s := &p.snapshots
	if got.at.Index < p.committed && !p.Rewinds {
		panic("zab: a snapshot takes back what is committed")
	}

	s.last, s.restore = got, true
	p.history.restart(got.at)
	p.proposed = nil // a pending reconfig comes again if the leader has it
	if e := got.ensemble(); p.replacesEdit(e) {
		p.enforce(e)
	} else {
		p.learnEnsemble(e)
	}

	p.disk.cut(0)
	p.committed, p.applying = got.at.Index, got.at.Index
	p.rewriteLog(out)
	p.disk.durable = got.at.Index
	out.Mark("snapshot-installed")
}

// historyEnd returns the last logged transaction, committed or not. Elections and promises must report that one. The
// leader may have committed a proposal by this server's acknowledgement without having told it. And a leader can cut
// off only the proposals of which it is told (ZK-2845).
func (p *Peer) historyEnd() Position {
	return p.rules.HistoryEnd(p.history.Last(), p.history.position(p.committed), p.snapshots.last.at)
}

// acceptHistory writes the queued transactions that came with a Commit to the log.
func (p *Peer) acceptHistory(out *sim.Effects) {
	n := &p.learn
	n.logged = p.rules.Accepts(len(n.queue), n.committed)
	for _, t := range n.queue[:n.logged] {
		p.logTxn(t, out)
	}
	p.afterSync(duty{what: DutyHistory, epoch: n.epoch}, out)
}

// establish begins phase 3, broadcast, once a quorum has accepted the leader's history (Leader.waitForNewLeaderAck,
// Leader.startZkServer).
//
// Each later leader needs the promise of a server of this quorum, and must not be behind it, so it has this history
// too. To serve earlier would show clients transactions that a later leader could still remove.
func (p *Peer) establish(out *sim.Effects) {
	l := &p.lead
	if p.phase != Synchronization || !l.synced.Has(p.self) || !p.quorum(l.synced) {
		return
	}

	p.phase = Broadcast
	p.committed = max(p.committed, l.initial.Index)
	p.election.current.PeerEpoch = l.epoch // for late joiners (QuorumPeer.updateElectionVote)
	out.StopTimer(initTimer)
	out.SetTimer(tickTimer, p.Tick/2, p.Tick/2)
	out.Mark("leader-elected")

	for i := range l.learners {
		if l.learners[i].stage == accepted {
			p.upToDate(Slot(i), out)
		}
	}
	p.activate(out)
}

// newLeaderAcked counts a learner that has accepted the history. It has only the transactions up to committedEnd on its
// disk, so the outstanding proposals do not count as acknowledged.
func (p *Peer) newLeaderAcked(slot Slot, out *sim.Effects) {
	l, x := &p.lead, &p.lead.learners[slot]
	x.stage = accepted
	if !x.observer {
		l.synced = l.synced.With(slot)
		l.acked[slot] = max(l.acked[slot], x.synced)
	}

	if p.phase == Broadcast {
		p.upToDate(slot, out)
		p.tryCommit(out)
		return
	}
	p.establish(out)
}

// upToDate lets a learner serve.
func (p *Peer) upToDate(slot Slot, out *sim.Effects) {
	x := &p.lead.learners[slot]
	x.stage = serving
	out.SendOn(x.channel, &UpToDate{})
	p.inform(slot, out)
}

// handleUpToDate lets a learner serve clients. A quorum has accepted the history, so all of it is committed.
func (p *Peer) handleUpToDate(out *sim.Effects) {
	n := &p.learn
	if n.stage != accepted {
		p.lookForLeader("an UpToDate out of turn", out)
		return
	}

	n.stage, p.phase = serving, Broadcast
	p.committed = p.history.LastIndex()
	p.election.current.PeerEpoch = n.epoch
	out.StopTimer(initTimer)
	out.SendOn(n.channel, &Ack{NewZxid(n.epoch, 0)})

	// The leader does not repeat the proposals that arrived meanwhile, and may need their acknowledgements to commit
	// (TestFollowerCommitsAfterNewLeaderWhatCameBefore).
	for _, t := range n.queue[n.logged:] {
		p.logTxn(t, out)
	}
	p.committed += Index(n.committed - n.logged)
	n.queue, n.sync = nil, nil
	p.afterSync(duty{what: DutyAck, epoch: n.epoch}, out)

	out.Mark("learner-serves")
	p.activate(out)
	p.takeRole(out)
}
