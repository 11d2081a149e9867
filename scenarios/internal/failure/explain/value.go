package explain

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
	"schism/sim/printable"
)

// maxValues is the number of values that a report follows.
const maxValues = 3

// value is a value that a single operation of the run writes, so that its bytes identify it in messages and files.
type value struct {
	text    string
	write   *sim.Op
	pattern copies.Pattern
	// longer holds the patterns of the other values of the run that contain this one, as 1.25 contains 1.2.
	longer []copies.Pattern
}

// newValue returns a value that the operation write writes.
func newValue(text string, write *sim.Op) *value {
	pattern := copies.NewPattern(text)
	if key := copies.Parse(write.Input).Key; key != text { // "add 1.2" has no key
		pattern = pattern.Behind(key)
	}
	return &value{text: text, write: write, pattern: pattern}
}

// String returns the value in quotes, without which 1.2 would look like a time or a version.
func (v *value) String() string { return strconv.Quote(v.text) }

// isIn reports whether data has the value.
func (v *value) isIn(data []byte) bool { return v.pattern.StandsIn(data, v.longer) }

// isWrittenBy reports whether w puts the value into a file. A short value such as 4.6 also occurs by chance in binary
// data, and a report must not show it before its operation is called.
func (v *value) isWrittenBy(w *fileWrite) bool { return w.seq >= v.write.CallSeq && v.isIn(w.Data) }

// writtenValues returns the values that identify an operation of the history, in the order of the calls. A unique value
// belongs to the first operation that has it; a later one, such as a compare-and-set, only refers to it. Any other
// value counts if it has a digit and two characters, and no other operation has it.
func writtenValues(history []sim.Op) (all []*value) {
	uses := map[string]int{}
	isUnique := map[string]bool{}
	for i := range history {
		op := copies.Parse(history[i].Input)
		texts := op.Unique
		if texts == nil && len(op.Value) >= 2 && strings.Map(dropDigit, op.Value) != op.Value {
			texts = []string{op.Value}
		}
		for _, text := range texts {
			uses[text]++
			isUnique[text] = op.Unique != nil
			if uses[text] == 1 {
				all = append(all, newValue(text, &history[i]))
			}
		}
	}
	return slices.DeleteFunc(all, func(v *value) bool { return !isUnique[v.text] && uses[v.text] > 1 })
}

// valuesIn returns the written values that text has, in the order of their calls.
func (q *inquiry) valuesIn(text string) (found []*value) {
	if q.written == nil {
		q.written = writtenValues(q.report.History)
	}
	for _, v := range q.written {
		if !strings.Contains(text, v.text) {
			continue
		}
		v.longer = nil
		for _, other := range q.written {
			if other != v && strings.Contains(other.text, v.text) {
				v.longer = append(v.longer, other.pattern)
			}
		}
		if v.isIn([]byte(text)) {
			found = append(found, v)
		}
	}
	return found
}

// values returns the written values that the violation is about. A write that a read has missed comes first.
func (q *inquiry) values() []*value {
	text := q.violation.Detail
	for _, op := range q.report.Judged().Core {
		text += fmt.Sprint(" ", op.Input, " ", op.Output)
	}
	values := q.valuesIn(text)
	if missed := q.missedWrite(); missed != nil {
		values = slices.DeleteFunc(values, func(v *value) bool { return v == missed })
		values = slices.Insert(values, 0, missed)
	}
	return values[:min(len(values), maxValues)]
}

// missedWrite returns the value of an acknowledged write that the wrong answer should have shown, or nil if the
// violation is of another kind. The answer is that of a read, and every other operation of the counterexample is a read
// or writes a value of its own. One without a value, such as a delete, might account for the answer.
func (q *inquiry) missedWrite() *value {
	judged := q.report.Judged()
	if judged.Indirect || judged.Blocked < 0 || judged.Blocked >= len(judged.Core) ||
		!slices.Contains([]string{"", "order", lostUpdate}, q.violation.Subkind) {
		return nil
	}
	read := judged.Core[judged.Blocked]
	if read.Outcome != sim.OK || !isRead(copies.Parse(read.Input)) {
		return nil
	}
	shown := q.valuesIn(fmt.Sprint(read.Output))
	if len(shown) == 0 && copies.Parse(read.Output).Unique != nil {
		return nil // no client has written the value in the answer
	}
	var missed *value
	for _, op := range judged.Core {
		parts := copies.Parse(op.Input)
		if isRead(parts) {
			continue
		}
		written := q.valuesIn(parts.Value)
		if len(written) != 1 || written[0].write.CallSeq != op.CallSeq {
			return nil
		}
		if v := written[0]; v.isAcknowledged() && v.isMissedBy(read, shown) {
			missed = v
		}
	}
	return missed
}

// lostUpdate is the subkind of a final state that lacks an acknowledged update.
const lostUpdate = "lost"

// isAcknowledged reports whether the write of v has succeeded. An answer may also be a refusal, as for a
// compare-and-set, so only "ok", an empty answer, a position and the value itself count.
func (v *value) isAcknowledged() bool {
	answer := printable.Answer(v.write.Input, v.write.Output)
	_, ignoresAnswer := v.write.Input.(harness.KVOp)
	isPlain := strings.HasPrefix(answer, "ok") || answer == `""` || answer == "{}"
	return v.write.Outcome == sim.OK &&
		(ignoresAnswer || isPlain || answer == v.text || strings.Map(dropDigit, answer) == "")
}

// isMissedBy reports whether a read that shows the given values should have shown v. It must be about the same key, and
// be called after the write has returned. Unless the write adds to a collection, a value whose write may have followed
// it is a valid answer too.
func (v *value) isMissedBy(read sim.Op, shown []*value) bool {
	write := copies.Parse(v.write.Input)
	hasKey := write.Key != write.Value // "add 1.2" has none
	if hasKey && write.Key != copies.Parse(read.Input).Key || v.write.ReturnSeq > read.CallSeq {
		return false
	}
	if write.Verb == "add" || write.Verb == "append" {
		return !strings.Contains(fmt.Sprint(read.Output), v.text) // appended values may have no separator
	}
	return !slices.ContainsFunc(shown, func(other *value) bool { return other.write.ReturnSeq > v.write.CallSeq })
}

// isRead reports whether an operation is known to be a read.
func isRead(op copies.Operation) bool { return op.Verb == "read" || op.Verb == "get" }

// isDelete reports whether an operation is known to be a delete.
func isDelete(op copies.Operation) bool { return op.Verb == "delete" || op.Verb == "del" }
