package explain

import (
	"schism/scenarios/harness"
	"schism/sim"
)

// A probe reads the fields of machines. Which values and steps matter is known only at the end of a run, so all probes
// watch a repetition of it.

// visitMachines repeats the run, and calls visit with each step of a machine and with that machine after the step. It
// reports whether the repetition was the same run.
func (q *inquiry) visitMachines(visit func(*event, sim.Machine)) bool {
	tracer := machineTracer{of: q.causalTrace, visit: visit}
	r, err := q.of.Run(harness.Options{Trace: tracer, Repeats: true, Budget: harness.QuickBudget})
	return err == nil && r.Digest == q.report.Digest
}

// machineTracer is the tracer of visitMachines. Its field `of` holds the events of the first run.
type machineTracer struct {
	of    *causalTrace
	visit func(*event, sim.Machine)
}

// Trace implements [sim.Tracer].
func (t machineTracer) Trace(r *sim.Record) {
	isStep := r.Lost == "" && r.Action == nil && r.Machine != nil
	if e := t.of.Happening(r.Seq); isStep && e != nil && e.Node == r.Node && e.Kind != sim.Crashed {
		t.visit(e, r.Machine)
	}
}

// maxProbed is the number of fields that one fieldReader may read.
const maxProbed = 300_000

// fieldReader bounds the work of a probe that follows machines through many steps.
type fieldReader struct {
	count int
	// isIncomplete is set once a machine was too large, or count has exceeded maxProbed. The results of the probe are
	// then void, since it would attribute a change to a later step than the one that has made it.
	isIncomplete bool
}

// read returns the result of fieldsOf.
func (r *fieldReader) read(m sim.Machine) []field {
	fields, isWhole := fieldsOf(m)
	r.count += len(fields)
	r.isIncomplete = r.isIncomplete || !isWhole || r.count > maxProbed
	return fields
}
