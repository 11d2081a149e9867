package raftkv

import (
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/nemesis"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// EtcdStories test guarantees of the etcd-like store beyond those of a log: transactions, linearizable and serializable
// reads, and leases. Some also test servers that fall far behind or have a full disk.
var EtcdStories = []*harness.Scenario{
	{
		Name: "etcd/bank", Servers: 5, Clients: 5,
		Doc:    "Bank transfers in transactions: a read of all accounts must see each coin exactly once",
		Plan:   faultplan.LeaderLosses(6),
		Budget: faultplan.PartitionsAndCrashes,
		HealAt: 6 * faultplan.ShortSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{harness.MarkTwoLeaders, harness.MarkMajorityAcked, harness.MarkMinorityRefused, "log-truncated"},
		System: NewRaftKV(RaftSetup{drawOps: bankWork.Draw, SnapshotEvery: 20,
			Checks: []func([]sim.Op) checker.Report{judgeBank}}),
	},
	{
		Name: "etcd/linearizable-reads", Servers: 5, Clients: 6,
		Doc:    "Linearizable reads: a deposed leader that does not know it must not answer with old values",
		Plan:   faultplan.Standstills(4, faultplan.Readers),
		Budget: faultplan.FrozenReaders,
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{harness.MarkTwoLeaders, harness.MarkMajorityAcked},
		System: NewRaftKV(RaftSetup{drawOps: writersAndReaders(0), SnapshotEvery: 50}),
	},
	{
		Name: "etcd/serializable-reads", Servers: 5, Clients: 6,
		Doc:    "Serializable reads, judged as if they were linearizable: stale reads (must be found)",
		Plan:   faultplan.Standstills(4, faultplan.Readers),
		Budget: faultplan.FrozenReaders,
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Finds: []string{kvspec.FreshReads},
		System: NewRaftKV(RaftSetup{drawOps: writersAndReaders(kvapi.FlagSerializable), SnapshotEvery: 50,
			strictReads: true}),
	},
	{
		Name: "etcd/lease-reads", Servers: 5, Clients: 6,
		Doc:    "Lease reads: no stale read while clocks drift by 10 % and leaders are isolated",
		Plan:   faultplan.LeaderChanges(10, faultplan.Drifting(faultplan.LeaseDriftPPM)),
		Budget: faultplan.LateReads,
		HealAt: 10 * faultplan.ShortSlot, Settle: time.Minute, Network: fastNetwork, Disk: faultplan.SSD,
		Want: []string{harness.MarkTwoLeaders, harness.MarkMajorityAcked, "read-by-lease", "check-quorum-failed"},
		System: NewRaftKV(RaftSetup{drawOps: leaseReaders, SnapshotEvery: 50,
			Tune: leaseReads(faultplan.LeaseDriftPPM)}),
	},
	{
		Name: "etcd/lease-reads-drift", Servers: 5, Clients: 6,
		Doc:    "Lease reads by leaders that do not allow for clock drift: stale reads (must be found)",
		Plan:   faultplan.LeaderChanges(10, faultplan.Drifting(faultplan.LeaseDriftPPM)),
		Budget: faultplan.LateReads,
		HealAt: 10 * faultplan.ShortSlot, Settle: time.Minute, Network: fastNetwork, Disk: faultplan.SSD,
		Want:  []string{"read-by-lease"},
		Finds: []string{raft.LeaseExclusive, raft.ReadFresh, kvspec.FreshReads},
		System: NewRaftKV(RaftSetup{drawOps: leaseReaders, SnapshotEvery: 50,
			Tune: leaseReads(0)}),
	},
	{
		Name: "etcd/lease-reads-wild", Servers: 5, Clients: 6,
		Doc:    "Lease reads with 50 % clock drift, of which leaders allow for 10 %: stale reads (must be found)",
		Plan:   faultplan.LeaderChanges(10, faultplan.Drifting(faultplan.WildDriftPPM)),
		Budget: nemesis.Budget{Takes: faultplan.LateReads.Takes, DriftPPM: faultplan.WildDriftPPM},
		HealAt: 10 * faultplan.ShortSlot, Settle: time.Minute, Network: fastNetwork, Disk: faultplan.SSD,
		Want:  []string{"read-by-lease"},
		Finds: []string{raft.LeaseExclusive, raft.ReadFresh, kvspec.FreshReads},
		System: NewRaftKV(RaftSetup{drawOps: leaseReaders, SnapshotEvery: 50,
			Tune: leaseReads(faultplan.LeaseDriftPPM)}),
	},
	{
		Name: "etcd/lease-reads-wall", Servers: 5, Clients: 6,
		Doc:    "Lease reads while wall clocks jump or are slewed: the leases must not depend on them",
		Plan:   faultplan.LeaderChanges(10, faultplan.WallsWrong),
		Budget: nemesis.Budget{Takes: faultplan.LateReads.Takes&^nemesis.TakesRate | nemesis.TakesWall},
		HealAt: 10 * faultplan.ShortSlot, Settle: time.Minute, Network: fastNetwork, Disk: faultplan.SSD,
		Want: []string{harness.MarkTwoLeaders, harness.MarkMajorityAcked, "read-by-lease", "check-quorum-failed"},
		System: NewRaftKV(RaftSetup{drawOps: leaseReaders, SnapshotEvery: 50,
			Tune: leaseReads(faultplan.LeaseDriftPPM)}),
	},
	{
		Name: "etcd/lease-under-pause", Servers: 5, Clients: 4,
		Doc: "Leases are renewed, revoked or expire while the leader is paused, or its clock is frozen",
		Plan: faultplan.Episodes(nemesis.Pause{Target: nemesis.Leader}, nemesis.Freeze{Target: nemesis.Leader},
			nemesis.Pause{Target: nemesis.Leader}, nemesis.Freeze{Target: nemesis.Leader}),
		Budget: nemesis.Budget{Takes: nemesis.TakesSpeed | nemesis.TakesRunning},
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{harness.MarkTwoLeaders, "lease-expired", "leader-stepped-down"},
		System: NewRaftKV(RaftSetup{drawOps: leaseWork.Draw, SnapshotEvery: 50, journal: true}),
	},
	{
		Name: "etcd/far-behind", Servers: 5, Clients: 5,
		Doc:    "A lagging follower needs a snapshot, of which chunks are lost while the leader changes",
		Plan:   faultplan.LaggingFollowers(4),
		Budget: nemesis.Budget{Takes: faultplan.Network.Takes | faultplan.Crashes.Takes | nemesis.TakesSpeed},
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{harness.MarkMajorityAcked, "snapshot-installed", "snapshot-resumed"},
		System: NewRaftKV(RaftSetup{Workload: withShortPauses(Revisions(185)), SnapshotEvery: 10, Tune: smallChunks}),
	},
	{
		Name: "etcd/disk-full", Servers: 5, Clients: 4,
		Doc:    "Full disks: servers stop, and cannot restart until there is space again",
		Plan:   faultplan.FullDisks(4),
		Budget: nemesis.Budget{Takes: nemesis.TakesDiskSuccess},
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"disk-failed", "leader-elected"},
		System: NewRaftKV(RaftSetup{Workload: withShortPauses(Revisions(155)), SnapshotEvery: 20}),
	},
	{
		Name: "etcd/disk-filling", Servers: 5, Clients: 4,
		Doc:    "Disks fill up slowly, while servers shorten their logs: those that find no space stop",
		Plan:   faultplan.FillingDisks(4),
		Budget: nemesis.Budget{Takes: nemesis.TakesDiskSuccess},
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"disk-failed", "leader-elected"},
		System: NewRaftKV(RaftSetup{Workload: withShortPauses(Revisions(155)), SnapshotEvery: 20}),
	},
	{
		Name: "etcd/rolling-crash", Servers: 5, Clients: 4,
		Doc:    "A rolling restart by power failures: each server in turn, two rounds",
		Plan:   faultplan.RollingCrashes(2),
		Budget: faultplan.SlowDisks,
		HealAt: 2 * 5 * faultplan.RoundSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"leader-elected", "snapshot-installed"},
		System: NewRaftKV(RaftSetup{Workload: withShortPauses(Revisions(100)), SnapshotEvery: 10, Tune: smallChunks}),
	},
}

