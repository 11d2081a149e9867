package sim

import (
	"cmp"
	"slices"
)

// This file orders the faults of one instant under Config.AsWritten.

// firstWritten returns the fault to apply in the place of the fault i, which is due: the first in Config.Faults of all
// that are due. The others wait in w.postponed until nothing else is due, so each fault has its whole immediate effect
// before the next. For example, a server starts between "restart n1" and "pause n1".
func (w *World) firstWritten(i uint32) uint32 {
	if !w.cfg.AsWritten {
		return i
	}

	sorted := len(w.postponed)
	w.instant = slices.DeleteFunc(w.instant, func(slot uint32) bool {
		p := w.queue.slab[slot]
		if p.kind == pendFault {
			w.postponed = append(w.postponed, p.aux)
			w.queue.release(slot)
		}
		return p.kind == pendFault
	})
	w.lasting = 0
	if len(w.postponed) == sorted && (sorted == 0 || w.byLine(i, w.postponed[0]) < 0) {
		return i
	}

	w.postponed = append(w.postponed, i)
	slices.SortFunc(w.postponed, w.byLine)
	return w.takePostponed()
}

func (w *World) byLine(a, b uint32) int {
	return cmp.Or(cmp.Compare(w.triggers[a].line, w.triggers[b].line), cmp.Compare(a, b))
}

// takePostponed removes the first of the postponed faults, and returns it.
func (w *World) takePostponed() uint32 {
	first := w.postponed[0]
	w.postponed = w.postponed[1:]
	return first
}

// planStarts schedules the first start of each node, or lets it wait for the faults at time 0. Otherwise the seed would
// decide whether "0s pause n1" finds a process, and whether the first sync escapes "0s disk n1 sync 1s".
func (w *World) planStarts() {
	w.holdsStarts = w.cfg.NeedsProcess != nil
	for i := range w.nodes {
		if w.holdsStarts {
			w.nodes[i].isAwaited = true
		} else {
			w.schedule(w.cfg.StartAt, &pending{kind: pendStart, dest: uint16(i), life: w.nodes[i].life})
		}
	}
	w.releaseStarts()
}

// releaseStarts schedules the starts that wait, unless the next fault must precede them too.
func (w *World) releaseStarts() {
	if !w.holdsStarts || len(w.postponed) > 0 && !w.cfg.NeedsProcess(int(w.postponed[0])) {
		return
	}

	w.holdsStarts = false
	for i := range w.nodes {
		if n := &w.nodes[i]; n.isAwaited {
			n.isAwaited = false
			w.schedule(w.now, &pending{kind: pendStart, dest: uint16(i), life: n.life})
		}
	}
}

// isUp reports whether faults treat n as a running node.
func (n *process) isUp() bool { return n.machine != nil || n.isAwaited }
