package scenarios

import (
	"fmt"

	"schism/sim/printable"
)

// Operations counts the operations that clients called in several runs.
type Operations struct {
	Called    int `json:"called"`
	Succeeded int `json:"succeeded"`
	// NotJudged counts the successful operations of systems that have no judge for their answers.
	NotJudged int `json:"not_judged"`
}

// operationsOf counts the operations of one run.
func operationsOf(r *Report) Operations {
	o := Operations{Called: len(r.History)}
	if o.Succeeded, _, _ = r.Outcomes(); r.NotJudged {
		o.NotJudged = o.Succeeded
	}
	return o
}

// add adds the counts of other to o.
func (o *Operations) add(other Operations) {
	o.Called += other.Called
	o.Succeeded += other.Succeeded
	o.NotJudged += other.NotJudged
}

// noneSucceeded reports whether clients called operations and none succeeded.
func (o Operations) noneSucceeded() bool { return o.Called > 0 && o.Succeeded == 0 }

// String returns the counts on one line: "950 of 1000 operations succeeded (95.0 %)". The share is rounded down.
func (o Operations) String() string {
	perMille := 1000 * int64(o.Succeeded) / int64(max(1, o.Called))
	text := fmt.Sprintf("%d of %s succeeded (%d.%d %%)", o.Succeeded, printable.Count(o.Called, "operation"),
		perMille/10, perMille%10)
	if o.NotJudged > 0 {
		text += "; " + printable.Count(o.NotJudged, "answer") + " not judged, since the system has no Judge"
	}
	return text
}

// Vacuous reports whether the scenario has no verdict because none of its operations succeeded: a system that never
// answers passes every check of safety. It is false if the runs have found an unexpected violation or a mutant.
func (t *Tally) Vacuous() bool { return t.Operations.noneSucceeded() && t.Violations+t.Mutants == 0 }
