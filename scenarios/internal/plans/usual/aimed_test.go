package usual

import (
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/sim"
)

func TestOnlyMachinesWaitForAnUnsyncedSend(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	for _, isProgram := range []bool{false, true} {
		var y harness.System
		y.Protocol.Goroutines = isProgram
		plan := aimedAt(&y, usualFaults(&y)).Plan

		waits := 0
		for seed := range uint64(30) {
			waits += strings.Count(plan(sim.NewSeeded(seed), servers, nil).String(), sim.StateSentUnsynced)
		}
		if (waits == 0) != isProgram {
			t.Errorf("whole program %v: %d faults wait for that state", isProgram, waits)
		}
	}
}
