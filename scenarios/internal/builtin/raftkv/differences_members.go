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

// etcdHealthInterval is the time for which a peer must have been connected before etcd counts it as healthy.
const etcdHealthInterval = 5 * time.Second

// member holds the facts about a server that outlast its restarts.
type member struct {
	// listed is the membership that the server has applied last, and removed holds the servers that have left it.
	listed, removed quorum.Members
	// applied is the highest index that it has applied, which a restarted server has to reach again.
	applied raft.Index
	// addedAt is the time at which a leader has proposed to add it, or 0.
	addedAt sim.Time
	// hasData is set once it has had a log as a member.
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
	m := &d.members[s.Node.Number()-1]
	if s.Event.Kind == sim.Start && node.LastIndex() == 0 {
		if m.hasData {
			d.examineEmptyStart(v, s)
		}
		*m = member{addedAt: m.addedAt}
	}

	if s.Event.Kind == sim.Start && !d.k.Setup.hasEtcdDefaults && hasForcedList(s.Event.Disk) {
		forced, _ := node.Membership()
		for slot := range d.members {
			if (m.listed &^ forced.All()).Has(quorum.Slot(slot)) {
				d.members[slot].isForcedOut = true
			}
		}
	}

	if _, isAppend := s.Event.Msg.(*raft.AppendEntries); isAppend && m.hasOldData && !d.k.Setup.hasEtcdDefaults {
		d.notice(noticeOldData)
	}

	if node.AppliedIndex() > m.applied {
		applied, _ := node.AppliedMembership()
		m.applied = node.AppliedIndex()
		m.hasData = true
		// A server that catches up passes through old memberships, and may remove a member that has returned since.
		if m.applied >= d.committed || node.Role() == raft.Leader {
			m.removed = (m.removed | m.listed) &^ applied.All()
			m.listed = applied.All()
		}
	}
	// etcd's members keep dialing each other, and a peer answers a removed one with the news of its removal.
	for slot, id := range v.Servers() {
		if m.removed.Has(quorum.Slot(slot)) && difference.Reaches(v, s.Node, id) && !d.k.Setup.hasEtcdDefaults {
			d.members[slot].hasExited = true
		}
	}

	isProposal := func(f sim.Effect) bool { return f.Kind == sim.EffectMark && f.Name == "config-proposed" }
	if r, ok := s.Event.Msg.(*kvapi.Request); ok && slices.ContainsFunc(s.Effects, isProposal) {
		d.examineChange(v, node, &r.Op)
	}
}

// isKnownToAPeer reports whether a server reaches another that lists it as a member.
func (d *differences) isKnownToAPeer(v sim.View, id sim.NodeID) bool {
	return slices.ContainsFunc(v.Servers(), func(peer sim.NodeID) bool {
		isListed := d.members[peer.Number()-1].listed.Has(quorum.Slot(id.Number() - 1))
		return peer != id && isListed && difference.Reaches(v, id, peer)
	})
}

// examineChange handles the change op, which a leader has just proposed.
func (d *differences) examineChange(v sim.View, leader *raft.Node, op *kvapi.Op) {
	before, _ := leader.AppliedMembership()
	after, _ := leader.LastMembership()
	reached := reachedBy(v, leader)
	switch {
	case d.etcdRefuses(v, leader, op):
		d.notice(noticeRiskyChange)
	case op.Kind == kvapi.MemberAdd && after.Learners.Len() > max(1, before.Learners.Len()):
		d.notice(noticeSecondLearner)
	case d.k.applyConfigAt == raft.AtAppend && isQuorum(reached, before) != isQuorum(reached, after):
		d.notice(noticeEarlyChange)
	}

	// In etcd, an added server is a new member with a new ID, whatever it has been before.
	added := after.All() &^ before.All()
	for slot := range d.members {
		m := &d.members[slot]
		m.removed &^= added
		if added.Has(quorum.Slot(slot)) {
			*m = member{applied: m.applied, addedAt: v.Now(), hasOldData: m.hasData}
		}
	}
}

// etcdRefuses reports whether etcd's mayAddMember or mayRemoveMember would refuse a change at this leader.
func (d *differences) etcdRefuses(v sim.View, leader *raft.Node, op *kvapi.Op) bool {
	before, _ := leader.AppliedMembership()
	voters := before.Voters.Incoming

	healthy := 0
	for slot, id := range v.Servers() {
		addedAt := d.members[slot].addedAt
		isSettled := addedAt == 0 || v.Now().Sub(addedAt) >= etcdHealthInterval
		isHealthy := id == leader.ID() || isSettled && d.links.IsOpenFor(v, leader.ID(), id, etcdHealthInterval)
		if voters.Has(quorum.Slot(slot)) && isHealthy {
			healthy++
		}
	}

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
