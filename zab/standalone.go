package zab

import "schism/sim"

// This file has two things that ZooKeeper does after an operator's mistake, and that are no part of ZAB. See
// Config.Standalone and Config.Rewinds.

// isStandalone reports whether an edited list has left this server alone, so that it runs without the protocol.
func (p *Peer) isStandalone() bool {
	e := p.ensemble
	return p.Standalone && isForced(e.Version) && e.Voters|e.Observers == Servers(0).With(p.self)
}

// serveAlone commits the whole history, and continues it with the next zxid (ZooKeeperServerMain). The epochs stay as
// they are, so any server that has had an election since will beat this one, however many writes it lacks.
func (p *Peer) serveAlone(out *sim.Effects) {
	out.Decide("its list has no other server", "run standalone")
	p.state = Leading
	p.phase = Broadcast
	p.leader = p.ID()

	last := p.history.Last()
	p.lead.reset()
	p.lead.epoch = last.Zxid.Epoch()
	p.lead.counter = last.Zxid.Counter()
	p.committed = last.Index
	p.proposed = nil
	out.Mark("leader-elected")
}

// rewind makes the application begin again with the last snapshot, or with its first state (ZKDatabase.truncateLog).
func (p *Peer) rewind() {
	p.committed = p.snapshots.last.at.Index
	p.applying = p.committed
	p.snapshots.restore = true
}

// forgetHistory drops a history that cannot be cut back to the leader's, together with its snapshot. ZooKeeper's leader
// would replace it by a snapshot. Without a history, this server gets all of the leader's at its next try.
func (p *Peer) forgetHistory(out *sim.Effects) {
	p.disk.write(recordCut, p.history.base, nil, out)
	p.history.restart(Position{})
	p.proposed = nil
	p.disk.cut(0)
	p.rewriteLog(out)

	if p.snapshots.last.file != nil || p.Saving() {
		out.Remove(SnapshotFile)
	}
	p.snapshots = snapshots{}
	p.rewind()
}
