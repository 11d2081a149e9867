package raftkv

// raftMarkNames lists the marks that servers and clients can set.
var raftMarkNames = []string{
	"leader-elected", "leader-stepped-down", "check-quorum-failed", "pre-vote-refused", "log-truncated",
	"read-by-lease", "snapshot-installed", "snapshot-resumed", "config-proposed", "config-applied",
	"joint-entered", "joint-left", "learner-promoted", "removed-leader-stepped-down", "member-*", "transfer-begun",
	"transfer-aborted", "transfer-campaign", "disk-failed", "start-refused", "lease-expired", "lease-checkpoint",
	"watch-lost", "watch-compacted", "watch-behind", "write-fenced", "write-late", "pinned-watch-moved",
}

// raftMessageKinds lists the kinds of all messages, also between clients and servers.
var raftMessageKinds = []string{
	"AppendEntries", "AppendEntriesResponse", "RequestVote", "RequestVoteResponse", "PreVote", "PreVoteResponse",
	"InstallSnapshot", "InstallSnapshotResponse", "TimeoutNow", "Propose", "TakeSnapshot", "Request", "Response",
	"WatchResponse", "Relayed", "ReadIndexResponse", "Ping", "Write", "Wrote", "Expired",
}
