package shapes

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// This file decides when a reply that may be an error counts as "no value".

// keyState holds the facts about a key that decide whether the reply "no value" can be wrong.
type keyState struct {
	// hadValue is set once an update or a read has shown a value, and mayBeRemoved once a delete or a dequeue may have
	// removed one.
	hadValue, mayBeRemoved bool
}

// mayHaveNoValue reports whether a reply that may be an error counts as "no value". That is safe while the key has had
// no value. The final reads also need an answer for a key whose value may be gone, and get it once the faults are over,
// as a guess. isError is set if followers give the same reply.
func (r *Reader) mayHaveNoValue(a *node.Attempt, in model.Request, isError bool) bool {
	if !r.keys[in.Key].hadValue {
		return r.Model != "bank" // accounts have a balance from the start
	}
	isFinal := in.Server != ""
	if !isFinal && !slices.Contains(r.recovered, a.Server) { // it may still be loading
		return false
	}
	return a.Began >= r.Healed && (!isError || r.servers[a.Server].acknowledges) && r.mayBeGone(a, in)
}

// mayBeGone reports whether a correct server may lack a value for the key of a read.
func (r *Reader) mayBeGone(a *node.Attempt, in model.Request) bool {
	if r.Promises == nil || r.Model == "queue" {
		return r.keys[in.Key].mayBeRemoved
	}
	owed, _ := r.Promises.Owed()
	if owed.MayLose > 0 || owed.Level == promise.Convergent {
		return true
	}

	// The history also has the deletes that got no reply. Such a delete never ends, so no write follows it.
	var lastWrite uint64
	for _, op := range r.history {
		update := requestOf(op.Input)
		isWritten := update.Do == "write" && op.Outcome == sim.OK && op.Return < a.Began
		if update.Key == in.Key && isWritten && owed.Level == checker.Linearizable.String() {
			lastWrite = op.CallSeq
		}
	}
	return slices.ContainsFunc(r.history, func(op sim.Op) bool {
		update := requestOf(op.Input)
		isOver := op.Outcome == sim.Failed || op.Outcome == sim.OK && op.ReturnSeq < lastWrite
		return update.Key == in.Key && update.Do == "delete" && !isOver
	})
}

// noteGuess records that a reply counts as "no value" although it may be an error, so that no violation rests on it.
func (r *Reader) noteGuess(a *node.Attempt, in model.Request, shape string) {
	if r.Promises == nil || !r.keys[in.Key].hadValue {
		return
	}
	if r.Promises.Guesses == nil {
		r.Promises.Guesses = map[uint64]string{}
	}
	r.Promises.Guesses[a.Seq] = fmt.Sprintf("does the reply %q always mean that there is no value? If it does, the "+
		"server has a bug: match the reply with Replies.Absent. If it is always an error, match it with "+
		"Replies.Unknown. If it can be either, the server needs another reply for one of them", shape)
}

// findNothing makes an attempt a success without a value. isEmpty is set if the default rules have done so already.
func (r *Reader) findNothing(a *node.Attempt, isEmpty bool) {
	if isEmpty {
		return
	}
	a.Outcome = sim.OK
	a.Output = noValue(a.Op)
	if r.Model == "counter" {
		a.Output = model.Reply{Value: "0"}
	}
}
