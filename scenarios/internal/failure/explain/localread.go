package explain

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// localReads returns the ends of two local reads that differ, if that is the violation, or else nil. Their texts have
// the states of the servers.
func (q *inquiry) localReads() (reads []clue) {
	if q.violation.ID != checker.ConvergenceCheck || !q.programs.any {
		return nil
	}
	for _, f := range q.report.Judged().Evidence {
		if e := q.Happening(f.Number); f.Kind == sim.FactStep && e != nil && e.Node.IsClient() {
			reads = append(reads, clue{e, f.Text})
		}
	}
	if len(reads) != 2 {
		return nil
	}
	return reads
}

// localConflict returns the conflict between two local reads, or nil if they show the same values, as hashes do.
//
// Neither server is known to be right. The update is the last write that only one of them shows, and the other read
// counts as the wrong answer. If a delete of the key has followed that write, it is the other way round.
func (q *inquiry) localConflict(a, b clue) *conflict {
	inA, inB := q.valuesIn(a.text), q.valuesIn(b.text)
	var last *value
	for _, v := range slices.Concat(inA, inB) {
		isInOne := slices.Contains(inA, v) != slices.Contains(inB, v)
		if isInOne && (last == nil || v.write.CallSeq > last.write.CallSeq) {
			last = v
		}
	}
	if last == nil {
		return nil
	}

	holder, other := a, b
	if slices.Contains(inB, last) {
		holder, other = b, a
	}
	c := &conflict{inquiry: q, isLocal: true, update: *last.write, newer: last}
	wrong := other
	if deletion := q.deletionOf(last); deletion != nil {
		wrong = holder
		c.update = *deletion
		c.newer = nil
		c.older = last
	} else if shown := q.valuesIn(other.text); len(shown) == 1 && !c.isCollection() {
		c.older = shown[0]
	}

	c.answer = q.answerOf(wrong.event)
	if c.answer == nil || c.answer.program == nil {
		return nil
	}
	c.read = sim.Op{Client: wrong.Node, Input: "read " + copies.Parse(last.write.Input).Key,
		CallSeq: c.answer.program.head, ReturnSeq: wrong.Seq}
	c.consulted = []*event{c.answer}
	return c
}

// deletionOf returns the last successful delete of the key of v that was called after v was written, or nil.
func (q *inquiry) deletionOf(v *value) *sim.Op {
	key := copies.Parse(v.write.Input).Key
	for i, op := range slices.Backward(q.report.History) {
		parts := copies.Parse(op.Input)
		if isDelete(parts) && parts.Key == key && op.Outcome == sim.OK && op.CallSeq > v.write.ReturnSeq {
			return &q.report.History[i]
		}
	}
	return nil
}
