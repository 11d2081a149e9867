package explain

import (
	"cmp"
	"fmt"
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/sim/printable"
)

// erasures returns the steps at which a server has itself destroyed its last written copy of one of the values, by
// truncating or removing the file. Their lines then name the value. The line of a task shows only a few of its
// operations, and calls a truncation a write, so the loss would otherwise be invisible.
func (t *trail) erasures(values []*value) (steps []*event) {
	for _, v := range values {
		writes := slices.DeleteFunc(t.writesOf(v), func(w *fileWrite) bool { return w.seq > t.end })
		for i, w := range writes {
			isOfSameServer := func(later *fileWrite) bool { return later.node == w.node }
			if slices.ContainsFunc(writes[i+1:], isOfSameServer) || len(steps) == maxLosses {
				continue
			}
			if d := t.deletionOf(w, v); d != nil {
				e := t.Happening(d.head)
				e.addOutcome(didDecide)
				e.finally = append(e.finally, fmt.Sprintf("%s loses the copy of %s in it", d, v))
				steps = append(steps, e)
			}
		}
	}
	return steps
}

// deletionOf returns the first deletion before the violation that destroys v in the write w. It returns nil if there is
// none, or if a power failure has undone the write before.
func (t *trail) deletionOf(w *fileWrite, v *value) *deletion {
	end := t.end
	if start := t.undoneAt(w, v); start != nil {
		end = min(end, start.Seq-1)
	}
	for i := range t.programs.deletions {
		if d := &t.programs.deletions[i]; d.seq <= end && d.destroys(w, v) {
			return d
		}
	}
	return nil
}

// deletion is the removal of a file, or a change of its size. Its number is that of the last write up to it.
type deletion fileWrite

// destroys reports whether d removes v from the file to which w has written it.
func (d *deletion) destroys(w *fileWrite, v *value) bool {
	if d.node != w.node || d.number < w.number || w.replaced != 0 && w.replaced < d.seq {
		return false
	}
	if d.Op == programio.Remove {
		return d.Name == cmp.Or(w.renamedTo, w.Name)
	}
	remaining := min(max(0, d.Offset-w.Offset), int64(len(w.Data)))
	return d.Inode == w.Inode && !v.isIn(w.Data[:remaining])
}

func (d *deletion) String() string {
	if d.Op == programio.Remove {
		return "the removal of " + shortPath(d.Name)
	}
	return fmt.Sprintf("the truncation of %s to %s", shortPath(d.Name), printable.Count(int(d.Offset), "byte"))
}
