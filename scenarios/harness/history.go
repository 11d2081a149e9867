package harness

import (
	"fmt"
	"io"
	"slices"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// WriteHistory writes the operations of the clients as lines of JSON, which other tools can judge; see
// [checker.WriteAnnotated]. If the run has a story, the faults and the changes of leaders are written, too. Under a
// promise that lets a crash lose recent updates, the history is written as the judge has got it. The writes of a
// declared state come first.
func (r *Report) WriteHistory(w io.Writer) error {
	var notes []checker.Note
	history := r.wholeHistory()
	if r.model != "" {
		notes = append(notes, checker.Note{Kind: "model", Text: r.model})
		history = withListOutputs(history)
	}
	if r.ready != nil && r.ready.owed.MayLose > 0 {
		history = r.ready.Excuse(r.ready.Workload.Model, history, r.ready.owed.MayLose)
		text := fmt.Sprintf("a crash may lose %s, so the updates at risk have an unknown outcome here, "+
			"and the reads that rest on them are left out", r.ready.owed.Window())
		notes = append(notes, checker.Note{Kind: "promise", Text: text})
	}
	for i := range r.Moments {
		switch m := &r.Moments[i]; m.Kind {
		case MomentState, MomentFault, MomentLead, MomentStepDown:
			notes = append(notes, checker.Note{Seq: m.Seq, Kind: string(m.Kind), Text: m.Text})
		}
	}
	return checker.WriteAnnotated(w, history, notes)
}

// withListOutputs returns a copy of history in which the output of a transaction is a list with one text for each
// access. A printed [model.Reply] would not show where one ends.
func withListOutputs(history []sim.Op) []sim.Op {
	history = slices.Clone(history)
	for i := range history {
		if in, _ := history[i].Input.(model.Request); in.Do == "txn" && history[i].Outcome == sim.OK {
			out, _ := history[i].Output.(model.Reply)
			values := make([]string, len(in.Txn))
			copy(values, out.Values)
			history[i].Output = values
		}
	}
	return history
}
