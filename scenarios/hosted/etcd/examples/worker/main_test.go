//go:build expensive && linux

package main

import (
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/programs"
)

func workers(t *testing.T, etcd programs.Dependency, args ...string) scenarios.Table {
	etcd.Program.Package = "go.etcd.io/etcd/server/v3" // the other tests of this module have built that release
	cluster := programs.Cluster{
		Server:       programs.Program{Package: ".", Args: args},
		Dependencies: []programs.Dependency{etcd},
		Lease: &programs.Lease{Duration: ttl * time.Second, Holds: `has the lock`, Acts: ` works$`,
			Accepted: `wrote revision (?P<order>\d+) with token (?P<token>\d+)`},
	}
	return scenarios.Usual("worker", cluster.System(t))
}

// fewSeeds keeps the hunts short. SCHISM_SEEDS replaces it.
var fewSeeds = scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1})

func TestCorrectWorkerPasses(t *testing.T) {
	scenarios.HuntEach(t, workers(t, programs.EtcdDependency(1)), fewSeeds)
}

func TestWorkerSurvivesFaultsOfThreeMembers(t *testing.T) {
	etcd := programs.EtcdDependency(3)
	etcd.Faults = nemesis.TakesProcesses | nemesis.TakesSpeed
	table := workers(t, etcd, "-endpoints=etcd-1:2379,etcd-2:2379,etcd-3:2379")
	scenarios.Hunt(t, table.Must("worker/outage"), fewSeeds)
}

func TestBugsAreFound(t *testing.T) {
	for bug, want := range map[string]string{"ignore-loss": "two-holders", "no-fencing": "fencing"} {
		table := workers(t, programs.EtcdDependency(1), "-bug="+bug)
		r := scenarios.HuntAll(t.Context(), table,
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 10}, Workers: 1, NoRepeat: true})
		if found := r.Groups(); len(found) != 1 || found[0].Best.ID != want {
			t.Errorf("%s: got %v, want %s; the trial's error is %v", bug, found, want, r.TrialError)
		}
		t.Logf("%s: %d runs", bug, r.Runs)
	}
}
