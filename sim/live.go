package sim

import "slices"

// This file lets a test add faults to a world that is running, and inspect it between them.

// StepBefore handles the next event if that is due before the time end, and reports whether it has done so. Unlike
// [World.Step], it does not end a run that has nothing left to do. It is exported for schism's own packages only.
//
// It also returns true at the instant at which a hold stops a message. That is no event, but a test may wait for it.
func (w *World) StepBefore(end Time) bool {
	before := w.result.Events
	w.hasStopped = false
	w.advanceBefore(before+1, end)
	return w.result.Events > before || w.hasStopped
}

// Plan adds a fault for a future instant, and reports whether it has done so. The run is then the same as if
// Config.Faults had listed the fault. That holds only if nothing else is due by then, since the chooser would otherwise
// be offered a tie in another order. Plan is exported for schism's own packages only.
func (w *World) Plan(at Time, do Action) bool {
	if at <= w.now || len(w.instant)+len(w.postponed) > 0 || w.queue.first() <= at {
		return false
	}
	w.triggers = append(w.triggers, trigger{Planned: Planned{When: Trigger{After: at.Sub(0)}, Do: do},
		line: len(w.triggers)})
	w.scheduleFault(len(w.triggers)-1, at)
	return true
}

// PlanWait is [World.Plan] for a fault that waits, from a time that has not yet come. The run is the same as if
// Config.Faults had listed it after the other such faults, and before all with a fixed time. It needs Config.AsWritten,
// and for a state, a fault in Config.Faults that waits for the same one from a later time than 0. PlanWait is exported
// for schism's own packages only.
func (w *World) PlanWait(p Planned) bool {
	if !w.cfg.AsWritten || Time(p.When.Since) <= w.now || p.When.State != "" && w.followerOf(p.When.State, 0) == nil {
		return false
	}

	i := len(w.triggers)
	firstTimed := slices.IndexFunc(w.cfg.Faults, func(p Planned) bool { return !p.When.Waits() })
	w.triggers = append(w.triggers, trigger{Planned: p, line: firstTimed - 1})
	place, _ := slices.BinarySearchFunc(w.dormant, i, w.bySince)
	w.dormant = slices.Insert(w.dormant, place, i)
	return true
}

// MoveHeal replaces Config.Healed and Config.Limit by earlier times that have not yet come. Events that are scheduled
// already stay, even after the new limit. MoveHeal is exported for schism's own packages only.
func (w *World) MoveHeal(healed, limit Time) {
	w.cfg.Healed = healed
	w.cfg.Limit = limit
}

// Digest returns the digest of the run so far.
func (v View) Digest() Digest { return v.w.result.Digest }

// LosesAll reports whether no message between two servers passes their directed link at present. Unlike
// [View.LinkCondition], it includes faults that leave the link up. It is exported for schism's own packages only.
func (v View) LosesAll(from, to NodeID) bool {
	if v.LinkCondition(from, to) == Broken {
		return true
	}

	l := v.w.link(from, to)
	joinsServers := func(c channel) bool { return !c.ends[0].IsClient() && !c.ends[1].IsClient() }
	isSwallowed := l.blackhole && slices.ContainsFunc(v.w.channels, joinsServers) // datagrams pass a blackhole
	if l.Loss == Always || isSwallowed {
		return true
	}
	return slices.ContainsFunc(v.w.rules, func(r rule) bool {
		isAboutAll := (r.MessageKind == "" || r.MessageKind == "*") && !r.WithEntries
		return r.Action == RuleDrop && r.Share == Always && isAboutAll && r.covers(from, to) && r.inForce(v.w.now)
	})
}

// Intervene applies a at once, sends m to the node n, and calls [World.Stabilize]. No observer sees the rest of the
// run, since its checks expect another course. Intervene is exported for schism's own packages only.
func (w *World) Intervene(a Action, n NodeID, m Message) {
	w.cfg.Observers = nil
	w.audience.reset(0)
	for i := range w.nodes {
		w.nodes[i].revisits = 0
	}
	w.triggers = append(w.triggers, trigger{Planned: Planned{When: Trigger{After: w.now.Sub(0)}, Do: a}})
	w.applyFault(len(w.triggers) - 1)
	w.deliver(n, n, m)
	w.Stabilize()
}
