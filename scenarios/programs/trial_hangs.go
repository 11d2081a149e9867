package programs

import (
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// hangs describes the goroutines of a failed trial, as the report of a later stall would. If no line is known to hang,
// the stacks of a server that does not answer follow. The error already has the violation of the trial shown.
func (t *trial) hangs(shown *trial) (parts []string) {
	silent := t.silentServers()
	v := t.report.Violation
	for _, judged := range t.report.Violations {
		if v == nil && programio.MayComeFromHang(judged.ID, judged.Subkind) {
			v = judged
		}
	}

	var place string
	switch {
	case v == nil:
		text, first := programio.DescribeHangs(t.Hangs(t.servers, silent))
		place = first.Place
		if place != "" {
			parts = append(parts, "The run has ended with a hang at "+place+":"+text)
		} else if text != "" {
			parts = append(parts, "At the end of the run:"+text)
		}
	case !programio.MayComeFromHang(v.ID, v.Subkind) || v.Node.IsDependency():
		return nil
	default:
		place = v.Place
		if v != shown.report.Violation && strings.Contains(v.Detail, "\n    on ") {
			parts = append(parts, t.describeViolation(v))
		}
	}
	if place != "" {
		return parts
	}

	// A server whose election is blocked in a send still answers, with a refusal.
	if silent == nil && len(t.acknowledged()) == 0 {
		for _, h := range t.Hangs(t.servers, nil) {
			if h.Weight.GivesPlace() {
				silent = append(silent, h.Server)
			}
		}
	}
	for _, id := range silent {
		if stacks := t.Goroutines(id); stacks != "" {
			return append(parts, "These were the goroutines of "+id.String()+" at the end:"+stacks)
		}
	}
	return parts
}

// silentServers returns the servers whose goroutines may explain the failure: those that keep a client or the formation
// waiting, or that have never listened. A refusal, or a listener on another port, is a better clue than any stack.
func (t *trial) silentServers() (silent []sim.NodeID) {
	v := t.report.Violation
	if v == nil && len(t.acknowledged()) > 0 {
		return nil
	}
	for _, id := range t.servers {
		lacksLine := v != nil && strings.Contains(v.Detail, ": "+id.String()+" has logged no line")
		if t.OwesReply(id) || lacksLine || len(t.PortsOf(id)) == 0 {
			silent = append(silent, id)
		}
	}
	return silent
}
