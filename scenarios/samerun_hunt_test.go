//go:build expensive

package scenarios_test

import (
	"slices"
	"testing"

	"schism/scenarios"
	"schism/scenarios/examples/gossip"
	"schism/scenarios/examples/paxos"
)

// huntedEvery is the distance between the random scenarios that are compared.
var huntedEvery = 4

// TestHuntsMakeTheSameRunsAsSeedsAlone compares a hunt on three workers with single runs, for random scenarios.
// SCHISM_RUNS sets the number of seeds.
func TestHuntsMakeTheSameRunsAsSeedsAlone(t *testing.T) {
	isScripted := func(s *scenarios.Scenario) bool { return s.Swarm == nil && s.Pace == 0 } // neither a swarm nor dense
	for i, s := range slices.DeleteFunc(slices.Concat(scenarios.All, paxos.Table, gossip.Table), isScripted) {
		if i%huntedEvery != 0 {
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
