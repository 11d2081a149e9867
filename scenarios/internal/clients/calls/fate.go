package calls

import (
	"cmp"
	"slices"

	"schism/sim"
	"schism/sim/printable"
)

// FirstWrite returns the first put or delete that was called from one time to another, or nil.
func (b *Board) FirstWrite(from, to sim.Time) *Order {
	for _, o := range b.Orders {
		if o.isWrite() && from <= o.at && o.at <= to {
			return o
		}
	}
	return nil
}

// AnswersIn returns a line for each call from one time to another, such as "member-promote node n4: ErrMemberNotFound".
func (b *Board) AnswersIn(from, to sim.Time) (lines []string) {
	for _, o := range b.Orders {
		if o.first != nil && from <= o.at && o.at <= to {
			lines = append(lines, printable.Line(o.Text+": "+o.answer()))
		}
	}
	return lines
}

func (o *Order) answer() string {
	switch {
	case o.Err != nil:
		return o.Err.Error()
	case o.IsOK():
		return cmp.Or(o.Result, "ok")
	}
	return cmp.Or(o.Refusal, o.Problem, "no answer")
}

func (o *Order) isWrite() bool { return o.Verb == Put || o.Verb == Delete }

// Survives reports whether a write of a finished run has taken effect, and whether the reads show that. They do not if
// another write has the same value, or may have replaced this one before a read.
func (b *Board) Survives(write *Order) (isKept, isKnown bool) {
	isReplaced := false
	before := "" // the value of the key, if this write is lost
	for _, o := range b.Orders {
		switch {
		case o == write:
		case o.Verb == "" && b.mayWrite(o): // an operation in the system's own words may write any key
			return false, false
		case !o.isWrite() || o.Key != write.Key:
		case o.Value == write.Value:
			return false, false
		case o.number > write.number || !o.IsOK():
			isReplaced = true
		default:
			before = o.Value
		}
	}
	if before == write.Value { // it deletes a key that has no value
		return false, false
	}

	for _, o := range slices.Concat(b.Orders[write.number:], b.reading.orders) {
		switch {
		case o.Verb != Get && !o.isReadBack || o.Key != write.Key || !o.IsOK():
		case o.Result == write.Value:
			return true, true
		case o.isReadBack:
			isKnown = o.Result == before && !isReplaced
		}
	}
	return false, isKnown
}
