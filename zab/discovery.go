package zab

import "schism/sim"

// This file is phase 1, discovery (ZAB 2011 §IV). The elected server chooses a new epoch, and a quorum promises to
// follow no earlier one. A learner is any server that has a leader other than itself: a follower, or an observer
// without a vote.
//
//	learner                      leader
//	FollowerInfo(accepted)  -->  waits for a quorum, and takes an epoch later than all of theirs   (CEPOCH)
//	                        <--  LeaderInfo(epoch)                                                 (NEWEPOCH)
//	AckEpoch(current, last) -->  waits for a quorum of promises                                    (ACK-E)
//
// Each server has two epochs on its disk. The accepted epoch is the last one that it has promised, and the current
// epoch is the last one whose history it has taken over. The accepted epoch keeps two leaders from getting the same
// epoch, and the current epoch ranks the histories of the servers; see ownVote. Any two quorums share a server, so
// after this phase no earlier leader can get a quorum for a new proposal, and no other server can get this epoch.
//
// In the paper, the leader now fetches the best history of the quorum. Here, as in ZooKeeper, the election has chosen
// the server with that history, and the leader only checks that no follower is ahead.

// leading is the state of a leader (Leader).
type leading struct {
	// epoch is the lowest one that the leader can propose, until epochChosen makes it final. epochDurable is set once
	// the leader's own disk has accepted it.
	epoch                     Epoch
	epochChosen, epochDurable bool
	// These are the three quorums that a leader needs in turn. connected holds the voters that have reported their
	// accepted epochs, promised those that have promised the new epoch, and synced those that have taken over the
	// history (connectingFollowers, electingFollowers, newLeaderProposal's acks).
	connected, promised, synced Servers
	// discovered is set once a quorum has promised, which ends discovery (electionFinished).
	discovered bool
	// initialEpoch and initial are the leader's current epoch and the end of its history when it was elected
	// (leaderStateSummary).
	initialEpoch Epoch
	initial      Position
	// learners and acked are indexed by slot: up to where a server is known to have everything durable.
	learners []learner
	acked    []Index
	// counter is the number of the last transaction proposed.
	counter uint32
	// designated is who is to lead the ensemble that this leader has put in force last, 0 if nobody is designated.
	designated sim.NodeID
	// tick counts ticks, half says that a half of the next has passed.
	tick int
	half bool
}

// reset makes l fit for another reign.
func (l *leading) reset() {
	clear(l.learners)
	clear(l.acked)
	*l = leading{learners: l.learners, acked: l.acked}
}

// stage is how far a learner is on its way into an epoch.
type stage uint8

const (
	absent     stage = iota
	registered       // it has told what it accepted
	promised         // it has answered the epoch
	syncing          // it gets the history
	accepted         // it has accepted the history
	serving          // it serves
)

// learner is a leader's view of one learner (LearnerHandler).
type learner struct {
	channel  sim.ChanID
	observer bool
	stage    stage
	// last is where its history ended when it came.
	last Zxid
	// synced is the last transaction that the learner has on its disk once it accepts the history. informed is the last
	// one that an observer has been sent.
	synced, informed Index
	// deadline is the tick until which the learner counts as alive. awaitedAck is the transaction that it has had to
	// acknowledge since the tick awaitedSince (SyncLimitCheck).
	deadline     int
	awaitedAck   Index
	awaitedSince int
}

// learning is the state of a follower or an observer (Learner).
type learning struct {
	channel sim.ChanID
	tries   int
	stage   stage
	epoch   Epoch
	// sync says how the leader brings the history in line, queue holds the transactions that came since
	// (packetsNotLogged), and committed counts those at its beginning that came with a Commit.
	sync      *Sync
	queue     []Txn
	committed int
	// logged is how many of the queue have been written.
	logged   int
	ensemble *Ensemble
	// acked is the last transaction acknowledged.
	acked Index
}

// startLeading begins discovery on the server that believes it has won (Leader.lead). The others may have chosen
// another one, so it gives up unless it has a quorum within InitLimit.
func (p *Peer) startLeading(out *sim.Effects) {
	p.state, p.phase = Leading, Discovery

	l := &p.lead
	l.reset()
	l.initialEpoch, l.initial = p.currentEpoch, p.historyEnd()
	l.connected = l.connected.With(p.self)
	l.epoch = p.rules.NextEpoch(0, p.acceptedEpoch)
	out.SetTimer(initTimer, p.ticks(p.InitLimit), p.ticks(p.InitLimit))
	p.chooseEpoch(out)
}

