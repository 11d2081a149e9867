package deployment_test

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/deployment"
	"schism/sim"
)

func TestDependenciesHaveTheirOwnAssumptions(t *testing.T) {
	const stops = nemesis.TakesProcesses | nemesis.TakesSpeed
	stop := regexp.MustCompile(`(crash|pause) (\w+)`)
	for _, tt := range []struct{ assumes, faults nemesis.Takes }{
		{0, 0}, {0, stops}, {stops | nemesis.TakesCause, stops},
	} {
		y := harness.System{Assumes: tt.assumes}
		y.Protocol.Lease = time.Second
		y.Protocol.Deployment.Dependencies = []harness.Dependency{
			{Nodes: []sim.NodeID{sim.Dependency(1)}, Faults: tt.faults},
		}
		stopped := map[string]bool{}
		for _, template := range deployment.For(&y) {
			for seed := range uint64(20) {
				schedule := template.Plan(sim.NewSeeded(seed), []sim.NodeID{sim.Server(1), sim.Server(2)}, nil)
				for _, match := range stop.FindAllStringSubmatch(fmt.Sprint(schedule), -1) {
					stopped[match[2]] = true
				}
			}
		}
		if stopped["d1"] != (tt.faults != 0) || stopped["leader"] != (tt.assumes == 0) {
			t.Errorf("with Assumes %v and Faults %v, the plans stop %v", tt.assumes, tt.faults, stopped)
		}
	}
}

func TestHolderIsCutOffFromOneInstanceOrAll(t *testing.T) {
	var y harness.System
	y.Protocol.Deployment.Dependencies = []harness.Dependency{
		{Nodes: []sim.NodeID{sim.Dependency(1), sim.Dependency(2)}},
	}
	cutOff := deployment.For(&y)[0]
	sizes := map[int]bool{}
	for seed := range uint64(100) {
		for _, entry := range cutOff.Plan(sim.NewSeeded(seed), []sim.NodeID{sim.Server(1)}, nil) {
			if cut, ok := entry.Do.(nemesis.Cut); ok {
				sizes[len(cut.To.Nodes)] = true
			}
		}
	}
	if !sizes[1] || !sizes[2] {
		t.Errorf("want cuts to 1 and to 2 instances, not %v", sizes)
	}
}
