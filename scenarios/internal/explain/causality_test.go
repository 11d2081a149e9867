package explain

import (
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/sim"
)

func TestALivelockShowsItsLoopOnce(t *testing.T) {
	n1, n2 := sim.Server(1), sim.Server(2)
	for want, loop := range map[string][]event{
		"n1  TaskRun (at least 99 times since 0.000000s)\n": {{Node: n1, kind: sim.TaskRun}},
		"n1  <- n2 Refusal (at least 49 times since 0.000000s)\n" +
			"  t=0.000000s   n2  <- n1 Chunk (at least 50 times since 0.000000s)\n": {
			{Node: n2, from: n1, kind: sim.Receive, input: "Chunk"},
			{Node: n1, from: n2, kind: sim.Receive, input: "Refusal"},
		},
	} {
		trace := newCausalTrace(words{})
		for i := range 100 {
			e := loop[i%len(loop)]
			e.seq = uint64(i + 1)
			trace.Events = append(trace.Events, e)
		}
		v := &sim.Violation{ID: harness.Livelock, Seq: 100}
		s := trace.investigate(nil, &harness.Report{Result: &sim.Result{Violation: v},
			Violations: []*sim.Violation{v}}).slice()
		if !strings.HasSuffix(s.String(), want) || len(s.Loop) != len(loop) || len(s.Cause) != len(loop) {
			t.Errorf("the slice opens with %v, and does not end with %q:\n%s", s.Cause, want, s)
		}
	}
}