// fastNetwork has such short delays that elections are quick.
var fastNetwork = sim.Link{Min: 500 * time.Microsecond, Max: 2 * time.Millisecond, Loss: sim.Percent}

// leaseReads makes leaders answer reads by their leases, with the longest duration that is allowed. Heartbeats are
// frequent and elections quick, so that a lease that is only slightly too long is detected.
func leaseReads(maxDriftPPM int32) func(*kvserver.Config) {
	return func(c *kvserver.Config) {
		c.LeaseReads = true
		c.Raft.Lease, c.Raft.MaxDriftPPM = c.Raft.ElectionMin, maxDriftPPM
		c.Raft.Heartbeat, c.Raft.ElectionMax = 20*time.Millisecond, c.Raft.ElectionMin+20*time.Millisecond
	}
}

// bankWork is the workload of etcd/bank, judgeBank its check.
var bankWork = kvserver.BankWork{
	Ops: 100, Accounts: 3, Coins: 4, ThinkMin: 20 * time.Millisecond, ThinkMax: 300 * time.Millisecond,
}

func judgeBank(history []sim.Op) checker.Report {
	return kvspec.JudgeBank(history, kvserver.Bank, bankWork.Coins)
}

// leaseWork is the workload of etcd/lease-under-pause.
var leaseWork = kvserver.LeaseWork{
	Leases: 8, KeepsMax: 6, TTL: 2, ThinkMin: 50 * time.Millisecond, ThinkMax: 1500 * time.Millisecond,
}

