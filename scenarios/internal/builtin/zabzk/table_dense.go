package zabzk

import (
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkserver"
)

// Dense lists the scenarios with rapid or aimed faults, fast clients, frequent snapshots and small limits.
var Dense = []*harness.Scenario{
	faultplan.DenseUntil(denseHeal, zabCatalogue).
		On("zab/zk", NewZabZK(denseSetup(anything(80))), "quorum-lost", "snapshot-installed"),
	faultplan.Aimed(zabCatalogue).On("zab/zk", NewZabZK(denseSetup(znodes(50))), "quorum-lost", "snapshot-installed"),
	faultplan.DenseUntil(denseHeal, zabCatalogue).
		Named("dense-reconfig", "Reconfiguration: rapid changes, down to one voter, amid rapid faults").
		On("zab/zk", NewZabZK(denseReconfig()), "reconfig-activated", "designated-leader"),
}

// denseHeal is the end of the rapid faults. It is later than usual, because a run over ZAB continues for 26 s after the
// heal, which would take most of the time of a shorter run.
const denseHeal = 16 * time.Second

// denseThink is the longest pause of a client in the dense scenarios.
const denseThink = 200 * time.Millisecond

// denseSetup returns the setup of zab/zk/dense and zab/zk/aimed.
func denseSetup(w zkserver.Workload) ZabSetup {
	w.Keys, w.ThinkMin, w.ThinkMax = 2, 0, denseThink
	return ZabSetup{Workload: w, varied: true, sizes: faultplan.DenseSizes(), impolite: true, shortSessions: true,
		SnapshotEvery: 8}
}

// denseReconfig returns the setup of zab/zk/dense-reconfig.
func denseReconfig() ZabSetup {
	const changes = 30
	w := znodes(50)
	w.ThinkMin, w.ThinkMax = 0, 2*denseThink
	return ZabSetup{
		Workload: w, SnapshotEvery: 8, ensemble: zab.Ensemble{Voters: 0b00111, Observers: 0b01000},
		Recipe: zkserver.MemberWork{Rounds: changes, Servers: []sim.NodeID{1, 2, 3, 4, 5}, MinVoters: 1, Any: true,
			ThinkMax: denseThink}.Draw,
		recipeClients: 1,
	}
}
