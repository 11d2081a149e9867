package zoo

import (
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/locks"
	"schism/scenarios/internal/builtin/raftkv"
)

// inLocks and inElections plant a bug in the recipe of the clients.
func inLocks(change func(*kvserver.LockWork)) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Recipe = raftkv.EtcdLocking(s.Fenced, change).Recipe }
}

func inElections(change func(*kvserver.ElectionWork)) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Recipe = raftkv.EtcdElection(change).Recipe }
}

// recipeMutants are bugs of locks and elections, and of the leases on which they rely.
var recipeMutants = []raftMutant{
	{"", "every client that waits for the lock holds it", inLocks(func(w *kvserver.LockWork) {
		w.Owns = func(_, _ kvapi.Revision) bool { return true }
	}), "etcd/lock", 1, []string{checker.MutualExclusion}},
	{"", "nobody ever holds the lock", inLocks(func(w *kvserver.LockWork) {
		w.Owns = func(_, _ kvapi.Revision) bool { return false }
	}), "etcd/lock", 1, []string{locks.LockGiven}},
	{"", "a deposed leader still publishes values", inElections(func(w *kvserver.ElectionWork) {
		w.Proclaim = func(op kvapi.Op) kvapi.Op {
			op.If = nil
			return op
		}
	}), "etcd/election", 1, []string{kvspec.DeposedProclaim}},
	{"", "a new leader does not extend the leases of locks", inServers(kvserver.Rules{
		Promoted: func(_, _ time.Duration) time.Duration { return 0 },
	}), "etcd/lock", 1, []string{kvspec.LeaseKept}},
	{"", "a new Raft leader does not extend the leases that clients use for elections", inServers(kvserver.Rules{
		Promoted: func(_, _ time.Duration) time.Duration { return 0 },
	}), "etcd/election", 1, []string{checker.MutualExclusion}},
	{"", "an expired lease can be renewed", inServers(kvserver.Rules{
		Renews: func(time.Duration) bool { return true },
	}), "etcd/lease-under-pause", 10, []string{kvspec.LeaseKept, kvspec.LeaseGone}},
	{"", "a leader does not look for expired leases", inConfig(func(c *kvserver.Config) { c.LeaseEvery = time.Hour }),
		"etcd/watch", 1, []string{kvspec.LeaseOver}},
	{"", "a new leader extends leases by a minute too much", inServers(kvserver.Rules{
		Promoted: func(left, grace time.Duration) time.Duration { return left + grace + time.Minute },
	}), "etcd/lease-checkpoint", 1, []string{kvspec.LeaseOver}},
	{"", "a new leader extends leases by 15 s too much", inServers(kvserver.Rules{
		Promoted: func(left, grace time.Duration) time.Duration { return left + grace + 15*time.Second },
	}), "etcd/swarm", 8, []string{kvspec.LeaseOver}},
}
