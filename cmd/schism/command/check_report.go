package command

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/picture"
	"schism/checker/record"
	"schism/sim"
	"schism/sim/printable"
)

// judgedFile is the verdict on a file, as check prints it.
type judgedFile struct {
	File    string `json:"file"`
	Verdict string `json:"verdict"`
	Model   string `json:"model"`
	// Level is the level that the history must have.
	Level string `json:"level,omitempty"`
	// Reason is one line for people.
	Reason     string `json:"reason,omitempty"`
	Operations int    `json:"operations"`
	// By has the checks that decided, Agreed those that reached the same verdict. Steps counts the steps of searches.
	By     string `json:"by,omitempty"`
	Agreed string `json:"agreed,omitempty"`
	Steps  int    `json:"steps,omitempty"`
	// Core has the smallest part of an invalid history that was found to have no explanation.
	Core []judgedOp `json:"core,omitempty"`
	// Order has an order of the others that explains them, for people.
	Order string `json:"order,omitempty"`
	// Faults has the last faults and changes of leaders in the file before the end of the core.
	Faults []string `json:"faults,omitempty"`
	// Staleness is how far reads were behind, if some were, or if they may be.
	Staleness *checker.Staleness `json:"staleness,omitempty"`
	// Anomalies has the contradictions between transactions.
	Anomalies []judgedAnomaly `json:"anomalies,omitempty"`
	// core has the operations of the core by their CallSeq, or by the index of a transaction. It is true for one that
	// cannot be placed.
	core map[uint64]bool
	// picture is the picture of the history, if one is wanted.
	picture picture.History
	// Error says why the file has no verdict.
	Error string `json:"error,omitempty"`
}

// judgedOp is an operation of the core.
type judgedOp struct {
	Line      int    `json:"line"`
	Client    string `json:"client"`
	Operation string `json:"operation"`
	// Blocked is set for the operation that cannot be placed.
	Blocked bool `json:"blocked,omitempty"`
}

// noOperations is the reason of the verdict on a file without operations.
const noOperations = "the file has no operations whose effects can be judged"

// newJudgedFile returns the verdict of a report on the history h.
func newJudgedFile(file string, o *checkOptions, h *record.History, r *checker.Report) *judgedFile {
	f := &judgedFile{File: file, Verdict: r.Verdict.String(), Model: o.model, Level: cmp.Or(o.level, "linearizable"),
		Reason: r.Reason, Operations: len(h.Ops), By: r.By.String(), Agreed: r.Agreed.String(), Steps: r.Effort.Steps}
	if r.Verdict == checker.Valid && r.Effort.Operations == 0 {
		f.Verdict, f.Reason = checker.Unknown.String(), noOperations
	}
	f.addCore(h, r, describeRequest)
	if len(f.Core) == 0 || r.Blocked < 0 || r.Disagreed != 0 {
		return f
	}
	blocked := f.Core[r.Blocked]
	f.Reason = fmt.Sprintf("line %d: %s by %s cannot be placed; %d of %s %s it", blocked.Line, blocked.Operation,
		blocked.Client, len(f.Core), printable.Count(len(h.Ops), "operation"),
		printable.Plural(len(f.Core), "shows", "show"))
	if strings.HasSuffix(r.Reason, checker.Unconfirmed) {
		f.Reason += "; " + checker.Unconfirmed
	}
	if parts := strings.SplitAfterN(r.Explanation, "\n", len(r.Core)+1); len(parts) > len(r.Core) {
		f.Order = strings.TrimSuffix(parts[len(r.Core)], "\n")
	}
	return f
}

// describeRequest returns an operation of a model with its reply.
func describeRequest(op *sim.Op) string {
	out, _ := op.Output.(*model.Reply)
	return model.Describe(op.Input.(*model.Request), out)
}

// addStaleness adds the staleness of the reads in groups of operations, if some are stale, or if they may be.
func (f *judgedFile) addStaleness(groups [][]checker.VersionedOp, allowed bool) {
	if s := checker.StalenessOf(groups...); s.Stale > 0 || allowed && s.Reads > 0 {
		f.Staleness = &s
	}
}

// addCore adds the core of a report on the history h, and the faults before its end.
func (f *judgedFile) addCore(h *record.History, r *checker.Report, describe func(*sim.Op) string) {
	if len(r.Core) == 0 {
		return
	}
	f.core = make(map[uint64]bool)
	places := make(map[uint64]int, len(h.Ops)) // a search may have other processes
	for i := range h.Ops {
		places[h.Ops[i].CallSeq] = i
	}
	var end uint64
	for i := range r.Core {
		op := &r.Core[i]
		at := places[op.CallSeq]
		f.core[op.CallSeq] = i == r.Blocked
		f.Core = append(f.Core, judgedOp{Line: h.Lines[at], Client: h.Clients[h.Ops[at].Process],
			Operation: describe(op), Blocked: i == r.Blocked})
		if op.ReturnSeq != sim.StillOpen {
			end = max(end, op.ReturnSeq)
		}
	}
	f.Faults = lastFaults(h.Faults, end)
}

// shownFaults is the number of faults that a verdict shows.
const shownFaults = 3

// lastFaults returns the last of the faults before an event.
func lastFaults(faults []record.Fault, seq uint64) []string {
	var last []string
	for _, fault := range faults {
		if fault.Seq < seq {
			last = append(last, fmt.Sprintf("line %d  %s", fault.Line, fault.Text))
		}
	}
	return last[max(0, len(last)-shownFaults):]
}

// shownCore is the number of operations of a core that people see. JSON has all.
const shownCore = 12

// write writes the verdict for people.
func (f *judgedFile) write(w io.Writer) error {
	_, err := io.WriteString(w, f.text())
	return err
}

// text returns the verdict for people.
func (f *judgedFile) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s: %s\n", f.File, f.Verdict, f.Reason)
	hidden := max(0, len(f.Core)-shownCore)
	if hidden > 0 {
		fmt.Fprintf(&b, "    (%s)\n", printable.Count(hidden, "earlier operation"))
	}
	for _, op := range f.Core[hidden:] {
		pointer := " "
		if op.Blocked {
			pointer = ">"
		}
		fmt.Fprintf(&b, "  %s line %d  %s  %s\n", pointer, op.Line, op.Client, op.Operation)
	}
	for line := range strings.Lines(f.Order) {
		b.WriteString("  " + strings.TrimSuffix(line, "\n") + "\n")
	}
	for i := range f.Anomalies {
		f.Anomalies[i].write(&b)
	}
	if f.Staleness != nil {
		fmt.Fprintf(&b, "  %s\n", f.Staleness)
	}
	if len(f.Faults) > 0 {
		b.WriteString("  before that:\n")
	}
	for _, fault := range f.Faults {
		fmt.Fprintf(&b, "    %s\n", fault)
	}
	return b.String()
}
