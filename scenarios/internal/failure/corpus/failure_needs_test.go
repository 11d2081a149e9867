package corpus

import (
	"testing"

	"schism/checker/model"
	"schism/scenarios/internal/clients/attempts"
	"schism/sim"
)

func TestWrongAnswerMayHaveLasted(t *testing.T) {
	read := func(key, server, value string) sim.Op {
		return sim.Op{Input: model.Request{Do: "read", Key: key, Server: server}, Output: model.Reply{Value: value},
			Outcome: sim.OK}
	}
	write := func(returnSeq uint64) sim.Op {
		return sim.Op{Input: model.Request{Do: "write", Key: "x", Value: "new"}, ReturnSeq: returnSeq, Outcome: sim.OK}
	}
	wrong := read("x", "", "old")
	wrong.CallSeq = 10
	for name, tt := range map[string]struct {
		other sim.Op
		want  bool
	}{
		"the same answer":     {read("x", "n2", "old"), true},
		"another answer":      {read("x", "n2", "new"), false},
		"an earlier write":    {write(9), false},
		"a later write":       {write(11), true},
		"that of another key": {read("y", "n2", "old"), false},
	} {
		if got := mayHaveLasted([]sim.Op{wrong, read("x", "n1", "new"), tt.other}, wrong); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestAttemptsOfACallAreOneLineOfTheWorkload(t *testing.T) {
	superseded := &attempts.Unknown{IsSuperseded: true}
	history := []sim.Op{
		{Client: sim.Client(1), CallSeq: 1, Output: superseded},
		{Client: sim.Client(2), CallSeq: 2},
		{Client: sim.Client(1), CallSeq: 3, Output: superseded},
		{Client: sim.Client(1), CallSeq: 4},
		{Client: sim.Client(1), CallSeq: 5},
	}
	for i, want := range []int{0, 0, 0, 0, 1} {
		if got := lineOfCall(history, history[i]); got != want {
			t.Errorf("operation %d: got line %d, want %d", i, got, want)
		}
	}
}
