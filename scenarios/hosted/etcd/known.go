package etcd

import (
	"strings"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/scenarios"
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

// known returns the violations that even the latest patch of c's release causes.
func (c Config) known() (all []scenarios.KnownFinding) {
	add := func(reason, mark string, servers int, ids ...string) {
		for _, id := range ids {
			all = append(all, scenarios.KnownFinding{ID: id, Servers: servers, Marks: []string{mark}, Reason: reason})
		}
	}
	add(noMembers, markEmptyRestart, 0, "service-leader", "liveness-leader")
	all = append(all,
		scenarios.KnownFinding{ID: checker.Linearizability, Detail: writesTwice, Reason: overlap},
		scenarios.KnownFinding{ID: "liveness-answer", Detail: "gave up on n",
			Marks: []string{markSends, markUnpublished}, Within: 30 * time.Second, Reason: unreported},
		scenarios.KnownFinding{ID: kvspec.SameHash, Detail: withoutKeys, Marks: []string{markCompacts},
			Reason: unreported},
		scenarios.KnownFinding{ID: kvspec.WatchPrevKV, Detail: "comes without", Marks: []string{markNoPrevious},
			Reason: unreported},
		scenarios.KnownFinding{ID: kvspec.WatchBookmarkable, Detail: "is left out", Marks: []string{markEarlyProgress},
			Reason: unreported},
		// A progress notification does not advance the revision from which a watch resumes after a snapshot.
		scenarios.KnownFinding{ID: kvspec.WatchCompacted, Detail: "was canceled without",
			Marks: []string{markInstalls, markNeedlessCancel}, Reason: unreported})
	// A member renames a snapshot to its database without a sync of the directory, and closes the old database with
	// the index of the snapshot. If a power loss undoes the rename, the member skips the entries in between.
	add(unreported, markUninstalled, 0, kvspec.RevisionOrder, kvspec.FreshReads, kvspec.ClientOrder,
		kvspec.SerializableReads, kvspec.SameHash, checker.Linearizability)
	if c.Release != "" && !strings.HasPrefix(strings.TrimPrefix(c.Release, "v"), "3.7") {
		add(skippedRead, markTxnRead, 0, kvspec.SerializableReads, kvspec.SameHash, checker.Linearizability)
		for _, servers := range []int{3, 5} { // the revision of a single member can only rise by it
			add(skippedRead, markTxnRead, servers, kvspec.RevisionOrder, kvspec.FreshReads, kvspec.ClientOrder)
			// A watch on a member that has diverged shows the revisions of that member.
			add(skippedRead, markTxnRead, servers, kvspec.WatchAtomic, kvspec.WatchFaithful)
			all = append(all, scenarios.KnownFinding{ID: kvspec.WatchPrevKV, Detail: "was not there before",
				Servers: servers, Marks: []string{markTxnRead}, Reason: skippedRead})
		}
	}
	return all
}
