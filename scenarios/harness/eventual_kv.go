package harness

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
)

// putOrder provides Eventual.Holds and Eventual.Sees for [KV], without knowledge of how the system resolves conflicts.
// A put must supersede the empty value, and the puts that its server had acknowledged before it was called. If
// read-your-writes holds on any server, it must also supersede the earlier puts of its session. Of any other two puts,
// either may win.
type putOrder struct {
	judge *eventualJudge
	// calls holds the calls of each put that may have happened. A client that restarts repeats its puts.
	calls map[KVOp][]*sim.Op
}

// newPutOrder returns the order of the puts in the history of j.
func newPutOrder(j *eventualJudge) putOrder {
	o := putOrder{j, map[KVOp][]*sim.Op{}}
	for i := range j.history {
		op := &j.history[i]
		if in, _ := op.Input.(KVOp); in.Put && op.Outcome != sim.Failed {
			o.calls[in] = append(o.calls[in], op)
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
	writers := o.calls[KVOp{Put: true, Key: put.Input.(KVOp).Key, Value: value}]
	return slices.ContainsFunc(writers, func(writer *sim.Op) bool { return !o.precedes(writer, put) })
}

// holds implements Eventual.Holds.
func (o putOrder) holds(state []string, put *sim.Op) bool {
	return slices.ContainsFunc(state, func(item string) bool {
		value, ok := strings.CutPrefix(item, put.Input.(KVOp).Key+"=")
		return ok && o.mayFollow(value, put)
	})
}

// sees implements Eventual.Sees.
func (o putOrder) sees(get, put *sim.Op) checker.Visibility {
	value, _ := get.Output.(string)
	switch in := put.Input.(KVOp); {
	case in.Key != get.Input.(KVOp).Key:
	case in.Value == value && len(o.calls[in]) == 1:
		return checker.Visible
	case !o.mayFollow(value, put):
		return checker.Invisible
	}
	return checker.NoEvidence
}
