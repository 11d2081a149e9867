package etcd

// The marks that the log of a member records.
const (
	markTruncated    = "log-truncated"
	markDefragments  = "defragments"
	markSaved        = "snapshot-saved"
	markInstalls     = "snapshot-installs"
	markAccepts      = "snapshot-accepted"
	markSends        = "snapshot-sends"
	markUnpublished  = "publish-failed"
	markCompacts     = "compacts"
	markPromoted     = "member-promoted"
	markEmptyRestart = "restarts-without-members"
	markHasVoters    = "has-voters"
	markUninstalled  = "snapshot-rename-undone"
)

// marks lists each mark with the pattern of its line, and its text in stories if it appears there.
var marks = []struct{ name, line, story string }{
	{"quorum-lost", `stepped down to follower since quorum is not active`,
		"has not heard from a quorum and steps down"},
	{markTruncated, `found conflict at index`, "removes entries that its leader does not have"},
	{markDefragments, `"msg":"defragmenting"`, "defragments its database"},
	{markSaved, `"msg":"saved snapshot`, ""},
	{markInstalls, `"msg":"applying snapshot"`, "installs a snapshot of the leader"},
	{markAccepts, `\] restored snapshot \[index`, ""},
	{markSends, `"msg":"sending merged snapshot"`, ""},
	{markUnpublished, `"msg":"failed to publish local member`, ""},
	{markCompacts, `"msg":"compact tree index"`, ""},
	{"resumes-compaction", `"msg":"resume scheduled compaction"`, ""},
	{markPromoted, `"msg":"promote member"`, ""},
	{markEmptyRestart, `"msg":"restarting local member".*"commit-index":0}`, "restarts from a log without members"},
	{markHasVoters, `switched to configuration voters=\(\d`, ""},
	{markUninstalled, `^--- .* undid the rename of \S+\.snap\.db to `, "restarts from the database before a snapshot"},
}

// The marks that the log of a client records.
const (
	// markTxnRead is a transaction that writes, and whose read at a revision may have failed.
	markTxnRead = "txn-read-failed"
	// markNoPrevious is a response without previous values that is not newer than the latest creation of a watch.
	markNoPrevious = "no-previous-values"
	// markEarlyProgress is a progress notification that follows the creation of a watch, and is not newer than it.
	markEarlyProgress = "early-progress"
	// markNeedlessCancel is a watch that is canceled for a compaction which a progress notification has covered.
	markNeedlessCancel = "canceled-after-progress"
)
