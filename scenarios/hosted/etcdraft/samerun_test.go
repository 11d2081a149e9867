package etcdraft

import (
	"cmp"
	"io"
	"os"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// comparedSeeds is the default number of seeds of each scenario. The build tag nightly raises it.
var comparedSeeds = "4"

// TestHuntsMakeTheSameRunsAsSeedsAlone compares a hunt on three workers with single runs, of which every tenth is
// traced. SCHISM_RUNS sets the number of seeds.
func TestHuntsMakeTheSameRunsAsSeedsAlone(t *testing.T) {
	seeds, err := scenarios.ParseSeeds("1-" + cmp.Or(os.Getenv("SCHISM_RUNS"), comparedSeeds))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range Table {
		if s.Swarm == nil && s.Pace == 0 { // neither a swarm nor dense
			continue
		}
		hunt := scenarios.HuntAll(t.Context(), scenarios.Table{s},
			scenarios.HuntOptions{Seeds: seeds, Workers: 3, KeepGoing: true})
		events, virtual := hunt.Events, hunt.Virtual
		for i := range seeds.Count() {
			var o scenarios.Options
			if i%10 == 0 {
				o.Trace = sim.NewTextTrace(io.Discard)
			}
			r := s.Run(seeds.At(i), o)
			events, virtual = events-r.Events, virtual-r.Virtual
		}
		if t.Logf("%s: %d runs, %d events", s.Name, hunt.Runs, hunt.Events); events != 0 || virtual != 0 {
			t.Errorf("%s: the hunt has %d more events and %v more virtual time", s.Name, int64(events), virtual)
		}
	}
}
