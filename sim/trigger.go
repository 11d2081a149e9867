package sim

// trigger is a planned fault that has not been applied yet.
type trigger struct {
	Planned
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
	w.pastAims = nil
	w.claims = nil
	w.begun = nil
	w.postponed = nil
	for i, p := range w.cfg.Faults {
		w.planBackup(p.Do)
		w.triggers = append(w.triggers, trigger{Planned: p})
		switch {
		case p.When.State != "":
			w.watchFor(i, p.When)
		case p.When.Mark == "" && p.When.After <= 0 && w.cfg.NeedsProcess != nil:
			w.postponed = append(w.postponed, uint32(i))
		case p.When.Mark == "":
			w.scheduleFault(i, Time(0).Add(max(0, p.When.After)))
		}
	}
}

func (w *World) scheduleFault(i int, at Time) {
	w.schedule(at, &pending{kind: pendFault, aux: uint32(i)})
}

// markTriggers lets the faults that wait for this passing of the mark happen when they are due.
func (w *World) markTriggers(name string) {
	for i := range w.triggers {
		if w.triggers[i].When.Mark == name && name != "" {
			w.passed(i)
		}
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
