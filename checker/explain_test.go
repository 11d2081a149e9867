package checker_test

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// The write of 2 is still in progress, so only the first read proves that the second one is stale.
func TestAnEarlierReadIsTheReasonForAStaleOne(t *testing.T) {
	op := func(process int, in, out string, call, ret uint64) sim.Op {
		return sim.Op{Client: sim.Client(process + 1), Process: process, Input: in, Output: out, Outcome: sim.OK,
			CallSeq: call, ReturnSeq: ret}
	}
	spec := register
	spec.ReadOnly = func(in *string) bool { return *in == "read" }
	r := checker.Judge(&spec, []sim.Op{
		op(0, "1", "ok", 1, 2), op(0, "2", "ok", 3, 8), op(1, "read", "2", 4, 5), op(2, "read", "1", 6, 7),
	}, checker.DefaultBudget)
	if !strings.HasSuffix(r.Explanation, "it was called after `read -> 2` had returned") {
		t.Errorf("the explanation is\n%s", r.Explanation)
	}
	if !slices.Equal(r.Order, []int{0, 1, 2}) || r.Violation().Evidence[0].Number != 5 {
		t.Errorf("the order is %v, and the evidence %v", r.Order, r.Evidence)
	}
}
