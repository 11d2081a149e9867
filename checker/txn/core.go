package txn

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// Bounds of the search for a small part of a history that has no order.
const (
	coreTries = 500
	coreSteps = 20_000
)

// core returns a small part of a history for which no order exists, given that the history has none.
func (a *analysis) core() Anomaly {
	rest := make([]int, len(a.txns))
	for i := range rest {
		rest[i] = i
	}
	rest = checker.SmallestPart(rest, coreTries, a.without, a.isInvalid)
	return Anomaly{Name: "no-order", Txns: rest,
		Why: []string{"no order of these transactions explains all their reads"}}
}

// isInvalid reports whether the given transactions alone have no order.
func (a *analysis) isInvalid(part []int) bool {
	history := make([]Txn, len(part))
	for i, t := range part {
		history[i] = a.txns[t]
	}
	b, err := analyse(a.kind, a.level, history, a.stop)
	return err == nil && b.verdict(coreSteps) == checker.Invalid
}

// without returns the transactions in rest without those from the index from up to the index to. Those whose writes the
// others read stay.
func (a *analysis) without(rest []int, from, to int) []int {
	goes := make(map[int]bool)
	for _, t := range rest[from:to] {
		goes[t] = true
	}
	stay := slices.Concat(rest[:from], rest[to:])
	for i := 0; i < len(stay); i++ {
		t := &a.txns[stay[i]]
		for _, op := range t.Ops {
			if op.Write || t.Outcome != sim.OK {
				continue
			}
			values := op.List
			if a.kind == Registers {
				values = []string{op.Value}
			}
			for _, value := range values {
				if at, written := a.objects[a.names[op.Key]].writes[value]; written && goes[int(a.writes[at].txn)] {
					goes[int(a.writes[at].txn)], stay = false, append(stay, int(a.writes[at].txn))
				}
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(rest), func(t int) bool { return goes[t] })
}
