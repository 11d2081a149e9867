package files

import (
	"slices"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/checker/txn"
	"schism/sim"
)

// The reasons why a history without a violation has no verdict.
const (
	onlyWrites = "only writes succeeded, and no reply shows their effect, so nothing was tested; add reads"
	noOrder    = "no two operations that may have taken effect are ordered in time, so no reply could be stale; " +
		"use a finer clock, or record more operations"
)

// timelessLevels lists the levels of package model under which the order of operations in time has no meaning.
var timelessLevels = []string{"sequential", "total-queue", "total", "total-overdraft", "convergent"}

// vacuity returns the reason why the absence of a violation in a history of a model proves nothing, or "".
func (j *job) vacuity(h *record.History) string {
	isChecked := func(op sim.Op) bool { return op.Outcome == sim.OK && j.showsState(&op) }
	if !slices.ContainsFunc(h.Ops, isChecked) {
		return onlyWrites
	}
	if !slices.Contains(timelessLevels, j.Level) && isUnordered(h.Ops, h.Callers) {
		return noOrder
	}
	return ""
}

// showsState reports whether the reply to a successful operation depends on the state of the object.
func (j *job) showsState(op *sim.Op) bool {
	in, isRequest := op.Input.(*model.Request)
	if !isRequest { // each reply of a store has a revision
		return true
	}
	out := op.Output.(*model.Reply)
	if d := j.details.Of[in]; d.IsConditional() && !d.Maybe || d.Before != nil || d.After != nil {
		return true
	}
	switch in.Do {
	case "write", "enqueue":
		return false
	case "add", "append", "remove", "delete":
		return out.No || out.Value != "" && (j.Model == "counter" || j.Model == "log")
	case "txn":
		return slices.ContainsFunc(in.Txn, func(a model.Access) bool { return !a.Write })
	}
	return true
}

// vacuityOfTransactions is vacuity for transactions that are judged at a level.
func vacuityOfTransactions(h *record.Transactions, level txn.Level) string {
	reads := func(t txn.Txn) bool {
		return t.Outcome == sim.OK && slices.ContainsFunc(t.Ops, func(op txn.Op) bool { return !op.Write })
	}
	if !slices.ContainsFunc(h.Txns, reads) {
		return onlyWrites
	}
	if !level.RealTime() {
		return ""
	}

	ops := make([]sim.Op, len(h.Txns))
	for i, t := range h.Txns {
		ops[i] = sim.Op{Outcome: t.Outcome, CallSeq: t.CallSeq, ReturnSeq: t.ReturnSeq}
	}
	if isUnordered(ops, h.Callers) {
		return noOrder
	}
	return ""
}

// isUnordered reports whether several operations may have taken effect, and none follows a successful one, in time or
// by its caller. ops are in the order of their calls, and callers may be nil.
func isUnordered(ops []sim.Op, callers []int) bool {
	firstReturn := sim.StillOpen
	hasSucceeded := make(map[int]bool)
	count := 0
	for i := range ops {
		op := &ops[i]
		if op.Outcome == sim.Failed {
			continue
		}
		caller := i
		if callers != nil {
			caller = callers[i]
		}
		if firstReturn < op.CallSeq || hasSucceeded[caller] {
			return false
		}
		count++
		if op.Outcome == sim.OK {
			firstReturn = min(firstReturn, op.ReturnSeq)
			hasSucceeded[caller] = true
		}
	}
	return count > 1
}

// withhold takes the verdict valid from f if there is a reason why it proves nothing.
func (f *Result) withhold(reason string) {
	if reason != "" && f.is(checker.Valid) {
		f.setVerdict(checker.Unknown, reason)
	}
}
