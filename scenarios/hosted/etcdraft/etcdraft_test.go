package etcdraft

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
	"schism/sim/simtest"
)

// tableSeeds is the number of seeds for each scenario. The tag nightly raises it, so that Hunt requires all marks.
var tableSeeds uint64 = 1

func TestTable(t *testing.T) {
	scenarios.HuntEach(t, Table, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: tableSeeds}))
}

// TestConformance checks the law of machines, above all that equal seeds give equal runs and that sent messages stay as
// they are.
func TestConformance(t *testing.T) {
	simtest.CheckMachine(t, func(seed uint64) sim.Config {
		s := Table[0]
		r := scenarios.NewRun(s, seed)
		return sim.Config{
			Servers: 5, NewServer: func(id sim.NodeID) sim.Machine { return s.System.Setup(r).Server(id, r.Servers) },
			Chooser: sim.NewSeeded(seed), Peers: scenarios.LAN(), Disk: scenarios.SSD(),
			Limit: sim.Time(10 * time.Second),
		}
	})
}
