package explain

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
	"schism/sim/printable"
)

// machineWrite is a change of a machine's file that may not be durable yet.
type machineWrite struct {
	*fileWrite
	kind   sim.EffectKind
	number sim.WriteSeq
}

// recordDisk records the writes of a machine's step. At a start, it finds the writes that a power failure has undone.
// A program reports these by itself; see recordProgram.
func (t *causalTrace) recordDisk(e *event, r *sim.Record) {
	if t.View == nil || e.Kind == sim.Crashed {
		return
	}
	pending := t.unsynced[e.Node]
	if e.Kind == sim.Start && t.followsPowerLoss(e) {
		e.findUndone(pending, r.Event.Disk)
	}
	// The writes of an earlier incarnation are not followed further, so a report must not call them unsynced.
	for len(pending) > 0 && (e.Kind == sim.Start || pending[0].number <= t.View.Durable(e.Node)) {
		pending[0].synced = e.Seq
		pending = pending[1:]
	}
	number := t.View.Written(e.Node)
	for _, f := range r.Effects {
		switch f.Kind {
		case sim.EffectAppend, sim.EffectReplace, sim.EffectTruncate, sim.EffectRemove:
			number++
			change := programio.FileChange{Op: programio.Write, Name: f.Name, Data: bytes.Clone(f.Data)}
			w := &fileWrite{FileChange: change, node: e.Node, head: e.Seq, seq: e.Seq, number: len(t.writes) + 1,
				clears: f.Kind == sim.EffectReplace || f.Kind == sim.EffectRemove ||
					f.Kind == sim.EffectTruncate && f.Min == 0}
			t.writes = append(t.writes, w)
			pending = append(pending, machineWrite{w, f.Kind, number})
		case sim.EffectSendSafe:
			e.sendsSafely = e.sendsSafely || !f.To.IsClient()
		}
	}
	t.unsynced[e.Node] = pending
}

// followsPowerLoss reports whether the power of the node has failed before the start e. It returns false if another
// fault may have damaged the disk, since either could then have removed the data.
func (t *causalTrace) followsPowerLoss(e *event) bool {
	var broken nemesis.Takes
	for _, seq := range e.Faults {
		if fault := &t.Events[seq]; slices.Contains(fault.Hit, e.Node) {
			broken |= record.BrokenBy(fault.Action)
		}
	}
	return broken&nemesis.TakesUnsynced != 0 && broken&nemesis.TakesDurable == 0
}

// findUndone records at the start e the pending writes whose data is not on the disk. It looks at the writes to a file
// from the last one back to one that may have removed the data of the earlier ones, such as a replacement that has
// survived.
func (e *event) findUndone(pending []machineWrite, disk *sim.Disk) {
	overwritten := map[string]bool{}
	for _, w := range slices.Backward(pending) {
		data, _ := disk.ReadFile(w.Name) // a file that is missing has no data
		switch {
		case overwritten[w.Name]:
		case w.kind == sim.EffectTruncate || w.kind == sim.EffectRemove:
			overwritten[w.Name] = true
		case !bytes.Contains(data, w.Data):
			e.lost = append(e.lost, w.Data)
			if text := "undid a write to " + w.Name; !slices.Contains(e.undone, text) {
				e.undone = slices.Insert(e.undone, 0, text)
			}
		case w.kind == sim.EffectReplace:
			overwritten[w.Name] = true
		}
	}
}

// trackName follows the files of earlier writes through an operation of a program in the step e.
func (t *causalTrace) trackName(e *event, op programio.FileChange) {
	if op.Op != programio.Create && op.Op != programio.Rename {
		return
	}
	for _, w := range t.writes {
		switch {
		case w.node != e.Node || w.replaced != 0:
		case cmp.Or(w.renamedTo, w.Name) == cmp.Or(op.To, op.Name):
			w.replaced = e.Seq
		case op.Op == programio.Rename && w.Name == op.Name && w.renamedTo == "":
			w.renamedTo = op.To
		}
	}
}

// isUndone reports whether a power failure has undone a change of the file of w before any sync covered w. A report
// mentions a missing sync only then. Otherwise the reader would add that sync, and the run would still fail.
func (t *causalTrace) isUndone(w *fileWrite) bool {
	return slices.ContainsFunc(t.undoingStarts(), func(start *event) bool {
		return start.Seq > w.seq && !w.isSyncedAt(start.Seq-1) && start.findsUndone(w)
	})
}

// undoingStarts returns the starts after a power failure that has undone something. The run must be over.
func (t *causalTrace) undoingStarts() []*event {
	if t.undoing == nil {
		t.undoing = []*event{}
		for i := range t.Events {
			if e := &t.Events[i]; len(e.undone)+len(e.lost) > 0 {
				t.undoing = append(t.undoing, e)
			}
		}
	}
	return t.undoing
}

// findsUndone reports whether the power failure before the start e has undone w, or another change of its file.
func (e *event) findsUndone(w *fileWrite) bool {
	hasData := func(lost []byte) bool { return len(lost) > 0 && bytes.HasSuffix(w.Data, lost) }
	isOfFile := func(effect string) bool { return namesFile(effect, w.Name) }
	return e.Node == w.node && (slices.ContainsFunc(e.lost, hasData) || slices.ContainsFunc(e.undone, isOfFile))
}

// namesFile reports whether an effect of a power failure is about the file with the given name.
func namesFile(effect, name string) bool {
	return strings.Contains(strings.ReplaceAll(effect, ", ", " ")+" ", " "+name+" ")
}

// undoneFile returns the file of the last of the writes that is undone, or "".
func (t *causalTrace) undoneFile(writes []*fileWrite) string {
	for _, w := range slices.Backward(writes) {
		if t.isUndone(w) {
			return shortPath(w.Name)
		}
	}
	return ""
}

// outages returns the latest starts after a loss of power that has undone something. The first losses of them have lost
// the last copy of a value, which their steps then name, or are on the server that has ended with the violation:
// that server may have failed on a torn file, whatever the others have lost.
func (t *trail) outages(values []*value) (starts []*event, losses int) {
	lost := map[*event][]string{}
	for _, v := range values {
		for _, start := range t.undoingStarts() {
			if t.losesAt(start, v) {
				lost[start] = append(lost[start], v.String())
			}
		}
	}
	starts = t.latest(maxOutages, func(e *event) bool { return lost[e] != nil })
	for _, e := range starts {
		for i, text := range e.Said {
			if strings.HasPrefix(text, programio.PowerLoss) {
				e.Said[i] += "; this loses its copy of " + printable.List(lost[e])
			}
		}
	}
	own := t.latest(1, func(e *event) bool { return len(e.undone) > 0 && e.Node == t.violation.Node })
	if len(own) > 0 {
		starts = append(own, slices.DeleteFunc(starts, func(e *event) bool { return e == own[0] })...)
	}
	losses = len(starts)
	return append(starts, t.latest(maxOutages-losses, func(e *event) bool {
		return len(e.undone) > 0 && !slices.Contains(starts, e)
	})...), losses
}
