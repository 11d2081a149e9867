package sim

import "slices"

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
	if len(w.postponed) == sorted && (sorted == 0 || i < w.postponed[0]) {
		return i
	}

	w.postponed = append(w.postponed, i)
	slices.Sort(w.postponed)
	return w.takePostponed()
}

// takePostponed removes the first of the postponed faults, and returns it.
func (w *World) takePostponed() uint32 {
	first := w.postponed[0]
	w.postponed = w.postponed[1:]
	return first
}
