package raftkv

import (
	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
)

// This file follows two things that etcd keeps on a member's disk, and our Raft does not. The servers of the scenario
// etcd/defaults act on them. In the experiments of other scenarios, only the notices of [differences] read them.
//
// The first is the member's ID. A removal is final for it, whether by member-remove or by --force-new-cluster: the
// member exits as soon as it reaches a server that knows of its removal, even if its name has been added again. So a
// forced cluster is the one that continues, even if the old one has a quorum and more writes.
//
// The second is the commit index, after which --force-new-cluster discards the log.

// identities stands for those facts in one run. It is indexed by slot.
type identities struct {
	// used holds the servers that have had a log since they were last replaced.
	used quorum.Members
	// by holds the members of whose removal each server knows.
	by []quorum.Members
	// commits holds the last entry that each server has had on its disk, and known to be committed.
	commits []savedCommit
	// removals holds the entry that has last removed each name, as the first server to apply it knew it.
	removals []savedCommit
	// applied holds the highest index that each has applied, and listed its members at that index.
	applied []raft.Index
	listed  []quorum.Members
	// renewedAt holds the index from which on the cluster lists each name under its latest ID. It is 0 for a founder,
	// and unlisted from a removal until the next addition.
	renewedAt []raft.Index
	// hasForced is set once a server has forced a new cluster.
	hasForced bool
}

// identitiesOfRun returns the identities of the present run. Most runs have none, so the first call makes them.
func (k *RaftKV) identitiesOfRun() *identities {
	if count := len(k.run.Servers); k.identities.by == nil {
		k.identities = identities{by: make([]quorum.Members, count), commits: make([]savedCommit, count),
			applied: make([]raft.Index, count), listed: make([]quorum.Members, count),
			renewedAt: make([]raft.Index, count), removals: make([]savedCommit, count)}
	}
	return &k.identities
}

// savedCommit is a committed entry, with the term in which its server was when it knew that. etcd keeps both in one
// record.
type savedCommit struct {
	raft.Position
	serverTerm raft.Term
}

// saveCommit records that the entry i in the log of node is committed.
func (all *identities) saveCommit(self quorum.Slot, node *raft.Node, i raft.Index) {
	if i > all.commits[self].Index {
		term, _ := node.Log().Term(i)
		all.commits[self] = savedCommit{raft.Position{Term: term, Index: i}, node.Term()}
	}
}

const unlisted = ^raft.Index(0)

// noVoter is the reason with which a learner or a removed member exits if it is to force a new cluster.
const noVoter = "panic: only a voter can force a new cluster, since it removes all other members"

// withIdentity returns the server for a configuration, and wraps it if its run needs the facts above, or
// those of a [roster].
func (k *RaftKV) withIdentity(c kvserver.Config) sim.Machine {
	listed := func() listedServer { return listedServer{kvserver.NewServer(c), k.rosterOfRun(), c.Raft.NewcomersVote} }
	switch {
	case k.Setup.hasEtcdDefaults:
		all := k.identitiesOfRun()
		saved := all.commits[c.Raft.ID.Number()-1]
		c.Raft.SavedCommit = &saved.Position
		c.Raft.SavedTerm = saved.serverTerm
		return removingServer{listed(), all}
	case k.changesMembers() && k.run.Setting(recorded.Calls) != "":
		return listed()
	}
	return kvserver.NewServer(c)
}

// removingServer is the [RaftDecorator] that turns removed members away.
type removingServer struct {
	listedServer
	all *identities
}

func (r removingServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	node := r.Raft()
	self, _ := node.Slot(node.ID())
	sender, isServer := node.Slot(ev.From)
	isFromServer := ev.Kind == sim.Receive && isServer

	switch _, isTold := ev.Msg.(removal); {
	case ev.Kind == sim.Start:
		r.start(now, ev, out)
	case isFromServer && !isTold && r.all.by[self].Has(sender):
		out.Send(ev.From, removal{})
		return
	case isTold || r.all.by[self].Has(self) || isFromServer && r.all.by[sender].Has(self):
		r.exit(self, out)
		return
	default:
		r.listedServer.Step(now, ev, out)
	}
	r.all.followStep(node, &ev)
}

// start starts the server, which exits if it is to force a new cluster and may not.
func (r removingServer) start(now sim.Time, ev sim.Event, out *sim.Effects) {
	isForced := hasForcedList(ev.Disk)
	r.listedServer.Step(now, ev, out)
	r.all.followStart(r.Raft(), ev.Joins, isForced)
	if isForced && !mayForce(r.Raft()) {
		out.Exit(noVoter)
	}
}

// exit ends a removed member. If its log has its removal, etcd's leader has also sent it the commit, together with the
// term of that commit. The member's own term may be older: it may have been cut off when a later leader committed.
func (r removingServer) exit(self quorum.Slot, out *sim.Effects) {
	removal := r.all.removals[self]
	term, isInLog := r.Raft().Log().Term(removal.Index)
	if isInLog && term == removal.Term && removal.Index > r.all.commits[self].Index {
		r.all.commits[self] = removal
	}

	if r.all.hasForced {
		out.Exit(memberlist.Removed)
	} else {
		out.Exit(memberlist.RemovedByChange)
	}
}

