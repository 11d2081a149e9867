package raftkv

import (
	"time"

	"schism/nemesis"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
)

// EtcdScenarios test features that only the etcd-like store has: watches and leases.
var EtcdScenarios = []*harness.Scenario{
	faultplan.Swarm(&RaftSwarm, time.Minute).On("etcd",
		NewRaftKV(RaftSetup{Workload: watchingAnything(40), varied: true, SnapshotEvery: 20, journal: true}),
		harness.MarkTwoLeaders, harness.MarkMinorityRefused, harness.MarkMajorityAcked, "check-quorum-failed",
		"log-truncated", "snapshot-installed", "pre-vote-refused", "leader-stepped-down", "lease-expired"),
	{
		Name: "etcd/crowd", Servers: 5, Clients: 5,
		Doc:    "Requests of all kinds follow each other closely, on long keys with leases, amid short faults",
		Plan:   nemesis.Swarm(crowdFaults),
		Swarm:  &crowdFaults,
		Budget: faultplan.ShortBudget,
		HealAt: crowdFaults.Until, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"watch-behind", "snapshot-installed", "lease-expired"},
		System: NewRaftKV(crowded()),
	},
	{
		Name: "etcd/watch", Servers: 5, Clients: 4,
		Doc: "Watch: each event arrives once and in order, through partitions, crashes and compactions",
		Plan: nemesis.Swarm(nemesis.SwarmConfig{
			Start: time.Second, Until: 20 * time.Second, MaxFor: 3 * time.Second,
			Kinds: []nemesis.Kind{nemesis.KindHalves, nemesis.KindClients, nemesis.KindCrash, nemesis.KindPause,
				nemesis.KindResetChannels, nemesis.KindSlowTasks},
		}),
		Budget: faultplan.MovingClients,
		HealAt: 20 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{harness.MarkMajorityAcked, "watch-lost", "watch-behind", "watch-compacted", "snapshot-installed",
			"lease-expired"},
		System: NewRaftKV(watchingRevisions()),
	},
	faultplan.IsolateLeader.
		Named("lease-checkpoint",
			"Lease checkpoints: a new leader goes on with the remaining TTL, while leaders are isolated").
		On("etcd", NewRaftKV(checkpointing()), harness.MarkTwoLeaders, harness.MarkMajorityAcked, "lease-checkpoint",
			"lease-expired"),
}

// watchingAnything is the workload of etcd/swarm: all that clients can ask of the store, watches included.
func watchingAnything(ops int) kvserver.Workload {
	w := anything(ops)
	w.Mix.Watch, w.Mix.Unwatch, w.Mix.Progress = 6, 3, 2
	return w
}

// crowdFaults are the faults of etcd/crowd.
var crowdFaults = faultplan.ShortFaults()

// crowded is the setup of etcd/crowd. Its keys differ in the 3rd, the 11th or the 30th byte.
func crowded() RaftSetup {
	w := watchingAnything(60)
	w.Mix.Grant, w.Mix.Attach, w.Mix.Keep, w.Mix.Left = 5, 8, 5, 3
	w.ThinkMin, w.ThinkMax = 0, 200*time.Millisecond
	return RaftSetup{Workload: w, varied: true, drawLimits: true, SnapshotEvery: 20, journal: true,
		prefixes: []string{"r/", "/registry/", "/registry/services/endpoints/"},
		Tune:     func(c *kvserver.Config) { c.WatchBatch, c.FragmentEvents = 3, 1 }}
}

// watchingRevisions is the setup of etcd/watch: operations follow each other closely, and servers compact soon and send
// few events at a time.
func watchingRevisions() RaftSetup {
	w := Revisions(80)
	w.Mix.Watch, w.Mix.Unwatch, w.Mix.Progress, w.Mix.Compact = 4, 2, 2, 4
	w.ThinkMin, w.ThinkMax = 0, 400*time.Millisecond
	return RaftSetup{Workload: w, SnapshotEvery: 15, Tune: func(c *kvserver.Config) {
		c.WatchBatch, c.FragmentEvents = 3, 1
	}}
}

// checkpointing is the setup of etcd/lease-checkpoint.
func checkpointing() RaftSetup {
	w := Revisions(60)
	w.Mix = kvserver.Mix{Get: 1, Put: 1, Grant: 2, Attach: 2, Keep: 4}
	w.TTL, w.ThinkMax = 5, 800*time.Millisecond
	return RaftSetup{Workload: w, SnapshotEvery: 50, journal: true, Tune: func(c *kvserver.Config) {
		c.CheckpointEvery = 500 * time.Millisecond
	}}
}
