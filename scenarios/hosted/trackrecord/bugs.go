//go:build linux

package main

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// bug is a public report, with a release that has the bug.
type bug struct {
	guest *guest
	issue int
	title string
	// fixed is a release with the fix, or "".
	release, fixed string

	// An old release has several bugs at once. These fields attribute a failing run to this one, and change no run.
	// symptom matches the ID and the detail of the first violation.
	symptom string
	// servers, if not 0, is the size of the cluster.
	servers int
	// needs, if set, is a mark of this bug's cause, and unless one that points to another bug.
	needs, unless string
	// otherCause, if set, reports whether a run has the cause of another bug with the same symptom.
	otherCause func(*scenarios.Report) bool
}

const (
	diverges = `^(revision-order|fresh-reads|client-order|linearizability|serializable-reads|same-hash)`
	// These are marks of the etcd guest.
	failedTxn   = "txn-read-failed"
	defragments = "defragments"
	compacts    = "compacts"
	resumes     = "resumes-compaction"
	installs    = "snapshot-installs"
	hasVoters   = "has-voters" // a member logs its voters at each start
)

var bugs = []bug{
	{guest: etcdGuest, issue: 14370, title: "one member loses an acknowledged write",
		release: "3.5.4", fixed: "3.5.5", symptom: `^(revision-order|fresh-reads)`, servers: 1, unless: resumes},
	{guest: etcdGuest, issue: 14685, title: "a crash in a defragmentation applies entries twice",
		release: "3.5.5", fixed: "3.5.36", symptom: `^linearizability`, servers: 1, needs: defragments},
	{guest: etcdGuest, issue: 15220, title: "a progress notification overtakes events",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-bookmarkable.*PUT`},
	{guest: etcdGuest, issue: 18089, title: "a watch misses a delete at the compacted revision",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-resumable.*DELETE`, needs: compacts},
	{guest: etcdGuest, issue: 18667, title: "members disagree on a transaction with a failing read",
		release: "3.5.5", fixed: "3.7.4", symptom: diverges, servers: 3, needs: failedTxn},
	{guest: etcdGuest, issue: 12578, title: "no election after a crash in the first start",
		release: "3.7.4", symptom: `^(service|liveness)-leader`},
	{guest: etcdGuest, issue: 17780, title: "a crash in a compaction lowers the revision",
		release: "3.5.5", fixed: "3.5.36", symptom: `^(revision-order|fresh-reads)`, servers: 1, needs: resumes},
	{guest: etcdGuest, issue: 20221, title: "a watch on a future revision gets older events",
		release: "3.6.0", fixed: "3.6.17", symptom: `^watch-resumable.*before`},
	{guest: etcdGuest, issue: 17529, title: "a blocked watch loses events to a compaction",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-reliable.*left out: PUT`, needs: compacts,
		unless: failedTxn},
	{guest: etcdGuest, issue: 15271, title: "a watch goes back in time after a snapshot",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-(ordered|unique)`, needs: installs, unless: failedTxn},
	{guest: etcdGuest, issue: 18055, title: "two snapshots in a row cause a panic",
		release: "3.6.0", symptom: `^panic.*applySnapshot`},
	{guest: etcdGuest, issue: 20271, title: "a snapshot during a defragmentation corrupts the database",
		release: "3.6.0", fixed: "3.6.17", symptom: `^panic.*[Pp]age`},
	{guest: etcdGuest, issue: 20418, title: "a read is stale after a pause",
		release: "3.6.0", fixed: "3.6.17", symptom: `^fresh-reads`, unless: failedTxn},
	{guest: etcdGuest, issue: 19179, title: "a watch misses a delete after a compaction and a restart",
		release: "3.5.17", fixed: "3.5.36", symptom: `^watch-.*left out: DELETE`, needs: compacts,
		unless: failedTxn},
	{guest: etcdGuest, issue: 13766, title: "a crash under load skips an entry",
		release: "3.5.2", fixed: "3.5.5", symptom: diverges, servers: 3, unless: resumes,
		otherCause: restartsAfterDefragmentation},
	{guest: raftGuest, issue: 661, title: "a vote is saved in two writes",
		release: "1.7.3", symptom: `^one-leader`},
	{guest: raftGuest, issue: 695, title: "a heartbeat changes the term under a running leader",
		release: "1.7.3", symptom: `^agreement`},
}

// shows reports whether a run has failed in the way of b, and is no known finding with another cause.
func (b *bug) shows(r *scenarios.Report) bool {
	reached := func(mark string) bool {
		return slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == mark })
	}
	switch {
	case len(r.Violations) == 0, b.servers != 0 && b.servers != r.Scenario.Servers,
		b.needs != "" && !reached(b.needs), reached(b.unless),
		b.otherCause != nil && b.otherCause(r),
		r.Known != nil && path.Base(r.Known.Reason) != strconv.Itoa(b.issue):
		return false
	}
	return regexp.MustCompile("(?s)" + b.symptom).MatchString(r.ID() + ": " + r.Violations[0].Detail)
}

// restartsAfterDefragmentation reports whether a member has restarted soon after a defragmentation, and before the
// violation. That is the cause of 14685. The member applies entries twice, and its revisions then differ from those of
// the others, as they do after 13766. The next commit of its database ends the danger.
func restartsAfterDefragmentation(r *scenarios.Report) bool {
	const soon = 2 * time.Second
	defragmented := map[sim.NodeID]sim.Time{}
	for _, m := range r.Reached {
		if m.At > r.Violations[0].At {
			break
		}
		if m.Mark == defragments {
			defragmented[m.Node] = m.At
		}
		if at, found := defragmented[m.Node]; found && m.Mark == hasVoters && m.At.Sub(at) <= soon {
			return true
		}
	}
	return false
}
