package zoo

import (
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/mvcc"
	"schism/scenarios/internal/builtin/raftkv"
)

// inRaft, inServers and inStores plant a bug by replacing a rule.
func inRaft(r raft.Rules) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Mutate = func(c *kvserver.Config) { c.Raft.Rules = &r } }
}

func inServers(r kvserver.Rules) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Mutate = func(c *kvserver.Config) { c.Rules = &r } }
}

func inStores(r mvcc.Rules) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Mutate = func(c *kvserver.Config) { c.Store = &r } }
}

// raftMutants are bugs of the store, and, with ids that begin with D, of reads.
var raftMutants = []raftMutant{
	{"D01", "a leader serves reads before it has committed anything in its term", inRaft(raft.Rules{
		ReadAllowed: func(_, _ raft.Term) bool { return true },
	}), "raft/kv/swarm", 5, []string{"raft-read-fresh"}},
	{"D02", "a leader confirms a read with a heartbeat that it sent before the read arrived", inRaft(raft.Rules{
		ReadConfirmed: func(_, _ raft.Round) bool { return true },
	}), "raft/kv/swarm", 3, []string{"raft-read-fresh", "minority-ack"}},
	{"D03", "a read does not wait until earlier entries are applied", inServers(kvserver.Rules{
		Serves: func(_, _ raft.Index) bool { return true },
	}), "raft/kv/swarm", 22, []string{"dual-serve"}},
	{"D04", "a server answers a read without confirming that it is the leader", inServers(kvserver.Rules{
		Confirms: func(op *kvapi.Op) bool { return op.Kind != kvapi.Range },
	}), "raft/kv/isolate-leader", 1, []string{"minority-ack", "dual-serve"}},
	{"X01", "a retried request is applied twice", inServers(kvserver.Rules{
		Repeated: func(_, _ kvapi.Seq) bool { return false },
	}), "raft/kv/swarm", 1, []string{kvserver.SessionOnce, checker.Linearizability}},
	{"S07", "a snapshot loses the sessions", inServers(kvserver.Rules{
		Keeps: func(kvapi.Session) bool { return false },
	}), "raft/kv/crash-storm", 1, []string{"state-divergence"}},
	{"", "a server tells a client that a lease is gone while the lease still exists", inServers(kvserver.Rules{
		AwaitsEnd: func() bool { return false },
	}), "etcd/dense-leases", 2, []string{kvspec.LeaseGone}},
	{"", "leases expire early after a leader change", inServers(kvserver.Rules{
		Promoted: func(_, _ time.Duration) time.Duration { return 0 },
	}), "raft/kv/isolate-leader", 10, []string{kvspec.LeaseKept}},
	{"", "a transaction that changes nothing increases the revision", inStores(mvcc.Rules{
		Revises: func(int) bool { return true },
	}), "raft/kv/calm", 1, []string{checker.Linearizability}},
	{"", "a put without a lease fails to detach the key's old lease", inStores(mvcc.Rules{
		Attached: func(old, given kvapi.LeaseID, _ bool) kvapi.LeaseID { return max(old, given) },
	}), "raft/kv/swarm", 3, []string{checker.Linearizability}},
	{"", "a snapshot loses the leases of keys", inStores(mvcc.Rules{
		Restored: func(kvapi.LeaseID) kvapi.LeaseID { return 0 },
	}), "raft/kv/crash-storm", 4, []string{"state-divergence"}},
	{"", "a range read is not atomic", around(newTearing),
		"etcd/bank", 1, []string{kvspec.BankWhole}},
	{"", "after log compaction, servers report different hashes for the same data", around(newHashingLog),
		"raft/kv/crash-storm", 1, []string{kvspec.SameHash}},
	{"", "compaction removes current values", inStores(mvcc.Rules{
		Keeps: func(bool, kvapi.Revision, kvapi.Revision) bool { return false },
	}), "raft/kv/swarm", 1, []string{checker.Linearizability}},
}