// handleFollowerInfo registers a learner (LearnerHandler.run, Leader.getEpochToPropose).
func (p *Peer) handleFollowerInfo(slot Slot, c sim.ChanID, m *FollowerInfo, out *sim.Effects) {
	if p.state != Leading || m.Version > p.lastSeen().Version && !isForced(m.Version) {
		// A learner with a newer ensemble knows of a committed reconfig that this server lacks.
		out.Decide("no leader for this learner", "close the channel")
		out.Close(c)
		return
	}

	// A voter that has promised a later epoch will never follow this leader, and would stay outside for the whole
	// reign. A new election gives a later epoch, which all can accept (TestLeaderYieldsToALaterPromise).
	l := &p.lead
	if l.epochChosen && p.voters().Has(slot) && p.rules.Yields(l.epoch, m.AcceptedEpoch) {
		p.lookForLeader("a voter has promised a later epoch", out)
		return
	}

	if old := l.learners[slot].channel; old != 0 {
		p.dropLearner(slot, out)
	}
	l.learners[slot] = learner{channel: c, observer: m.Observer, stage: registered,
		deadline: l.tick + p.InitLimit + p.SyncLimit}
	// Its earlier acknowledgements no longer count, since the synchronization may cut those proposals off.
	l.acked[slot] = 0

	switch {
	case l.epochDurable:
		out.SendOn(c, &LeaderInfo{l.epoch})
	case !l.epochChosen && p.voters().Has(slot):
		// The epoch must exceed all that a quorum has accepted. Each earlier leader had a quorum too, so the new epoch
		// is later than theirs, and its zxids cannot repeat theirs (TestLeaderProposesALaterEpochThanItsFollowersHave).
		l.connected = l.connected.With(slot)
		l.epoch = p.rules.NextEpoch(l.epoch, m.AcceptedEpoch)
		p.chooseEpoch(out)
	}
}

// chooseEpoch makes the epoch final once a quorum has reported its accepted epochs. The leader promises it like any
// follower, and proposes it only once that is on its disk. Otherwise it could restart, and propose the same epoch again
// with another history.
func (p *Peer) chooseEpoch(out *sim.Effects) {
	l := &p.lead
	open := func(e *Ensemble) bool { return p.rules.EpochOpen(e, l.connected, p.self) }
	if l.epochChosen || !p.everyQuorum(open) {
		return
	}

	l.epochChosen = true
	p.acceptEpoch(l.epoch, out)
	p.afterSync(duty{what: DutyProposeEpoch, epoch: l.epoch}, out)
}

// leaderDuty takes a leader's next step, once its earlier writes are durable. The leader counts itself towards the
// quorums of promises and of histories only then, under the same conditions as a follower in learnerDuty.
func (p *Peer) leaderDuty(what Duty, out *sim.Effects) {
	l := &p.lead
	switch what {
	case DutyProposeEpoch:
		l.epochDurable = true
		for i := range l.learners {
			if x := &l.learners[i]; x.stage == registered {
				out.SendOn(x.channel, &LeaderInfo{l.epoch})
			}
		}
		l.promised = l.promised.With(p.self)
		p.finishDiscovery(out)
	case DutyHistory:
		p.writeEpoch(CurrentEpochFile, l.epoch, out)
		p.afterSync(duty{what: DutyCurrentEpoch, epoch: l.epoch}, out)
	case DutyCurrentEpoch:
		p.currentEpoch = l.epoch
		l.synced = l.synced.With(p.self)
		l.acked[p.self] = max(l.acked[p.self], l.initial.Index)
		p.establish(out)
	}
}

// handleAckEpoch counts a promise (Leader.waitForEpochAck).
func (p *Peer) handleAckEpoch(slot Slot, m *AckEpoch, out *sim.Effects) {
	l := &p.lead
	x := &l.learners[slot]
	if x.stage != registered || !l.epochDurable {
		p.dropLearner(slot, out)
		return
	}

	x.stage, x.last = promised, m.Last
	switch {
	case l.discovered:
		// A quorum has confirmed that the leader has all committed transactions. If this latecomer has more, those were
		// never committed, and the synchronization removes them (TestLeaderCutsBackWhoKnowsMoreAndComesLate).
		p.syncLearner(slot, out)
	case !m.Counts:
		// The learner had accepted this epoch before, perhaps from a rival that chose the same number. If its promise
		// counted twice, one epoch could have two leaders (the planted bug "a repeated promise counts").
	case p.rules.Ahead(m.CurrentEpoch, m.Last, l.initialEpoch, l.initial.Zxid):
		// The follower has a later current epoch, or the same and a later zxid; isBetter gives the reason for that
		// order. It may have committed transactions that this server lacks, so its promise must not count. A quorum
		// without such followers proves that the leader has them all (TestLeaderDoesNotLeadWhoKnowsMore).
		out.Decide("the follower knows more", "do not lead it")
		out.Mark("follower-ahead")
		p.dropLearner(slot, out)
	case p.voters().Has(slot):
		l.promised = l.promised.With(slot)
		p.finishDiscovery(out)
	}
}

