package scenarios

import (
	"testing"

	"schism/checker/model"
	"schism/sim"
)

func TestWrongAnswerLastsIfAFinalReadRepeatsIt(t *testing.T) {
	read := func(key, server, value string) sim.Op {
		return sim.Op{Input: model.Request{Do: "read", Key: key, Server: server}, Output: model.Reply{Value: value},
			Outcome: sim.OK}
	}
	wrong := read("x", "", "old")
	for name, tt := range map[string]struct {
		final sim.Op
		want  bool
	}{
		"the same answer":     {read("x", "n2", "old"), true},
		"another answer":      {read("x", "n2", "new"), false},
		"that of another key": {read("y", "n2", "old"), false},
	} {
		if got := endsWithAnswer([]sim.Op{wrong, read("x", "n1", "new"), tt.final}, wrong); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
