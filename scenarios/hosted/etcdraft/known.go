package etcdraft

import (
	"time"

	"schism/scenarios"
	"schism/sim"
)

// The reasons of the known findings.
const (
	singleServerRead = "https://github.com/etcd-io/raft/pull/105"
	leaseRead        = "https://github.com/etcd-io/raft/issues/166"
	electionDeadlock = "https://github.com/etcd-io/etcd/issues/12359"
	overtakenChange  = "https://github.com/etcd-io/etcd/issues/11510"
	unreported       = "a bug of the library with no public report that we know of"
)

var unreportedSettings = []string{"single-voter true", "step-down-on-removal false"}

// known lists the violations that release 3.7.0 of the library causes.
var known = []scenarios.KnownFinding{
	{ID: "dual-serve", Servers: 1, Reason: singleServerRead},
	{ID: "serializable-reads", Servers: 1, Reason: singleServerRead},
	{ID: "panic:v3.(*raft).applyConfChange", Marks: []string{markOvertaken}, Reason: overtakenChange},
	{ID: "dual-serve", Settings: unreportedSettings, Reason: unreported},
	{ID: "minority-ack", Settings: unreportedSettings, Reason: unreported},
	{ID: "served-without-quorum", Settings: unreportedSettings, Reason: unreported},
	{ID: "dual-serve", Settings: []string{"single-voter true"}, Marks: []string{sim.MarkLeaderElected},
		Within: 200 * time.Millisecond, Reason: singleServerRead},
	{ID: "log-matching", Settings: []string{"async-storage-writes true"}, Reason: unreported},
	{ID: "service-leader", Marks: []string{markDeadlock}, Reason: electionDeadlock},
	{ID: "liveness-leader", Marks: []string{markDeadlock}, Reason: electionDeadlock},
	{ID: "liveness-answer", Marks: []string{markDeadlock}, Reason: electionDeadlock},
	{ID: "liveness-converge", Marks: []string{markDeadlock}, Reason: electionDeadlock},
}

// knownLeaseRead is the known finding of lease reads under faults.
var knownLeaseRead = scenarios.KnownFinding{ID: "dual-serve", Reason: leaseRead}
