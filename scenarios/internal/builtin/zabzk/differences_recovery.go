package zabzk

import (
	"slices"

	"schism/scenarios/internal/builtin/difference"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// This file finds the places where our ZAB departs from ZooKeeper on purpose, and where that has decided something.

const (
	noticeYielded = "a leader has stepped down for a voter with a later epoch; real ZooKeeper leaves that voter " +
		"outside, and it can win the next election without the latest writes" + seeDefaults
	noticeStandalone = "a server with a list of one has taken a new epoch; by default, real ZooKeeper runs " +
		"standalone and takes none, so it can lose a later election and its writes" + seeDefaults
	noticeFirstAlone = "a server that began with a list of one has met an ensemble; by default, real ZooKeeper runs " +
		"standalone with such a list and takes no epoch, so it loses to any server that has one"
	noticeEmptyTie = "an election between equal histories has gone to the higher server; real ZooKeeper prefers one " +
		"that got a snapshot before the first write of the epoch"
	noticeLoneVoter = "a list has one voter and observers; real ZooKeeper refuses it unless standaloneEnabled=false"
	noticeWiped     = "a server has started with an empty disk, which our checks take for a broken promise; real " +
		"ZooKeeper rejoins, and keeps the list of its last reconfig" + seeDefaults
	noticeBrokenSync = "a server has crashed while it took over a leader's history; real ZooKeeper has known bugs " +
		"there that can lose writes (ZOOKEEPER-4643, ZOOKEEPER-3911), which the model lacks"
	noticePendingElection = "the servers have elected while a reconfig was pending; real ZooKeeper ignores more " +
		"votes then, and can remain without a leader"
	noticeNewQuorumOnly = "a leader has committed what it proposed during a reconfig without a quorum of the old " +
		"members; real ZooKeeper waits for both quorums"
	noticeWeightless = "a leader that has lost its vote has handed over to a voter with weight; real " +
		"ZooKeeper may choose one without, and then needs an election"
	noticeFormerFollower = "a reconfig has been refused since a follower is about to become an observer; real " +
		"ZooKeeper still counts that follower"
)

// seeDefaults ends the notices about differences that only other scenarios have.
const seeDefaults = "; see zookeeper/defaults"

// past holds the facts about a server that outlast its steps and its restarts.
type past struct {
	// hasEpoch is set once it has accepted an epoch. loneEpoch is the last one that it has taken with a list of one.
	hasEpoch  bool
	loneEpoch zab.Epoch
	// snapshotEpoch is the last epoch whose established leader would have sent it a snapshot. In ZooKeeper, that has at
	// least the zxid 0 of the epoch.
	snapshotEpoch zab.Epoch
	// isSyncing is set while it writes a leader's history.
	isSyncing bool
	// old is the ensemble of a leader before its last reconfig, and proposed the end of its history at that commit.
	old      *zab.Ensemble
	proposed zab.Index
	// state, ensemble and committed are those after its last step.
	state     zab.ServerState
	ensemble  *zab.Ensemble
	committed zab.Index
}

// observeCrash finds a crash in the middle of a synchronization.
func (d *differences) observeCrash(s *sim.StepInfo) {
	own := &d.pasts[s.Node.Number()-1]
	if own.isSyncing {
		d.notice(noticeBrokenSync)
	}
	own.isSyncing = false
}

// observeRecovery examines a step of a server.
func (d *differences) observeRecovery(v sim.View, s *sim.StepInfo, p *zab.Peer) {
	own := &d.pasts[s.Node.Number()-1]
	if s.Event.Kind == sim.Start && p.AcceptedEpoch() == 0 {
		if own.hasEpoch && !s.Event.Joins && !d.k.Setup.hasZooKeeperDefaults {
			d.notice(noticeWiped)
		}
		*own = past{}
	}
	own.hasEpoch = p.AcceptedEpoch() > 0

	switch m := s.Event.Msg.(type) {
	case *zab.FollowerInfo:
		if own.state == zab.Leading && p.State() == zab.Looking {
			d.notice(noticeYielded)
		}
	case *zab.Sync:
		leader := zabServerOf(v.Machine(s.Event.From))
		isWhole := m.Mode != zab.Diff || p.History().LastIndex() == 0
		if isWhole && leader != nil && leader.Zab().Serving() {
			own.snapshotEpoch = leader.Zab().CurrentEpoch()
		}
	case *zab.NewLeader:
		own.isSyncing = true
	case *zab.Notification:
		if p.State() == zab.Looking && m.Next != nil && m.Next.Version > p.Ensemble().Version {
			d.notice(noticePendingElection)
		}
	}
	exits := slices.ContainsFunc(s.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectExit })
	own.isSyncing = own.isSyncing && p.Phase() == zab.Synchronization && !exits

	d.observeLoneServer(v, p, own)
	if p.State() == zab.Leading && own.state == zab.Looking {
		d.observeTie(v, p, own)
	}
	if p.State() == zab.Leading {
		d.observeReconfig(v, s, p, own)
	}
	own.state = p.State()
	own.ensemble = p.Ensemble()
	own.committed = p.CommittedIndex()
}

