package updatedelete

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/raft/kvapi"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/zab/zkapi"
)

// timeline keeps the faults, the leaders and the copies of writes, and adds one line for each operation. The line
// stands below its causes, at the time when the client gets the answer or gives up.
func timeline(r *harness.Report) []harness.TimelineEvent {
	kept := []harness.MomentKind{harness.MomentFault, harness.MomentLead, harness.MomentCopies, harness.MomentExit}
	var events []harness.TimelineEvent
	prefix := map[sim.NodeID]string{}
	for i, op := range r.History {
		if in, ok := op.Input.(*zkapi.Op); ok && in.Kind == zkapi.Sync {
			if op.Outcome == sim.OK {
				prefix[op.Client] = "sync, "
			}
			continue
		}
		at := max(op.Call, op.Return) // an operation that is still in flight at the end has no return
		kind := harness.MomentAnswer
		if op.Output == nil {
			kind = harness.MomentGiveUp
		}
		events = append(events, harness.TimelineEvent{At: at, Node: op.Client, Kind: kind, Op: i + 1,
			Text: fmt.Sprintf("%s: %s%v -> %s", op.Client, prefix[op.Client], op.Input, result(&op))})
		delete(prefix, op.Client)
	}
	split := splitFault(r.Scenario.Servers)
	for _, m := range r.Moments {
		if m.Kind == harness.MomentFault && strings.HasPrefix(m.Text, split+":") {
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
	slices.SortStableFunc(events, func(a, b harness.TimelineEvent) int { return cmp.Compare(a.At, b.At) })
	return events
}

// result returns the answer to an operation, and the server that gave it.
func result(op *sim.Op) string {
	text, server := "ok", sim.NodeID(0)
	switch out := op.Output.(type) {
	case *kvapi.Output:
		switch server = out.Server; {
		case out.Code != kvapi.OK:
			text = out.Code.String()
		case len(out.KVs) > 0:
			text = out.KVs[0].Value
		case op.Input.(*kvapi.Op).Kind == kvapi.Range:
			text = "not found"
		}
	case *zkapi.Output:
		switch server = out.Server; out.Code {
		case zkapi.OK:
			text = cmp.Or(out.Data, text)
		case zkapi.NoNode:
			text = "not found"
		default:
			text = out.Code.String()
		}
	default:
		return "no result: the client gives up"
	}
	return fmt.Sprintf("%s (from %s)", text, server)
}
