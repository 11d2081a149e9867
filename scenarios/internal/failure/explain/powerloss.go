package explain

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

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
			i := slices.IndexFunc(e.undone, func(l programio.Loss) bool { return l.Changes[0].Name == w.Name })
			if i < 0 {
				i = 0
				e.undone = slices.Insert(e.undone, i, programio.Loss{Effect: "undid a write to " + w.Name})
			}
			e.undone[i].Changes = append(e.undone[i].Changes, w.FileChange)
		case w.kind == sim.EffectReplace:
			overwritten[w.Name] = true
		}
	}
}

// undoneChanges returns the changes that the power failure before the start e has undone or torn.
func (e *event) undoneChanges() (changes []programio.FileChange) {
	for _, l := range e.undone {
		changes = append(changes, l.Changes...)
	}
	return changes
}

// isUndone reports whether a power failure has undone a change of the file of w before any sync covered w. A report
// mentions a missing sync only then. Otherwise the reader would add that sync, and the run would still fail.
func (t *causalTrace) isUndone(w *fileWrite) bool {
	isOfFile := func(c programio.FileChange) bool { return c.Inode == w.Inode }
	isLossOfFile := func(l programio.Loss) bool { return slices.ContainsFunc(l.Changes, isOfFile) }
	return slices.ContainsFunc(t.starts, func(start *fileWrite) bool {
		return start.node == w.node && start.seq > w.seq && !w.isSyncedAt(start.seq-1) &&
			slices.ContainsFunc(start.undone, isLossOfFile)
	})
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

// outages returns the latest starts after a loss of power that has undone something. The first losses of them are among
// those in lost, or are on the server that has ended with the violation: that server may have failed on a torn file,
// whatever the others have lost.
func (t *trail) outages(lost []*event) (starts []*event, losses int) {
	starts = t.latest(maxOutages, func(e *event) bool { return slices.Contains(lost, e) })
	own := t.latest(1, func(e *event) bool { return len(e.undone) > 0 && e.Node == t.violation.Node })
	if len(own) > 0 {
		starts = append(own, slices.DeleteFunc(starts, func(e *event) bool { return e == own[0] })...)
	}
	losses = len(starts)
	return append(starts, t.latest(maxOutages-losses, func(e *event) bool {
		return len(e.undone) > 0 && !slices.Contains(starts, e)
	})...), losses
}

// describeUndone lists the effects of a power loss. A store may create dozens of files at its start, whose names would
// hide the lost writes. So a long list names only the first creations, and counts the others.
func describeUndone(losses []programio.Loss) string {
	const maxCreations = 6
	var all, named []string
	creations := 0
	for _, l := range losses {
		isCreation := len(l.Changes) > 0 && l.Changes[0].Op == programio.Create
		if isCreation {
			creations++
		}
		if !isCreation || creations <= maxCreations {
			named = append(named, l.Effect)
		}
		all = append(all, l.Effect)
	}
	if others := creations - maxCreations; others > 1 {
		all = append(named, fmt.Sprintf("undid the creation of %d other files", others))
	}
	return programio.PowerLoss + " " + strings.Join(all, ", ")
}
