package explain

import (
	"schism/sim"
)

// maxWholeLines is the number of lines up to which a slice shows every cause of the violation, if the logs of the
// servers cannot be read. If they can, the changes to them already explain most steps, and the bound is
// [MaxSliceLines].
const maxWholeLines = 2 * MaxSliceLines

// wholeLines returns lines with every step that is a cause of the violation, or nil if there are too many. in lists the
// causes, by event number. A run without progress has no such lines either, since they would repeat.
//
// A longer slice has only the steps that changed something. That can hide the mistake, which may be a change that was
// not made. Even here a step is left out if nothing can be said about it: a timer, a sync or a change of a channel that
// leads to no message, and the flow control of a program's connections.
func (q *inquiry) wholeLines(in []bool) []sliceLine {
	if isAbsence(q.report) {
		return nil
	}
	sends := map[uint64]bool{}
	for seq := range in {
		if e := &q.Events[seq]; in[seq] && e.Kind == sim.Receive {
			sends[e.SentBy] = true
		}
	}
	var steps []*event
	for seq := range in {
		if !in[seq] {
			continue
		}
		e := q.Events[seq] // a copy, since its text may change
		switch {
		case e.rank > rankNone:
		case e.program != nil && !q.receivesMessage(&e):
			continue
		case (e.Kind == sim.Opened || e.Kind == sim.Closed) && (e.Node.IsClient() || !sends[e.Seq]):
			continue
		case e.input != "":
		case sends[e.Seq] && silentInputs[e.Kind] != "":
			e.input = silentInputs[e.Kind]
		default:
			continue
		}
		steps = append(steps, &e)
	}
	lines := foldRepeats(linesOf(withoutRepeatedContents(steps)), isPolling)
	if len(lines) > maxWholeLines || q.hasLogs && len(lines) > MaxSliceLines {
		return nil
	}
	return lines
}

// isPolling reports whether a line belongs to the waiting of a client, which would fill a slice with its repetitions:
// the refused connections before a restart, or the rounds of final reads. That is a step of a client that neither calls
// nor ends an operation, or a step of a read that has no effect on its server. The operations that the violation is
// about never count.
func isPolling(l sliceLine) bool {
	e := l.first
	switch {
	case l.rank == RankPlot || e.serves:
		return false
	case e.Node.IsClient():
		return e.ofRead || e.outcomes&(didCall|didReturn) == 0
	}
	return e.ofRead && !e.Wrote && e.outcomes&^(didRedirect|didDecide) == 0
}

// silentInputs describes the inputs that are worth a line only if the step leads to something.
var silentInputs = map[sim.EventKind]string{
	sim.Start:   "starts",
	sim.Synced:  "a sync ends",
	sim.Timeout: "a timer fires",
}
