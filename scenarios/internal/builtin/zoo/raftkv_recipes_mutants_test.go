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
	{"", "all clients that ask for the lock get it at the same time", inLocks(func(w *kvserver.LockWork) {
		w.Owns = func(_, _ kvapi.Revision) bool { return true }
	}), "etcd/lock", 1, []string{checker.MutualExclusion}},
	{"", "nobody ever holds the lock", inLocks(func(w *kvserver.LockWork) {
		w.Owns = func(_, _ kvapi.Revision) bool { return false }
	}), "etcd/lock", 1, []string{locks.LockGiven}},
	{"", "in an election among clients, a deposed winner can still publish a value as leader",
		inElections(func(w *kvserver.ElectionWork) {
			w.Proclaim = func(op kvapi.Op) kvapi.Op {
				op.If = nil
				return op
			}
		}), "etcd/election", 1, []string{kvspec.DeposedProclaim}},
	{"", "the leases of locks expire early after a leader change", inServers(kvserver.Rules{
		Promoted: func(_, _ time.Duration) time.Duration { return 0 },
	}), "etcd/lock", 1, []string{kvspec.LeaseKept}},
	{"", "in an election among clients, the winner's lease expires early", inServers(kvserver.Rules{
		Promoted: func(_, _ time.Duration) time.Duration { return 0 },
	}), "etcd/election", 1, []string{checker.MutualExclusion}},
	{"", "an expired lease can be renewed", inServers(kvserver.Rules{
		Renews: func(time.Duration) bool { return true },
	}), "etcd/lease-under-pause", 10, []string{kvspec.LeaseKept, kvspec.LeaseGone}},
	{"", "a leader does not look for expired leases", inConfig(func(c *kvserver.Config) { c.LeaseEvery = time.Hour }),
		"etcd/watch", 1, []string{kvspec.LeaseOver}},
	{"", "leases expire a minute late after a leader change", inServers(kvserver.Rules{
		Promoted: func(left, grace time.Duration) time.Duration { return left + grace + time.Minute },
	}), "etcd/lease-checkpoint", 1, []string{kvspec.LeaseOver}},
	{"", "leases expire 15 s late after a leader change", inServers(kvserver.Rules{
		Promoted: func(left, grace time.Duration) time.Duration { return left + grace + 15*time.Second },
	}), "etcd/swarm", 8, []string{kvspec.LeaseOver}},
}
