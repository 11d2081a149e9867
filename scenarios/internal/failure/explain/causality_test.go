package explain

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

func TestALivelockShowsItsLoopOnce(t *testing.T) {
	n1, n2 := sim.Server(1), sim.Server(2)
	for want, loop := range map[string][]event{
		"n1  TaskRun (at least 99 times since 0.000000s)\n": {{Event: &fact{Node: n1, Kind: sim.TaskRun}}},
		"n1  <- n2 Refusal (at least 49 times since 0.000000s)\n" +
			"  t=0.000000s   n2  <- n1 Chunk (at least 50 times since 0.000000s)\n": {
			{Event: &fact{Node: n2, From: n1, Kind: sim.Receive}, input: "Chunk"},
			{Event: &fact{Node: n1, From: n2, Kind: sim.Receive}, input: "Refusal"},
		},
	} {
		trace := newCausalTrace(words{})
		for i := range 100 {
			e := loop[i%len(loop)]
			e.Event = new(*e.Event)
			e.Seq = uint64(i + 1)
			trace.Events = append(trace.Events, e)
		}
		v := &sim.Violation{ID: harness.Livelock, Seq: 100}
		s := trace.investigate(nil, &harness.Report{Scenario: &harness.Scenario{},
			Result:     &sim.Result{Violation: v},
			Violations: []*sim.Violation{v}}).slice()
		if !strings.HasSuffix(s.String(), want) || len(s.Loop) != len(loop) || len(s.Cause) != len(loop) {
			t.Errorf("the slice opens with %v, and does not end with %q:\n%s", s.Cause, want, s)
		}
	}
}

// A stall may be seen at a timer of a client that does nothing.
func TestAReportDoesNotOpenWithAnIdleStepOfAClient(t *testing.T) {
	c1, trace := sim.Client(1), newCausalTrace(words{})
	for seq := range uint64(10) {
		trace.Events = append(trace.Events, event{Event: &fact{Seq: seq + 1, Node: c1, Kind: sim.Receive},
			input: "Refusal"})
	}
	trace.Events[10].Kind, trace.Events[10].input = sim.Timeout, ""
	v := &sim.Violation{ID: "liveness-answer", Seq: 10}
	s := trace.investigate(nil, &harness.Report{Scenario: &harness.Scenario{},
		Result: new(sim.Result), Violations: []*sim.Violation{v},
		Judgements: []harness.Judgement{{Report: checker.Report{Check: v.ID, Verdict: checker.Invalid, Seen: v.Seq}}},
	}).slice()
	if len(s.Cause) != 1 || !strings.Contains(s.Cause[0].Text, "Refusal") {
		t.Errorf("the report opens with %v, want only the repeated refusal", s.Cause)
	}
}

// fact is short for the literals of the tests.
type fact = record.Event
