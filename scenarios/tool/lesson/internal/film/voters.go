package film

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/raft"
	"schism/raft/quorum"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
	"schism/zab"
)

// memberList is the list that one server obeys. Unlike the lists of the checks, it has that server's own rule for a
// quorum, which a switch or a planted bug may have broken: the stage shows what the servers do.
type memberList interface {
	checker.Membership
	sides.Weighted
	// rule describes a quorum, for a side with some servers, if no number of voters does. Otherwise it returns "".
	rule(have checker.ServerSet) string
	// isSized reports whether the list declares its two quorums.
	isSized() bool
	// seat describes the member with the index i, and is "" for an ordinary voter.
	seat(i int) string
}

// raftList is the memberList of Raft. The zero value is the empty list of a server that has never run.
type raftList struct {
	list  raft.Membership
	rules *raft.Rules
}

// Quorum implements [checker.Membership].
func (l raftList) Quorum(have checker.ServerSet) bool {
	if l.isSized() {
		return l.list.Voters.CanCommit(quorum.Members(have))
	}
	return l.Elects(have)
}

// Elects implements [checker.Electing].
func (l raftList) Elects(have checker.ServerSet) bool {
	count := quorum.Joint.VoteResult
	if l.rules != nil && l.rules.VoteResult != nil {
		count = l.rules.VoteResult
	}
	return l.list.Voters.Members() != 0 && count(l.list.Voters, quorum.Members(have), 0) == quorum.Won
}

// Members implements [checker.Membership].
func (l raftList) Members() checker.ServerSet { return checker.ServerSet(l.list.All()) }

// Passing implements [checker.Membership].
func (l raftList) Passing() bool { return l.list.AutoLeave }

// VoteOf implements [sides.Weighted].
func (l raftList) VoteOf(i int) (group, weight int) {
	return 0, int(sim.Bit(l.list.Voters.Members().Has(quorum.Slot(i))))
}

// rule has no room for the text of a declared rule, with which the film begins.
func (l raftList) rule(have checker.ServerSet) string {
	switch d := l.list.Voters.Declared; {
	case l.list.Joint():
		return "a majority of the old and of the new voters"
	case d == nil || d.ArePlain():
		return ""
	case l.Elects(have) && l.Quorum(have):
		return "enough to elect and to commit"
	case l.Elects(have):
		return "enough only to elect"
	case l.Quorum(have):
		return "enough only to commit"
	}
	return "not met"
}

func (l raftList) isSized() bool { return l.list.Voters.Declared != nil }

func (l raftList) seat(i int) string {
	if l.list.Learners.Has(quorum.Slot(i)) {
		return "learner"
	}
	return ""
}

// zabList is the memberList of ZAB. pending is nil unless a reconfig is in progress.
type zabList struct {
	active, pending *zab.Ensemble
	rules           *zab.Rules
}

// Quorum implements [checker.Membership].
func (l zabList) Quorum(have checker.ServerSet) bool {
	isQuorum := (*zab.Ensemble).Quorum
	if l.rules != nil && l.rules.Quorum != nil {
		isQuorum = l.rules.Quorum
	}
	return isQuorum(l.active, zab.Servers(have)) && (l.pending == nil || isQuorum(l.pending, zab.Servers(have)))
}

// Members implements [checker.Membership].
func (l zabList) Members() checker.ServerSet {
	members := l.active.Voters | l.active.Observers
	if l.pending != nil {
		members |= l.pending.Voters | l.pending.Observers
	}
	return checker.ServerSet(members)
}

// Passing implements [checker.Membership].
func (l zabList) Passing() bool { return false }

// VoteOf implements [sides.Weighted].
func (l zabList) VoteOf(i int) (group, weight int) {
	slot := zab.Slot(i)
	if l.pending != nil { // the groups of two ensembles cannot be added up
		return 0, max(l.active.Weight(slot), l.pending.Weight(slot))
	}
	isIn := func(g zab.Group) bool { return g.Members.Has(slot) }
	return 1 + slices.IndexFunc(l.active.Groups, isIn), l.active.Weight(slot)
}

func (l zabList) rule(checker.ServerSet) string {
	switch {
	case l.pending != nil:
		return "a quorum of the old and of the new voters"
	case len(l.active.Groups) == 1:
		return "most of the weight"
	case len(l.active.Groups) > 1:
		return "most of the weight in most groups"
	}
	return ""
}

func (l zabList) isSized() bool { return false }

func (l zabList) seat(i int) string {
	if l.active.Observers.Has(zab.Slot(i)) {
		return "observer"
	}

	var parts []string
	group, weight := l.VoteOf(i)
	if group > 0 && len(l.active.Groups) > 1 {
		parts = append(parts, fmt.Sprintf("group %d", group))
	}
	if weight != 1 {
		parts = append(parts, fmt.Sprintf("weight %d", weight))
	}
	return strings.Join(parts, ", ")
}

// seatIn returns the Server.Seat of server i by a list.
func seatIn(l memberList, i int) string {
	if l.Members()>>i&1 == 0 {
		return "no member"
	}
	return l.seat(i)
}

// need returns the number of voters of a list that are enough for a purpose, or 0 if no number describes that.
func (f *Film) need(l memberList, isEnough func(checker.Membership, checker.ServerSet) bool) int {
	if l.rule(0) != "" {
		return 0
	}

	voters := sides.Voters(l, len(f.Servers))
	var taken checker.ServerSet
	for i := range f.Servers {
		if !isEnough(l, taken) {
			taken |= voters & (1 << i)
		}
	}
	return taken.Len()
}

// setOf returns servers as a set.
func setOf(servers []int) (set checker.ServerSet) {
	for _, i := range servers {
		set |= 1 << i
	}
	return set
}
