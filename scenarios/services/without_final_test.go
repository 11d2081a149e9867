package services_test

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/services"
	"schism/sim"
)

func TestElementIsLostOnlyIfItsQueueWasEmptied(t *testing.T) {
	judge := services.Workload{Model: "queue", Level: "total-queue"}.Service().Judge
	for text, want := range map[string]checker.Verdict{
		"enqueue x a":                                                     checker.Unknown,
		"dequeue x; enqueue x a":                                          checker.Unknown,
		"enqueue x a; enqueue x b; dequeue x -> b":                        checker.Unknown,
		"enqueue x a; dequeue x at n1 -> ?; enqueue x b":                  checker.Unknown,
		"enqueue x a; enqueue y b; dequeue y -> b; dequeue y":             checker.Unknown,
		"enqueue x a; dequeue x":                                          checker.Invalid,
		"enqueue x a; dequeue x at n1":                                    checker.Invalid,
		"enqueue x a; dequeue x -> b":                                     checker.Invalid,
		"enqueue x a; dequeue x -> a":                                     checker.Valid,
		"enqueue x a; enqueue y b; dequeue x at n1":                       checker.Invalid,
		"enqueue x a; enqueue x b; dequeue x at n1 -> a":                  checker.Unknown,
		"enqueue x a; enqueue x b; dequeue x at n1; dequeue x at n1 -> a": checker.Unknown,
		"enqueue x a; enqueue x b; dequeue x at n1 -> a; dequeue x at n1": checker.Invalid,
	} {
		history := sequentialHistory(t, text)
		if r := judge(history, checker.DefaultBudget)[0]; r.Verdict != want {
			t.Errorf("%s: got %v (%s), want %v", text, r.Verdict, r.Reason, want)
		}
	}
}

func TestLastReadsDoNotStandInForFinalOnes(t *testing.T) {
	for _, tt := range []struct {
		model, level, history string
		want                  checker.Verdict
	}{
		{"counter", "eventual", "add x 3; read x -> 0", checker.Unknown},
		{"counter", "eventual", "add x 3; read x -> 3", checker.Valid},
		{"counter", "eventual", "add x 3; read x at n1 -> 0", checker.Invalid},
		{"counter", "linearizable", "add x 3; read x -> 0", checker.Invalid},
		{"set", "final-read", "add x a; read x", checker.Unknown},
		{"set", "final-read", "add x a; read x at n1", checker.Invalid},
		{"kv", "eventual", "write x a; read x -> b", checker.Invalid},
	} {
		judge := services.Workload{Model: tt.model, Level: tt.level}.Service().Judge
		if r := judge(sequentialHistory(t, tt.history), checker.DefaultBudget)[0]; r.Verdict != tt.want {
			t.Errorf("%+v: got %v (%s)", tt, r.Verdict, r.Reason)
		}
	}
}

// sequentialHistory returns the history of one client for a text such as "add x 3; read x -> 3". The reply "?" stands
// for a failure.
func sequentialHistory(t *testing.T, text string) (history []sim.Op) {
	for i, line := range strings.Split(text, "; ") {
		request, value, _ := strings.Cut(line, " -> ")
		in, err := model.ParseRequest(request)
		if err != nil {
			t.Fatal(err)
		}
		op := sim.Op{Client: sim.Client(1), Input: in, Output: model.Reply{Value: value}, Outcome: sim.OK,
			CallSeq: uint64(2*i + 1), ReturnSeq: uint64(2*i + 2)}
		if value == "?" {
			op.Outcome = sim.Failed
			op.Output = nil
		}
		history = append(history, op)
	}
	return history
}
