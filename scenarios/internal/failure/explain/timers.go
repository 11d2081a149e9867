package explain

import (
	"slices"

	"schism/sim"
)

// recordTimers follows the timers of a machine through its step e.
func (t *causalTrace) recordTimers(e *event, r *sim.Record) {
	running := t.timers[e.Node]
	end := func(timer sim.TimerID) {
		running = slices.DeleteFunc(running, func(other sim.TimerID) bool { return other == timer })
	}
	switch e.kind {
	case sim.Start, sim.Crashed:
		running = nil
	case sim.Timeout:
		end(r.Event.Timer)
	}
	for i := range r.Effects {
		switch f := &r.Effects[i]; f.Kind {
		case sim.EffectStopTimer:
			end(f.Timer)
		case sim.EffectSetTimer:
			end(f.Timer)
			running = append(running, f.Timer)
		}
	}
	t.timers[e.Node] = running
	e.hasTimer = len(running) > 0
}

// lastTimer returns the step since which the server of deadEnd has had no timer, with a remark. After that step the
// server acts only on messages, so it retries nothing. The result is nil if deadEnd is nil, if the server has a timer
// at the end of the run, or if its last incarnation has never had one.
func (t *causalTrace) lastTimer(deadEnd *event) *event {
	if deadEnd == nil {
		return nil
	}
	e := t.Happening(t.last[deadEnd.Node])
	for e != nil && !e.hasTimer && e.kind != sim.Start && e.kind != sim.Crashed {
		before := t.Happening(e.Before)
		if before == nil || !before.hasTimer {
			e = before
			continue
		}
		if e.kind == sim.Timeout {
			e.remark("from here on, %s has no timer running", e.Node)
		} else {
			e.remark("it stops a timer, and from here on, %s has no timer running", e.Node)
		}
		return e
	}
	return nil
}
