package sim

import (
	"slices"
	"time"
)

// This file ends the faults that have a duration, such as "isolate leader for 3s".
//
// Each property of a node or link has a stack of claims, with one for each such fault that has changed it. The property
// has the value of the topmost claim, and each claim can restore the value from before it. So if n1 and n2 are isolated
// for overlapping times, the link between them stays cut until both faults have ended. A change without a duration
// empties the stack: it lasts until another line undoes it.

type propertyKind uint8

const (
	propertyCut propertyKind = iota
	propertyDials
	propertyLink
	propertyHold
	propertyBlackhole
	propertyClog
	// The kinds from here on are those of nodes.
	propertyDown
	propertyPause
	propertyTasks
	propertySteps
	propertyDisk
	propertyDamage
	propertyCoarse
	propertyDrift
	propertyFreeze
	// The holders of the last kinds are recorded in the stall or the rule itself.
	propertyStall
	propertyRule
)

// timedFault is a fault that has begun, and will end by itself. It does not change afterwards.
type timedFault struct {
	until Time
	// end is the action that observers see at that time.
	end     Action
	aims    []aim
	claimed []Property
	// jumps holds the moves of wall clocks. They add up, so they need no stack.
	jumps []wallJump
}

type wallJump struct {
	node NodeID
	by   time.Duration
}

// claim is an element of a property's stack.
type claim struct {
	by *timedFault
	// restore is nil if the end of the claim changes nothing, as for a link that was cut already.
	restore func(Control)
	// holder is the one before the claim.
	holder holder
}

// For returns a Control whose changes end after the duration d. Observers then see the action end, which is not
// applied. An action may call For only once. It is exported for schism's own packages only.
func (c Control) For(d time.Duration, end Action) Control {
	c.timed = &timedFault{until: c.w.now.Add(d), end: end}
	c.w.begun = c.timed
	return c
}

// change must precede each change of a property. For a node, `to` is 0.
func (c Control) change(kind propertyKind, from, to NodeID) {
	p := Property{kind, Touch{from, to}}
	if c.timed != nil || len(c.w.claims) > 0 {
		c.updateClaims(p)
	}
	if !c.restores {
		c.hold(p)
	}
}

func (c Control) updateClaims(p Property) {
	stack := c.w.claims[p]
	switch {
	case c.restores:
	case c.timed == nil:
		delete(c.w.claims, p)
	case len(stack) == 0 || stack[len(stack)-1].by != c.timed:
		if c.w.claims == nil {
			c.w.claims = map[Property][]claim{}
		}
		c.w.claims[p] = append(stack, claim{c.timed, c.w.restorer(p), *c.w.holderOf(p)})
		c.timed.claimed = append(c.timed.claimed, p)
	}
}

// restorer returns the value of claim.restore that brings back the present value of p.
func (w *World) restorer(p Property) func(Control) {
	if p.To == 0 {
		return w.node(p.From).restorer(p.kind)
	}

	switch l := w.link(p.From, p.To); {
	case p.kind == propertyCut && !l.cut:
		return func(c Control) { c.w.uncut(c.link(p.From, p.To, Act{Kind: ActCut, Undoes: true}), p.From, p.To) }
	case p.kind == propertyDials && !l.undialable:
		return func(c Control) { c.link(p.From, p.To, Act{Kind: ActAtOnce}).undialable = false }
	case p.kind == propertyLink:
		before := l.Link
		configured := w.configuredLink(p.From, p.To)
		return func(c Control) { c.SetLink(p.From, p.To, before.moved(configured, c.DefaultLink(p.From, p.To))) }
	case p.kind == propertyHold && !l.held:
		return func(c Control) { c.Release(p.From, p.To) }
	case p.kind == propertyBlackhole && !l.blackhole:
		return func(c Control) { c.Blackhole(p.From, p.To, false) }
	}
	return nil
}

// restorer is [World.restorer] for a node.
func (n *process) restorer(kind propertyKind) func(Control) {
	id := n.id
	clock := n.clock
	switch {
	case kind == propertyDown && (n.machine != nil || n.starting):
		return func(c Control) { c.Restart(id) }
	case kind == propertyPause && !n.paused:
		return func(c Control) { c.Resume(id) }
	case kind == propertyTasks:
		least, most := n.taskMin, n.taskMax
		return func(c Control) { c.SetTaskDelay(id, least, most) }
	case kind == propertySteps:
		least, most := n.stepMin, n.stepMax
		return func(c Control) { c.SetStepDelay(id, least, most) }
	case kind == propertyDisk:
		profile := n.profile
		filling := n.filling
		return func(c Control) {
			c.SetDisk(id, profile)
			c.w.node(id).filling = filling
		}
	case kind == propertyDamage:
		return func(c Control) { c.Repair(id) }
	case kind == propertyCoarse:
		return func(c Control) { c.CoarsenWall(id, clock.step) }
	case kind == propertyDrift:
		return func(c Control) { c.Drift(id, clock.ppm) }
	case kind == propertyFreeze && !clock.frozen:
		return func(c Control) { c.Freeze(id, false) }
	}
	return nil
}

// planEnd schedules the trigger i once more, if its fault has just called [Control.For]. The end thus takes the place
// of its line among the faults of one instant, and precedes the later lines.
func (w *World) planEnd(i int) {
	if f := w.begun; f != nil {
		w.begun = nil
		f.aims = slices.Clone(w.aims)
		w.triggers[i].timed = f
		w.scheduleFault(i, f.until)
	}
}

// endFault removes the claims of f. There is no event if other lines have already undone or replaced all of them.
func (w *World) endFault(f *timedFault) {
	w.acts = w.acts[:0]
	c := Control{w: w, records: true, restores: true}
	for _, jump := range f.jumps {
		c.JumpWall(jump.node, -jump.by)
	}

	wasActive := len(f.jumps) > 0
	for _, p := range f.claimed {
		stack := w.claims[p]
		i := slices.IndexFunc(stack, func(other claim) bool { return other.by == f })
		switch {
		case i < 0:
			continue
		case i+1 < len(stack):
			stack[i+1].restore = stack[i].restore
			stack[i+1].holder = stack[i].holder
		default:
			*w.holderOf(p) = stack[i].holder
			if stack[i].restore != nil {
				stack[i].restore(c)
			}
		}
		w.claims[p] = slices.Delete(stack, i, i+1)
		wasActive = true
	}

	if wasActive && w.result.Stop == 0 {
		w.setAims(f.aims)
		w.event = Event{Kind: Faulted}
		w.tell(0, f.end)
	}
}
