package zabzk

import (
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
)

// zooKeeperTick is the tickTime of ZooKeeper's sample configuration, and zkCliSession the session timeout for which its
// command-line client asks. zooKeeperNotifyMax is its longest wait before a server repeats its vote.
const (
	zooKeeperTick      = 2 * time.Second
	zkCliSession       = 30 * time.Second
	zooKeeperNotifyMax = time.Minute
)

// Defaults is the scenario for questions about the real ZooKeeper. The defaults of the other scenarios suit hunts
// instead.
var Defaults = newDefaults()

func newDefaults() *harness.Scenario {
	calm := faultplan.Calm
	calm.Name = "defaults"
	calm.Doc = "No faults, and the real ZooKeeper's usual settings: for your own experiments with --faults"
	calm.Network = faultplan.SteadyLAN
	setup := ZabSetup{Workload: znodes(20), SnapshotEvery: 50, hasZooKeeperDefaults: true}
	return calm.On("zookeeper", NewZabZK(setup), "leader-elected", "learner-serves")
}

// notifyMax returns the longest time before a server repeats its vote.
func (s *ZabSetup) notifyMax() time.Duration {
	if s.hasZooKeeperDefaults {
		return zooKeeperNotifyMax
	}
	return zabNotifyMax
}
