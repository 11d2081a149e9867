package zabzk

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkserver"
)

// crowdFaults are the faults of ZabZKCrowds.
var crowdFaults = faultplan.ShortFaults()

// ZabZKCrowds are short runs in which requests follow each other so closely that they meet in every phase of ZAB.
var ZabZKCrowds = []*harness.Scenario{
	{
		Name: "zab/zk/crowd", Servers: 5, Clients: 4,
		Doc:    "Clients pipeline requests of all kinds, senseless ones and wrong passwords too, amid short faults",
		Plan:   nemesis.Swarm(crowdFaults),
		Swarm:  &crowdFaults,
		Budget: faultplan.ShortBudget,
		HealAt: crowdFaults.Until, Settle: 2 * time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"client-lost-session", "session-reopened", "snapshot-installed"},
		System: NewZabZK(ZabSetup{Workload: crowded(), varied: true, impolite: true, SnapshotEvery: 20}),
	},
	{
		Name: "zab/zk/reconfig-crowd", Servers: 5, Clients: 5,
		Doc:    "Reconfiguration: two administrators ask for any ensemble, unsound ones too, amid short faults",
		Plan:   nemesis.Swarm(crowdFaults),
		Swarm:  &crowdFaults,
		Budget: faultplan.ShortBudget,
		HealAt: crowdFaults.Until, Settle: 2 * time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"reconfig-activated", "designated-leader", "snapshot-installed"},
		System: NewZabZK(ZabSetup{
			Workload: crowded(), SnapshotEvery: 10, ensemble: zab.Ensemble{Voters: 0b00111, Observers: 0b01000},
			Recipe: zkserver.MemberWork{Rounds: 8, Servers: []sim.NodeID{1, 2, 3, 4, 5}, MinVoters: 2, Any: true,
				ThinkMax: time.Second}.Draw,
			recipeClients: 2,
		}),
	},
}

// crowded is the workload of ZabZKCrowds: any request on two nodes and below them, access lists more often than usual.
func crowded() zkserver.Workload {
	w := anything(60)
	w.Keys, w.Mix.Access, w.ThinkMin, w.ThinkMax = 2, 6, 0, 200*time.Millisecond
	w.Unwatches, w.Mix.Read, w.Mix.AddWatch = true, 10, 1
	return w
}
