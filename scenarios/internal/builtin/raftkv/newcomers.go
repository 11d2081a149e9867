package raftkv

import (
	"cmp"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/sim"
)

// This file supplies two facts that an operator's changes of the membership need, and that our Raft leaves to its
// application. Without either, a correct procedure can leave a cluster that never elects a leader again.
//
// The first is the identity of a new server, for which real systems have unique IDs. Our newcomer has the name of its
// predecessor, and lacks that one's entries, so it must not vote for a candidate that still means the predecessor. But
// it must vote for one that has added it: a lone leader that adds a second voter steps down if that one starts late,
// and then needs its vote. The candidate's log tells the two cases apart, since the addition follows the removal.
//
// The second is the commit of the last change, if changes take effect when they are applied. Suppose that n1 of {n1 n2}
// has removed n2, which is then shut down. If n1 restarts and has forgotten that commit, it waits for the vote of n2.

// rosterEntry holds those facts for one name.
type rosterEntry struct {
	// vacancy is the latest committed position at which the name was no member. It is zero while a server that has been
	// added under the name may have entries.
	vacancy raft.Position
	// change is the last change that the server has known to be committed.
	change savedCommit
}

// roster is indexed by slot.
type roster []rosterEntry

// rosterOfRun returns the roster of the present run. Most runs have none, so the first call makes it.
func (k *RaftKV) rosterOfRun() roster {
	if k.roster == nil {
		k.roster = make(roster, len(k.run.Servers))
	}
	return k.roster
}

// listedServer is the [RaftDecorator] that keeps the roster, and passes its facts to the server.
type listedServer struct {
	*kvserver.Server
	roster roster
	// trustsName is the configured value of raft.Config.NewcomersVote. It applies if the predecessor is still a member.
	trustsName bool
}

func (l listedServer) Decorated() *kvserver.Server { return l.Server }

func (l listedServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	node := l.Raft()
	own := &l.roster[slotOf(node.ID())]

	// A forced start would discard all entries after a saved commit, which only etcd does.
	isForcedStart := ev.Kind == sim.Start && hasForcedList(ev.Disk)
	lacksCommit := node.ApplyConfigAt == raft.AtApply && node.SavedCommit == nil
	if ev.Kind == sim.Start && lacksCommit && !isForcedStart {
		saved := own.change
		node.SavedCommit = &saved.Position
		node.SavedTerm = saved.serverTerm
	}
	if request, ok := ev.Msg.(*raft.RequestVote); ok {
		node.NewcomersVote = l.trustsName
		if own.vacancy.Index > 0 {
			node.NewcomersVote = !isBefore(request.Last, own.vacancy)
		}
	}

	l.Server.Step(now, ev, out)
	if isForcedStart {
		l.roster.forgetAfter(node.Log().Last())
	}
	l.roster.followLeader(node)
	own.follow(node)
}

// isBefore reports whether a log that ends at a is less up to date than one that ends at b.
func isBefore(a, b raft.Position) bool {
	return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index)) < 0
}

// followLeader records the vacant names, if node leads and has committed its membership. It waits for a commit of the
// leader's own term, since only then does every log that is as up to date have that entry (Raft §5.4.2).
func (r roster) followLeader(node *raft.Node) {
	members, index := node.Membership()
	commit := raft.Position{Term: node.Term(), Index: node.CommitIndex()}
	if node.Role() != raft.Leader || index > commit.Index {
		return
	}
	if term, _ := node.Log().Term(commit.Index); term != commit.Term {
		return
	}

	for slot := range r {
		if !members.All().Has(quorum.Slot(slot)) && isBefore(r[slot].vacancy, commit) {
			r[slot].vacancy = commit
		}
	}
}

// forgetAfter forgets the vacancies beyond the log of a forced server. Its cluster may never reach their terms, and no
// newcomer would then vote in it. Its leader records its own vacancies.
func (r roster) forgetAfter(last raft.Position) {
	for slot := range r {
		if isBefore(last, r[slot].vacancy) {
			r[slot].vacancy = raft.Position{}
		}
	}
}

// follow records the state of the name's present server after a step.
func (e *rosterEntry) follow(node *raft.Node) {
	if last, index := node.LastMembership(); index > e.vacancy.Index && last.All().Has(slotOf(node.ID())) {
		e.vacancy = raft.Position{}
	}

	_, index := node.Membership()
	entry, isInLog := node.Log().Entry(index) // otherwise the snapshot shows the commit
	if !isInLog || index > min(node.CommitIndex(), node.DurableIndex()) {
		return
	}
	position := raft.Position{Term: entry.Term, Index: index}
	if _, _, isChange := raft.DecodeChange(entry.Data); isChange && position != e.change.Position {
		e.change = savedCommit{position, node.Term()}
	}
}
