package sim

// This file records which fault holds each changed property, so that reports need not guess which faults still act. No
// event depends on the record, and it is no part of the digest.

// holder is 1 plus the index in Result.Applied of the fault that has changed a property last, or 0 for none.
type holder int32

// Holding is a property of a node or a link that a fault keeps from its configured value. A later fault that changes
// the same property takes it over. Holding is exported for schism's own packages only.
type Holding struct {
	// Fault is the index of that fault in Result.Applied.
	Fault int
	Property
}

// Property is the part of a node or link that one kind of fault changes. It is exported for schism's own packages only.
type Property struct {
	kind propertyKind
	// Touch is the node or the link. For a rule, the node 0 stands for all.
	Touch
}

// IsProfile reports whether p is the [Link] of a link, or the [DiskProfile] of a node.
func (p Property) IsProfile() bool { return p.kind == propertyLink || p.kind == propertyDisk }

// IsDamage reports whether p is the damage of files. That alone leaves a node [Sound].
func (p Property) IsDamage() bool { return p.kind == propertyDamage }

// holderOf returns the place of the holder of p, whose node or link must exist.
func (w *World) holderOf(p Property) *holder {
	if p.To == 0 {
		return &w.node(p.From).holders[p.kind-propertyDown]
	}
	return &w.link(p.From, p.To).holders[p.kind]
}

// hold makes the current fault the holder of p.
func (c Control) hold(p Property) {
	*c.w.holderOf(p) = c.w.applying
	c.w.hasHeld = true
}

// Holdings lists the properties that faults hold now, always in the same order. It is exported for schism's own
// packages only.
func (v View) Holdings() (all []Holding) {
	w := v.w
	add := func(by holder, kind propertyKind, t Touch) {
		if by > 0 && int(by) <= len(w.result.Applied) { // a fault is listed only once it has happened completely
			all = append(all, Holding{int(by) - 1, Property{kind, t}})
		}
	}

	for i, from := range w.ids {
		n := &w.nodes[i]
		for k, by := range n.holders {
			if kind := propertyDown + propertyKind(k); by > 0 && n.deviates(kind, &w.cfg) {
				add(by, kind, Touch{From: from})
			}
		}
		for _, stall := range n.stalls {
			add(holder(w.result.Stalls[stall].Fault+1), propertyStall, Touch{From: from})
		}
		for _, to := range w.ids {
			l := w.link(from, to)
			add(w.holderOfMessages(from, to), propertyRule, Touch{from, to})
			for k, by := range l.holders {
				if by > 0 && l.deviates(propertyKind(k), w.now) {
					add(by, propertyKind(k), Touch{from, to})
				}
			}
		}
	}
	for i := range w.rules {
		if r := &w.rules[i]; r.inForce(w.now) {
			add(r.holder, propertyRule, Touch{r.From, r.To})
		}
	}
	return all
}

// Applied lists the faults that have happened so far. The caller must not change it. Applied is exported for schism's
// own packages only.
func (v View) Applied() []AppliedFault { return v.w.result.Applied }

// IsMomentary reports whether the latest fault has had an effect, but has changed no property, as "wipe n1" does. It is
// exported for schism's own packages only.
func (v View) IsMomentary() bool { return v.w.hasActed && !v.w.hasHeld }

// deviates reports whether a property of l differs from its configured value.
func (l *link) deviates(kind propertyKind, now Time) bool {
	switch kind {
	case propertyCut:
		return l.cut
	case propertyDials:
		return l.undialable
	case propertyLink:
		return l.altered
	case propertyHold:
		return l.held
	case propertyBlackhole:
		return l.blackhole
	}
	return l.clogged > now
}

// deviates reports whether a property of n differs from its configured value.
func (n *process) deviates(kind propertyKind, c *Config) bool {
	switch kind {
	case propertyDown:
		return n.doomed || n.dead || n.machine == nil && !n.starting && n.endedByFault
	case propertyPause:
		return n.paused
	case propertyTasks:
		return n.taskMin != c.TaskMin || n.taskMax != c.TaskMax
	case propertySteps:
		return n.stepMax > 0
	case propertyDisk:
		return n.profile != c.Disk
	case propertyDamage:
		return n.isDamaged
	case propertyCoarse:
		return n.clock.step > 0
	case propertyDrift:
		return n.clock.ppm != clampDrift(n.clockAtStart.DriftPPM)
	}
	return n.clock.frozen
}
