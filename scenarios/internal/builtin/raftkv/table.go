package raftkv

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
)

// Revisions is the workload of most scenarios over Raft: operations of all kinds on three keys.
func Revisions(ops int) kvserver.Workload {
	return kvserver.Workload{
		Ops: ops, Keys: 3,
		Mix: kvserver.Mix{Get: 6, Range: 2, Local: 2, Put: 6, Delete: 2, Create: 2, CAS: 4, Move: 2, Grant: 2,
			Attach: 2, Keep: 2, Revoke: 2, Left: 1, Leases: 1, Compact: 2, Hash: 2},
		ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond,
	}
}

// anything is the workload of random scenarios over Raft: all that clients can ask of the store, in a new mix in each
// run.
func anything(ops int) kvserver.Workload {
	w := Revisions(ops)
	w.Mix.Query, w.Mix.Write, w.Mix.Erase, w.Mix.Txn, w.Mix.Borrow, w.Mix.Past = 6, 6, 2, 6, 3, 2
	return w
}

// Usual is the system of most scenarios over Raft.
func Usual(ops int) harness.System {
	return NewRaftKV(RaftSetup{Workload: Revisions(ops), SnapshotEvery: 50, Sessions: true})
}

// variedWithLimits is the system of most random scenarios over Raft. Each run draws its variants and small limits.
func variedWithLimits() harness.System {
	return NewRaftKV(RaftSetup{Workload: anything(40), varied: true, SnapshotEvery: 20, Sessions: true,
		drawLimits: true})
}

// RaftSwarm is the configuration of random faults with the common kinds of fault that a quorum survives, raftCatalogue
// the one with all kinds of [nemesis.Survivable], and raftRare that with those of [nemesis.Rare].
var (
	RaftSwarm     = raftProtocol.Faults(nemesis.Common())
	raftCatalogue = raftProtocol.Faults(nemesis.Survivable())
	raftRare      = raftProtocol.Faults(slices.Concat(nemesis.Common(), nemesis.Rare()))
)

// RaftKVScenarios are the scenarios that test Raft itself, by way of the etcd-like store.
var RaftKVScenarios = []*harness.Scenario{
	faultplan.Calm.On("raft/kv", harness.ForExperiments(Usual(20)), "leader-elected"),
	faultplan.SplitTwoThree.On("raft/kv", Usual(20), harness.MarkTwoLeaders, harness.MarkMinorityRefused,
		harness.MarkMajorityAcked, "log-truncated"),
	faultplan.SplitThreeWays.On("raft/kv", Usual(20), harness.MarkMinorityRefused, "check-quorum-failed"),
	faultplan.IsolateLeader.On("raft/kv", Usual(40), harness.MarkTwoLeaders, harness.MarkMinorityRefused,
		harness.MarkMajorityAcked, "check-quorum-failed", "log-truncated"),
	faultplan.OneWay.On("raft/kv", Usual(30), harness.MarkTwoLeaders, harness.MarkMajorityAcked, "check-quorum-failed",
		"pre-vote-refused"),
	faultplan.Bridge.On("raft/kv", Usual(30), harness.MarkMajorityAcked, "pre-vote-refused"),
	faultplan.Ring.On("raft/kv", Usual(30), harness.MarkMajorityAcked, "pre-vote-refused"),
	faultplan.CrashStorm.On("raft/kv", NewRaftKV(RaftSetup{Workload: Revisions(40), SnapshotEvery: 10,
		Sessions: true}),
		"snapshot-installed", "lease-expired"),
	faultplan.LostLeaders.On("raft/kv", Usual(40), "leader-elected"),
	faultplan.ClockSkew.On("raft/kv", Usual(40), harness.MarkTwoLeaders, "leader-elected", "lease-expired"),
	faultplan.Swarm(&RaftSwarm, time.Minute).On("raft/kv", variedWithLimits(), harness.MarkTwoLeaders,
		harness.MarkMinorityRefused, harness.MarkMajorityAcked, "check-quorum-failed", "log-truncated",
		"snapshot-installed", "pre-vote-refused", "leader-stepped-down", "lease-expired"),
	faultplan.Core(&RaftSwarm, time.Minute).On("raft/kv",
		NewRaftKV(RaftSetup{Workload: anything(40), varied: true, SnapshotEvery: 20, Sessions: true}),
		harness.MarkMajorityAcked, "log-truncated", "snapshot-installed"),
	faultplan.Catalogue(&raftCatalogue, time.Minute).On("raft/kv", variedWithLimits(), harness.MarkTwoLeaders,
		harness.MarkMajorityAcked, "log-truncated", "snapshot-installed", "transfer-campaign"),
	faultplan.Rare(&raftRare, time.Minute).On("raft/kv", variedWithLimits(), harness.MarkTwoLeaders,
		harness.MarkMajorityAcked, "log-truncated", "snapshot-installed"),
	faultplan.PowerCuts.On("raft/kv", NewRaftKV(RaftSetup{Workload: anything(40), varied: true, SnapshotEvery: 8,
		Sessions: true, drawLimits: true}), "snapshot-installed"),
	faultplan.StandardWorkload.On("raft/kv", NewRaftKV(RaftSetup{Workload: kvserver.StandardWorkload(),
		SnapshotEvery: 100, Sessions: true}), harness.MarkTwoLeaders, harness.MarkMinorityRefused,
		harness.MarkMajorityAcked),
	{
		Name: "raft/kv/canary", Servers: 5, Clients: 4,
		Doc:    "A known bug that must be found: two votes of five win an election",
		Plan:   faultplan.Episodes(nemesis.SplitLeader{With: 2}),
		Budget: faultplan.Partitions,
		HealAt: faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Finds:  []string{raft.LeaderCompleteness, raft.ElectionSafety},
		System: NewRaftKV(RaftSetup{Workload: Revisions(20), SnapshotEvery: 50, Mutate: fewVotes}),
	},
}

// fewVotes adds the bug that n/2 of n votes, rounded down, win an election.
func fewVotes(c *kvserver.Config) {
	c.Raft.Rules = &raft.Rules{
		VoteResult: func(j quorum.Joint, yes, no quorum.Members) quorum.Result {
			if yes.Len() >= j.Members().Len()/2 {
				return quorum.Won
			}
			return j.VoteResult(yes, no)
		},
	}
}
