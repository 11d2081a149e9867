package explain

import (
	"slices"

	"schism/sim"
)

// tornRecord returns the step of a write that a crash has interrupted, if the server has later synced one of the values
// behind it in the same file, and has then started again.
//
// A program that does not truncate a torn record appends after it. Its next recovery stops at that record, and misses
// all later ones. The crash that matters then precedes the lost write, so the way of the value does not lead to it.
func (t *trail) tornRecord(values []*value) []*event {
	for _, v := range values {
		for _, w := range t.writesOf(v) {
			if !w.isSyncedAt(t.end) || t.nextStart(w) == nil || t.undoneAt(w, v) != nil {
				continue
			}
			if torn := t.tornBefore(w); torn != nil {
				e := t.Happening(torn.head)
				e.remark("%s crashes before this write to %s is synced, and later writes %s behind it", e.Node,
					shortPath(w.Name), v)
				return []*event{e}
			}
		}
	}
	return nil
}

// tornBefore returns the first write that seems to have left an incomplete record before w in its file, or nil. Such a
// write is the last of its process to that file. Either a power failure has torn it, or its task has made fewer writes
// than that of w, as if it had written a header without the body.
func (t *trail) tornBefore(w *fileWrite) *fileWrite {
	ofFile := slices.DeleteFunc(slices.Clone(t.writes), func(other *fileWrite) bool {
		return other.node != w.node || other.Inode != w.Inode
	})
	inTask := map[uint64]int{}
	for _, other := range ofFile {
		inTask[other.head]++
	}

	for i, last := range ofFile[:slices.Index(ofFile, w)] {
		next := ofFile[i+1]
		isKept := !next.Resizes && next.Offset > last.Offset && w.Offset > last.Offset
		if last.synced != 0 || last.Resizes || !isKept {
			continue
		}
		start := t.nextStart(last)
		isLastOfProcess := start != nil && start.Seq <= next.seq
		if isLastOfProcess && (start.findsUndone(last) || inTask[last.head] < inTask[w.head]) {
			return last
		}
	}
	return nil
}

// nextStart returns the first start of the server of w after that write, or nil if none precedes the violation.
func (t *trail) nextStart(w *fileWrite) *event {
	for seq := w.seq + 1; seq <= min(t.end, uint64(len(t.Events)-1)); seq++ {
		if e := &t.Events[seq]; e.Node == w.node && e.Kind == sim.Start {
			return e
		}
	}
	return nil
}
