package workload

import (
	"cmp"
	"encoding/json"
	"strconv"
	"time"

	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
)

// kvKeys is the number of keys in the workload lin-kv.
const kvKeys = 3

var kvOperations = []string{"read", "write", "cas"}

func newLinearizableKV(o Options) *Workload {
	return &Workload{
		ClientsPerNode: 2,
		Timeout:        max(time.Second, 10*o.Latency),
		Model:          "cas-register linearizable",
		NewGenerator:   newKVGenerator,
		Request:        kvRequest,
		Judge:          judgeBy("cas-register", "linearizable"),
		check:          checkKV,
		result:         resultOfReads("value"),
		decode: func(_ model.Request, result []byte) (model.Reply, error) {
			return model.Reply{Value: valueOf(result)}, nil
		},
		refusal: kvRefusal,
	}
}

// newKVGenerator returns operations whose written values are unique. Maelstrom writes only five different values,
// among which most stale reads look right.
//
// In most runs, the clients of one node only read. A leader that is cut off often stops answering reads once it has
// a write that it cannot commit, and so would hide that it answers from its own state.
func newKVGenerator(pick func(int) int, nodes int) Generator {
	reader := -1
	if nodes > 1 {
		reader = pick(nodes+1) - 1
	}
	next := values()
	var last [kvKeys]string
	return func(node int) model.Request {
		key := pick(kvKeys)
		op := model.Request{Do: kvOperations[pick(len(kvOperations))], Key: strconv.Itoa(key)}
		if node == reader || op.Do == "read" {
			op.Do = "read"
			return op
		}
		if op.Do == "cas" {
			op.Old = cmp.Or(last[key], "0") // the best guess, since operations are drawn before the run
		}
		op.Value = next()
		last[key] = op.Value
		return op
	}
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
