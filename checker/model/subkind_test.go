package model_test

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// serialHistory returns a history of operations such as "read x -> 1", which are separated by semicolons. The replies
// of reads are lists unless the model has single values.
func serialHistory(t *testing.T, modelName, text string) (history []sim.Op) {
	for i, line := range strings.Split(text, "; ") {
		request, reply, _ := strings.Cut(line, " -> ")
		in, err := model.ParseRequest(request)
		if err != nil {
			t.Fatal(err)
		}
		out := model.Reply{Value: reply}
		if in.Do == "read" && modelName != "kv" && modelName != "counter" {
			out = model.Reply{Values: strings.Fields(reply)}
		}
		history = append(history, sim.Op{Client: sim.Client(1), Input: in, Output: out, Outcome: sim.OK,
			CallSeq: uint64(2*i + 1), ReturnSeq: uint64(2*i + 2)})
	}
	return history
}

func TestEachInconsistencyHasItsSubkind(t *testing.T) {
	for _, tt := range []struct{ model, level, history, want string }{
		{"kv", "linearizable", "write x 1.10; read x -> 1.1", "unwritten"},
		{"kv", "linearizable", "write x 1; write x 2; read x -> 1", "order"},
		{"kv", "linearizable", "append x a; append x b; read x -> ba", "order"},
		{"kv", "sequential", "write x 1; write x 2; read x -> 1", "order"},
		{"kv", "convergent", "write x 1.10; read x -> 1.1", "unwritten"},
		{"kv", "local-reads", "write x 1; write x 2; read x at n1 -> 1", "order"},
		{"set", "linearizable", "add x 1; read x -> 1 2", "unwritten"},
		{"set", "linearizable", "add x 1; read x -> 1 1", "duplicate"},
		{"set", "linearizable", "add x 1; read x", "order"},
		{"set", "eventual", "add x 1; read x -> 1 1", "duplicate"},
		{"set", "eventual", "add x 1; read x at n1", "lost"},
		{"set", "eventual", "add x 1; read x at n1; read x at n2 -> 1", "diverged"},
		{"log", "linearizable", "append x 1 -> first", "malformed"},
		{"log", "linearizable", "append x 1; append x 2; read x -> 2 1", "order"},
		{"counter", "eventual", "add x 2; read x at n1 -> 0", "lost"},
		{"counter", "eventual", "add x 2; read x at n1 -> 4", "duplicate"},
		{"queue", "linearizable", "enqueue x 1; dequeue x -> 1; dequeue x -> 1", "duplicate"},
		{"queue", "total-queue", "enqueue x 1; dequeue x", "lost"},
	} {
		m, _ := model.Find(tt.model)
		history := serialHistory(t, tt.model, tt.history)
		r, err := m.JudgeLevel(history, "", tt.level, checker.Options{Budget: checker.DefaultBudget})
		if err != nil || r.Verdict != checker.Invalid || r.Violation().Subkind != tt.want {
			t.Errorf("%+v: got the subkind %q: %v, %v", tt, r.Subkind, r, err)
		}
	}
}
