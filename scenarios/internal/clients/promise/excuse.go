package promise

import (
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// Excuse returns the history as it counts if a crash may lose the updates of the last `window`. The model is kv, log,
// set or counter. The history does not change, and is returned itself if there is nothing to excuse.
//
// An operation is at risk if a crash follows it within the window. Five rules apply:
//
//  1. An update at risk is excused: it gets an unknown outcome, and a process of its own.
//  2. It counts again if a read that is not at risk shows it, since it has then outlived a whole window. Otherwise the
//     crash of a follower just after a write would allow the cluster to lose that write a minute later.
//  3. A read at risk is removed if it may show an excused update. Otherwise it would prove that the update took effect,
//     and its loss would be a violation after all.
//  4. However short the window is, a read within dirtyTime before a crash is removed if it may show an update that
//     was never acknowledged.
//  5. The two reads that prove a [SavedLoss] stay if it is older than the window.
//
// For example, with a window of 2 s and a crash at 10 s, a write at 9 s and a read of it at 9.5 s leave only a write
// that may not have happened. If a read at 15 s shows it too, all three operations stay as they are.
func (o *Outages) Excuse(modelName string, history []sim.Op, window time.Duration) []sim.Op {
	if window == 0 || len(o.crashes) == 0 {
		return history
	}
	e := excuser{modelName: modelName, history: history, isAtRisk: o.atRisk(history, window)}
	e.hasAppends = slices.ContainsFunc(history, func(op sim.Op) bool { return requestOf(&op).Do == "append" })
	e.hasSubtractions = slices.ContainsFunc(history, func(op sim.Op) bool {
		return strings.HasPrefix(requestOf(&op).Value, "-")
	})
	mayBeDirty := o.atRisk(history, dirtyTime)
	if saved := o.OldestSavedLoss(modelName, history); saved.Age > window {
		for _, i := range []int{saved.shows, saved.lacks} {
			e.isAtRisk[i] = false
			mayBeDirty[i] = false
		}
	}
	excused := e.excusedUpdates()
	process := 0
	for i := range history {
		process = max(process, history[i].Process)
	}
	result := make([]sim.Op, 0, len(history))
	for i, op := range history {
		in := requestOf(&op)
		switch {
		case mayBeDirty[i] && e.restsOnUnacknowledged(&op, excused[in.Key]):
			continue
		case !e.isAtRisk[i]:
		case slices.Contains(excused[in.Key], i):
			process++
			op.Process = process
			op.Outcome = sim.Unknown
			op.Output = nil
			op.ReturnSeq = sim.StillOpen
		case in.Do == "read":
			if e.mayShowAny(&op, excused[in.Key]) {
				continue
			}
		case replyOf(&op).No: // a refusal is a read of the state, which may be lost
			continue
		default:
			op.Output = model.Reply{} // its position or sum may count updates that were lost
		}
		result = append(result, op)
	}
	return result
}

// dirtyTime bounds the time for which a server may show an update that it is still saving. Without a bound, it could
// lose an update of any age, if only the network had dropped the acknowledgement. As for a window, troubled time does
// not count: a server whose disk hangs or fails may still be trying to save the update.
const dirtyTime = time.Second

// atRisk reports for each operation whether a crash may have undone its effect, or the state that it has read.
//
// A read is also at risk if it may come from a replica that has not learned of a loss; see mayBeOutdated. But a final
// read that ends the history of its key is never at risk: nothing can contradict it any more, and the weak levels have
// no verdict without it.
func (o *Outages) atRisk(history []sim.Op, window time.Duration) []bool {
	isAtRisk := make([]bool, len(history))
	isUsedLater := map[string]bool{}
	for i := range slices.Backward(history) {
		op := &history[i]
		in := requestOf(op)
		switch {
		case op.Outcome == sim.Failed:
			continue
		case in.Do != "read":
			isAtRisk[i] = o.age(op) <= window
		case op.Outcome == sim.OK && (in.Server == "" || isUsedLater[in.Key]):
			isAtRisk[i] = o.age(op) <= window || o.mayBeOutdated(op)
		}
		isUsedLater[in.Key] = true
	}
	return isAtRisk
}

// mayBeOutdated reports whether a read may show an update that an earlier crash has lost. For example, a follower that
// is cut off shows a write long after the others have lost it. That takes a crash before the read, trouble during it,
// and a second node.
func (o *Outages) mayBeOutdated(read *sim.Op) bool {
	return !o.isAlone && o.crashesBefore(read.ReturnSeq) > 0 && o.isTroubledAt(read.Call)
}

// excuser applies the rules of [Outages.Excuse] to a history.
type excuser struct {
	modelName string
	history   []sim.Op
	isAtRisk  []bool
	// hasAppends is set if the value of a register may consist of several updates.
	hasAppends bool
	// hasSubtractions is set if a negative number is added to a counter.
	hasSubtractions bool
}

// excusedUpdates returns the indexes of the excused updates of each key.
func (e *excuser) excusedUpdates() map[string][]int {
	type element struct{ key, value string }
	survivors := map[element]bool{}
	for i := range e.history {
		op := &e.history[i]
		in := requestOf(op)
		if in.Do != "read" || e.isAtRisk[i] {
			continue
		}
		out := replyOf(op)
		survivors[element{in.Key, out.Value}] = true
		for _, value := range out.Values {
			survivors[element{in.Key, value}] = true
		}
	}
	excused := map[string][]int{}
	for i := range e.history {
		op := &e.history[i]
		in := requestOf(op)
		if !e.isAtRisk[i] || in.Do == "read" || replyOf(op).No {
			continue
		}
		// No read identifies an addition to a counter or a deletion, since neither has a unique value.
		isIdentified := e.modelName != "counter" && in.Value != ""
		if op.Outcome != sim.OK || !isIdentified || !survivors[element{in.Key, in.Value}] {
			excused[in.Key] = append(excused[in.Key], i)
		}
	}
	return excused
}

// restsOnUnacknowledged reports whether op is a read or a refusal whose answer may rest on an unacknowledged one among
// the updates with the given indexes.
func (e *excuser) restsOnUnacknowledged(op *sim.Op, updates []int) bool {
	return slices.ContainsFunc(updates, func(i int) bool {
		switch update := &e.history[i]; {
		case update.Outcome == sim.OK || update.CallSeq > op.ReturnSeq:
			return false
		case requestOf(op).Do == "read":
			return e.mayShowAny(op, []int{i})
		}
		return replyOf(op).No
	})
}

// mayShowAny reports whether the answer of a read may rest on one of the updates with the given indexes.
func (e *excuser) mayShowAny(read *sim.Op, updates []int) bool {
	out := replyOf(read)
	return slices.ContainsFunc(updates, func(i int) bool {
		in := requestOf(&e.history[i])
		switch {
		case e.history[i].CallSeq > read.ReturnSeq:
			return false
		case e.modelName == "counter": // unless additions cancel each other, a sum of 0 includes none of them
			return out.Value != "0" || e.hasSubtractions
		case e.modelName != "kv":
			return slices.Contains(out.Values, in.Value)
		case in.Do == "delete": // the key is empty then, or holds only later appends
			return out.Value == "" || e.hasAppends
		case e.hasAppends:
			return strings.Contains(out.Value, in.Value)
		}
		return out.Value == in.Value
	})
}

// requestOf returns the input of an operation of a ready workload.
func requestOf(op *sim.Op) model.Request {
	in, _ := op.Input.(model.Request)
	return in
}

// replyOf returns the output of an operation of a ready workload, or the zero value if it has none.
func replyOf(op *sim.Op) model.Reply {
	output := checker.ReplyOf(op)
	if out, _ := output.(*model.Reply); out != nil {
		return *out
	}
	out, _ := output.(model.Reply)
	return out
}
