package workload

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
)

// kvKeys is the number of keys in the workload lin-kv.
const kvKeys = 3

// maelstromValues is the number of different values that Maelstrom writes. One of them is 0.
const maelstromValues = 5

var kvOperations = []string{"read", "write", "cas"}

func newLinearizableKV(o Options) *Workload {
	return &Workload{
		ClientsPerNode: 2,
		Timeout:        max(time.Second, 10*o.Latency),
		Model:          "cas-register linearizable",
		NewGenerator:   newKVGenerator,
		Request:        kvRequest,
		Chain:          kvChain,
		Judge:          judgeBy("cas-register", "linearizable"),
		check:          checkKV,
		result:         resultOfReads("value"),
		decode: func(_ model.Request, result []byte) (model.Reply, error) {
			return model.Reply{Value: valueOf(result)}, nil
		},
		refusal: kvRefusal,
	}
}

// newKVGenerator returns operations whose written values are unique for each key. Maelstrom writes only five different
// values, among which most stale reads look right.
//
// In most runs, the clients of one node only read. A leader that is cut off often stops answering reads once it has
// a write that it cannot commit, and so would hide that it answers from its own state.
func newKVGenerator(pick func(int) int, nodes int) Generator {
	reader := -1
	if nodes > 1 {
		reader = pick(nodes+1) - 1
	}
	next := values()
	var last, replaced [kvKeys]string
	owesZero := slices.Repeat([]bool{writesZero(pick)}, kvKeys)
	return func(node int) model.Request {
		key := pick(kvKeys)
		op := model.Request{Do: kvOperations[pick(len(kvOperations))], Key: strconv.Itoa(key)}
		if node == reader || op.Do == "read" {
			op.Do = "read"
			return op
		}

		op.Value = next()
		if op.Do == "cas" {
			// Some comparisons must fail even on a healthy node, or a node that never compares would pass.
			if last[key] == "" || pick(4) == 3 {
				op.Old = cmp.Or(replaced[key], "0")
				return op
			}
			op.Old = last[key] // the best guess, since operations are drawn before the run
		}

		if owesZero[key] && pick(maelstromValues) == 0 {
			owesZero[key] = false
			op.Value = "0"
		}
		replaced[key] = last[key]
		last[key] = op.Value
		return op
	}
}

// kvChain implements Workload.Chain. A read needs a key that exists, and a compare-and-set needs its current value.
func kvChain(fresh func() string) []model.Request {
	written := fresh()
	return []model.Request{
		{Do: "write", Key: "0", Value: written},
		{Do: "read", Key: "0"},
		{Do: "cas", Key: "0", Old: written, Value: fresh()},
	}
}

// Follow adapts an operation of a Workload.Chain to the answer to the previous one. A compare-and-set expects the value
// that was just read, since the write before it may have failed, or a delayed write may have followed it.
func Follow(op model.Request, previous model.Reply) model.Request {
	if op.Do == "cas" && protocol.IsInteger([]byte(previous.Value)) {
		op.Old = previous.Value
	}
	return op
}

func kvRequest(op model.Request) protocol.Body {
	body := protocol.Body{"type": op.Do, "key": json.Number(op.Key)}
	switch op.Do {
	case "write":
		body["value"] = json.Number(op.Value)
	case "cas":
		body["from"] = json.Number(op.Old)
		body["to"] = json.Number(op.Value)
	}
	return body
}

func checkKV(op model.Request) error {
	switch op.Do {
	case "write":
		return oneOf(op, kvOperations, op.Key, op.Value)
	case "cas":
		return oneOf(op, kvOperations, op.Key, op.Old, op.Value)
	}
	return oneOf(op, kvOperations, op.Key)
}

// kvRefusal takes the errors that describe the state of a key as answers, which must be linearizable too. Maelstrom's
// checker ignores them, and so misses a node that has forgotten a key.
func kvRefusal(op model.Request, code protocol.Code) (_ model.Reply, isAnswer bool) {
	switch op.Do {
	case "read":
		return model.Reply{}, code == protocol.KeyDoesNotExist
	case "cas":
		return model.Reply{No: true}, code == protocol.KeyDoesNotExist || code == protocol.PreconditionFailed
	}
	return model.Reply{}, false
}

// FindsNoKey reports whether op is a compare-and-set whose reply states that its key does not exist.
func FindsNoKey(op model.Request, reply *protocol.Message) bool {
	code, isError := reply.Code()
	return op.Do == "cas" && isError && code == protocol.KeyDoesNotExist
}

// JudgeMissingKeys is Judge for a history in which [FindsNoKey] holds for the operations with the given indexes. A
// model.Reply can only express that their comparison has failed, so they are judged as reads that return nothing.
func (w *Workload) JudgeMissingKeys(history []sim.Op, missing []int, budget checker.Budget) []checker.Report {
	history = slices.Clone(history)
	original := map[uint64]sim.Op{}
	for _, i := range missing {
		op := &history[i]
		original[op.CallSeq] = *op
		op.Input = model.Request{Do: "read", Key: op.Input.(model.Request).Key}
		op.Output = model.Reply{}
	}

	reports := w.Judge(history, budget)
	r := &reports[0]
	if r.Verdict == checker.Invalid {
		r.Reason += "\n    a cas with the error 20 counts as a read of nothing; the error for another value is 22"
	}
	for i, op := range r.Core {
		if cas, isReplaced := original[op.CallSeq]; isReplaced {
			r.Core[i] = cas
		}
	}
	return reports
}
