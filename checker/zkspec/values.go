package zkspec

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
	"schism/zab/zkapi"
)

// This file judges a history whose zxids contradict each other. The specification of New would reject it for its zxids
// alone, which says nothing about the data that clients saw.

// judgeValues judges linearizable writes without regard to zxids, and likewise ordered sequential consistency unless
// that is known to be broken.
func judgeValues(history []sim.Op, sequential checker.Report, budget checker.Budget) (writes, _ checker.Report) {
	updates := chosen(history, nil)
	writes = checker.Judge(valueSpec(), updates, budget)
	writes.Check = LinearizableWrites
	writes.SecondOpinionOn = ZxidOrder
	checker.Audit(&writes, valueSpec(), updates)
	if writes.Verdict == checker.Valid {
		writes.Reason = fmt.Sprintf("the results of %s are linearizable, but the zxids are wrong",
			printable.Count(writes.Effort.Operations, "update"))
	}

	switch {
	case sequential.Verdict != checker.Valid:
	case writes.Verdict != checker.Valid:
		sequential = impliedBy(&writes)
	default:
		sequential = searched(valueSpec(), history, OrderedSequential, budget, inProgramOrder)
		sequential.SecondOpinionOn = ZxidOrder
		if sequential.Verdict == checker.Valid {
			sequential.Reason = "one order explains the results of updates and reads, but the zxids are wrong"
		}
	}
	return writes, sequential
}

// valueSpec returns the specification of a tree without zxids. It allows every history that New allows.
func valueSpec() *Spec {
	spec := New()
	spec.Step = func(s State, in **zkapi.Op, out **zkapi.Output) (State, bool) {
		return stepValues(s, *in, known(out))
	}
	spec.DescribeState = func(s State) string {
		var b strings.Builder
		s.root.appendText(&b, "")
		return strings.TrimSpace(b.String())
	}
	return spec
}

// stepValues is Step with 0 for every zxid, which the tree takes as unknown.
func stepValues(s State, in *zkapi.Op, out *zkapi.Output) (next State, right bool) {
	switch {
	case in.Kind == zkapi.Reconfig || isRead(in) && in.Path == zkapi.ConfigPath:
		return s, true // the version of a membership is a zxid
	case out == nil:
		return Step(s, in, nil)
	}

	plain := zkapi.Output{Result: withoutZxids(out.Result)}
	if !in.Kind.Writes() || unasked(out) {
		return Step(s, in, &plain)
	}
	next.root, right = s.root.update(in, &plain.Result, 0)
	return next, right
}

// withoutZxids returns a copy of r with 0 for every zxid.
func withoutZxids(r zkapi.Result) zkapi.Result {
	r.Stat.Czxid = 0
	r.Stat.Mzxid = 0
	r.Stat.Pzxid = 0
	r.Results = slices.Clone(r.Results)
	for i := range r.Results {
		r.Results[i] = withoutZxids(r.Results[i])
	}
	return r
}
