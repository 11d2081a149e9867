package usual_test

import (
	"testing"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// A signal or a disk error ends a whole program, so a system that assumes lasting processes must get neither.
func TestUsualNeverRestartsAProgramThatAssumesLastingProcesses(t *testing.T) {
	const restarts = nemesis.TakesProcesses | nemesis.TakesCause | nemesis.TakesDiskSuccess
	server := func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }
	taken := func(isProgram bool, assumes nemesis.Takes) (all nemesis.Takes) {
		y := scenarios.System{Sizes: []int{3}, Assumes: assumes, Server: server}
		y.Protocol.Goroutines = isProgram
		y.Protocol.Provocations = []harness.Provocation{{Name: "sigterm"}}
		servers := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
		for _, s := range scenarios.Usual("x", y) {
			for seed := range uint64(100) {
				all |= s.Plan(sim.NewSeeded(seed), servers, []sim.NodeID{sim.Client(1)}).Takes()
			}
		}
		return all & restarts
	}
	for _, tt := range []struct {
		isProgram     bool
		assumes, want nemesis.Takes
	}{
		{true, 0, restarts},
		{true, nemesis.TakesProcesses, 0},
		{false, nemesis.TakesProcesses, nemesis.TakesCause | nemesis.TakesDiskSuccess},
	} {
		if got := taken(tt.isProgram, tt.assumes); got != tt.want {
			t.Errorf("%+v: the faults take %v", tt, got)
		}
	}
}
