package harness

import (
	"strings"

	"schism/sim"
)

// reasons is a tracer that adds the decisions of a step to the moment of a story at which a server begins or ceases to
// lead, or refuses a write, in that step.
type reasons struct {
	tale *narrator
	// next is the tracer of the caller, which gets the same records; it may be nil.
	next sim.Tracer
}

// Trace implements [sim.Tracer]. Observers, such as the narrator, have seen the step before.
func (t *reasons) Trace(r *sim.Record) {
	if c := t.tale; r.Lost == "" && r.Seq == c.turn && c.turnAt < len(c.moments) {
		var all []string
		r.Notes(func(reason, decision string) { all = append(all, reason+" -> "+decision) })
		if len(all) > 0 {
			c.moments[c.turnAt].Text += ": " + strings.Join(all, "; ")
		}
	}
	if t.next != nil {
		t.next.Trace(r)
	}
}
