//go:build expensive && linux

package programs_test

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// neverSyncing returns an HTTP server that loses its writes with the power.
func neverSyncing() programs.Cluster {
	return programs.Cluster{Server: programs.Program{Package: "./testdata/unsynced"}, Sizes: []int{1},
		Clients: programs.HTTP{Port: 8080, Get: "GET /get?k={key}", Put: "PUT /put?k={key}&v={value}",
			Workload: services.Workload{Model: "kv"}}}
}

func TestFaultsCanWaitForAnHTTPReply(t *testing.T) {
	for _, state := range []string{sim.StateAcknowledged, sim.StateReplied} {
		t.Run(state, func(t *testing.T) {
			faults := fmt.Sprintf("5ms when %s on n1 crash n1 losing 100%%;9ms when %[1]s on n1 restart n1", state)
			c := handwritten(t, neverSyncing(), "c1 100ms n1 write x 1.1;c1 2s n1 read x", faults)
			if r := mustRun(t, c); r.ID() != "linearizability" {
				t.Errorf("the run is %s, although the server loses the write", r.ID())
			}
		})
	}
}

func TestAimedStrikesAfterAnHTTPReply(t *testing.T) {
	aimed := scenarios.Table(scenarios.Usual("store", neverSyncing().System(t))).Must("store/aimed")
	for seed := range uint64(10) {
		for _, fault := range aimed.Run(seed+1, scenarios.Options{}).Applied {
			if fault.When.State == sim.StateReplied && strings.Contains(fault.What.String(), "crash all") {
				return
			}
		}
	}
	t.Error("no crash has followed a reply")
}
