package explain

import (
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// maxWriters is the number of undone changes that a report traces to their steps or to their functions.
const maxWriters = 2

// writersBeforeFailedStart returns the steps that have left the files on which a restart fails, with remarks. It
// returns nil if the violation is of another kind. The code that fails is often right, and the mistake lies in the
// earlier process.
//
// These steps have made the changes that a power failure has undone. If there are none, the step is that of the last
// change to the last file that the start has read. An empty or missing file is not read, so any file may stand in.
func (q *inquiry) writersBeforeFailedStart() (steps []*event) {
	start := q.failedStart()
	if start == nil {
		return nil
	}
	changes := q.undoneBefore(start)
	changes = changes[:min(len(changes), maxWriters)]
	format := "%s%s does not survive the power loss"
	if changes == nil && q.programs.any {
		changes, format = q.lastChangeBefore(start)
	}

	for _, w := range changes {
		e := q.Happening(w.head)
		e.remark(format, w.noun(), w.in())
		steps = append(steps, e)
	}
	return steps
}

// failedStart returns the start of the process that has ended with the violation, if it has not served anything yet.
func (q *inquiry) failedStart() *fileWrite {
	e := q.Happening(q.violation.Seq)
	if e == nil || !q.endsProcess() || e.Node != q.violation.Node {
		return nil
	}
	for ; e != nil && e.Kind != sim.Start; e = q.Happening(e.Before) {
		hasServed := e.program == nil || e.program.replied != 0 || e.From.IsClient() && q.receivesMessage(e)
		if e.Kind != sim.Crashed && hasServed {
			return nil
		}
	}
	for _, start := range q.starts {
		if e != nil && start.node == e.Node && start.seq >= e.Seq && start.seq <= q.violation.Seq {
			return start
		}
	}
	return nil
}

// undoneBefore returns, for each effect of the power failure before a start, a change that it has undone.
func (t *causalTrace) undoneBefore(start *fileWrite) (changes []*fileWrite) {
	for _, l := range start.undone {
		w := t.lastAccess(start, func(w *fileWrite) bool { return len(l.Changes) > 0 && w.includes(l.Changes[0]) })
		if w != nil {
			changes = append(changes, w)
		}
	}
	return changes
}

// lastChangeBefore returns the last change to the last file that a start has read, or else to any file, with the format
// of its remark.
func (t *causalTrace) lastChangeBefore(start *fileWrite) ([]*fileWrite, string) {
	isChange := func(w *fileWrite) bool { return w.Op != programio.Read && w.Op != opStart }
	for _, read := range slices.Backward(t.accesses[start.number:]) {
		if read.node != start.node || read.Op != programio.Read {
			continue
		}
		if w := t.lastAccess(start, func(w *fileWrite) bool { return isChange(w) && w.Inode == read.Inode }); w != nil {
			return []*fileWrite{w}, "%s%s is the last change of a file that the failing start reads"
		}
	}
	if w := t.lastAccess(start, isChange); w != nil {
		return []*fileWrite{w}, "%s%s is the last change of its files before the failing start"
	}
	return nil, ""
}

// lastAccess returns the last accepted access of a server before its start, or nil.
func (t *causalTrace) lastAccess(start *fileWrite, accept func(*fileWrite) bool) *fileWrite {
	for _, w := range slices.Backward(t.accesses[:start.number-1]) {
		if w.node == start.node && accept(w) {
			return w
		}
	}
	return nil
}
