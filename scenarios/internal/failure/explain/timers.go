package explain

import "schism/sim"

// lastTimer returns the step since which the server of deadEnd has had no timer, with a remark. After that step the
// server acts only on messages, so it retries nothing. The result is nil if deadEnd is nil, if the server has a timer
// at the end of the run, or if its last incarnation has never had one.
func (t *causalTrace) lastTimer(deadEnd *event) *event {
	if deadEnd == nil {
		return nil
	}
	e := t.Happening(t.Last[deadEnd.Node])
	for e != nil && !e.HasTimer && e.Kind != sim.Start && e.Kind != sim.Crashed {
		before := t.Happening(e.Before)
		if before == nil || !before.HasTimer {
			e = before
			continue
		}
		if e.Kind == sim.Timeout {
			e.remark("from here on, %s has no timer running", e.Node)
		} else {
			e.remark("it stops a timer, and from here on, %s has no timer running", e.Node)
		}
		return e
	}
	return nil
}