// finishDiscovery begins phase 2, synchronization, once a quorum has promised the epoch. The leader's history is now
// that of the new epoch.
func (p *Peer) finishDiscovery(out *sim.Effects) {
	l := &p.lead
	open := func(e *Ensemble) bool { return p.rules.EpochOpen(e, l.promised, p.self) }
	if l.discovered || !p.everyQuorum(open) {
		return
	}

	l.discovered, p.phase = true, Synchronization
	p.afterSync(duty{what: DutyHistory, epoch: l.epoch}, out)
	for i := range l.learners {
		if l.learners[i].stage == promised {
			p.syncLearner(Slot(i), out)
		}
	}
}

// dropLearner closes the channel of a learner, which then looks for a leader again. It no longer counts towards a
// quorum that is still incomplete.
func (p *Peer) dropLearner(slot Slot, out *sim.Effects) {
	l := &p.lead
	out.Close(l.learners[slot].channel)
	l.learners[slot] = learner{}

	if !l.epochChosen {
		l.connected = l.connected.Without(slot)
	}
	if !l.discovered {
		l.promised = l.promised.Without(slot)
	}
	if p.phase != Broadcast {
		l.synced = l.synced.Without(slot)
	}
}

// fromLearner handles a message of a learner.
func (p *Peer) fromLearner(slot Slot, m sim.Message, out *sim.Effects) {
	x := &p.lead.learners[slot]
	if x.stage >= syncing {
		x.deadline = p.lead.tick + p.SyncLimit
	}

	switch m := m.(type) {
	case *AckEpoch:
		p.handleAckEpoch(slot, m, out)
	case *Ack:
		p.handleAck(slot, m, out)
	case *Ping:
		if m.Body != nil {
			p.inbox = append(p.inbox, Forwarded{p.Servers[slot], m.Body})
		}
	case *Forward:
		p.inbox = append(p.inbox, Forwarded{p.Servers[slot], m.Body})
	default:
		p.dropLearner(slot, out)
	}
}

// startLearning begins to follow or observe the server that was elected (Follower.followLeader).
func (p *Peer) startLearning(s ServerState, out *sim.Effects) {
	p.state, p.phase = s, Discovery
	p.learn = learning{}
	out.SetTimer(initTimer, p.ticks(p.InitLimit), p.ticks(p.InitLimit))
	p.dialLeader(out)
}

// dialLeader dials the leader (Learner.connectToLeader).
func (p *Peer) dialLeader(out *sim.Effects) {
	if p.learn.channel != 0 {
		return
	}
	out.Dial(p.leader, dialLeader)
	if p.PatientDials {
		out.SetTimer(silenceTimer, silentDial, silentDial)
	}
}

// silentDial is the time after which a dial counts as unanswered. The event that ends a dial does not give the reason,
// but a refusal comes after one round trip, and a timeout only after sim.DialTimeout.
const silentDial = sim.DialTimeout * 9 / 10

// endDial stops measuring a dial that has ended.
func (p *Peer) endDial(out *sim.Effects) {
	if p.PatientDials {
		out.StopTimer(silenceTimer)
	}
}

// dialFailed dials again after a pause, up to ConnectTries times. The leader may end its election a little later than
// this server.
func (p *Peer) dialFailed(out *sim.Effects) {
	p.endDial(out)
	p.learn.tries++
	if p.learn.tries >= p.ConnectTries {
		p.lookForLeader("the leader cannot be reached", out)
		return
	}
	out.SetTimer(connectTimer, p.ConnectWait, p.ConnectWait)
}

// leaderReached handles the channel to a leader (Learner.registerWithLeader).
func (p *Peer) leaderReached(from sim.NodeID, c sim.ChanID, out *sim.Effects) {
	if !p.isLearner() || from != p.leader || p.learn.channel != 0 {
		out.Close(c)
		return
	}

	p.learn.channel, p.learn.stage = c, registered
	p.endDial(out)
	out.SendOn(c, &FollowerInfo{p.acceptedEpoch, p.ensemble.Version, p.state == Observing})
	p.heardLeader(out)
}

