//go:build linux

package main

import (
	"regexp"
	"slices"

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
	// unless, if set, is a mark that points to another bug.
	unless string
}

const (
	diverges = `^(revision-order|fresh-reads|client-order|linearizability|serializable-reads|same-hash)`
	// failedTxn marks the runs that may suffer from etcd's issue 18667.
	failedTxn = "txn-read-failed"
)

var bugs = []bug{
	{guest: etcdGuest, issue: 14370, title: "one member loses an acknowledged write",
		release: "3.5.4", fixed: "3.5.5", symptom: `^(revision-order|fresh-reads)`},
	{guest: etcdGuest, issue: 14685, title: "a crash in a defragmentation applies entries twice",
		release: "3.5.5", fixed: "3.5.36", symptom: `^linearizability`, servers: 1,
		unless: failedTxn},
	{guest: etcdGuest, issue: 15220, title: "a progress notification overtakes events",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-bookmarkable.*PUT`},
	{guest: etcdGuest, issue: 18089, title: "a watch misses a delete at the compacted revision",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-resumable.*DELETE`},
	{guest: etcdGuest, issue: 18667, title: "members disagree on a transaction with a failing read",
		release: "3.5.5", fixed: "3.7.4", symptom: diverges, servers: 3},
	{guest: etcdGuest, issue: 12578, title: "no election after a crash in the first start",
		release: "3.7.4", symptom: `^(service|liveness)-leader`},
	{guest: etcdGuest, issue: 17780, title: "a crash in a compaction lowers the revision",
		release: "3.5.5", fixed: "3.5.36", symptom: `^(revision-order|fresh-reads)`,
		servers: 1},
	{guest: etcdGuest, issue: 20221, title: "a watch on a future revision gets older events",
		release: "3.6.0", fixed: "3.6.17", symptom: `^watch-resumable.*before`},
	{guest: etcdGuest, issue: 17529, title: "a blocked watch loses events to a compaction",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-reliable`, unless: failedTxn},
	{guest: etcdGuest, issue: 15271, title: "a watch goes back in time after a snapshot",
		release: "3.5.5", fixed: "3.5.36", symptom: `^watch-(ordered|unique)`, unless: failedTxn},
	{guest: etcdGuest, issue: 18055, title: "two snapshots in a row cause a panic",
		release: "3.6.0", symptom: `^panic.*applySnapshot`},
	{guest: etcdGuest, issue: 20271, title: "a snapshot during a defragmentation corrupts the database",
		release: "3.6.0", fixed: "3.6.17", symptom: `^panic.*[Pp]age`},
	{guest: etcdGuest, issue: 20418, title: "a read is stale after a pause",
		release: "3.6.0", fixed: "3.6.17", symptom: `^fresh-reads`, unless: failedTxn},
	{guest: etcdGuest, issue: 19179, title: "a watch misses a delete after a compaction and a restart",
		release: "3.5.17", fixed: "3.5.36", symptom: `^watch-.*DELETE`, unless: failedTxn},
	{guest: etcdGuest, issue: 13766, title: "a crash under load skips an entry",
		release: "3.5.2", fixed: "3.5.5", symptom: diverges, servers: 3, unless: failedTxn},
	{guest: raftGuest, issue: 661, title: "a vote is saved in two writes",
		release: "1.7.3", symptom: `^one-leader`},
	{guest: raftGuest, issue: 695, title: "a heartbeat changes the term under a running leader",
		release: "1.7.3", symptom: `^agreement`},
}

// shows reports whether a run has failed in the way of b.
func (b *bug) shows(r *scenarios.Report) bool {
	if len(r.Violations) == 0 || b.servers != 0 && b.servers != r.Scenario.Servers {
		return false
	}
	return regexp.MustCompile("(?s)"+b.symptom).MatchString(r.ID()+": "+r.Violations[0].Detail) &&
		!slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == b.unless })
}
