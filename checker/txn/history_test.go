package txn

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestJudgeHistory(t *testing.T) {
	// Each transaction reads an empty list and appends to the other one: write skew.
	history := []sim.Op{
		{Client: sim.Client(1), Process: 0, CallSeq: 1, ReturnSeq: 4, Outcome: sim.OK,
			Input: []Op{{Key: "x"}, {Write: true, Key: "y", Value: "1"}}},
		{Client: sim.Client(2), Process: 1, CallSeq: 2, ReturnSeq: 3, Outcome: sim.OK,
			Input: []Op{{Key: "y"}, {Write: true, Key: "x", Value: "2"}}},
	}
	judge := func(level Level) checker.Report {
		return JudgeHistory(Lists, level, history, func(op *sim.Op) []Op { return op.Input.([]Op) },
			checker.DefaultBudget)
	}
	if r := judge(SnapshotIsolation); r.Verdict != checker.Valid || r.Effort.Operations != 2 {
		t.Errorf("snapshot isolation: %v", r)
	}
	const want = `level:serializable: invalid: not serializable: G2
G2
  T1  c1  read x -> [], append y 1
  T2  c2  read y -> [], append x 2
  T1 read x without 2, which T2 wrote
  T2 read y without 1, which T1 wrote`
	if r := judge(Serializable); r.String() != want || len(r.Core) != 2 || r.Violation().Seq != 4 {
		t.Errorf("the violation %v of %d operations:\n%v\nwant\n%s", r.Violation(), len(r.Core), r, want)
	}
	history[1].Input = history[0].Input
	if r := judge(Serializable); r.Verdict != checker.Unknown {
		t.Errorf("a value is written twice: %v", r)
	}
}
