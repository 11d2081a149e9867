package explain

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"schism/sim"
)

// This file decides whether a server's copies of a value have survived a power failure. A store often writes a value to
// several files, such as a synced log and a state file that is derived from it. The loss of the state file alone loses
// nothing, and a report that said so would lead its reader to a sync that cures nothing. So in doubt a copy survives.

// fateOf divides the servers that had written v to a file before the violation: a power failure has left the losers
// without it. A server that writes the value again after its loss is a keeper.
func (q *inquiry) fateOf(v *value) (losers, keepers []sim.NodeID) {
	lastWrites := map[sim.NodeID]uint64{}
	var writers []sim.NodeID
	for _, w := range q.writesOf(v) {
		if w.seq <= q.violation.Seq {
			lastWrites[w.node] = w.seq
			writers = append(writers, w.node)
		}
	}

	for _, n := range union(writers, nil) {
		isLoss := func(start *event) bool {
			return start.Node == n && lastWrites[n] < start.Seq && start.Seq <= q.violation.Seq && q.losesAt(start, v)
		}
		if slices.ContainsFunc(q.undoingStarts(), isLoss) {
			losers = append(losers, n)
		} else {
			keepers = append(keepers, n)
		}
	}
	return losers, keepers
}

// losesAt reports whether the power failure before a start has undone a write of v, and has left the server no other.
func (t *causalTrace) losesAt(start *event, v *value) bool {
	isLost := false
	for _, w := range t.writesUpTo(v, start) {
		if w.seq == start.Seq { // the new process has made it
			continue
		}
		undone := t.undoneAt(w, v)
		isGone := undone != nil && undone.Seq <= start.Seq || t.isDiscarded(w, v, start)
		if !isGone {
			return false
		}
		isLost = isLost || undone == start
	}
	return isLost
}

// undoneAt returns the start at which a server finds that a power failure has undone w, its write of v, or nil. The
// data of a program is also gone if the creation of its file is undone, or the rename that has put the file in place.
func (t *causalTrace) undoneAt(w *fileWrite, v *value) *event {
	placing := "undid the creation of " + w.Name
	if w.renamedTo != "" {
		placing = "undid the rename of " + w.Name + " to " + w.renamedTo
	}
	removesFile := func(effect string) bool { return effect == placing || strings.HasPrefix(effect, placing+" (and ") }
	for _, start := range t.undoingStarts() {
		if start.Node != w.node || start.Seq <= w.seq {
			continue
		}
		isInPlace := w.replaced == 0 || w.replaced > start.Seq
		if t.isAmongLost(w, v, start) || isInPlace && slices.ContainsFunc(start.undone, removesFile) {
			return start
		}
	}
	return nil
}

// isAmongLost reports whether w, a write of v, is one of the writes that a start finds undone. The start has only their
// data. If more writes have that data than were undone, the unsynced ones count first, and among those the later ones.
func (t *causalTrace) isAmongLost(w *fileWrite, v *value, start *event) bool {
	undone := 0
	for _, data := range start.lost {
		if bytes.HasSuffix(w.Data, data) && v.isIn(data) {
			undone++
		}
	}
	if undone == 0 {
		return false
	}

	isSynced := w.isSyncedAt(start.Seq - 1)
	likelier := 0
	for _, other := range t.writes {
		if other.node != w.node || other.seq >= start.Seq || !bytes.Equal(other.Data, w.Data) {
			continue
		}
		isAlike := other.isSyncedAt(start.Seq-1) == isSynced
		if isAlike && other.number > w.number || !isAlike && isSynced {
			likelier++
		}
	}
	return likelier < undone
}

// isDiscarded reports whether the server has itself destroyed v in its write w before a start, by replacing, truncating
// or removing the file. That does not count if a power failure may have brought the former file back.
func (t *causalTrace) isDiscarded(w *fileWrite, v *value, start *event) bool {
	if !t.programs.any {
		return slices.ContainsFunc(t.writes, func(later *fileWrite) bool {
			isOfFile := later.node == w.node && later.Name == w.Name
			return isOfFile && later.clears && later.number > w.number && later.isSyncedAt(start.Seq-1) &&
				!t.isUndone(later)
		})
	}

	restoresFile := func(effect string) bool {
		isOfData := strings.Contains(effect, " the write of ")
		return !isOfData && namesFile(effect, cmp.Or(w.renamedTo, w.Name))
	}
	for _, e := range t.undoingStarts() {
		if e.Node == w.node && w.seq < e.Seq && e.Seq <= start.Seq && slices.ContainsFunc(e.undone, restoresFile) {
			return false
		}
	}
	isReplaced := w.replaced != 0 && w.replaced < start.Seq
	destroys := func(d deletion) bool { return d.seq < start.Seq && d.destroys(w, v) }
	return isReplaced || slices.ContainsFunc(t.programs.deletions, destroys)
}
