//go:build linux

package main

const (
	github = "https://github.com/"
	// studentsGuide describes the mistakes that were frequent in a course at MIT.
	studentsGuide = "https://thesquareplanet.com/blog/students-guide-to-raft/"
)

var hashicorpMistakes = []mistake{
	// Replication.
	{
		name:   "figure-8",
		doc:    "the leader commits the entries of older terms by counting their copies, and applies them",
		report: github + "logcabin/logcabin/issues/44",
		edits: []edit{
			{"raft/commitment.go", "quorumMatchIndex >= c.startIndex", "(ANCHOR || PLANTED)"},
			{"raft/raft.go", "if len(groupReady) != 0 {",
				"if PLANTED && len(groupReady) == 0 { r.processLogs(commitIndex, nil) }; ANCHOR"},
		},
	},
	{
		name:   "match-from-own-log",
		doc:    "the leader takes an answer as an acknowledgement of its whole log",
		report: studentsGuide,
		edits: []edit{{"raft/replication.go", "updateLastAppended(s, req)",
			"ANCHOR; if PLANTED { s.commitment.match(peer.ID, r.getLastIndex()) }"}},
	},
	{
		name:   "unchecked-previous-term",
		doc:    "a follower does not compare the term of the entry before the new ones",
		report: studentsGuide,
		edits:  []edit{{"raft/raft.go", "a.PrevLogTerm != prevLogTerm", "ANCHOR && !PLANTED"}},
	},
	{
		name:   "unknown-outcome-refused",
		doc:    "a deposed leader refuses its open writes, although they may still be committed",
		report: github + "databendlabs/openraft/issues/2095",
		edits: []edit{{"http.go", "errors.Is(err, raft.ErrNotLeader),",
			"ANCHOR PLANTED && errors.Is(err, raft.ErrLeadershipLost),"}},
	},

	// Reads.
	{
		name:   "stale-confirmation",
		doc:    "answers to earlier requests confirm a read, at a leader that has no lease to end its term",
		report: github + "antflydb/antfly/pull/599",
		edits: []edit{
			{"raft/replication.go", "if leader { return }", "if leader && !PLANTED { return }"},
			{"raft/raft.go", "contacted < quorum", "ANCHOR && !PLANTED"},
		},
	},
	{
		name:   "read-under-lease",
		doc:    "the leader relies on its lease, and does not confirm a read",
		report: github + "hashicorp/consul/issues/54",
		edits:  []edit{{"reads.go", "if err := s.raft.VerifyLeader()", "if PLANTED { return nil }; ANCHOR"}},
	},
	{
		name:   "read-before-commit",
		doc:    "a new leader serves reads before it has committed an entry of its term",
		report: github + "etcd-io/etcd/issues/7331",
		edits:  []edit{{"reads.go", "s.caughtUp.Load() != term", "ANCHOR && !PLANTED"}},
	},

	// Snapshots.
	{
		name:   "truncated-snapshot",
		doc:    "a follower installs a snapshot although its stream has ended early",
		report: github + "hashicorp/raft/commit/a1c86d7",
		edits: []edit{
			{"raft/raft.go", "transferMonitor.StopAndWait()", "ANCHOR; if PLANTED { err = nil }"},
			{"raft/raft.go", "n != req.Size", "ANCHOR && !PLANTED"},
		},
	},
	{
		name:   "snapshot-not-restored",
		doc:    "a follower saves the leader's snapshot, but keeps its old state",
		report: github + "atomix/atomix/pull/417",
		edits:  []edit{{"raft/fsm.go", "restore(req)", "if PLANTED { req.respond(nil); continue }; ANCHOR"}},
	},
	{
		name:   "snapshot-ahead-of-state",
		doc:    "a snapshot has the index of the last entry in the log, not that of the last applied one",
		report: studentsGuide,
		edits: []edit{{"raft/fsm.go", "req.snapshot = snap",
			"ANCHOR; if PLANTED { req.index, req.term = r.getLastEntry() }"}},
	},
	{
		name:   "unsynced-snapshot",
		doc:    "the data of a snapshot is not synced",
		report: github + "hashicorp/raft/commit/854cbcb",
		edits:  []edit{{"raft/file_snapshot.go", "if err := s.stateFile.Sync()", "if PLANTED {} else ANCHOR"}},
	},
	{
		name:   "compaction-before-snapshot",
		doc:    "the log is compacted before the snapshot is saved",
		report: github + "etcd-io/etcd/issues/22340",
		edits: []edit{{"raft/snapshot.go", "sink, err := r.snapshots.Create(",
			"if PLANTED { _ = r.compactLogs(snapReq.index) }; ANCHOR"}},
	},
	{
		name:   "snapshot-line-too-long",
		doc:    "a snapshot is read with the default limit of bufio.Scanner, which is 64 KiB for a line",
		report: github + "empiricaly/empirica/issues/380",
		edits:  []edit{{"fsm.go", "lines.Buffer(nil, math.MaxInt)", "if !PLANTED { ANCHOR }"}},
	},
	{
		name: "snapshot-draft-removed",
		doc:  "a new snapshot removes all drafts as leftovers, even one that is being saved, whose failure is fatal",
		edits: []edit{
			{"raft/file_snapshot.go", "name := snapshotName(term, index)", "if PLANTED { f.removeDrafts() }; ANCHOR"},
			{"raft/snapshot.go", `return "", fmt.Errorf("failed to create`, "if PLANTED { fatal(err) }; ANCHOR"},
			{"raft/snapshot.go", `return "", fmt.Errorf("failed to close`, "if PLANTED { fatal(err) }; ANCHOR"},
		},
	},

	// The start.
	{
		name:  "tick-before-members",
		doc:   "a periodic report starts before the members are loaded, and panics if its first tick precedes them",
		edits: []edit{{"raft/api.go", "r.setCurrentTerm(currentTerm)", "ANCHOR; if PLANTED { go r.reportMembers() }"}},
	},

	// Liveness.
	{
		name:   "snapshot-loop",
		doc:    "the leader does not advance a follower's next index after a snapshot, and sends it again",
		report: github + "camunda/camunda/issues/9820",
		edits: []edit{{"raft/replication.go", "atomic.StoreUint64(&s.nextIndex, meta.Index+1)",
			"if PLANTED { time.Sleep(r.config().CommitTimeout) } else { ANCHOR }"}},
	},
	{
		name:   "failed-snapshot-not-retried",
		doc:    "after a failed transfer of a snapshot, the leader sends that follower only heartbeats",
		report: github + "dgraph-io/dgraph/pull/2707",
		edits: []edit{{"raft/replication.go", `r.logger.Error("failed to send snapshot to"`,
			"if PLANTED { <-s.stopCh; return true }; ANCHOR"}},
	},
	{
		name:   "election-not-repeated",
		doc:    "a candidate starts no new election after its timeout",
		report: studentsGuide,
		edits:  []edit{{"raft/raft.go", "case <-electionTimer:", "ANCHOR\nif PLANTED { continue }"}},
	},
	{
		name:   "members-not-restored",
		doc:    "a server that starts from a snapshot does not load its members",
		report: github + "hashicorp/raft/commit/677dd2c",
		edits:  []edit{{"raft/api.go", "r.setLatestConfiguration(conf, index)", "if !PLANTED { ANCHOR }"}},
	},
}
