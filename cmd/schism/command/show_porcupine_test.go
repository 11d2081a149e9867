package command

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// blankServer acknowledges each request with an empty reply.
type blankServer struct{}

func (blankServer) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch r := ev.Msg.(type) {
	case *scenarios.Request[model.Request]:
		out.Send(r.Client, r.Answer(model.Reply{}))
	case *scenarios.Request[scenarios.KVOp]:
		out.Send(r.Client, r.Answer(""))
	}
}

func blankScenarios(service scenarios.Service) scenarios.Table {
	return scenarios.Usual("blank", scenarios.System{Sizes: []int{1}, Service: service,
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return blankServer{} }})
}

func TestShowWritesPorcupinesPageOrRefuses(t *testing.T) {
	own := scenarios.KV(2)
	own.Judge = scenarios.Linearizable(&checker.Spec[int, scenarios.KVOp, string]{
		Init: func() int { return 0 },
		Step: func(int, *scenarios.KVOp, *string) (int, bool) { return 0, true },
	})
	unjudged := scenarios.KV(2)
	unjudged.Judge = nil

	for _, test := range []struct {
		name    string
		service scenarios.Service
		want    string
	}{
		{"KV", scenarios.KV(2), "linearizability: invalid"},
		{"a workload", services.Workload{}.Service(), "linearizability: invalid"},
		{"a queue", services.Workload{Model: "queue"}.Service(), "linearizability: invalid"},
		{"a set", services.Workload{Model: "set"}.Service(), "linearizability: invalid"},
		{"a counter", services.Workload{Model: "counter"}.Service(), "linearizability: invalid"},
		{"a Spec", own, "linearizability: valid"},
		{"no judge", unjudged, "none of its judges has a model for porcupine"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var out strings.Builder
			Run(blankScenarios(test.service), strings.Fields("show blank/calm --format porcupine -o -"), &out, &out)
			if !strings.Contains(out.String(), test.want) {
				t.Errorf("want %q in %.300s", test.want, &out)
			}
		})
	}
}

func TestOperationsOfAReportHaveTheServersReplies(t *testing.T) {
	report := blankScenarios(scenarios.KV(2)).Must("blank/calm").Run(1, scenarios.Options{})
	if got := checker.Operations(report.History, nil)[0].Output; got != "" {
		t.Errorf("the output is %#v", got)
	}
}
