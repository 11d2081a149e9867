package workload

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
)

// counterKey is the name of the counter in operations.
const counterKey = "counter"

// Maelstrom adds amounts from minDelta to maxDelta to a counter that may shrink.
const minDelta, maxDelta = -5, 4

// newCounter returns a workload that adds amounts from least to maxDelta.
func newCounter(least int) *Workload {
	read := model.Request{Do: "read", Key: counterKey}
	return &Workload{
		FinalRead: &read,
		Model:     "counter eventual",
		NewGenerator: func(pick func(int) int, _ int) Generator {
			return func(int) model.Request {
				if pick(2) == 1 {
					return read
				}
				return model.Request{Do: "add", Key: counterKey, Value: strconv.Itoa(maxDelta - pick(maxDelta-least+1))}
			}
		},
		Request: func(op model.Request) protocol.Body {
			if op.Do == "read" {
				return protocol.Body{"type": "read"}
			}
			return protocol.Body{"type": "add", "delta": json.Number(op.Value)}
		},
		Judge:        judgeCounter,
		check:        checkAddOrRead(counterKey),
		result:       resultOfReads("value"),
		decode:       decodeCounter,
		ignoresCodes: true,
	}
}

// checkAddOrRead returns the Workload.check for the set or the counter with the given name.
func checkAddOrRead(key string) func(model.Request) error {
	names := []string{"add", "read"}
	return func(op model.Request) error {
		switch {
		case op.Key != key:
			return errors.New("want the key " + key)
		case op.Do == "add":
			return oneOf(op, names, op.Value)
		}
		return oneOf(op, names)
	}
}

func decodeCounter(_ model.Request, result []byte) (model.Reply, error) {
	if !protocol.IsInteger(result) {
		return model.Reply{}, errors.New(`has no integer in the field "value"`)
	}
	return model.Reply{Value: string(result)}, nil
}

// judgeCounter requires each final read to be the sum of all acknowledged additions, and of any of those whose outcome
// is unknown. The reads need not be equal, since such an addition may still be on its way. So each is judged alone.
func judgeCounter(history []sim.Op, budget checker.Budget) (reports []checker.Report) {
	judge := judgeBy("counter", "eventual")
	for _, final := range succeeded(history) {
		if !isFinal(final) {
			continue
		}
		isOtherFinal := func(op sim.Op) bool { return isFinal(op) && op.CallSeq != final.CallSeq }
		reports = judge(slices.DeleteFunc(slices.Clone(history), isOtherFinal), budget)
		if reports[0].Verdict != checker.Valid {
			break
		}
	}
	return reports
}

func isFinal(op sim.Op) bool { return op.Input.(model.Request).Server != "" }
