package scenarios_test

import (
	"testing"

	"schism/scenarios"
	"schism/sim"
)

func TestCaseHasTheNameOfASeedOnlyIfThatRepeatsIt(t *testing.T) {
	s := scenarios.Must("raft/kv/split-2-3")
	drawn, err := scenarios.CaseOf(s, 3)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := scenarios.ParseCase(drawn.Text())
	if err != nil {
		t.Fatal(err)
	}
	edited := *drawn
	edited.Schedule = nil

	for _, tt := range []struct {
		name string
		c    *scenarios.Case
		want string
	}{
		{"drawn", drawn, "raft/kv/split-2-3 seed 3"},
		{"parsed", parsed, "a case of raft/kv/split-2-3"},
		{"edited", &edited, "a case of raft/kv/split-2-3"},
		{"another chooser", scenarios.DrawCase(s, 3, sim.NewSeeded(4)), "a case of raft/kv/split-2-3"},
		{"experiment", scenarios.DrawCase(s.WithServers(3).WithFaults("1s crash n1"), 3, sim.NewSeeded(3)),
			"raft/kv/split-2-3 --servers 3 --faults … --seed 3"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.c.Name(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
