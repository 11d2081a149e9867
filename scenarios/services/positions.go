package services

import (
	"fmt"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// repeatedPosition is the ID of the violation of Workload.UniquePositions.
const repeatedPosition = "position-repeated"

// judgePositions requires that no two acknowledged updates of one log or queue have returned the same position. counted
// is the history after promise.Outages.Excuse, which erases the positions that a crash may have freed. Both histories
// must be typed.
func judgePositions(history, counted []sim.Op) checker.Report {
	for _, op := range history {
		if out, _ := op.Output.(model.Reply); owesPosition(op) && out.Value == "" {
			return withPositionsTitle(checker.NotTold(repeatedPosition,
				fmt.Sprintf("Workload.UniquePositions is set, but the reply to %v has no position", op.Input)))
		}
	}

	first := map[[2]string]sim.Op{}
	for _, op := range counted {
		in := op.Input.(model.Request)
		out, _ := op.Output.(model.Reply)
		if !owesPosition(op) || out.Value == "" {
			continue
		}
		place := [2]string{in.Key, out.Value}
		if earlier, isTaken := first[place]; isTaken {
			return withPositionsTitle(checker.Report{Check: repeatedPosition, Verdict: checker.Invalid, Key: in.Key,
				Core: []sim.Op{earlier, op}, Blocked: 1,
				Reason: fmt.Sprintf("%v by %s has got the position %.40s, which %v by %s had got before", in, op.Client,
					out.Value, earlier.Input, earlier.Client)})
		}
		first[place] = op
	}
	return withPositionsTitle(checker.Passed(repeatedPosition, len(first)))
}

func owesPosition(op sim.Op) bool {
	in := op.Input.(model.Request)
	return op.Outcome == sim.OK && (in.Do == "append" || in.Do == "enqueue")
}

func withPositionsTitle(r checker.Report) checker.Report {
	r.Title = "unique positions"
	return r
}
