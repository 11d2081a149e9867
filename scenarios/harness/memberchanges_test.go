package harness

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestFaultMeetsAChangeOnlyIfItHitsAMember(t *testing.T) {
	type steps = []*sim.StepInfo
	proposal := func(n sim.NodeID) *sim.StepInfo {
		return &sim.StepInfo{Node: n, Event: &sim.Event{Kind: sim.Timeout},
			Effects: []sim.Effect{{Kind: sim.EffectMark, Name: "proposed"}}}
	}
	crash := func(n sim.NodeID) *sim.StepInfo { return &sim.StepInfo{Node: n, Event: &sim.Event{Kind: sim.Crashed}} }
	n1, n2, n3 := sim.Server(1), sim.Server(2), sim.Server(3)
	for _, tt := range []struct {
		name, faults string
		steps        steps
		want         string
	}{
		{"no fault", "", steps{proposal(n1)}, ""},
		{"a cut to a member", "1s cut n1 -> n2", steps{proposal(n1)}, MarkChangeCut},
		{"a cut from a member", "1s cut n2 -> n1", steps{proposal(n1)}, MarkChangeCut},
		{"a cut to another server", "1s cut n1 -> n3", steps{proposal(n1)}, ""},
		{"a member crashes", "", steps{proposal(n1), crash(n2)}, MarkChangeCrash},
		{"another server crashes", "", steps{proposal(n1), crash(n3)}, ""},
		{"a client crashes", "", steps{proposal(n1), crash(sim.Client(2))}, ""},
		{"a step without a node", "", steps{proposal(n1), crash(0)}, ""},
		{"no change is in flight", "", steps{crash(n2)}, ""},
	} {
		s := rigScenario()
		s.System.Members = checker.MajorityOf(0b011)
		r := NewRunner(s)
		r.Run(1, Options{})
		r.Host.tale.reached = nil
		c := &Changes{Run: &r.Host.Run, Proposed: "proposed"}
		v := rigWorld{faults: tt.faults}.view(t)
		for _, step := range tt.steps {
			if err := c.Observe(v, step); err != nil {
				t.Fatal(err)
			}
		}
		got := ""
		for _, reached := range r.Host.tale.reached {
			got += reached.Mark
		}
		rigWant(t, tt.name, got, tt.want)
	}
}
