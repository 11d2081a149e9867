package scenarios

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/sweep"
	"schism/sim"
)

func TestCompleteHuntIsTheSameWithSharedTime(t *testing.T) {
	heavy := *Must("zab/zk/canary")
	heavy.Weight = 20
	all := []*harness.Scenario{Must("raft/kv/canary"), &heavy}
	o := HuntOptions{Seeds: Seeds{First: 1, Last: 12}, Workers: 3, KeepGoing: true}
	want := HuntAll(t.Context(), all, o)
	o.ShareTime = true
	got := HuntAll(t.Context(), all, o)
	if d := cmp.Diff(want.Findings, got.Findings); d != "" || got.Events != want.Events || got.Interrupted {
		t.Errorf("%d events, want %d; interrupted %v (-want +got):\n%s", got.Events, want.Events, got.Interrupted, d)
	}

	o.KeepGoing, o.Workers = false, 1
	got = HuntAll(t.Context(), all, o)
	if got.Violations != 1 || !slices.Contains(want.Findings, *got.First()) {
		t.Errorf("without KeepGoing: %v", got.Findings)
	}
}

func TestScenariosOfAClusterShareAGroupOfTrials(t *testing.T) {
	var all []*Scenario
	var want []int
	for group, name := range []string{"a", "b"} {
		y := System{Service: KV(1), Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}
		y.Protocol.Goroutines = true
		y.Protocol.Provocations = []harness.Provocation{{Name: "sigterm"}}
		for _, s := range Usual(name, y) {
			all = append(all, s)
			want = append(want, group)
		}
	}
	if got := trialGroups(all); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestWeightsBelongToScenarios(t *testing.T) {
	for name, weight := range weights { // order: the checks are independent
		if s, err := Find(name); err != nil || s.Weight < weight {
			t.Errorf("%s does not have the weight %d: %v", name, weight, err)
		}
	}
}

func TestLongSweepHasMoreWeightUntilEachSiteHasHadARun(t *testing.T) {
	for _, tt := range []struct{ servers, sites, runs, want int }{
		{1, 0, 1, 1}, {1, 11, 1, 1}, {1, 30, 1, 5}, {1, 30, 29, 5}, {1, 30, 30, 1}, {1, 1000, 1, maxSweepFactor},
		{3, 11, 1, 1}, {3, 30, 29, 2}, {3, 30, 30, 1},
	} {
		if got := sweepFactor(&sweep.List{Sites: tt.sites}, tt.servers, tt.runs); got != tt.want {
			t.Errorf("%+v: got %d", tt, got)
		}
	}
}