// writersAndReaders returns a function that draws the operations of a client. The first [faultplan.Readers] clients
// mostly write. The others only read, with hardly a pause, and their reads have the given flags.
func writersAndReaders(flags kvapi.Flags) func(sim.Chooser, sim.NodeID) []kvserver.Operation {
	writes := kvserver.Workload{Ops: 30, Keys: 2, Mix: kvserver.Mix{Get: 1, Put: 3, Create: 1},
		ThinkMin: 200 * time.Millisecond, ThinkMax: 1800 * time.Millisecond}
	reads := kvserver.Workload{Ops: 300, Keys: 2, Mix: kvserver.Mix{Get: 1}, ThinkMax: 200 * time.Millisecond}
	return func(c sim.Chooser, id sim.NodeID) []kvserver.Operation {
		if id.Number() <= faultplan.Readers {
			return writes.Draw(c, id)
		}
		ops := reads.Draw(c, id)
		for i := range ops {
			ops[i].In.Flags |= flags
		}
		return ops
	}
}

// leaseTransfers is the number of leadership transfers that the first client of the etcd/lease-reads scenarios
// requests.
const leaseTransfers = 10

// leaseReaders draws operations like writersAndReaders(0), but some of the first client's are leadership transfers.
func leaseReaders(c sim.Chooser, id sim.NodeID) []kvserver.Operation {
	ops := writersAndReaders(0)(c, id)
	if id.Number() == 1 {
		for i := range leaseTransfers {
			ops[3*i].In = drawTransfer(c, id)
		}
	}
	return ops
}

// drawTransfer returns a request to transfer the leadership to one of five servers.
func drawTransfer(c sim.Chooser, id sim.NodeID) kvapi.Op {
	k := sim.Key{Decision: sim.DecideWorkload, From: id}
	return kvapi.Op{Kind: kvapi.MoveLeader, Node: sim.Server(c.Index(k, 5) + 1)}
}

// withShortPauses returns w with short pauses between operations, and without operations on leases.
func withShortPauses(w kvserver.Workload) kvserver.Workload {
	w.Mix.Grant, w.Mix.Attach, w.Mix.Keep, w.Mix.Revoke = 0, 0, 0, 0
	w.ThinkMin, w.ThinkMax = 20*time.Millisecond, 300*time.Millisecond
	return w
}

// smallChunks makes servers send snapshots in many pieces, and keep no entries that a snapshot contains.
func smallChunks(c *kvserver.Config) { c.Raft.SnapshotChunk, c.Raft.SnapshotTrailing = 24, 0 }
