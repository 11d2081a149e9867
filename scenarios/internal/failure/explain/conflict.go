package explain

import (
	"cmp"
	"fmt"
	"slices"

	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// conflict is a wrong answer together with the update that it should have shown. It chooses the steps between the two:
// what has become of the update on the servers from which the answer came.
//
// The choice rests on guesses, such as which update was missed. So each remark states only what its step has done, and
// stays true if the guess is wrong.
type conflict struct {
	*inquiry
	// read is the operation with the wrong answer, and answer the step that has sent it.
	read   sim.Op
	answer *event
	// update is the last operation before the read that has written or shown the newer value, or has deleted the key.
	update sim.Op
	// newer is nil if the update is a deletion. older is the value in the wrong answer, or nil if it has none.
	newer, older *value
	// consulted holds, for each server that can have influenced the answer, the last step in which it did. The most
	// likely source of the answer comes first.
	consulted []*event
	// isLocal is set if the read is a local one, which is no operation of the history.
	isLocal bool
	// memories holds the memories of these servers. It is nil if their fields cannot be read.
	memories map[sim.NodeID][]memory
}

// findConflict returns the conflict behind the violation, or nil if the violation is of another kind.
func (q *inquiry) findConflict() *conflict {
	if reads := q.localReads(); reads != nil {
		return q.localConflict(reads[0], reads[1])
	}

	judged := q.report.Judged()
	if judged.Indirect || judged.Blocked < 0 || judged.Blocked >= len(judged.Core) {
		return nil
	}
	c := &conflict{inquiry: q, read: judged.Core[judged.Blocked]}
	returned := q.Happening(c.read.ReturnSeq)
	if returned == nil || returned.Kind != sim.Receive || q.answerOf(returned) == nil {
		return nil
	}
	c.answer = q.answerOf(returned)
	shown := q.valuesIn(fmt.Sprint(c.read.Output))
	for _, op := range judged.Core {
		if op.Outcome != sim.OK || op.ReturnSeq > c.read.CallSeq || op.ReturnSeq < c.update.ReturnSeq {
			continue
		}
		if v, isUpdate := q.updateBy(op, shown); isUpdate {
			c.update = op
			c.newer = v
		}
	}
	if c.update.ReturnSeq == 0 {
		return nil
	}
	if len(shown) == 1 && !c.isCollection() {
		c.older = shown[0]
	}
	c.consulted = c.findConsulted()
	return c
}

// updateBy returns a value that op writes or reads, and that is not among those shown. For a deletion it returns nil
// and true.
func (q *inquiry) updateBy(op sim.Op, shown []*value) (v *value, isUpdate bool) {
	if isDelete(copies.Parse(op.Input)) {
		return nil, len(shown) > 0
	}
	values := q.valuesIn(fmt.Sprint(op.Input))
	values = slices.DeleteFunc(values, func(v *value) bool { return v.write.CallSeq != op.CallSeq })
	if len(values) == 0 {
		values = q.valuesIn(fmt.Sprint(op.Output))
	}
	for _, v := range values {
		if !slices.Contains(shown, v) {
			return v, true
		}
	}
	return nil, false
}

// isUnordered reports whether nothing shows that c.older is the older value. The final reads of two servers that have
// diverged are in the order of the servers, so only the writes can show that.
func (c *conflict) isUnordered() bool {
	return (c.violation.Subkind == divergedServers || c.isLocal) && c.older != nil && c.newer != nil &&
		c.older.write.ReturnSeq > c.newer.write.CallSeq
}

// isCollection reports whether the update adds to the older values, instead of replacing them.
func (c *conflict) isCollection() bool {
	if c.newer == nil {
		return false
	}
	verb := copies.Parse(c.newer.write.Input).Verb
	return verb == "add" || verb == "append"
}

// findConsulted returns the value of c.consulted.
func (c *conflict) findConsulted() (steps []*event) {
	add := func(e *event) {
		if !slices.ContainsFunc(steps, func(other *event) bool { return other.Node == e.Node }) {
			steps = append(steps, e)
		}
	}
	for _, h := range slices.Backward(c.hops) {
		add(h.reply)
	}
	for _, e := range c.causesSince(c.answer, c.requestOfRead()-1) {
		add(e)
	}
	return steps
}

// requestOfRead returns the event from which on the servers have worked on the read. A client may have tried other
// servers before.
func (c *conflict) requestOfRead() uint64 {
	if p := c.answer.program; p != nil && p.answers != 0 {
		return p.answers
	}
	return c.read.CallSeq
}

// asksOthers reports whether the answer to the read has waited for a message of another server.
func (c *conflict) asksOthers() bool { return len(c.triggers(c.answer, c.read.CallSeq)) > 1 }

// isFromReplies reports whether the server has made its answer from the replies of others, as in a read from a quorum,
// and has not merely forwarded the read. No single server is then known to be the source of the answer.
func (c *conflict) isFromReplies() bool { return len(c.hops) == 0 && c.asksOthers() }

// concerns reports whether the memory of a server after the step e can explain the conflict.
func (c *conflict) concerns(e *event) bool {
	since := c.update.CallSeq
	for _, v := range []*value{c.newer, c.older} {
		if v != nil {
			since = min(since, v.write.CallSeq)
		}
	}
	return e.Seq >= since &&
		slices.ContainsFunc(c.consulted, func(last *event) bool { return last.Node == e.Node && e.Seq <= last.Seq })
}

// isReply reports whether the input of e answers a request of its node.
func (e *event) isReply() bool {
	if e.program == nil || e.program.segment == nil || len(e.program.segment.Messages()) == 0 {
		return e.IsAnswer
	}
	return e.program.segment.Messages()[0].Request != nil
}

// receives reports whether the input of e has the value v, which may be nil.
func (e *event) receives(v *value) bool {
	switch {
	case v == nil || e.Seq < v.write.CallSeq:
		return false
	case e.program != nil:
		return e.program.receives(v)
	}
	return e.Kind == sim.Receive && v.isIn([]byte(e.content))
}

// arrivals returns the steps up to last at which the server of last has received v, in order.
func (t *causalTrace) arrivals(v *value, last *event) (steps []*event) {
	for e := last; e != nil && v != nil && e.Seq >= v.write.CallSeq; e = t.Happening(e.Before) {
		if e.receives(v) {
			steps = append(steps, e)
		}
	}
	slices.Reverse(steps)
	return steps
}

// writesUpTo returns the writes in which the server of last has put v into a file, up to that step. v may be nil.
func (t *causalTrace) writesUpTo(v *value, last *event) (writes []*fileWrite) {
	for _, w := range t.writes {
		if v != nil && w.node == last.Node && w.seq <= last.Seq && v.isWrittenBy(w) {
			writes = append(writes, w)
		}
	}
	return writes
}

// taskOf returns the step whose input has begun the work of e. That is e itself, unless e follows a sync or a lag.
func (t *causalTrace) taskOf(e *event) *event {
	if e.program != nil {
		return t.Happening(e.program.head)
	}
	task := e
	for e.Kind == sim.Synced && task != nil && (task == e || !task.Wrote) {
		task = t.Happening(task.Before)
	}
	return cmp.Or(task, e)
}

// triggers returns e, the step that has sent its input, and so on, as far as these are steps of servers after the event
// since.
func (t *causalTrace) triggers(e *event, since uint64) (steps []*event) {
	for ; e != nil && e.Seq > since && t.isServerStep(e); e = t.Happening(e.SentBy) {
		e = t.taskOf(e)
		steps = append(steps, e)
	}
	return steps
}

// wayOfUpdate returns the steps that have led to the answer to the update, the last first.
func (c *conflict) wayOfUpdate() []*event {
	returned := c.Happening(c.update.ReturnSeq)
	if returned == nil {
		return nil
	}
	return c.triggers(c.answerOf(returned), c.update.CallSeq)
}
