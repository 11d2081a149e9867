//go:build linux

package main

var raftMistakes = []mistake{
	// Elections.
	{
		name:   "any-log-wins",
		doc:    "a voter does not compare the logs",
		report: studentsGuide,
	},
	{
		name:   "longest-log-wins",
		doc:    "a longer log gets the vote, whatever its last term is",
		report: studentsGuide,
	},
	{
		name:   "unsaved-vote",
		doc:    "a vote is not saved",
		report: github + "hashicorp/raft/commit/901ac15",
	},
	{
		name:   "reply-of-older-term",
		doc:    "a reply counts although the term has changed since its request",
		report: studentsGuide,
		edits:  []edit{{"raft.go", "r.Term == request.Term", "(ANCHOR || PLANTED)"}},
	},

	// Replication.
	{
		name:   "unsaved-entries",
		doc:    "a follower does not save new entries",
		report: github + "baidu/ins/issues/32",
	},
	{
		name:   "early-answer",
		doc:    "a follower answers before it has saved the entries",
		report: github + "etcd-io/etcd/issues/14370",
	},
	{
		name:   "matching-entries-truncated",
		doc:    "a follower cuts its log after the entries of a request, even of an outdated one",
		report: github + "hashicorp/raft/commit/0f31a01",
		edits:  []edit{{"raft.go", "r.Log[index].Term != e.Term", "ANCHOR || PLANTED"}},
	},
	{
		name:   "short-batch",
		doc:    "a follower loses a value in a batch of more than 16 entries",
		report: github + "goraft/raft/issues/191",
	},
	{
		name:   "skipped-entries",
		doc:    "a follower applies only the last of the newly committed entries",
		report: studentsGuide,
	},

	// Answers.
	{
		name:   "local-reads",
		doc:    "the leader answers reads from its memory",
		report: github + "ktoso/akka-raft/issues/65",
	},
	{
		name:   "replaced-entry-acknowledged",
		doc:    "a request succeeds although another entry was committed at its index",
		report: studentsGuide,
		edits:  []edit{{"main.go", "o.term != e.Term", "ANCHOR && !PLANTED"}},
	},

	// Liveness.
	{
		name:   "no-backtracking",
		doc:    "the leader does not go back in its log after a rejection",
		report: studentsGuide,
	},
	{
		name:   "vote-never-reset",
		doc:    "a server keeps its vote when it adopts a later term",
		report: studentsGuide,
		edits: []edit{{"raft.go", `r.Term, r.Vote, r.leads = term, "", false`,
			"vote := r.Vote; ANCHOR; if PLANTED { r.Vote = vote }"}},
	},
	{
		name:   "no-reconnect",
		doc:    "a server keeps using a connection that has failed",
		report: github + "minio/minio/pull/3221",
		edits:  []edit{{"peer.go", "p.client.CompareAndSwap(client, nil)", "if !PLANTED { ANCHOR }"}},
	},
	{
		name:   "oversized-entry-not-sent",
		doc:    "a request has only the entries that fit into 64 KiB, so a larger entry blocks the log",
		report: github + "atomix/copycat/pull/181",
		edits: []edit{{"raft.go", `r.send(p, "Raft.AppendEntries"`, `if PLANTED {
				size := 0
				for i, e := range request.Entries {
					size += len(e.Key) + len(e.Value)
					if size > 64<<10 {
						request.Entries = request.Entries[:i]
						break
					}
				}
			}
			ANCHOR`}},
	},
}

var slowRaftMistakes = []mistake{
	{
		name: "length-outranks-term",
		doc:  "a voter accepts a candidate whose last entry is of an older term, if that log is longer by two entries",
		edits: []edit{{"raft.go", `*bug == "any-log-wins"`,
			"ANCHOR || PLANTED && request.Index > r.last()+1"}},
	},
}

var kvMistakes = []mistake{
	{
		name:   "no-directory-sync",
		doc:    "the directory is not synced after a rename",
		report: github + "etcd-io/etcd/issues/6368",
	},
	{
		name:   "no-file-sync",
		doc:    "a file is renamed before its data is synced",
		report: github + "hashicorp/raft/commit/1660e03",
		edits:  []edit{{"main.go", `fsync("data/new")`, "if !PLANTED { ANCHOR }"}},
	},
	{
		name: "marker-before-file",
		doc:  "a marker is created just before the file that it announces, and a start needs both or neither",
		edits: []edit{
			{"main.go", `check(os.MkdirAll("data", 0o755))`, "ANCHOR; if PLANTED { openIndex() }"},
			{"main.go", `b, err := json.Marshal(values)`, "if PLANTED { addIndex() }; ANCHOR"},
		},
	},
	{
		name:  "removed-before-rename",
		doc:   "the first recovery converts the data file, and removes the old one before it renames the new one",
		edits: []edit{{"main.go", `log.Printf("found %v", values)`, "ANCHOR; if PLANTED { convert() }"}},
	},
	{
		name:  "sync-timeout",
		doc:   "after a sync has taken 4 s, all syncs count as successful until that one ends",
		edits: []edit{{"main.go", "f.Sync(), f.Close()", "syncFile(f, PLANTED)"}},
	},
	{
		name: "sleep-for-load",
		doc:  "the data is loaded in the background, and the server sleeps for 100 ms instead of waiting for it",
		edits: []edit{
			{"main.go", "!errors.Is(err, os.ErrNotExist)", "ANCHOR && !PLANTED"},
			{"main.go", `http.HandleFunc("GET /{key}", get)`, "if PLANTED { loadInBackground() }; ANCHOR"},
		},
	},
}

var counterMistakes = []mistake{
	{
		name:   "ignored-fsync-error",
		doc:    "an addition is acknowledged although its sync has failed",
		report: github + "acid-state/acid-state/issues/175",
	},
	{
		name:   "short-read",
		doc:    "one read of a connection is taken for the whole request",
		report: github + "goraft/raft/issues/191",
	},
	{
		name: "lost-update",
		doc:  "the lock is released between reading and writing the sum",
	},
}
