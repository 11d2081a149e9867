package updatedelete

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/sim"
	"schism/zab/zkapi"
)

// timeline keeps the faults, the leaders and the copies of writes, and adds one line for each operation. The line
// stands below its causes, at the time when the client gets the answer or gives up, or at the end of the run.
func timeline(r *harness.Report) []harness.TimelineEvent {
	kept := []harness.MomentKind{harness.MomentFault, harness.MomentLead, harness.MomentCopies, harness.MomentExit,
		harness.MomentState}
	var events []harness.TimelineEvent
	prefix := map[sim.NodeID]string{}
	for i, op := range r.History {
		if in, ok := op.Input.(*zkapi.Op); ok && in.Kind == zkapi.Sync {
			if op.Outcome == sim.OK {
				prefix[op.Client] = "sync, "
			}
			continue
		}
		event := endOf(r, i+1)
		event.Text = fmt.Sprintf("%s: %s%v -> %s", op.Client, prefix[op.Client], op.Input, event.Text)
		events = append(events, event)
		delete(prefix, op.Client)
	}
	for _, m := range r.Moments {
		split, groups, _ := strings.Cut(m.Text, ": ")
		if m.Kind == harness.MomentFault && groups != "" && isOwnSplit(r, split, groups) {
			m.Text = split // the rest repeats the groups without the clients
		}
		// After a split-brain, the assertions of the protocol fail. A reader would take the word for a crash of schism.
		_, reason, isPanic := strings.Cut(m.Text, "panic: ")
		if isPanic && m.Kind == harness.MomentExit {
			m.Text = fmt.Sprintf("%s stops, since a check of its own fails (%s)", m.Node, reason)
		}
		if slices.Contains(kept, m.Kind) {
			events = append(events, m)
		}
	}
	slices.SortStableFunc(events, func(a, b harness.TimelineEvent) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Seq, b.Seq))
	})
	return events
}

// isOwnSplit reports whether a fault is a split of the scenario, which leaves the servers in the given groups.
func isOwnSplit(r *harness.Report, fault, groups string) bool {
	isClean := strings.HasSuffix(fault, " c2}") && strings.HasPrefix(groups, "{")
	return fault == splitFault(r.Scenario.Servers) || isClean && harness.ChangesOf(r.Scenario).Script == nil
}

// endOf returns the event with which an operation ends. number is its position in the history, from 1. The text of the
// event is only the part that follows the operation.
func endOf(r *harness.Report, number int) harness.TimelineEvent {
	op := &r.History[number-1]
	event := harness.TimelineEvent{At: op.Return, Seq: op.ReturnSeq, Node: op.Client, Op: number}
	switch {
	case op.Return == sim.Never:
		event.At = r.End
		event.Kind = harness.MomentAsk
		event.Text = "still open when the run ends"
	case op.Outcome == sim.OK:
		answer, server := splitbrain.Answer(op)
		event.Kind = harness.MomentAnswer
		event.Text = fmt.Sprintf("%s (from %s)", answer, server)
	default:
		event.Kind = harness.MomentGiveUp
		event.Text = "no result"
		addCause(&event, r)
	}
	return event
}

// addCause completes the event about an operation that its client has given up. The history cannot tell a refusal from
// a timeout, so it takes the end of the harness's own sentence: " after a timeout: it may or may not take effect".
func addCause(event *harness.TimelineEvent, r *harness.Report) {
	op := &r.History[event.Op-1]
	opening := fmt.Sprintf(`%s gives up "%v"`, op.Client, op.Input)
	for _, m := range r.Moments {
		if cause, isGiveUp := strings.CutPrefix(m.Text, opening); isGiveUp && m.Op == event.Op {
			event.Text += cause
			event.Seq = m.Seq
		}
	}
}
