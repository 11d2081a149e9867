package command

import (
	"fmt"
	"io"

	"schism/checker"
	"schism/checker/stores"
	"schism/sim"
	"schism/sim/printable"
)

// judgeStore judges the history of a store of schism.
func judgeStore(from io.Reader, file string, o *checkOptions) (*judgedFile, error) {
	store, _ := stores.Find(o.model)
	h, err := store.Read(from)
	if err != nil {
		return nil, atLine(file, err)
	}
	f := &judgedFile{File: file, Verdict: checker.Unknown.String(), Model: o.model, Reason: noOperations,
		Operations: len(h.Ops)}
	if len(h.Ops) == 0 {
		return f, nil
	}
	verdict := checker.Valid
	f.Reason = fmt.Sprintf("%s %s right", printable.Count(len(h.Ops), "operation"),
		printable.Plural(len(h.Ops), "is", "are"))
	for _, report := range store.Judge(h.Ops, checker.Budget(o.budget)) {
		if worse := verdict.And(report.Verdict); worse != verdict {
			verdict, f.Reason, f.Core = worse, report.Check+": "+report.Reason, nil
			f.addCore(h, &report, describeRun)
		}
	}
	f.Verdict = verdict.String()
	f.addStaleness([][]checker.VersionedOp{checker.VersionedOps(h.Ops)}, false)
	if o.html != "" {
		f.picture = f.drawHistory(h, describeRun)
	}
	if o.html != "" {
		f.picture = f.drawHistory(h, describeRun)
	}
	return f, nil
}

// describeRun returns an operation of a run of schism with its reply.
func describeRun(op *sim.Op) string {
	if op.Outcome != sim.OK {
		return fmt.Sprintf("%v -> ?", op.Input)
	}
	return fmt.Sprintf("%v -> %v", op.Input, op.Output)
}
