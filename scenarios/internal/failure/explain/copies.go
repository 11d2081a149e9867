package explain

import (
	"cmp"
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/sim"
)

// remark adds a remark to a step.
func (e *event) remark(format string, args ...any) {
	e.remarks = append(e.remarks, fmt.Sprintf(format, args...))
}

// remarkOnCopies notes on the facts which servers had written a value to a file.
func (t *trail) remarkOnCopies(value *value, facts []*event) {
	writes := t.writesOf(value)
	if t.damage.isOverwritten {
		return // the update had arrived, so its number of copies does not matter
	}
	if writes == nil {
		return // the servers keep no files, or keep the value in a form that cannot be recognized
	}
	for _, fact := range facts {
		e := cmp.Or(t.answerOf(fact), fact)
		switch {
		case len(t.states) == 1:
			// The line of a program's answer already has this remark.
			if w := writes[0]; e.program == nil && t.mentions(e, value) && w.seq <= e.Seq && t.isUndone(w) {
				e.remark("its write of %s to %s is not synced", value, w.Name)
			}
		case len(t.damage.steps) > 0 && fact.Seq == t.end: // the damage says more about the wrong answer
		case t.mentions(e, value) && (fact.Seq != t.end || t.report.Violation != nil):
			e.remark("%s", t.describeCopies(value, writes, e.Seq))
			t.addRepliesWithoutCopy(e, value, writes)
		}
	}
}

// writesOf returns the writes of servers that put v into a file.
func (t *causalTrace) writesOf(v *value) (writes []*fileWrite) {
	for _, w := range t.writes {
		if !w.node.IsClient() && v.isWrittenBy(w) {
			writes = append(writes, w)
		}
	}
	return writes
}

// describeCopies names the servers that have made one of the writes by the event seq, and those that have synced none
// and will lose one.
func (t *trail) describeCopies(value *value, writes []*fileWrite, seq uint64) string {
	var holders, durable, losers []sim.NodeID
	for _, w := range writes {
		if w.seq <= seq {
			holders = union(holders, []sim.NodeID{w.node})
		}
		if w.seq <= seq && t.isUndone(w) {
			losers = union(losers, []sim.NodeID{w.node})
		}
		if w.isSyncedAt(seq) {
			durable = append(durable, w.node)
		}
	}
	if holders == nil {
		return fmt.Sprintf("no server has been seen to write %s to a file yet", value)
	}
	text := fmt.Sprintf("by now %s has been written to files of %s", value, t.countBy(nil, holders))
	unsynced := slices.DeleteFunc(losers, func(n sim.NodeID) bool { return slices.Contains(durable, n) })
	if len(unsynced) > 0 {
		text += ", but not synced on " + harness.Names(unsynced)
	}
	return text
}

// mentions reports whether the server of the step e applies the value, or answers its write.
func (t *trail) mentions(e *event, value *value) bool {
	if !t.isServerStep(e) {
		return false
	}
	text := e.outcomeText()
	for seq, op := range t.returns { // order: at most one operation has this answer
		if t.Events[seq].SentBy == e.Seq {
			text += " " + op.text
		}
	}
	return value.isIn([]byte(text))
}
