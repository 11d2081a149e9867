package explain

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/harness"
	"schism/sim"
)

func TestAStallShowsTheMessagesThatHaveCeased(t *testing.T) {
	n1, n2, n3 := sim.Server(1), sim.Server(2), sim.Server(3)
	trace := newCausalTrace(words{})
	receive := func(to, from sim.NodeID, message string) {
		seq := uint64(len(trace.Events))
		trace.Events = append(trace.Events, event{Event: &fact{Seq: seq, At: sim.Time(seq) * sim.Time(time.Second),
			Node: to, From: from, Kind: sim.Receive},
			input: message, message: message})
	}
	receive(n2, n1, "Vote 1")
	receive(n1, n2, "Voted 1")
	trace.Events[2].SentBy = 1
	trace.changes = []change{{kind: reignLed, seq: 2, node: n1}}
	receive(n2, n1, "Append 1")
	receive(n2, n1, "Append 2")
	receive(n1, n2, "Refusal 2")
	receive(n3, n1, "Snapshot 2")
	receive(n2, n1, "Vote 1") // a late duplicate
	for range 10 {
		receive(n2, n1, "Ping")
		receive(n3, n1, "Append 3")
	}
	v := &sim.Violation{ID: "liveness-converge", Detail: "n2 is behind n1", Seq: uint64(len(trace.Events) - 1)}
	r := &harness.Report{Result: &sim.Result{Violation: v}, Violations: []*sim.Violation{v}}
	var got []string
	for _, step := range trace.investigate(nil, r).ceased() {
		got = append(got, step.Text)
	}
	want := []string{
		"n1 receives from n2 Refusal 2; after this, n1 gets no Refusal from n2",
		"n2 receives from n1 Append 2; after this, n2 gets no Append from n1",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
