//go:build expensive

package systemtest

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/files"
	"schism/checker/model"
	"schism/scenarios"
	"schism/sim"
)

// durableQueue is a correct queue on one server.
type durableQueue struct{ items []string }

func (q *durableQueue) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		if data, err := ev.Disk.ReadFile("q"); err == nil {
			json.Unmarshal(data, &q.items)
		}
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Receive:
		r := ev.Msg.(*scenarios.Request[model.Request])
		var reply model.Reply
		if r.Op.Do == "enqueue" {
			q.items = append(q.items, r.Op.Value)
		} else if len(q.items) > 0 {
			reply.Value, q.items = q.items[0], q.items[1:]
		}
		data, _ := json.Marshal(q.items)
		out.Replace("q", data)
		out.Sync(0)
		out.SendSafe(r.Client, r.Answer(reply))
	}
}

// fastQueue returns a scenario whose clients overlap so much that a search cannot decide their histories.
func fastQueue() *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("queue", scenarios.System{
		Sizes:  []int{1},
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &durableQueue{} },
		Service: scenarios.ServiceOf[model.Request, model.Reply]{
			Op: func(pick func(int) int, unique string) model.Request {
				if pick(2) == 0 {
					return model.Request{Do: "dequeue"}
				}
				return model.Request{Do: "enqueue", Value: unique}
			},
			Parse: model.ParseRequest, PerClient: 100, Pause: time.Millisecond,
			Judge: scenarios.Linearizable(model.Queue()),
		},
	})).Must("queue/crash-storm")
}

func TestRunAndItsFileGetOneVerdict(t *testing.T) {
	s := fastQueue()
	for seed := uint64(1); seed <= 20; seed++ {
		r := s.Run(seed, scenarios.Options{})
		var history bytes.Buffer
		if err := r.WriteHistory(&history); err != nil {
			t.Fatal(err)
		}
		f, err := files.JudgeReader(&history, "history", files.Options{Model: "queue"})
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict != checker.Valid || f.Verdict != r.Verdict.String() {
			t.Errorf("seed %d: the run is %v, its history file is %v, want both valid", seed, r.Verdict, f.Verdict)
		}
	}
}
