package workload

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/txn"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
	"schism/sim/printable"
)

// transactions describes a workload of transactions on registers or lists.
type transactions struct {
	Options
	objects txn.Object
	levels  []txn.Level
}

func newTransactions(objects txn.Object, o Options) (*Workload, error) {
	t := &transactions{Options: o, objects: objects}
	known := txn.NamedLevels()
	var names []string
	for _, level := range known {
		names = append(names, level.Name)
	}
	for _, name := range o.Levels {
		i := slices.Index(names, name)
		if i < 0 {
			return nil, fmt.Errorf("the consistency model %s is not supported%s; want one of %s",
				printable.Excerpt(name), printable.Suggest(name, names), strings.Join(names, ", "))
		}
		t.levels = append(t.levels, known[i])
	}
	if len(t.levels) == 0 {
		return nil, errors.New("want at least one consistency model")
	}
	w := &Workload{NewGenerator: t.newGenerator, Request: t.request, Judge: t.judge, check: t.check, decode: t.decode,
		result: func(model.Request) string { return "txn" }, Model: "rw-register " + o.Levels[0]}
	if objects == txn.Lists {
		w.Model = "list-append " + o.Levels[0]
	}
	return w, nil
}

// newGenerator returns transactions as Elle draws them. Each active key is twice as likely as the next one, and a new
// key replaces one that has had all its writes.
func (t *transactions) newGenerator(pick func(int) int, _ int) Generator {
	type activeKey struct{ key, writes int }
	active := make([]activeKey, t.Keys)
	for i := range active {
		active[i].key = i
	}
	nextKey := len(active)
	next := values()
	return func(int) model.Request {
		op := model.Request{Do: "txn"}
		for range 1 + pick(t.MaxTxnLength) {
			i := 0
			for i < len(active)-1 && pick(2) == 1 {
				i++
			}
			a := model.Access{Write: pick(2) == 1}
			if a.Write && active[i].writes == t.MaxWritesPerKey {
				active[i] = activeKey{key: nextKey}
				nextKey++
			}
			if a.Write {
				a.Value = next()
				active[i].writes++
				op.Appends = t.objects == txn.Lists
			}
			a.Key = strconv.Itoa(active[i].key)
			op.Txn = append(op.Txn, a)
		}
		return op
	}
}

// function returns the name of an access in messages.
func (t *transactions) function(a model.Access) string {
	switch {
	case !a.Write:
		return "r"
	case t.objects == txn.Lists:
		return "append"
	}
	return "w"
}

func (t *transactions) request(op model.Request) protocol.Body {
	steps := make([][3]any, len(op.Txn))
	for i, a := range op.Txn {
		steps[i] = [3]any{t.function(a), json.Number(a.Key), nil}
		if a.Write {
			steps[i][2] = json.Number(a.Value)
		}
	}
	return protocol.Body{"type": "txn", "txn": steps}
}

func (t *transactions) check(op model.Request) error {
	var integers []string
	for _, a := range op.Txn {
		integers = append(integers, a.Key)
		if a.Write {
			integers = append(integers, a.Value)
		}
		if a.Write && op.Appends != (t.objects == txn.Lists) {
			return errors.New("want appends to lists, and writes to registers")
		}
	}
	return oneOf(op, []string{"txn"}, integers...)
}

// decode reads the completed transaction, which must differ from that of the request only in the values of its reads.
func (t *transactions) decode(op model.Request, result []byte) (model.Reply, error) {
	var steps [][]json.RawMessage
	if json.Unmarshal(result, &steps) != nil || len(steps) != len(op.Txn) {
		return model.Reply{}, errors.New(`does not have one array in the field "txn" for each step of the request`)
	}
	reply := model.Reply{Values: make([]string, len(steps))}
	for i, a := range op.Txn {
		step := steps[i]
		if len(step) != 3 || valueOf(step[0]) != strconv.Quote(t.function(a)) || valueOf(step[1]) != a.Key ||
			a.Write && valueOf(step[2]) != a.Value {
			return model.Reply{}, errors.New("does not repeat the functions, keys and written values of the request")
		}
		switch {
		case a.Write:
		case t.objects == txn.Registers:
			reply.Values[i] = valueOf(step[2])
		default:
			elements, err := elementsOf(step[2])
			if err != nil {
				return model.Reply{}, err
			}
			reply.Values[i] = strings.Join(elements, " ")
		}
	}
	return reply, nil
}

func (t *transactions) judge(history []sim.Op, budget checker.Budget) (reports []checker.Report) {
	accesses := txn.ListAccesses
	if t.objects == txn.Registers {
		accesses = registerAccesses
	}
	for _, level := range t.levels {
		reports = append(reports, txn.JudgeHistory(t.objects, level, history, accesses, budget))
	}
	return reports
}

// registerAccesses is txn.ListAccesses for registers.
func registerAccesses(op *sim.Op) (accesses []txn.Op) {
	for i, a := range op.Input.(model.Request).Txn {
		if !a.Write && op.Outcome == sim.OK {
			a.Value = op.Output.(model.Reply).Values[i]
		}
		accesses = append(accesses, txn.Op{Write: a.Write, Key: a.Key, Value: a.Value})
	}
	return accesses
}
