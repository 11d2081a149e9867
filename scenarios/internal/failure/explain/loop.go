package explain

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

const (
	// loopWindow is the number of events at the end of a stall that are searched for repetitions.
	loopWindow = 5000
	// minRepeats is the number of times that a step must occur, and maxLoop the number of steps that are shown.
	minRepeats, maxLoop = 3, 6
)

// isStall reports whether a violation ID means that the system makes no progress.
func isStall(id string) bool {
	return id == harness.Livelock || id == checker.ConvergenceCheck || strings.HasPrefix(id, "liveness-") ||
		strings.HasPrefix(id, "service-") && id != "service-steady"
}

// repetition is a step of one node that recurs with the same sender, input and outcomes, apart from numbers.
type repetition struct {
	shape  string
	events []*event
}

// loop returns the steps that recur at the end of a stall, the most telling first, each with its last occurrence. Of
// steps that differ only in their nodes it returns one.
func (q *inquiry) loop() (lines []harness.SliceLine) {
	if !isStall(q.violation.ID) || q.violation.ID == harness.LivenessDown {
		return nil
	}
	all := q.repetitions()
	slices.SortStableFunc(all, func(a, b *repetition) int { return cmp.Compare(q.weight(b), q.weight(a)) })
	seen := map[string]bool{}
	for _, r := range all {
		if len(lines) == maxLoop || q.violation.ID == harness.Livelock && 10*len(r.events) < len(all[0].events) {
			break
		}
		if !seen[r.shape] {
			seen[r.shape], lines = true, append(lines, r.line())
		}
	}
	return lines
}

// repetitions returns the steps that recur between the last fault and the violation, also in the second half of that
// time. Steps without a message or an outcome count only in a livelock.
func (q *inquiry) repetitions() (all []*repetition) {
	type key struct {
		node, from sim.NodeID
		shape      string
	}
	end := min(q.violation.Seq, uint64(len(q.Events)))
	start := max(q.SituationAt(end).Seq, end-min(end, loopWindow))
	byKey := map[key]*repetition{}
	for seq := start + 1; seq < end; seq++ {
		e := &q.Events[seq]
		if e.input == "" && e.rank == rankNone && q.violation.ID != harness.Livelock {
			continue
		}
		k := key{e.Node, e.From, e.Kind.String() + strings.Map(dropDigit, e.input+":"+e.outcomeText())}
		if byKey[k] == nil {
			byKey[k] = &repetition{shape: k.shape}
			all = append(all, byKey[k])
		}
		byKey[k].events = append(byKey[k].events, e)
	}
	return slices.DeleteFunc(all, func(r *repetition) bool {
		return len(r.events) < minRepeats || r.events[len(r.events)-1].Seq < (start+end)/2
	})
}

// weight rates a repetition. In a livelock the most frequent steps are the loop. In other stalls they are heartbeats,
// so the servers' decisions and the steps of the subject come first.
func (q *inquiry) weight(r *repetition) int {
	e, weight := r.events[0], len(r.events)
	if q.violation.ID == harness.Livelock {
		return weight
	}
	if e.outcomes&(didDecide|didTurn) != 0 {
		weight += 2 * loopWindow
	}
	if slices.Contains(q.subjects, e.Node) || slices.Contains(q.subjects, e.From) {
		weight += loopWindow
	}
	return weight
}

// line returns the last occurrence of r, with the number of all.
func (r *repetition) line() harness.SliceLine {
	last := r.events[len(r.events)-1]
	l := lineOf(*last)
	l.Times, l.Since = len(r.events), r.events[0].At
	l.Varied = slices.ContainsFunc(r.events, func(e *event) bool {
		return e.input != last.input || e.outcomeText() != l.Text
	})
	return l
}

// showOnce returns the lines of a slice and its loop in order, such that no step is in both. If the lines already show
// the whole loop, it returns none.
func showOnce(lines []sliceLine, loop []harness.SliceLine) ([]sliceLine, []harness.SliceLine) {
	rest := slices.DeleteFunc(slices.Clone(lines), func(l sliceLine) bool {
		repeats := func(step harness.SliceLine) bool { return slices.Contains(l.Steps, step.Seq) }
		return l.rank < RankPlot && slices.ContainsFunc(loop, repeats)
	})
	if len(lines)-len(rest) == len(loop) {
		return lines, nil
	}
	slices.SortFunc(loop, func(a, b harness.SliceLine) int { return cmp.Compare(a.Seq, b.Seq) })
	return rest, loop
}
