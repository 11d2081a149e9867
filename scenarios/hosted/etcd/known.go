package etcd

import (
	"slices"
	"time"

	"hosted/etcd/internal/operation"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/scenarios"
	"schism/sim"
)

const (
	// noMembers: a member that crashes just after it has created its log never campaigns.
	noMembers = "https://github.com/etcd-io/etcd/issues/12578"
	// skippedRead: before 3.7, only the member that answers a transaction performs its reads. If one of them fails,
	// the other members still apply the writes, and so does a member that replays its log.
	skippedRead = "https://github.com/etcd-io/etcd/issues/18667"
	// overlap: a nested transaction may delete a key that an earlier one puts.
	overlap    = "https://github.com/etcd-io/etcd/issues/16380"
	unreported = "a bug of etcd with no public report that we know of"
)

// known returns the violations that even the latest patch of c's release causes. Each needs evidence of its cause.
func (c Config) known() (all []scenarios.KnownFinding) {
	add := func(k scenarios.KnownFinding, ids ...string) {
		for _, k.ID = range ids {
			all = append(all, k)
		}
	}
	add(scenarios.KnownFinding{If: hasEmptyMember, Reason: noMembers}, "service-leader", "liveness-leader")
	all = append(all,
		scenarios.KnownFinding{ID: checker.Linearizability, Subkind: writesTwice, Reason: overlap},
		scenarios.KnownFinding{ID: "liveness-answer", Marks: []string{markSends}, Within: recently,
			If: asksUnpublished, Reason: unreported},
		scenarios.KnownFinding{ID: "panic:v3.(*raft).maybeSendSnapshot", Detail: "need non-empty snapshot",
			NodeMarks: []string{markEmptyRestart}, Reason: unreported},
		scenarios.KnownFinding{ID: "exit:etcdserver.openWALFromSnapshot", Detail: "slice bounds out of range",
			If: savesOlderSnapshot, Reason: unreported},
		scenarios.KnownFinding{ID: kvspec.SameHash, Subkind: withoutKeys, NodeMarks: []string{markCompacts},
			Reason: unreported},
		scenarios.KnownFinding{ID: kvspec.WatchPrevKV, Subkind: kvspec.MissingPrevKV,
			NodeMarks: []string{markNoPrevious}, Reason: unreported},
		scenarios.KnownFinding{ID: kvspec.WatchBookmarkable, Subkind: kvspec.MissingEvent,
			NodeMarks: []string{markEarlyProgress}, Reason: unreported},
		// A progress notification does not advance the revision from which a watch resumes after a snapshot.
		scenarios.KnownFinding{ID: kvspec.WatchCompacted, Subkind: kvspec.NeedlessCancel, Marks: []string{markInstalls},
			NodeMarks: []string{markNeedlessCancel}, Reason: unreported})
	// A member renames a snapshot to its database without a sync of the directory, and closes the old database with
	// the index of the snapshot. If a power loss undoes the rename, the member skips the entries in between.
	add(scenarios.KnownFinding{If: showsUninstalled, Reason: unreported}, kvspec.RevisionOrder, kvspec.FreshReads,
		kvspec.ClientOrder, kvspec.SerializableReads, kvspec.SameHash, checker.Linearizability)
	if c.skipsReads() { // only the scenario calm has such transactions, so this hides nothing that needs a fault
		skipped := scenarios.KnownFinding{Marks: []string{markTxnRead}, Reason: skippedRead}
		add(skipped, kvspec.SerializableReads, kvspec.SameHash, checker.Linearizability)
		for _, skipped.Servers = range []int{3, 5} { // the revision of a single member can only rise by it
			// A watch on a member that has diverged shows the revisions of that member.
			add(skipped, kvspec.RevisionOrder, kvspec.FreshReads, kvspec.ClientOrder, kvspec.WatchAtomic,
				kvspec.WatchFaithful)
			previous := skipped
			previous.Subkind = kvspec.WrongPrevKV
			add(previous, kvspec.WatchPrevKV)
		}
	}
	return all
}

// recently is the age up to which a mark counts as the cause of a missing answer.
const recently = 30 * time.Second

// hasEmptyMember reports whether a member has restarted without members, and has not learned of any since.
func hasEmptyMember(r *scenarios.Report, _ *sim.Violation) bool {
	empty := map[sim.NodeID]bool{}
	for _, m := range r.Reached {
		switch m.Mark {
		case markEmptyRestart:
			empty[m.Node] = true
		case markHasVoters:
			delete(empty, m.Node)
		}
	}
	return len(empty) > 0
}

// asksUnpublished reports whether the client of v has last asked one particular member, which has recently failed to
// publish itself. Such a member serves no client.
func asksUnpublished(r *scenarios.Report, v *sim.Violation) bool {
	for _, op := range slices.Backward(r.History) {
		if in, ok := op.Input.(operation.Op); ok && op.Client == v.Nodes[0] {
			return slices.ContainsFunc(r.Reached, func(m sim.Reached) bool {
				return m.Mark == markUnpublished && m.Node == in.On && r.End.Sub(m.At) <= recently
			})
		}
	}
	return false
}

// savesOlderSnapshot reports whether a member of v has saved a snapshot of its own after it has accepted one of the
// leader, and before it has installed that.
func savesOlderSnapshot(r *scenarios.Report, v *sim.Violation) bool {
	accepted := map[sim.NodeID]bool{}
	for _, m := range r.Reached {
		switch {
		case m.Mark == markAccepts, m.Mark == markInstalls:
			accepted[m.Node] = m.Mark == markAccepts
		case m.Mark == markSaved && accepted[m.Node] && v.Involves(m.Node):
			return true
		}
	}
	return false
}

// showsUninstalled reports whether v rests on an answer of a member that has lost the rename of a snapshot before. A
// member that installs a snapshot after such a member has sent one may have its state, and counts too.
func showsUninstalled(r *scenarios.Report, v *sim.Violation) bool {
	diverged, spreads := map[sim.NodeID]bool{}, false
	for _, m := range r.Reached {
		switch {
		case m.Seq > v.Seq:
		case m.Mark == markSends:
			spreads = spreads || diverged[m.Node]
		case m.Mark == markUninstalled, m.Mark == markInstalls && spreads:
			diverged[m.Node] = true
		}
	}
	return slices.ContainsFunc(v.Nodes[:], func(n sim.NodeID) bool { return diverged[n] })
}
