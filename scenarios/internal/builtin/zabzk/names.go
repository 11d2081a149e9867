package zabzk

// zabMarkNames lists the marks that servers and clients can set.
var zabMarkNames = []string{
	"leader-elected", "leader-stepped-down", "quorum-lost", "history-truncated", "follower-ahead",
	"learner-serves", "snapshot-installed", "sync-Diff", "sync-Trunc", "sync-Snap", "reconfig-proposed",
	"reconfig-activated", "reconfigured-leader-leaves", "designated-leader", "ensemble-adopted", "start-refused",
	"session-expired", "session-moved", "session-reopened", "client-ahead", "client-lost-session", "write-fenced",
	"write-late", "pinned-watch-moved",
}

// zabMessageKinds lists the kinds of all messages, also between clients and servers.
var zabMessageKinds = []string{
	"Hello", "Notification", "FollowerInfo", "ObserverInfo", "LeaderInfo", "AckEpoch", "Diff", "Trunc", "Snap",
	"NewLeader", "UpToDate", "Propose", "Ack", "Commit", "Inform", "CommitAndActivate", "InformAndActivate",
	"Ping", "ConnectRequest", "ConnectResponse", "Request", "Reply", "WatchEvent", "PingRequest", "PingReply",
	"LearnerRequest", "LearnerSync", "LearnerSynced", "Revalidate", "Revalidated", "Touch", "TakeSnapshot",
	"Write", "Wrote",
}
