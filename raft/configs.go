package raft

import "schism/raft/quorum"

// ConfigTime says when a change of the membership takes effect.
type ConfigTime uint8

const (
	// AtAppend lets a node use the last membership in its log, committed or not (thesis §4.1). It falls back to the one
	// before if the entry is removed.
	//
	// The reason is that the commit of a change then proves that a majority already uses it, so the leader may begin
	// the next one. If servers switched only when they learn of the commit, the leader could not tell when they have,
	// and some might still count by a membership that is two changes old.
	AtAppend ConfigTime = iota
	// AtApply lets a node use the last membership that it has applied (as etcd does). That needs three further rules. A
	// node does not campaign while its commit index covers a change that it has not applied. After a restart, it
	// concludes from its log which changes are committed (inferCommit). And the messages of an election carry the
	// commit index (commitForVotes).
	//
	// A node that restarts may still count by the membership before the last change, and wait for a server that was
	// removed and shut down. To rule that out, the application must supply Config.SavedCommit.
	AtApply
)

// config is the membership from the entry index on, until the next one.
type config struct {
	index Index
	Membership
}

// configs holds the memberships that a node knows.
//
//  1. list[0] is the membership at the end of the last snapshot, or the initial one. It is an older one while the
//     application has not reached that snapshot. Each later element results from a config entry of the log.
//  2. now is the membership in force.
type configs struct {
	list []config
	now  config
	// forced overrides the list, unless it is zero; see forced.go.
	forced Membership
}

// last is the membership after the last entry of the log.
func (c *configs) last() *config { return &c.list[len(c.list)-1] }

// at returns the membership after the entry i, which is not before list[0].
func (c *configs) at(i Index) config {
	k := len(c.list) - 1
	for k > 0 && c.list[k].index > i {
		k--
	}
	return c.list[k]
}

// trim forgets the memberships that are no longer in force at the entry i.
func (c *configs) trim(i Index) {
	k := 0
	for k+1 < len(c.list) && c.list[k+1].index <= i {
		k++
	}
	c.list = c.list[:copy(c.list, c.list[k:])]
}

// addConfig records a config entry that has been appended. An invalid change leaves the membership as it is, on every
// server alike.
func (n *Node) addConfig(e *Entry) {
	next := n.configs.last().Membership
	if forced, ok := n.decodeForced(e.Data); ok {
		next = forced
	} else if c, _, ok := DecodeChange(e.Data); ok {
		if m, err := n.rules.Next(next, c); err == nil && m.valid(len(n.Servers)) {
			next = m
		}
	}
	n.configs.list = append(n.configs.list, config{e.Index, next})
	n.updateConfig()
}

// cutConfigs forgets the memberships whose entries have been cut off the log. Otherwise the node would count by a
// change that its leader does not have (thesis §4.1; TestFollowerUsesTheLastMembership).
func (n *Node) cutConfigs(last Index) {
	c := &n.configs
	for k := len(c.list) - 1; k > 0 && !n.rules.ConfigKept(c.list[k].index, last); k-- {
		c.list = c.list[:k]
	}
	n.updateConfig()
}

// restoreConfigs rebuilds the list from the last snapshot and the log after it.
func (n *Node) restoreConfigs() {
	c, s := &n.configs, &n.snapshots.last
	base := config{Membership: n.initial}
	if s.file != nil {
		base = config{s.config.index, n.withQuorums(n.rules.ConfigRestored(s.config.Membership, c.now.Membership))}
	}
	c.list = append(c.list[:0], base)
	for i := range n.log.entries {
		if e := &n.log.entries[i]; e.Type == EntryConfig && e.Index > s.last.Index {
			n.addConfig(e)
		}
	}
	n.updateConfig()
}

// updateConfig puts the right membership in force: the last one in the log, or with AtApply the last applied one.
func (n *Node) updateConfig() {
	c := &n.configs
	next := *c.last()
	switch {
	case c.isForced():
		next = config{Membership: c.forced}
	case n.ApplyConfigAt == AtApply:
		next = c.at(max(n.applied, n.lastForced()))
	}
	if next == c.now {
		return
	}

	c.now = next
	n.members = n.rules.Counts(&c.now.Membership)
	before := n.followers
	n.followers = next.All().Without(n.self)
	if n.role == Leader {
		n.initProgress(n.followers &^ before)
		n.configChanged = true
	}
}

// initProgress begins to replicate to new members. They get a new session, since their acknowledgements from an earlier
// time as members may describe a disk that is gone. They count as active, so that the leader does not fail its check of
// the quorum before they can answer.
func (n *Node) initProgress(joined quorum.Members) {
	for slot := range n.peers {
		if joined.Has(quorum.Slot(slot)) {
			n.peers[slot] = progress{next: n.log.LastIndex() + 1, session: n.configs.now.index}
			n.match[slot], n.answered[slot] = 0, 0
		}
	}
	n.recentActive |= joined
}

// isVoter reports whether the node is a voter of the membership in force.
func (n *Node) isVoter() bool { return !n.isNewcomer() && n.configs.now.Voters.Members().Has(n.self) }

// isNewcomer reports whether the node replaces an earlier server, and has no entry yet. Candidates may still mean its
// predecessor, whose votes and entries it lacks, so it must not vote before a leader has taken it in.
func (n *Node) isNewcomer() bool { return n.joins && n.log.LastIndex() == 0 && !n.configs.isForced() }

// grantsVotes reports whether the node may answer a candidate with yes. Even a learner does, since it may have been
// promoted by an entry that it has not received, and the election may need it.
func (n *Node) grantsVotes() bool {
	return (n.NewcomersVote || !n.isNewcomer()) && n.rules.MayVote(n.isVoter())
}

// promotable reports whether the node may campaign. A voter may, and so may a server whose removal is not committed
// yet. It may have the only log that can win, while the others still need its vote (thesis §4.2.2;
// TestRemovedServerIsNeededUntilItsRemovalIsCommitted).
func (n *Node) promotable() bool {
	if n.configs.isForced() {
		return n.isVoter()
	}
	return n.isVoter() ||
		!n.isNewcomer() && n.ApplyConfigAt == AtAppend && n.configs.at(n.commit).Voters.Members().Has(n.self)
}

// hasUnappliedConfig reports whether a committed membership change waits to be applied.
func (n *Node) hasUnappliedConfig() bool {
	return n.ApplyConfigAt == AtApply && !n.configs.isForced() && n.configs.at(n.commit).index > n.configs.now.index
}

// Membership is the membership in force, and the index of the entry that made it, 0 for the initial one.
func (n *Node) Membership() (Membership, Index) { return n.configs.now.Membership, n.configs.now.index }

// AppliedMembership is the membership after the last entry that the application has applied. last says that no change
// is committed and waits to be applied, as far as the node knows.
func (n *Node) AppliedMembership() (m Membership, last bool) {
	c := n.configs.at(n.applied)
	return c.Membership, c.index == n.configs.at(n.commit).index
}

// LastMembership is the membership after the last entry of the log, in force or not, and the index of
// the entry that made it.
func (n *Node) LastMembership() (Membership, Index) {
	c := n.configs.last()
	return c.Membership, c.index
}
