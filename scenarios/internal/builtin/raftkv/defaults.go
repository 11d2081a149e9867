package raftkv

import (
	"time"

	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/plans/faultplan"
)

// etcdElection is the default of etcd's --election-timeout, and etcdctlTimeout that of etcdctl's --command-timeout.
const (
	etcdElection   = time.Second
	etcdctlTimeout = 5 * time.Second
)

// Defaults is the scenario for questions about the real etcd. The defaults of the other scenarios suit hunts instead.
//
// A call is sent as etcd's client sends it: a write that gets no answer is not repeated. The drawn workload and the
// probes keep their sessions, since only a client that repeats its writes can show when the cluster serves again.
var Defaults = newDefaults()

func newDefaults() *harness.Scenario {
	calm := faultplan.Calm
	calm.Name = "defaults"
	calm.Doc = "No faults, and the real etcd's default settings: for your own experiments with --faults"
	calm.Network = faultplan.SteadyLAN // a lost datagram would fail a call, whereas TCP would send it again
	setup := RaftSetup{Workload: Revisions(20), SnapshotEvery: 50, Sessions: true, GiveUp: etcdctlTimeout,
		maxLearners: 1, hasEtcdDefaults: true}
	return calm.On("etcd", harness.ForExperiments(NewRaftKV(setup)), "leader-elected")
}

// offerEtcdDefault offers the setting of a row to the user, with etcd's value as its default.
func (k *RaftKV) offerEtcdDefault(row *tuning.Row[kvserver.Config]) {
	switch row.Name {
	case tuning.ElectionTimeout:
		k.settings.OfferTimeout(row, etcdElection, harness.RequestsOf(k.run))
	case tuning.Forwarding, tuning.UnconfirmedLeases:
		if harness.Pick(k.run, row.Name, true) {
			k.settings.Drawn = append(k.settings.Drawn, row)
		}
	default:
		k.settings.Offer(row, harness.RequestsOf(k.run))
	}
}