// followStep notes the state of a server after it has handled the event ev.
func (all *identities) followStep(node *raft.Node, ev *sim.Event) {
	self := slotOf(node.ID())
	if node.LastIndex() > 0 {
		all.used = all.used.With(self)
	}

	// A message may be older than its sender's knowledge, so only a follower that has caught up shares that.
	sender, isServer := node.Slot(ev.From)
	if ev.Kind == sim.Receive && isServer && ev.From == node.Leader() && node.CommitIndex() >= all.applied[sender] {
		all.by[self] |= all.by[sender]
	}
	all.followApplied(self, node)
	all.saveCommit(self, node, min(node.CommitIndex(), node.DurableIndex()))
}

// followApplied notes the members whose removal a server has applied. One that catches up passes through old
// memberships, whose removals may concern earlier disks, so only the first to apply one marks a disk as removed.
func (all *identities) followApplied(self quorum.Slot, node *raft.Node) {
	applied := node.AppliedIndex()
	if applied <= all.applied[self] {
		return
	}

	isFirst := true
	for _, other := range all.applied {
		isFirst = isFirst && applied > other
	}
	members, _ := node.AppliedMembership()
	left := all.listed[self] &^ members.All() & all.used
	if isFirst || node.Role() == raft.Leader {
		all.by[self] |= left
		all.noteRemovals(left, node)
		all.renew(all.listed[self]&^members.All(), unlisted)
		if all.listed[self] != 0 {
			all.renew(members.All()&^all.listed[self], applied)
		}
	} else {
		all.by[self] |= left & all.removed()
	}
	all.applied[self] = applied
	all.listed[self] = members.All()
}

// noteRemovals records that the membership which node has just applied has removed the given members.
func (all *identities) noteRemovals(removed quorum.Members, node *raft.Node) {
	_, index := node.Membership()
	term, _ := node.Log().Term(index)
	for slot := range all.removals {
		if removed.Has(quorum.Slot(slot)) && index <= node.CommitIndex() {
			all.removals[slot] = savedCommit{raft.Position{Term: term, Index: index}, node.Term()}
		}
	}
}

func (all *identities) renew(slots quorum.Members, at raft.Index) {
	for slot := range all.renewedAt {
		if slots.Has(quorum.Slot(slot)) {
			all.renewedAt[slot] = at
		}
	}
}

// removed returns the slots of whose present disk any server knows the removal.
func (all *identities) removed() (removed quorum.Members) {
	for _, known := range all.by {
		removed |= known
	}
	return removed
}

// followStart gives an empty disk a new identity, and lets a forced server remove all others.
func (all *identities) followStart(node *raft.Node, isReplacement, isForced bool) {
	self := slotOf(node.ID())
	if node.LastIndex() == 0 {
		all.empty(self, isReplacement)
	}
	if node.LastIndex() < all.commits[self].Index { // a backup has replaced the disk
		all.empty(self, false)
	}
	if !isForced || !mayForce(node) {
		return
	}

	all.hasForced = true
	members, _ := node.Membership()
	all.by[self] = all.used &^ members.All()
	all.renew(all.by[self], unlisted)
}

// empty handles the start of a server that has lost its log. Only a replacement is a new member to the others.
func (all *identities) empty(self quorum.Slot, isReplacement bool) {
	all.by[self] = 0
	all.commits[self] = savedCommit{}
	all.applied[self] = 0
	all.listed[self] = 0
	if !isReplacement {
		return
	}

	all.used = all.used.Without(self)
	for i := range all.by {
		all.by[i] = all.by[i].Without(self)
	}
}

// mayForce reports whether a server that has just started with a forced list is a voter by its own log. etcd makes the
// new cluster by removing all other members, which leaves no voter otherwise (etcd#13213, etcd#13848). A
// longer list is no command of etcd.
func mayForce(node *raft.Node) bool {
	last, _ := node.LastMembership()
	self, _ := node.Slot(node.ID())
	forced, _ := node.Membership()
	return node.LastIndex() == 0 || forced.All().Len() > 1 || last.Voters.Members().Has(self)
}

// forIdentities returns checks that suit the servers of withIdentity.
func (k *RaftKV) forIdentities(checks ...sim.Observer) []sim.Observer {
	if !k.Setup.hasEtcdDefaults {
		return checks
	}
	suited := make([]sim.Observer, len(checks))
	for i, check := range checks {
		suited[i] = unlessTurnedAway{check}
	}
	return suited
}

// unlessTurnedAway hides from a check the events that a [removingServer] has kept from its server.
type unlessTurnedAway struct{ check sim.Observer }

func (u unlessTurnedAway) Observe(v sim.View, s *sim.StepInfo) error {
	for i := range s.Effects {
		f := &s.Effects[i]
		_, turnsAway := f.Msg.(removal)
		if turnsAway || f.Kind == sim.EffectExit && memberlist.IsRemoval(f.Name) {
			return nil
		}
	}
	return u.check.Observe(v, s)
}

// removal is the answer to any message of a removed member.
type removal struct{}

func (removal) Kind() string { return "Removed" }

func (m removal) Fold(d sim.Digest) sim.Digest { return d.MixString(m.Kind()) }

func (removal) String() string { return "from the cluster" }