// heardLeader restarts the wait for the leader's next message. When that wait ends, the learner looks for another
// leader.
func (p *Peer) heardLeader(out *sim.Effects) {
	limit := p.InitLimit
	if p.learn.stage >= accepted {
		limit = p.SyncLimit
	}
	out.SetTimer(readTimer, p.ticks(limit), p.ticks(limit))
}

// handleLeaderInfo promises the epoch that the leader proposes (Learner.registerWithLeader).
func (p *Peer) handleLeaderInfo(m *LeaderInfo, out *sim.Effects) {
	follows, counts := p.rules.Promises(p.acceptedEpoch, m.Epoch)
	switch {
	case p.learn.stage != registered || p.learn.epoch != 0:
		p.lookForLeader("an epoch out of turn", out)
		return
	case !follows:
		// This server has promised a later epoch, whose leader relies on it to acknowledge no earlier one. To follow
		// would let the earlier leader commit transactions that the later one lacks
		// (TestFollowerFollowsNoEarlierEpoch).
		if p.Rewinds {
			p.election.refused = Vote{Leader: p.leader, PeerEpoch: m.Epoch}
		}
		p.lookForLeader("the leader's epoch is old", out)
		return
	}

	// A server may follow an epoch that it has already accepted, as it must after a restart. But it promises each epoch
	// only once (TestFollowerPromisesAnEpochOnce).
	p.learn.epoch, p.phase = m.Epoch, Synchronization
	if !counts {
		out.Decide("promised before", "do not count")
		if p.disk.epochDirty || p.disk.epochSyncing {
			// The earlier promise may not be durable yet. A loss of power could then leave transactions of an epoch
			// that the disk has never accepted.
			p.afterSync(duty{what: DutyPromiseAgain, epoch: m.Epoch}, out)
			return
		}
		p.promiseAgain(out)
		return
	}

	// The promise leaves only once it is durable, so that a restart cannot take it back.
	p.acceptEpoch(m.Epoch, out)
	p.afterSync(duty{what: DutyPromise, epoch: m.Epoch}, out)
}

// promiseAgain answers a leader whose epoch this server has accepted before.
func (p *Peer) promiseAgain(out *sim.Effects) {
	p.learn.stage = promised
	out.SendOn(p.learn.channel, &AckEpoch{Last: p.historyEnd().Zxid})
}

// fromLeader handles a message of the leader.
func (p *Peer) fromLeader(m sim.Message, out *sim.Effects) {
	p.heardLeader(out)
	switch m := m.(type) {
	case *LeaderInfo:
		p.handleLeaderInfo(m, out)
	case *Sync:
		p.handleSync(m, out)
	case *Propose:
		p.handlePropose(m.Txn, out)
	case *Commit:
		p.handleCommit(m.Zxid, 0, out)
	case *CommitAndActivate:
		p.handleCommit(m.Zxid, m.Designated, out)
	case *Inform:
		p.handleInform(m.Txn, 0, out)
	case *InformAndActivate:
		p.handleInform(m.Txn, m.Designated, out)
	case *NewLeader:
		p.handleNewLeader(m, out)
	case *UpToDate:
		p.handleUpToDate(out)
	case *Ping:
		p.answerPing(out)
	case *Forward:
		p.inbox = append(p.inbox, Forwarded{p.leader, m.Body})
	default:
		p.lookForLeader("the leader makes no sense", out)
	}
}

// learnerDuty takes a learner's next step, once its earlier writes are durable. The cases are in the order of the
// protocol.
func (p *Peer) learnerDuty(what Duty, out *sim.Effects) {
	n := &p.learn
	switch what {
	case DutyPromise:
		n.stage = promised
		out.SendOn(n.channel, &AckEpoch{p.currentEpoch, p.historyEnd().Zxid, true})
	case DutyPromiseAgain:
		p.promiseAgain(out)
	case DutySnapshot:
		p.installSnapshot(out)
		p.acceptHistory(out)
	case DutyHistory:
		// The current epoch is written after the history. In the other order, a crash could leave a server with the new
		// epoch and an old history. It would win the next election by its epoch, and remove committed transactions from
		// the others (ZK-4643).
		p.writeEpoch(CurrentEpochFile, n.epoch, out)
		p.afterSync(duty{what: DutyCurrentEpoch, epoch: n.epoch}, out)
	case DutyCurrentEpoch:
		// The zxid with the counter 0 acknowledges NewLeader, and with it the whole history.
		p.currentEpoch, n.stage = n.epoch, accepted
		n.acked = p.history.LastIndex()
		out.SendOn(n.channel, &Ack{NewZxid(n.epoch, 0)})
		p.heardLeader(out)
	}
}
