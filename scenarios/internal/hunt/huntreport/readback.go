package huntreport

import (
	"slices"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/sim"
)

// This file counts the reads of a history that returned written data. A hunt without any has tested nothing:
// with a wrong path into the replies, for example, every read is an empty success, and all replicas agree.

// countReads returns the number of reads that belong to a ready workload, whatever their outcome, and the number of
// those that returned something other than the initial state. Whether the data is right is the concern of the judges.
func countReads(history []sim.Op) (reads, withData int) {
	isBank := slices.ContainsFunc(history, isTransfer)
	for i := range history {
		op := &history[i]
		if !isRead(op.Input) {
			continue
		}
		reads++
		if op.Outcome == sim.OK && hasData(checker.ReplyOf(op), isBank) {
			withData++
		}
	}
	return reads, withData
}

func isTransfer(op sim.Op) bool {
	in, ok := op.Input.(model.Request)
	return ok && in.Do == "transfer"
}

// isRead reports whether input is a request of a ready workload that reads a value. A transaction may also write.
func isRead(input any) bool {
	switch in := input.(type) {
	case harness.KVOp:
		return !in.Put
	case model.Request:
		return in.Do == "read" || slices.ContainsFunc(in.Txn, func(a model.Access) bool { return !a.Write })
	}
	return false
}

// hasData reports whether the output of a read differs from the initial state.
func hasData(output any, isBank bool) bool {
	switch out := output.(type) {
	case *model.Reply:
		return out != nil && hasData(*out, isBank)
	case model.Reply:
		if isBank {
			return balancesDiffer(out.Values)
		}
		return isValue(out.Value) || slices.ContainsFunc(out.Values, isValue)
	case string:
		return out != ""
	}
	return output != nil // a type that a judge of the user's own understands
}

// isValue reports whether text is neither the absence of a value, nor the value of a new counter.
func isValue(text string) bool { return text != "" && text != "0" }

// balancesDiffer reports whether two accounts have different balances, since all begin with the same. values holds the
// accounts and their balances in turn.
func balancesDiffer(values []string) bool {
	for i := 3; i < len(values); i += 2 {
		if values[i] != values[1] {
			return true
		}
	}
	return false
}
