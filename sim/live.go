package sim

// This file lets a test add faults to a world that is running.

// StepBefore handles the next event if that is due before the time end, and reports whether it has done so. Unlike
// [World.Step], it does not end a run that has nothing left to do. It is exported for schism's own packages only.
func (w *World) StepBefore(end Time) bool {
	before := w.result.Events
	w.advanceBefore(before+1, end)
	return w.result.Events > before
}

// Plan adds a fault for a future instant, and reports whether it has done so. The run is then the same as if
// Config.Faults had listed the fault. That holds only if nothing else is due by then, since the chooser would otherwise
// be offered a tie in another order. Plan is exported for schism's own packages only.
func (w *World) Plan(at Time, do Action) bool {
	if at <= w.now || len(w.instant)+len(w.postponed) > 0 || w.queue.first() <= at {
		return false
	}
	w.triggers = append(w.triggers, trigger{Planned: Planned{When: Trigger{After: at.Sub(0)}, Do: do}})
	w.scheduleFault(len(w.triggers)-1, at)
	return true
}

// Digest returns the digest of the run so far.
func (v View) Digest() Digest { return v.w.result.Digest }
