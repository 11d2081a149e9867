//go:build expensive

package scenarios_test

import (
	"slices"
	"testing"

	"schism/scenarios"
	"schism/scenarios/examples/gossip"
	"schism/scenarios/examples/paxos"
)

// TestHuntsMakeTheSameRunsAsSeedsAlone compares a hunt on three workers with single runs, for each random scenario.
// SCHISM_RUNS sets the number of seeds.
func TestHuntsMakeTheSameRunsAsSeedsAlone(t *testing.T) {
	for _, s := range slices.Concat(scenarios.All, paxos.Table, gossip.Table) {
		if s.Swarm == nil && s.Pace == 0 { // neither a swarm nor dense
			continue
		}
		hunt := scenarios.HuntAll(t.Context(), []*scenarios.Scenario{s},
			scenarios.HuntOptions{Seeds: seedsFlag, Workers: 3, KeepGoing: true})
		events, virtual := hunt.Events, hunt.Virtual
		for i := range seedsFlag.Count() {
			r := s.Run(seedsFlag.At(i), scenarios.Options{})
			events, virtual = events-r.Events, virtual-r.Virtual
		}
		if t.Logf("%s: %d runs, %d events", s.Name, hunt.Runs, hunt.Events); events != 0 || virtual != 0 {
			t.Errorf("%s: the hunt has %d more events and %v more virtual time", s.Name, int64(events), virtual)
		}
	}
}
