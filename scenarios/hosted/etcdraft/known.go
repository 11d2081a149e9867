package etcdraft

import (
	"time"

	"schism/scenarios"
)

// The reasons of the known findings.
//   - singleServerRead: after a power loss, the only server of a cluster restarts with an old commit index, and serves
//     a stale read.
//   - leaseRead: an isolated leader still trusts its lease, and serves reads after a new leader has committed entries.
//     This happens even without clock drift.
//   - electionDeadlock: only some servers learn that a membership change is committed, and afterwards no server can win
//     an election.
//   - overtakenChange: a server receives a snapshot while a committed membership change is waiting to be applied. The
//     server then applies that older change on top of the snapshot.
const (
	singleServerRead = "https://github.com/etcd-io/raft/pull/105"
	leaseRead        = "https://github.com/etcd-io/raft/issues/166"
	electionDeadlock = "https://github.com/etcd-io/etcd/issues/12359"
	overtakenChange  = "https://github.com/etcd-io/etcd/issues/11510"
	unreported       = "a bug of the library with no public report that we know of"
)

// atOnce requires that a mark was reached by the step that shows the violation.
const atOnce = time.Nanosecond

// known lists the violations that release 3.7.0 of the library causes. Each needs a mark that is evidence of its cause.
var known = []scenarios.KnownFinding{
	{ID: "dual-serve", NodeMarks: []string{markEarlyRead}, Within: atOnce, Reason: singleServerRead},
	{ID: "serializable-reads", Servers: 1, NodeMarks: []string{markEarlyRead}, Reason: singleServerRead},
	{ID: "panic:v3.(*raft).applyConfChange", NodeMarks: []string{markOvertaken}, Reason: overtakenChange},
	{ID: "dual-serve", NodeMarks: []string{markRemovedRead}, Within: atOnce, Reason: unreported},
	{ID: "minority-ack", NodeMarks: []string{markRemovedRead}, Within: atOnce, Reason: unreported},
	{ID: "served-without-quorum", NodeMarks: []string{markRemovedRead}, Within: atOnce, Reason: unreported},
	{ID: "log-matching", Settings: []string{"async-storage-writes true"}, Marks: []string{markLeadsTwice},
		Reason: unreported},
	{ID: "service-leader", Marks: []string{markDeadlock}, Reason: electionDeadlock},
	{ID: "liveness-leader", Marks: []string{markDeadlock}, Reason: electionDeadlock},
	{ID: "liveness-answer", Marks: []string{markDeadlock}, Reason: electionDeadlock},
	{ID: "liveness-converge", Marks: []string{markDeadlock}, Reason: electionDeadlock},
}

// knownLeaseRead is the known finding of lease reads under faults.
var knownLeaseRead = scenarios.KnownFinding{ID: "dual-serve", NodeMarks: []string{markDeposedRead},
	Within: atOnce, Reason: leaseRead}
