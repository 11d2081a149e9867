package txn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/subkind"
	"schism/checker/model"
	"schism/sim"
)

// JudgeHistory is [Judge] for the history of a run. accesses returns the reads and writes of an operation, with the
// values that were read if its outcome is OK. The report describes the worst anomaly. It has no verdict if Judge
// returns an error.
func JudgeHistory(objects Object, level Level, history []sim.Op, accesses func(*sim.Op) []Op,
	budget checker.Budget) checker.Report {

	txns := make([]Txn, len(history))
	for i := range history {
		op := &history[i]
		txns[i] = Txn{Process: op.Process, CallSeq: op.CallSeq, ReturnSeq: op.ReturnSeq, Outcome: op.Outcome,
			Ops: accesses(op)}
		if in, ok := op.Input.(model.Request); ok {
			txns[i].Server = in.Server
		}
	}
	found, err := Judge(objects, level, txns, budget)
	if err != nil {
		return checker.NotTold(checker.LevelCheck(level.Name), err.Error())
	}
	r := checker.Passed(checker.LevelCheck(level.Name), len(txns))
	if r.Verdict, r.Reason = found.Verdict, found.Reason; len(found.Anomalies) == 0 {
		return r
	}
	worst, lines := found.Anomalies[0], []string{found.Anomalies[0].Name}
	for i, t := range worst.Txns {
		lines = append(lines, fmt.Sprintf("  T%d  %s  %s", i+1, history[t].Client, txns[t].Describe(objects)))
	}
	for _, why := range worst.Why {
		lines = append(lines, "  "+why)
	}
	r.Subkind = cmp.Or(subkinds[worst.Name], subkind.Order)
	r.Explanation = strings.Join(lines, "\n")
	for i, t := range slices.Compact(slices.Sorted(slices.Values(worst.Txns))) {
		r.Core = append(r.Core, history[t])
		if r.Blocked < 0 || lastEvent(&history[t]) > lastEvent(&r.Core[r.Blocked]) {
			r.Blocked = i
		}
	}
	return r
}

// subkinds holds the subkinds of the anomalies that are no wrong order. The cycles share one subkind, since one bug
// commonly causes several kinds of them.
var subkinds = map[string]string{"unwritten-value": subkind.Unwritten, "G1a": subkind.Unwritten,
	"duplicate-element": subkind.Duplicate, "divergence": subkind.Diverged, "lost-append": subkind.Lost}

// ListAccesses returns the accesses of a transaction on lists whose input is a [model.Request], and whose output is a
// [model.Reply] or nil.
func ListAccesses(op *sim.Op) []Op {
	in, _ := op.Input.(model.Request)
	out, _ := op.Output.(model.Reply)
	ops := make([]Op, len(in.Txn))
	for i, a := range in.Txn {
		if ops[i] = (Op{Write: a.Write, Key: a.Key, Value: a.Value}); !a.Write && i < len(out.Values) {
			ops[i].List = strings.Fields(out.Values[i])
		}
	}
	return ops
}

// lastEvent returns the return of op, or its call if it has none.
func lastEvent(op *sim.Op) uint64 {
	if op.ReturnSeq == sim.StillOpen {
		return op.CallSeq
	}
	return op.ReturnSeq
}

// Describe returns the operations of t, such as "append x 1, read y -> [2 3]".
func (t *Txn) Describe(objects Object) string {
	var parts []string
	for _, op := range t.Ops {
		text := "read " + op.Key
		switch {
		case op.Write && objects == Lists:
			text = "append " + op.Key + " " + op.Value
		case op.Write:
			text = "write " + op.Key + " " + op.Value
		case t.Outcome != sim.OK:
		case objects == Lists:
			text += " -> [" + strings.Join(op.List, " ") + "]"
		case op.Value == "":
			text += " -> nothing"
		default:
			text += " -> " + op.Value
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}
