package zabzk

import (
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/zab/zkserver"
)

// Outages are scenarios after published outages of ZooKeeper. tool.Incidents has their sources.
var Outages = []*harness.Scenario{
	faultplan.Outage("server-density-2016", 3,
		"One of three servers is shut down while another one is slow: the third has no quorum", `
			3s  drag n1 300ms
			6s  crash n2
			15s recover`).
		OutageOn(NewZabZK(ZabSetup{SnapshotEvery: 50, Workload: zkserver.Workload{
			Ops: 20, Keys: 3, Mix: zkserver.Mix{Get: 2, Set: 3},
			ThinkMin: 100 * time.Millisecond, ThinkMax: 1500 * time.Millisecond}})),
}
