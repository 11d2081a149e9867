package harness

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

func TestHistoryFileMentionsAPromiseOnlyIfItExcusesLosses(t *testing.T) {
	promising := func(window time.Duration) *ReadyRun {
		w := stating("linearizable", window)
		return &ReadyRun{Run: &promise.Run{Workload: w}, owed: w.Promises[0]}
	}
	for _, tt := range []struct {
		name  string
		ready *ReadyRun
		want  bool
	}{
		{"no promise", nil, false},
		{"no window", promising(0), false},
		{"a window", promising(time.Second), true},
	} {
		var b strings.Builder
		r := &Report{Result: new(sim.Result), ready: tt.ready}
		rigFails(t, tt.name, r.WriteHistory(&b), "")
		rigMentions(t, tt.name, b.String(), "promise", tt.want)
	}
}

func TestOnlyASuccessfulTransactionHasAListAsItsOutput(t *testing.T) {
	for _, tt := range []struct {
		do      string
		outcome sim.Outcome
		want    bool
	}{
		{"txn", sim.OK, true},
		{"txn", sim.Unknown, false},
		{"read", sim.OK, false},
	} {
		op := withListOutputs([]sim.Op{{Input: model.Request{Do: tt.do}, Outcome: tt.outcome}})[0]
		_, isList := op.Output.([]string)
		rigWant(t, fmt.Sprint(tt.do, " ", tt.outcome), isList, tt.want)
	}
}
