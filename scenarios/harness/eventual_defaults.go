package harness

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// This file has the defaults of Eventual.Holds and Eventual.Sees. They judge requests and replies of package model, to
// which the operations of [KV] and [Set] are converted.

// requestOf returns the input of an operation as a request, or the zero value if it has another type.
func requestOf(op *sim.Op) model.Request {
	switch in := op.Input.(type) {
	case model.Request:
		return in
	case KVOp:
		if in.Put {
			return model.Request{Do: "write", Key: in.Key, Value: in.Value}
		}
		return model.Request{Do: "read", Key: in.Key}
	case SetOp:
		if in.Add {
			return model.Request{Do: "add", Value: in.Element}
		}
		return model.Request{Do: "read"}
	}
	return model.Request{}
}

// replyOf returns the output of an operation that requestOf converts.
func replyOf(op *sim.Op) model.Reply {
	switch out := op.Output.(type) {
	case model.Reply:
		return out
	case *model.Reply:
		if out != nil {
			return *out
		}
	case string:
		return model.Reply{Value: out}
	case []string:
		return model.Reply{Values: out}
	}
	return model.Reply{}
}

// defaults returns Holds and Sees for the operations of the history, if they are those of a set or of registers.
// modelName is the first word of ServiceOf.Model.
func (j *eventualJudge) defaults(modelName string) (e Eventual) {
	if len(j.history) == 0 {
		return e
	}
	_, isRequest := j.history[0].Input.(model.Request)
	switch j.history[0].Input.(type) {
	case SetOp:
		modelName = "set"
	case KVOp:
		modelName = "kv"
	}
	onlyUpdates := func(do string) bool {
		return !slices.ContainsFunc(j.history, func(op sim.Op) bool {
			return requestOf(&op).Do != "read" && requestOf(&op).Do != do
		})
	}
	switch {
	case modelName == "set" && onlyUpdates("add"):
		e = Eventual{Holds: setHolds, Sees: setSees}
	case modelName == "kv" && onlyUpdates("write"):
		order := newPutOrder(j)
		e = Eventual{Holds: order.holds, Sees: order.sees}
	}
	if isRequest {
		e.Holds = nil // the level of a workload decides whether updates may be lost, and its final reads check that
	}
	return e
}

// setHolds implements Eventual.Holds for a set.
func setHolds(state []string, add *sim.Op) bool { return slices.Contains(state, requestOf(add).Value) }

// setSees implements Eventual.Sees for a set.
func setSees(read, add *sim.Op) checker.Visibility {
	switch {
	case requestOf(read).Key != requestOf(add).Key:
		return checker.NoEvidence
	case setHolds(replyOf(read).Values, add):
		return checker.Visible
	}
	return checker.Invisible
}

// putOrder provides Eventual.Holds and Eventual.Sees for registers, without knowledge of how the system resolves
// conflicts. A put must supersede the empty value, and the puts that its server had acknowledged before it was called.
// If read-your-writes holds on any server, it must also supersede the earlier puts of its session. Of any other two
// puts, either may win.
type putOrder struct {
	judge *eventualJudge
	// calls holds the calls of each put that may have happened. A client that restarts repeats its puts.
	calls map[assignment][]*sim.Op
}

// assignment is a key with a value.
type assignment struct{ key, value string }

// newPutOrder returns the order of the puts in the history of j.
func newPutOrder(j *eventualJudge) putOrder {
	o := putOrder{j, map[assignment][]*sim.Op{}}
	for i := range j.history {
		op := &j.history[i]
		if in := requestOf(op); in.Do == "write" && op.Outcome != sim.Failed {
			a := assignment{in.Key, in.Value}
			o.calls[a] = append(o.calls[a], op)
		}
	}
	return o
}

// precedes reports whether the put b must supersede the put a.
func (o putOrder) precedes(a, b *sim.Op) bool {
	server := o.judge.answeredBy[a.CallSeq]
	sameServer := server != 0 && server == o.judge.answeredBy[b.CallSeq]
	sameSession := o.judge.ReadYourWrites == AnyServer && a.Process == b.Process && b.Outcome == sim.OK
	return a.ReturnSeq <= b.CallSeq && (sameServer || sameSession)
}

// mayFollow reports whether a server that has the put can have the value for its key.
func (o putOrder) mayFollow(value string, put *sim.Op) bool {
	writers := o.calls[assignment{requestOf(put).Key, value}]
	return slices.ContainsFunc(writers, func(writer *sim.Op) bool { return !o.precedes(writer, put) })
}

// holds implements Eventual.Holds.
func (o putOrder) holds(state []string, put *sim.Op) bool {
	return slices.ContainsFunc(state, func(item string) bool {
		value, ok := strings.CutPrefix(item, requestOf(put).Key+"=")
		return ok && o.mayFollow(value, put)
	})
}

// sees implements Eventual.Sees.
func (o putOrder) sees(get, put *sim.Op) checker.Visibility {
	value := replyOf(get).Value
	switch in := requestOf(put); {
	case in.Key != requestOf(get).Key:
	case in.Value == value && len(o.calls[assignment{in.Key, in.Value}]) == 1:
		return checker.Visible
	case !o.mayFollow(value, put):
		return checker.Invisible
	}
	return checker.NoEvidence
}
