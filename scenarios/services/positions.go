package services

import (
	"fmt"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// repeatedPosition is the ID of the violation of Workload.UniquePositions.
const repeatedPosition = "position-repeated"

// judgePositions requires that no two acknowledged updates of one log or queue have returned the same position. The
// history must be typed.
func judgePositions(history []sim.Op) checker.Report {
	first := map[[2]string]sim.Op{}
	for _, op := range history {
		in := op.Input.(model.Request)
		if op.Outcome != sim.OK || in.Do != "append" && in.Do != "enqueue" {
			continue
		}
		out, _ := op.Output.(model.Reply)
		if out.Value == "" {
			return withPositionsTitle(checker.NotTold(repeatedPosition,
				fmt.Sprintf("Workload.UniquePositions is set, but the reply to %v has no position", in)))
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

func withPositionsTitle(r checker.Report) checker.Report {
	r.Title = "unique positions"
	return r
}
