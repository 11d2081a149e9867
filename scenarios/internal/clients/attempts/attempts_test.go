package attempts

import (
	"fmt"
	"slices"
	"testing"

	"schism/checker/model"
	"schism/sim"
)

// example returns a history in which the first call of c1 has three attempts. A call of c2 overlaps them.
func example() []sim.Op {
	superseded := &Unknown{IsSuperseded: true}
	return []sim.Op{
		{Client: sim.Client(1), Process: 0, Input: "1.1", CallSeq: 1, Output: superseded},
		{Client: sim.Client(2), Process: 1, Input: "2.1", CallSeq: 2, Output: new(Unknown)},
		{Client: sim.Client(1), Process: 2, Input: "1.0011", CallSeq: 3, Output: superseded},
		{Client: sim.Client(1), Process: 3, Input: "1.0021", CallSeq: 4, Outcome: sim.OK},
		{Client: sim.Client(2), Process: 4, Input: "2.2", CallSeq: 5, Outcome: sim.OK},
		{Client: sim.Client(1), Process: 3, Input: "1.2", CallSeq: 6, Outcome: sim.Failed},
	}
}

func describe(history []sim.Op, text func(sim.Op) any) string {
	var all []any
	for _, op := range history {
		all = append(all, text(op))
	}
	return fmt.Sprint(all)
}

func TestCallsJoinTheirAttempts(t *testing.T) {
	text := func(op sim.Op) any { return fmt.Sprint(op.CallSeq, ":", op.Input, ":", op.Outcome) }
	got := describe(Calls(example()), text)
	if want := "[1:1.1:ok 2:2.1:unknown 5:2.2:ok 6:1.2:failed]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestCallsOfFindTheFirstAttempt(t *testing.T) {
	history := example()
	if calls := CallsOf(history, history[3:5]); !calls[1] || !calls[5] || calls[2] || calls[6] {
		t.Error(calls)
	}
}

func TestClientKeepsItsProcessWhenItMovesOn(t *testing.T) {
	history := example()
	KeepSessions(history)
	if got, want := describe(history, func(op sim.Op) any { return op.Process }), "[2 1 3 0 4 0]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestOnlyUniqueValuesAreRenewed(t *testing.T) {
	for text, want := range map[string]string{
		"write x 2.6": "write x 2.0126", "append x 2.6_": "append x 2.0126_", "add x 0.3~16B": "add x 0.0123~16B",
		"enqueue x 2.6": "enqueue x 2.0126", "txn read x append y 2.6.2": "txn read x append y 2.0126.2",
		"add x 7": "", "cas x 2.5 2.6": "", "delete x": "", "dequeue x": "", "txn read x": "", "write x mine": "",
	} {
		r, err := model.ParseRequest(text)
		next, ok := Fresh(r, 12)
		if err != nil || ok != (want != "") || ok && next.String() != want || r.String() != text {
			t.Errorf("%s: got %v, %v, %v, want %q", text, next, ok, err, want)
		}
	}
}

func TestQuestionNamesTheDoubtThatCompletesAViolation(t *testing.T) {
	var history []sim.Op
	for i, question := range []string{"", "a", "b", "c"} {
		history = append(history, sim.Op{CallSeq: uint64(i),
			Output: &Unknown{Doubt: &Doubt{Outcome: sim.OK, Question: question}}})
	}
	for _, tt := range []struct {
		needed []int
		want   string
	}{{[]int{1}, "a"}, {[]int{1, 2}, "b"}, {[]int{3}, "c"}, {[]int{0}, ""}} {
		isInvalid := func(h []sim.Op) bool {
			return !slices.ContainsFunc(tt.needed, func(i int) bool { return h[i].Outcome != sim.OK })
		}
		if got := DoubtsOf(history).Question(history, isInvalid); got != tt.want {
			t.Errorf("%v: got %q, want %q", tt.needed, got, tt.want)
		}
	}
	history[2].Output.(*Unknown).Doubt.IsRefuted = true
	if got := DoubtsOf(history).Question(history, func([]sim.Op) bool { return false }); got != "b" {
		t.Errorf("got %q for a refuted doubt", got)
	}
}
