package explain

import (
	"cmp"
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/sim"
)

// remarkOnCopies notes on the facts which servers had written a value to a file. Where a server answers without the
// value, the remark is about that server alone: it may never have had the value, or have had it and lost it.
func (t *trail) remarkOnCopies(value *value, facts []*event) {
	writes := slices.DeleteFunc(slices.Clone(t.writes), func(w *fileWrite) bool {
		return w.node.IsClient() || !value.isWrittenBy(w)
	})
	for _, fact := range facts {
		e := cmp.Or(t.answerOf(fact), fact)
		switch {
		case t.mentions(e, value):
			e.remark("%s", t.describeCopies(value, writes, e.seq))
		case e != fact && e.program != nil && !e.Node.IsClient() && len(writes) > 0 && writes[0].seq < e.seq &&
			fact.seq == t.end:
			e.remark("%s", t.describeOwnCopy(value, writes, e))
		}
	}
}

// describeCopies names the servers that have made one of the writes by the event seq, and those that have synced none.
func (t *trail) describeCopies(value *value, writes []*fileWrite, seq uint64) string {
	var holders, durable []sim.NodeID
	for _, w := range writes {
		if w.seq <= seq {
			holders = union(holders, []sim.NodeID{w.node})
		}
		if w.synced != 0 && w.synced <= seq {
			durable = append(durable, w.node)
		}
	}
	if holders == nil {
		return fmt.Sprintf("no server has written %s to a file yet", value)
	}
	text := fmt.Sprintf("by now %s has been written to files of %s", value, t.count(holders))
	unsynced := slices.DeleteFunc(holders, func(n sim.NodeID) bool { return slices.Contains(durable, n) })
	if len(unsynced) > 0 {
		text += ", but not synced on " + harness.Names(unsynced)
	}
	return text
}

// describeOwnCopy describes the first of the writes that the server of the step e has made before it.
func (t *trail) describeOwnCopy(value *value, writes []*fileWrite, e *event) string {
	for _, w := range writes {
		if w.node == e.Node && w.seq <= e.seq {
			return fmt.Sprintf("%s first wrote %s to %s at %s", e.Node, value, shortPath(w.Name), t.Events[w.seq].at)
		}
	}
	return fmt.Sprintf("%s has not written %s to a file in plain text, hexadecimal or base64", e.Node, value)
}

// mentions reports whether the server of the step e applies the value, or answers its write.
func (t *trail) mentions(e *event, value *value) bool {
	if e.program == nil || e.Node.IsClient() {
		return false
	}
	text := e.outcomeText()
	for seq, op := range t.returns { // order: at most one operation has this answer
		if t.Events[seq].SentBy == e.seq {
			text += " " + op.text
		}
	}
	return value.isIn([]byte(text))
}