// observeLoneServer finds the epochs that a standalone ZooKeeper would not have taken.
func (d *differences) observeLoneServer(v sim.View, p *zab.Peer, own *past) {
	e := p.Ensemble()
	hasEnsemble := func(n sim.NodeID) bool {
		other := zabServerOf(v.Machine(n))
		return n != p.ID() && other != nil && other.Zab().CurrentEpoch() > 0 && other.Zab().Ensemble().Voters.Len() > 1
	}

	switch {
	case !d.k.isStandalone:
	case e.Voters.Len() > 1:
		isStillLone := own.loneEpoch != 0 && own.loneEpoch == p.CurrentEpoch() && p.State() == zab.Looking
		if isStillLone && slices.ContainsFunc(v.Servers(), hasEnsemble) {
			d.notice(noticeFirstAlone)
		}
	case p.State() != zab.Leading:
	case e.Observers != 0:
		d.notice(noticeLoneVoter)
	case e.Version == 0:
		own.loneEpoch = p.CurrentEpoch()
	case !d.k.Setup.hasZooKeeperDefaults:
		d.notice(noticeStandalone)
	}
}

// observeTie examines a server that has just won an election.
func (d *differences) observeTie(v sim.View, p *zab.Peer, own *past) {
	last := p.History().Last().Zxid
	if own.snapshotEpoch == p.CurrentEpoch() || last.Epoch() == p.CurrentEpoch() {
		return
	}
	for slot, n := range v.Servers() {
		other := zabServerOf(v.Machine(n))
		isVoter := other != nil && p.Ensemble().Voters.Has(zab.Slot(slot)) && difference.Reaches(v, n, p.ID())
		if isVoter && d.pasts[slot].snapshotEpoch == p.CurrentEpoch() && other.Zab().History().Last().Zxid == last {
			d.notice(noticeEmptyTie)
		}
	}
}

// observeReconfig finds the decisions of a leader around a reconfig that ZooKeeper's would make differently.
func (d *differences) observeReconfig(v sim.View, s *sim.StepInfo, p *zab.Peer, own *past) {
	var followers, demoted, holders zab.Servers
	for slot, n := range v.Servers() {
		other := zabServerOf(v.Machine(n))
		if other == nil || other.Zab().Leader() != p.ID() {
			continue
		}
		if other.Zab().History().LastIndex() >= min(p.CommittedIndex(), own.proposed) {
			holders = holders.With(zab.Slot(slot))
		}
		if other.Zab().State() != zab.Observing {
			followers = followers.With(zab.Slot(slot))
			demoted |= p.Ensemble().Observers & zab.Servers(0).With(zab.Slot(slot))
		}
	}

	for _, f := range s.Effects {
		reply, isReply := f.Msg.(*zkapi.Reply)
		switch {
		case f.Kind == sim.EffectMark && f.Name == "reconfig-activated" && p.Serving():
			own.old = own.ensemble
			own.proposed = p.History().LastIndex()
			if p.Ensemble().Weight(slotOf(p.ID())) == 0 && hasWeightless(p.Ensemble()) {
				d.notice(noticeWeightless)
			}
		case isReply && reply.Out.Code == zkapi.NewConfigNoQuorum && demoted != 0:
			if wouldHaveQuorum(v, p, followers) {
				d.notice(noticeFormerFollower)
			}
		}
	}

	commitsOlder := own.committed < own.proposed && p.CommittedIndex() > own.committed
	if own.old != nil && own.old != own.ensemble && commitsOlder && !own.old.Quorum(holders) {
		d.notice(noticeNewQuorumOnly)
	}
	if !p.Serving() {
		own.old = nil
	}
}

// wouldHaveQuorum reports whether the followers are a majority of the voters that an open reconfig asks for.
func wouldHaveQuorum(v sim.View, p *zab.Peer, followers zab.Servers) bool {
	return slices.ContainsFunc(v.History(), func(op sim.Op) bool {
		in, _ := op.Input.(*zkapi.Op)
		if in == nil || in.Change == nil || op.Return != sim.Never {
			return false
		}

		next := zab.Ensemble{Voters: p.Ensemble().Voters}
		if in.Change.Members != nil {
			next.Voters = 0
		}
		for _, m := range slices.Concat(in.Change.Members, in.Change.Joining) {
			next.Voters = next.Voters.Without(slotOf(m.Server))
			if !m.Observer {
				next.Voters = next.Voters.With(slotOf(m.Server))
			}
		}
		for _, n := range in.Change.Leaving {
			next.Voters = next.Voters.Without(slotOf(n))
		}
		return next.Quorum(followers)
	})
}

func slotOf(n sim.NodeID) zab.Slot { return zab.Slot(n.Number() - 1) }

func hasWeightless(e *zab.Ensemble) bool {
	for slot := range zab.Slot(zab.MaxServers) {
		if e.Voters.Has(slot) && e.Weight(slot) == 0 {
			return true
		}
	}
	return false
}
