package sim

import (
	"fmt"
	"slices"
)

// Divergence is where two runs that should be equal begin to differ.
type Divergence struct {
	// Line is the number of the first record that differs, from 1. Before are the records that came right
	// before it, equal in both runs; Left and Right are the records themselves, empty where a run had ended.
	Line        int
	Before      []string
	Left, Right string
}

// String prints both sides.
func (d *Divergence) String() string {
	s := fmt.Sprintf("the runs differ first at record %d of their traces\n", d.Line)
	for _, b := range d.Before {
		s += "  both   " + b
	}
	return s + "  left   " + orEnd(d.Left) + "  right  " + orEnd(d.Right)
}

func orEnd(s string) string {
	if s == "" {
		return "(the run has ended)\n"
	}
	return s
}

// divergenceContext is the number of equal records that are shown before the first difference.
const divergenceContext = 3

// Diverge makes two runs and compares them record by record: the events with all they bring and ask for, the
// messages lost, and the digest after each. It returns nil if they are equal. Each of left and right makes one
// run with the tracer that it is given, and is called once, so that even a run that never repeats is caught as
// it happened.
func Diverge(left, right func(Tracer)) *Divergence {
	var records []string
	left(recordTexts(func(text string) { records = append(records, text) }))

	var found *Divergence
	equal := 0
	compare := func(text string) {
		want := ""
		if equal < len(records) {
			want = records[equal]
		}
		switch {
		case found != nil:
		case text == want:
			equal++
		default:
			before := slices.Clone(records[max(0, equal-divergenceContext):equal])
			found = &Divergence{Line: equal + 1, Before: before, Left: want, Right: text}
		}
	}
	right(recordTexts(compare))
	compare("") // the left run must end here too
	return found
}

// recordTexts is a [Tracer] that passes on the text of each record, with its digest.
type recordTexts func(text string)

// Trace implements [Tracer].
func (take recordTexts) Trace(r *Record) {
	take(fmt.Sprintf("%s%28sdigest %s\n", r.AppendText(nil), "", r.Digest))
}
