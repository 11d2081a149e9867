package sim

import (
	"cmp"
	"slices"
)

// trigger is a planned fault that has not been applied yet.
type trigger struct {
	Planned
	// line orders the faults of one instant under Config.AsWritten. Of two equal lines, the older trigger is first.
	line int
	// seen counts the passings of its mark, or how often its state has come.
	seen int
	// timed is set once the fault has begun, if it will end by itself.
	timed *timedFault
}

// fired reports whether the mark or the state has come as often as t waits for.
func (t *trigger) fired() bool { return t.seen >= max(1, t.When.Nth) }

// planFaults schedules the faults that happen at an instant, and keeps those that wait.
func (w *World) planFaults() {
	w.triggers, w.watches, w.backups = w.triggers[:0], w.watches[:0], nil
	w.ownMarks, w.serving = ownMarks{}, incarnation{}
	w.markWaits = w.markWaits[:0]
	w.dormant = nil
	w.pastAims = nil
	w.lineAims = nil
	w.claims = nil
	w.begun = nil
	w.postponed = nil
	for i, p := range w.cfg.Faults {
		w.planBackup(p.Do)
		w.triggers = append(w.triggers, trigger{Planned: p, line: i})
		switch {
		case p.When.Waits() && p.When.Since > 0 && w.cfg.AsWritten:
			w.followState(p.When.State)
			w.dormant = append(w.dormant, i)
		case p.When.Waits():
			w.beginWait(i)
		case p.When.After <= 0 && w.cfg.NeedsProcess != nil:
			w.postponed = append(w.postponed, uint32(i))
		default:
			w.scheduleFault(i, Time(0).Add(max(0, p.When.After)))
		}
	}
	slices.SortStableFunc(w.dormant, w.bySince)
}

func (w *World) bySince(a, b int) int {
	return cmp.Compare(w.triggers[a].When.Since, w.triggers[b].When.Since)
}

// wakeTriggers begins the waits of the dormant triggers whose time has come. A long script would otherwise ask all its
// later lines after each step.
func (w *World) wakeTriggers() {
	for len(w.dormant) > 0 && Time(w.triggers[w.dormant[0]].When.Since) <= w.now {
		w.beginWait(w.dormant[0])
		w.dormant = w.dormant[1:]
	}
}

// beginWait lets the trigger i wait for its state or its mark.
func (w *World) beginWait(i int) {
	when := w.triggers[i].When
	if when.State != "" {
		w.watchFor(i, when)
	}
	if when.Mark != "" {
		place, _ := slices.BinarySearch(w.markWaits, i)
		w.markWaits = slices.Insert(w.markWaits, place, i)
	}
}

func (w *World) scheduleFault(i int, at Time) {
	w.schedule(at, &pending{kind: pendFault, aux: uint32(i)})
}

// markTriggers lets the faults that wait for this passing of the mark happen when they are due.
func (w *World) markTriggers(name string) {
	w.wakeTriggers()
	hasFired := false
	for _, i := range w.markWaits {
		if w.triggers[i].When.Mark == name {
			w.passed(i)
			hasFired = hasFired || w.triggers[i].fired()
		}
	}
	if hasFired {
		w.markWaits = slices.DeleteFunc(w.markWaits, func(i int) bool { return w.triggers[i].fired() })
	}
}

// passed counts that what the trigger i waits for has happened once more.
func (w *World) passed(i int) {
	if w.now < w.cfg.WaitsFrom {
		return
	}
	t := &w.triggers[i]
	if w.now < Time(t.When.Since) {
		return
	}
	if t.seen++; t.seen == max(1, t.When.Nth) {
		w.scheduleFault(i, w.now.Add(max(0, t.When.After)))
	}
}

// applyFault applies the planned fault i, or ends it.
func (w *World) applyFault(i int) {
	if w.stable {
		return
	}
	w.recordFaulty()
	w.forgetRules()
	if f := w.triggers[i].timed; f != nil {
		w.endFault(f)
		return
	}

	when, a := w.triggers[i].When, w.triggers[i].Do
	w.apply(a)
	w.planEnd(i)
	if w.hasCalled {
		w.hasCalled = false
		return
	}
	w.result.Applied = append(w.result.Applied,
		AppliedFault{At: w.now, Seq: w.result.Events + 1, When: when, What: a})
	w.event = Event{Kind: Faulted}
	if w.result.Stop == 0 {
		w.info.When = when
		w.tell(0, a)
		w.info.When = Trigger{}
	}
	if w.result.Stop == 0 && w.cfg.Until != nil && w.cfg.Until(View{w}) {
		w.result.Stop = StopUntil
	}
}
