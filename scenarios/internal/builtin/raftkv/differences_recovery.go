package raftkv

import (
	"slices"
	"strings"
	"time"

	"schism/raft"
	"schism/raft/quorum"
	"schism/sim"
)

// This file finds the differences from etcd at the start of a member that an operator has forced, emptied or removed.

const (
	noticeKeptEntries = "a forced server has kept entries that it did not know to be committed; real etcd discards " +
		"them, and so can lose an acknowledged write" + seeDefaults
	noticeFreshCommit = "a forced server has kept a write of whose commit it learned just before its crash; real " +
		"etcd saves that knowledge only every 100 ms, and can lose the write"
	noticeForcedNoVoter = "a learner or a removed member has forced a new cluster; real etcd panics, since no " +
		"voter is left" + seeDefaults
	noticeForcedEmpty = "a server without data has forced a new cluster; real etcd then ignores the flag"
	noticeOldData     = "a removed member has returned with its old data; real etcd makes it exit" + seeDefaults
	noticeEmptyStart  = "a member has started with an empty disk; under --initial-cluster-state=new, real etcd " +
		"refuses to start if it reaches a peer that knows the member; under =existing it can rejoin, but panics " +
		"when a leader counts on its lost entries"
	noticeSameIdentity = "a replacement has started while its predecessor is still a member; real etcd gives it " +
		"that member's identity and vote at once, which can lose writes" + seeDefaults
	noticeSameProgress = "a replacement has started under a leader that counts on its predecessor's log; real etcd " +
		"panics then"
	noticeLoneReplacement = "a replacement has started without reaching a peer; real etcd exits then"
	noticeConflict        = "a member has stopped, since its leader lacks an entry that it has applied; " +
		"real etcd can keep running with that write, so that its members answer differently for good"
	noticeToldCommit = "a server has learned during an election that a membership change is committed; real " +
		"etcd learns that only from a leader, and can remain without one"
)

// seeDefaults ends the notices about differences that only other scenarios have.
const seeDefaults = "; see etcd/defaults"

// etcdSaveInterval is twice the time for which etcd keeps its commit index only in memory, to allow for a busy server.
const etcdSaveInterval = 200 * time.Millisecond

// disk holds the facts about a server's log that outlast its restarts.
type disk struct {
	// commit is the highest index that the server has known to be committed.
	commit raft.Index
	// wroteAt is the time at which it has last learned of the commit of a client's entry, and stoppedAt that of the
	// first pause or crash since its last step, or 0.
	wroteAt, stoppedAt sim.Time
}

// observeDisk follows the commit index of a server, and examines its starts.
func (d *differences) observeDisk(s *sim.StepInfo, node *raft.Node) {
	own := &d.disks[s.Node.Number()-1]
	if s.Event.Kind == sim.Start {
		if node.LastIndex() == 0 {
			*own = disk{}
		}
		if hasForcedList(s.Event.Disk) {
			d.examineForcedStart(node, own)
		}
	}

	own.stoppedAt = 0

	learned := entriesBetween(node, own.commit, node.CommitIndex())
	if slices.ContainsFunc(learned, isOfClient) {
		own.wroteAt = s.At
	}
	if blocksElection(s.Event.Msg, node) && slices.ContainsFunc(learned, isChange) {
		d.notice(noticeToldCommit)
	}
	own.commit = max(own.commit, node.CommitIndex())
}

// observeStops notes the servers that a fault has just kept from saving anything.
func (d *differences) observeStops(v sim.View) {
	for slot, id := range v.Servers() {
		if own := &d.disks[slot]; own.stoppedAt == 0 && (!v.Up(id) || v.Paused(id)) {
			own.stoppedAt = v.Now()
		}
	}
}

// observePanic finds a member that has met a cluster which has lost one of its committed entries. etcd may not have
// saved that commit. It then replaces the entry in its log, and keeps the effect in its database.
func (d *differences) observePanic(s *sim.StepInfo) {
	_, isAppend := s.Event.Msg.(*raft.AppendEntries)
	isPanic := func(f sim.Effect) bool { return f.Kind == sim.EffectExit && strings.HasPrefix(f.Name, "panic") }
	if isAppend && slices.ContainsFunc(s.Effects, isPanic) {
		d.notice(noticeConflict)
	}
}

// entriesBetween returns the entries after one index up to another, as far as the log still has them.
func entriesBetween(node *raft.Node, after, to raft.Index) []raft.Entry {
	after = max(after, node.Log().Base().Index)
	if to <= after {
		return nil
	}
	return node.Log().Entries(after, to)
}

func isOfClient(e raft.Entry) bool { return e.Type == raft.EntryNormal }

func isChange(e raft.Entry) bool { return e.Type == raft.EntryConfig }

// blocksElection reports whether a message is a refused vote, or a request that node refuses for its longer log.
func blocksElection(m sim.Message, node *raft.Node) bool {
	switch m := m.(type) {
	case *raft.RequestVote:
		return m.Last.Index < node.LastIndex()
	case *raft.RequestVoteResponse:
		return !m.Granted
	}
	return false
}

func (d *differences) examineForcedStart(node *raft.Node, own *disk) {
	switch {
	case node.LastIndex() == 0:
		d.notice(noticeForcedEmpty)
	case !mayForce(node):
		if !d.k.Setup.hasEtcdDefaults {
			d.notice(noticeForcedNoVoter)
		}
	case slices.ContainsFunc(entriesBetween(node, own.commit, node.LastIndex()), isOfClient):
		d.notice(noticeKeptEntries)
	case own.wroteAt != 0 && own.stoppedAt.Sub(own.wroteAt) < etcdSaveInterval:
		d.notice(noticeFreshCommit)
	}
}

// examineEmptyStart handles the start of a server without a log, whose predecessor was a member with data.
func (d *differences) examineEmptyStart(v sim.View, s *sim.StepInfo) {
	isCountedOn := slices.ContainsFunc(v.Leaders(), func(leader sim.NodeID) bool {
		return raftServerOf(v.Machine(leader)).Raft().MatchIndex(s.Node) > 0
	})
	isAlone := reachedBy(v, raftServerOf(s.Machine).Raft()) == quorum.Members(0).With(slotOf(s.Node))

	switch {
	case s.Event.Joins && isAlone && d.isListed(s.Node):
		d.notice(noticeLoneReplacement)
	case !d.isKnownToAPeer(v, s.Node):
	case !s.Event.Joins:
		d.notice(noticeEmptyStart)
	case !d.k.Setup.hasEtcdDefaults:
		d.notice(noticeSameIdentity)
	case isCountedOn:
		d.notice(noticeSameProgress)
	}
}

func slotOf(id sim.NodeID) quorum.Slot { return quorum.Slot(id.Number() - 1) }

// isListed reports whether another server has id as a member.
func (d *differences) isListed(id sim.NodeID) bool {
	for slot, listed := range d.identities.listed {
		if quorum.Slot(slot) != slotOf(id) && listed.Has(slotOf(id)) {
			return true
		}
	}
	return false
}
