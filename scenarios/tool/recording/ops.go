package recording

import (
	"schism/scenarios/internal/failure/explain"
	"schism/sim"
	"schism/sim/printable"
)

// versioned is an output with the version of the data that the operation read or wrote.
type versioned interface{ Version() string }

// ops adds the operations of the clients to the recording.
func (r *recorder) ops(history []sim.Op) {
	for i := range history {
		op := r.op(&history[i])
		if op.Entry = r.entryOf(&op); op.Entry >= 0 {
			r.film.Entries[op.Entry].Version = op.Version
		}
		r.film.Ops = append(r.film.Ops, op)
	}
}

// op returns an operation as a recording has it, without its entry.
func (r *recorder) op(o *sim.Op) Op {
	op := Op{Client: r.number(o.Client), Text: printable.Text(explain.InputText(r.scenario, o.Input)), Call: o.Call,
		Return: -1, Outcome: o.Outcome.String(), Called: o.CallSeq}
	if o.Output != nil {
		op.Answer = printable.Text(printable.Answer(o.Input, o.Output))
	}
	if answer, ok := o.Output.(versioned); ok {
		op.Version = answer.Version()
	}
	if o.Return != sim.Never {
		op.Return = o.Return
	}
	if o.ReturnSeq != sim.StillOpen {
		op.Returned = o.ReturnSeq
		op.Server = r.film.Events.From[o.ReturnSeq-1]
	}
	return op
}

// entryOf returns the index of the entry of a write, -1 if there is none. If a leader lost the entry and the client
// asked another leader, there are two: the result is the committed one, or else the last one.
func (r *recorder) entryOf(op *Op) int {
	if w := r.tracker.CalledIn(op.Called); w != nil {
		if i, ok := r.entries[w.Entry()]; ok {
			return i
		}
	}
	return -1
}
