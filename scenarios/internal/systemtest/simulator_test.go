package systemtest

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// runsOfSimulators holds a digest of some runs for each value of harness.Simulator. Add a row, and never change one:
// otherwise users' cases would be compared by their digests, and fail as stale.
var runsOfSimulators = map[int]string{
	1: "a43e412c3d9a90b1",
	2: "29f711b55996411e",
	3: "29f711b55996411e", // only runs with sites, changed members or late probes differ
	4: "29f711b55996411e", // only scripts with roles differ, in scenarios with learners
}

func TestRunsChangeOnlyWithTheSimulator(t *testing.T) {
	var all sim.Digest
	for _, name := range []string{
		"raft/kv/swarm", "raft/kv/crash-storm", "raft/kv/split-2-3", "etcd/member-swarm", "etcd/defaults",
		"zab/zk/swarm", "zab/zk/crash-storm", "zab/zk/split-2-3", "zookeeper/defaults",
	} {
		for seed := uint64(1); seed <= 3; seed++ {
			all = all.Mix(uint64(scenarios.Must(name).Run(seed, scenarios.Options{}).Digest))
		}
	}

	if all.String() != runsOfSimulators[harness.Simulator] {
		t.Errorf("runs have changed; if you meant that, raise harness.Simulator, and add a row with %q", all)
	}
}
