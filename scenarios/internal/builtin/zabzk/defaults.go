package zabzk

import (
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/plans/faultplan"
	"schism/zab"
	"schism/zab/zkserver"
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
	return calm.On("zookeeper", harness.ForExperiments(NewZabZK(setup)), "leader-elected", "learner-serves")
}

// notifyMax returns the longest time before a server repeats its vote.
func (s *ZabSetup) notifyMax() time.Duration {
	if s.hasZooKeeperDefaults {
		return zooKeeperNotifyMax
	}
	return zabNotifyMax
}

// noStandalone is the setting for ZooKeeper's standaloneEnabled=false.
const noStandalone = "no-standalone"

// chooseStandalone sets k.isStandalone. A script with a reconfig implies false, which ZooKeeper's manual advises beside
// reconfigEnabled.
func (k *ZabZK) chooseStandalone() {
	k.isStandalone = !k.needs.Has(calls.Members)
	if !k.Setup.hasZooKeeperDefaults {
		return
	}

	isOn, isGiven := harness.RequestsOf(k.run).Switch(noStandalone)
	if isGiven {
		k.isStandalone = !isOn
	}
}

// PreparingSetting returns the setting that a test in steps needs if it calls a reconfig after a forced list of one
// server. Unlike a script, it cannot show that reconfig beforehand. The harness calls it.
func (k *ZabZK) PreparingSetting() (name, value string, ok bool) {
	return noStandalone, "true", k.Setup.hasZooKeeperDefaults && k.needs.Has(calls.Members)
}

// followZooKeeper turns off the ways in which our ZAB is more careful than ZooKeeper after an operator's mistake.
func (k *ZabZK) followZooKeeper(c *zkserver.Config) {
	c.SingleVoter = !k.isStandalone
	c.Zab.Standalone = k.isStandalone
	c.Zab.Rewinds = true
	c.Zab.Rules = &zab.Rules{Yields: func(_, _ zab.Epoch) bool { return false }}
}
