package drive

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

func TestCompleteHuntIsTheSameWithSharedTime(t *testing.T) {
	heavy := *BuiltIn.Must("zab/zk/canary")
	heavy.Weight = 20
	all := []*harness.Scenario{BuiltIn.Must("raft/kv/canary"), &heavy}
	o := HuntOptions{Seeds: harness.Seeds{First: 1, Last: 12}, Workers: 3, KeepGoing: true}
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
	var all []*harness.Scenario
	var want []int
	for group, name := range []string{"a", "b"} {
		y := harness.System{Service: harness.KV(1), Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}
		y.Protocol.Goroutines = true
		y.Protocol.Provocations = []harness.Provocation{{Name: "sigterm"}}
		for _, s := range usual.Usual(name, y) {
			all = append(all, s)
			want = append(want, group)
		}
	}
	if got := trialGroups(all); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
