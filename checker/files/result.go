package files

import (
	"fmt"
	"sort"

	"schism/checker"
	"schism/checker/internal/picture"
	"schism/checker/record"
	"schism/sim"
)

// Result is the verdict on a file, with the fields that schism check --json prints.
type Result struct {
	File string `json:"file"`
	// Verdict is "valid", "invalid" or "unknown".
	Verdict string `json:"verdict"`
	Model   string `json:"model"`
	// Level is the level that the history must have.
	Level string `json:"level,omitempty"`
	// Reason is one line for people.
	Reason     string `json:"reason,omitempty"`
	Operations int    `json:"operations"`
	Counts     Counts `json:"counts"`
	// Guessed holds the items that were added to the mapping of fields, in the form of Options.Fields.
	Guessed string `json:"guessed,omitempty"`
	// Ignored lists the fields that were not understood. One of them may excuse a violation, or hide one.
	Ignored []string `json:"ignored,omitempty"`
	// ErrorTexts lists the distinct errors of the operations, with the meanings that they were given.
	ErrorTexts []record.ErrorText `json:"error_texts,omitempty"`
	// Weaker names a level of Jepsen or Maelstrom at which the history is valid, if it is not at an ordering.
	Weaker string `json:"weaker,omitempty"`
	// By lists the checks that decided, Agreed those that reached the same verdict. Steps counts the steps of searches.
	By     string `json:"by,omitempty"`
	Agreed string `json:"agreed,omitempty"`
	Steps  int    `json:"steps,omitempty"`
	// Core holds the operations that show a violation.
	Core []Op `json:"core,omitempty"`
	// Order describes a legal order of Core without the blocked operation.
	Order string `json:"order,omitempty"`
	// Faults holds the last faults and changes of leaders in the file before the end of the core.
	Faults []string `json:"faults,omitempty"`
	// Staleness is how far reads were behind, if some were, or if they may be.
	Staleness *checker.Staleness `json:"staleness,omitempty"`
	// Anomalies holds the contradictions between transactions.
	Anomalies []Anomaly `json:"anomalies,omitempty"`
	// core has the operations of the core by their CallSeq, or by the index of a transaction. It is true for the
	// blocked one.
	core map[uint64]bool
	// order lists the CallSeq of each operation in Report.Order.
	order []uint64
	// picture is the picture of the history, if one is wanted.
	picture picture.History
	// Error is set by the command for a file that cannot be read.
	Error string `json:"error,omitempty"`
}

// Op is an operation of the core.
type Op struct {
	Line      int    `json:"line"`
	Client    string `json:"client"`
	Operation string `json:"operation"`
	// Blocked is set for the operation whose reply is wrong.
	Blocked bool `json:"blocked,omitempty"`
}

// Anomaly is a contradiction between transactions.
type Anomaly struct {
	Name string `json:"name"`
	Core []Op   `json:"core"`
	// Why has the reasons for people. T1 is the first transaction of Core.
	Why []string `json:"why"`
}

// Counts divides the entries of a file.
type Counts struct {
	// OK, Failed and Unknown count the operations by their outcomes.
	OK      int `json:"ok"`
	Failed  int `json:"failed"`
	Unknown int `json:"unknown"`
	// Faults counts the entries that were taken as faults or notes, and Skipped the operations that were left out, such
	// as those in comments.
	Faults  int `json:"faults"`
	Skipped int `json:"skipped"`
}

// newResult returns a result without a verdict.
func (j *job) newResult() *Result { return &Result{File: j.name, Model: j.Model, Level: j.Level} }

// resultOf returns a result with the counts of a history that is about to be judged.
func (j *job) resultOf(h *record.History) *Result {
	f := j.newResult()
	f.Counts = Counts{Faults: len(h.Faults), Skipped: h.Skipped}
	f.Guessed = h.Guessed.String()
	f.Ignored = h.Ignored
	f.ErrorTexts = h.Errors
	for i := range h.Ops {
		f.count(h.Ops[i].Outcome)
	}
	j.progress("judging", len(h.Ops), "operation")
	return f
}

// count counts an operation.
func (f *Result) count(outcome sim.Outcome) {
	f.Operations++
	switch outcome {
	case sim.OK:
		f.Counts.OK++
	case sim.Failed:
		f.Counts.Failed++
	default:
		f.Counts.Unknown++
	}
}

func (f *Result) setVerdict(v checker.Verdict, reason string) {
	f.Verdict = v.String()
	f.Reason = reason
}

func (f *Result) is(v checker.Verdict) bool { return f.Verdict == v.String() }

// addStaleness adds the staleness of the reads in groups of operations, if some are stale, or if they may be.
func (f *Result) addStaleness(groups [][]checker.VersionedOp, allowed bool) {
	if s := checker.StalenessOf(groups...); s.Stale > 0 || allowed && s.Reads > 0 {
		f.Staleness = &s
	}
}

// addCore adds the core of a report on the history h, and the faults before its end.
func (f *Result) addCore(h *record.History, r *checker.Report, describe func(*sim.Op) string) {
	if len(r.Core) == 0 {
		return
	}
	f.core = make(map[uint64]bool)
	var end uint64
	for i := range r.Core {
		op := &r.Core[i]
		at := indexOf(op, h.Ops)
		f.core[op.CallSeq] = i == r.Blocked
		f.Core = append(f.Core, Op{Line: h.Lines[at], Client: h.Clients[h.Ops[at].Process],
			Operation: describe(op), Blocked: i == r.Blocked})
		if op.ReturnSeq != sim.StillOpen {
			end = max(end, op.ReturnSeq)
		}
	}
	for _, i := range r.Order {
		f.order = append(f.order, r.Core[i].CallSeq)
	}
	f.Faults = lastFaults(h.Faults, end)
}

// indexOf returns the index of an operation in a history, which is in the order of the calls.
func indexOf(op *sim.Op, history []sim.Op) int {
	return sort.Search(len(history), func(i int) bool { return history[i].CallSeq >= op.CallSeq })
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
