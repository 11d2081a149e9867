package harness

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestOperationsOfASetHaveExactlyTheirWords(t *testing.T) {
	for text, want := range map[string]bool{
		"read": true, "add 1.2": true, "add": false, "read 1.2": false, "add 1 2": false, "": false,
	} {
		_, err := parseSet(text)
		rigWant(t, text, err == nil, want)
	}
}

func TestReadOfASetReturnsAddedElementsOnce(t *testing.T) {
	add := func(element string, call uint64, outcome sim.Outcome) sim.Op {
		return sim.Op{Input: SetOp{Add: true, Element: element}, CallSeq: call, Outcome: outcome}
	}
	read := func(outcome sim.Outcome, elements ...string) sim.Op {
		return sim.Op{Input: SetOp{}, Output: elements, CallSeq: 5, ReturnSeq: 6, Outcome: outcome}
	}
	adds := []sim.Op{add("a", 1, sim.OK), add("unknown", 2, sim.Unknown), add("failed", 3, sim.Failed),
		add("late", 7, sim.OK)}
	for _, tt := range []struct {
		name string
		read sim.Op
		want string
	}{
		{"added elements", read(sim.OK, "unknown", "a"), ""},
		{"an element twice", read(sim.OK, "a", "unknown", "a"), "duplicate"},
		{"an invented element", read(sim.OK, "b"), "unwritten"},
		{"an empty element", read(sim.OK, ""), "unwritten"},
		{"a failed add", read(sim.OK, "failed"), "unwritten"},
		{"a later add", read(sim.OK, "late"), "unwritten"},
		{"a failed read", read(sim.Failed, "b"), ""},
	} {
		r := judgeElements(append(slices.Clone(adds), tt.read))
		rigWant(t, tt.name, r.Subkind, tt.want)
		rigWant(t, tt.name+": is valid", r.Verdict == checker.Valid, tt.want == "")
	}
	rigWant(t, "operations examined without a read", judgeElements(adds).Effort.Operations, 0)
}
