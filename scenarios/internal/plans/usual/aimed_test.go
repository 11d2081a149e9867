package usual_test

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

func TestOnlyMachinesWaitForAnUnsyncedSend(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	for _, isProgram := range []bool{false, true} {
		y := scenarios.System{TimeScale: 1, Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}
		y.Protocol.Goroutines = isProgram
		plan := scenarios.Table(scenarios.Usual("x", y)).Must("x/aimed").Plan

		waits := 0
		for seed := range uint64(30) {
			waits += strings.Count(plan(sim.NewSeeded(seed), servers, nil).String(), sim.StateSentUnsynced)
		}
		if (waits == 0) != isProgram {
			t.Errorf("whole program %v: %d faults wait for that state", isProgram, waits)
		}
	}
}
