package raftkv

import (
	"slices"
	"time"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/quorum"
	"schism/scenarios/internal/builtin/difference"
	"schism/sim"
)

// This file finds the differences from etcd that concern the membership.

const (
	noticeRiskyChange = "a leader has proposed a membership change that real etcd refuses by default: the voters " +
		"that have been connected for 5 s must remain a quorum, and a new learner counts as a voter"
	noticeSecondLearner = "a leader has proposed a second learner; by default, real etcd allows only one" + useDefaults
	noticeEarlyChange   = "the new members have decided on a membership change, and the old ones would have decided " +
		"otherwise; real etcd asks the old ones, as the setting config-at-apply=true and the scenario etcd/defaults do"
	noticeRemovedAnswers = "a removed member has answered a call; real etcd exits as soon as it learns of its removal"
)

// noticeOlderEtcd is no difference from the release that the model follows, but many clusters run an older one.
const noticeOlderEtcd = "a leader has proposed to add a member although a voter has not been connected for the last " +
	"5 s; etcd 3.7, 3.6.11 and 3.5.30 allow that, but earlier releases refuse it with ErrUnhealthy"

// etcdHealthInterval is the time for which a peer must have been connected before etcd counts it as healthy.
const etcdHealthInterval = 5 * time.Second

// member holds the facts about a server that outlast its restarts, and that only the notices need.
type member struct {
	// addedAt is the time at which a leader has proposed to add it, or 0.
	addedAt sim.Time
	// hasData is set once it has applied an entry as a member under its latest ID.
	hasData bool
	// hasOldData is set if it has been added again, and has not started with an empty disk since its removal.
	hasOldData bool
	// hasExited is set from the moment at which etcd would have learned of its removal until it is added again.
	hasExited bool
	// isForcedOut is set if a forced list has left it out, in a scenario whose old members keep running.
	isForcedOut bool
}

// noticeOnAnswer returns the notice on an answer of a member that would have exited.
func (m *member) noticeOnAnswer() string {
	if m.isForcedOut {
		return noticeOldMember
	}
	return noticeRemovedAnswers
}

// observeMember follows the membership of a server, and examines the changes that it proposes.
func (d *differences) observeMember(v sim.View, s *sim.StepInfo, node *raft.Node) {
	self := slotOf(s.Node)
	m := &d.members[self]
	if s.Event.Kind == sim.Start && node.LastIndex() == 0 {
		if m.hasData {
			d.examineEmptyStart(v, s)
		}
		*m = member{addedAt: m.addedAt}
	}

	if !d.k.Setup.hasEtcdDefaults { // there, the servers follow the identities themselves, and removed ones exit
		d.observeRemovals(v, s, node)
	}
	m.hasData = m.hasData || d.identities.applied[self] >= max(1, d.identities.renewedAt[self])

	isProposal := func(f sim.Effect) bool { return f.Kind == sim.EffectMark && f.Name == "config-proposed" }
	if r, ok := s.Event.Msg.(*kvapi.Request); ok && slices.ContainsFunc(s.Effects, isProposal) {
		d.examineChange(v, node, &r.Op)
	}
}

// observeRemovals follows the identities, and finds the members that etcd would have stopped.
func (d *differences) observeRemovals(v sim.View, s *sim.StepInfo, node *raft.Node) {
	all, self := d.identities, slotOf(s.Node)
	var forcedOut quorum.Members
	if s.Event.Kind == sim.Start {
		isForced := hasForcedList(s.Event.Disk) && node.LastIndex() > 0 // see noticeForcedEmpty
		if members, _ := node.Membership(); isForced {
			forcedOut = all.used &^ all.removed() &^ members.All()
		}
		all.followStart(node, s.Event.Joins, isForced)
	}
	all.followStep(node, s.Event)

	if _, isAppend := s.Event.Msg.(*raft.AppendEntries); isAppend && d.members[self].hasOldData {
		d.notice(noticeOldData)
	}

	// etcd's members keep dialing each other, and a peer answers a removed one with the news of its removal.
	for _, id := range v.Servers() {
		slot := slotOf(id)
		m := &d.members[slot]
		m.isForcedOut = m.isForcedOut || forcedOut.Has(slot)
		isTold := all.by[self].Has(slot) && difference.Reaches(v, s.Node, id)
		m.hasExited = all.renewedAt[slot] == unlisted && (m.hasExited || isTold)
	}
}

// isKnownToAPeer reports whether a server reaches another that lists it as a member.
func (d *differences) isKnownToAPeer(v sim.View, id sim.NodeID) bool {
	return slices.ContainsFunc(v.Servers(), func(peer sim.NodeID) bool {
		isListed := d.identities.listed[slotOf(peer)].Has(slotOf(id))
		return peer != id && isListed && difference.Reaches(v, id, peer)
	})
}

// examineChange handles the change op, which a leader has just proposed.
func (d *differences) examineChange(v sim.View, leader *raft.Node, op *kvapi.Op) {
	before, _ := leader.AppliedMembership()
	after, _ := leader.LastMembership()
	reached := reachedBy(v, leader)
	healthy := d.healthyVoters(v, leader)
	isRefused := etcdRefuses(v, leader, op, healthy)
	if op.Kind == kvapi.MemberAdd && !isRefused && healthy < before.Voters.Incoming.Len() {
		d.k.run.Notice(noticeOlderEtcd)
	}
	switch {
	case isRefused:
		d.notice(noticeRiskyChange)
	case op.Kind == kvapi.MemberAdd && after.Learners.Len() > max(1, before.Learners.Len()):
		d.notice(noticeSecondLearner)
	case d.k.applyConfigAt == raft.AtAppend && isQuorum(reached, before) != isQuorum(reached, after):
		d.notice(noticeEarlyChange)
	}

	// In etcd, an added server is a new member with a new ID, whatever it has been before.
	added := after.All() &^ before.All()
	for slot := range d.members {
		if added.Has(quorum.Slot(slot)) {
			d.members[slot] = member{addedAt: v.Now(), hasOldData: d.members[slot].hasData}
		}
	}
}

// healthyVoters counts the voters that have been connected with a leader for etcdHealthInterval, including itself.
func (d *differences) healthyVoters(v sim.View, leader *raft.Node) (healthy int) {
	before, _ := leader.AppliedMembership()
	voters := before.Voters.Incoming
	for slot, id := range v.Servers() {
		addedAt := d.members[slot].addedAt
		isSettled := addedAt == 0 || v.Now().Sub(addedAt) >= etcdHealthInterval
		isHealthy := id == leader.ID() || isSettled && d.links.IsOpenFor(v, leader.ID(), id, etcdHealthInterval)
		if voters.Has(quorum.Slot(slot)) && isHealthy {
			healthy++
		}
	}
	return healthy
}

// etcdRefuses reports whether etcd's mayAddMember or mayRemoveMember would refuse a change at this leader. healthy is
// the result of healthyVoters.
func etcdRefuses(v sim.View, leader *raft.Node, op *kvapi.Op, healthy int) bool {
	before, _ := leader.AppliedMembership()
	voters := before.Voters.Incoming
	switch op.Kind {
	case kvapi.MemberAdd:
		return voters.Len() > 1 && healthy <= (voters.Len()+1)/2
	case kvapi.MemberRemove:
		slot, _ := leader.Slot(op.Node)
		isNeeded := voters.Has(slot) && difference.Reaches(v, leader.ID(), op.Node)
		return isNeeded && healthy-1 <= (voters.Len()-1)/2
	}
	return false
}
