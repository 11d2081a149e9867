package sim

import (
	"slices"
	"strings"
)

// This file records which servers the roles in faults have meant. A timeline names them, and under Config.AsWritten
// "restart leader" finds the server that "crash leader" has hit. Only the past counts, so it makes no difference
// whether a fault was planned before the run or added during it.

// These values of Trigger.On stand for a role, which the server must have when it enters the state.
const (
	// OnLeader is the server that [View.Leader] returns.
	OnLeader = clientBit - 1
	// OnFollower is any other server among [Control.Voters].
	OnFollower = clientBit - 2
)

// hasRole reports whether the server n has the role that a Trigger.On asks for, if it asks for one.
func (w *World) hasRole(n, on NodeID) bool {
	if on != OnLeader && on != OnFollower {
		return true
	}
	if on == OnFollower && !slices.Contains(Control{w: w}.Voters(), n) {
		return false
	}
	leader, ok := w.View().Leader()
	if !ok && w.cfg.LikelyLeader != nil {
		leader = w.cfg.LikelyLeader(w.View())
	}
	return (n == leader) == (on == OnLeader)
}

// Voters returns the servers that Config.Voters chooses, by default all. It is exported for schism's own packages only.
func (c Control) Voters() []NodeID {
	if choose := c.w.cfg.Voters; choose != nil {
		return choose(c.w.View())
	}
	return c.Servers()
}

// aim is the meaning of a role in one fault.
type aim struct {
	role  string
	nodes []NodeID
	// line is the text of the fault. It is "" without Config.AsWritten.
	line string
	// touched lists those of the nodes, and of their links, on which the fault has acted.
	touched []Touch
}

// Undoing returns the Control for a fault that acts only on nodes or links in the given state, such as "paused". It
// changes nothing without Config.AsWritten. It is exported for schism's own packages only.
func (c Control) Undoing(state string) Control {
	if c.w.cfg.AsWritten {
		c.undoes = state
	}
	return c
}

// Struck returns the meaning of a role in the latest fault that has a node or link which is still in the state of
// [Control.Undoing]. It returns nil if there is no such fault. It is exported for schism's own packages only.
func (c Control) Struck(role string) []NodeID {
	if c.undoes == "" {
		return nil
	}
	for _, a := range slices.Backward(c.w.pastAims) {
		if a.role == role && slices.ContainsFunc(a.touched, c.canUndo) {
			return a.nodes
		}

		// "restart follower" also undoes a part of "crash 2 followers".
		if role == "follower" && strings.Contains(a.role, " "+role) {
			isLeft := func(t Touch) bool { return slices.Contains(a.nodes, t.From) && c.canUndo(t) }
			if i := slices.IndexFunc(a.touched, isLeft); i >= 0 {
				return []NodeID{a.touched[i].From}
			}
		}
	}
	return nil
}

// Aim records the meaning of a role in the current fault. It is exported for schism's own packages only.
func (c Control) Aim(role string, nodes []NodeID) {
	isRecorded := slices.ContainsFunc(c.w.aims, func(a aim) bool { return a.role == role })
	switch {
	case len(nodes) == 0 && c.undoes != "":
		c.record(Act{Kind: ActAtOnce, Missed: "no server had the role " + role})
	case len(nodes) > 0 && !isRecorded:
		c.w.aims = append(c.w.aims, aim{role: role, nodes: slices.Clone(nodes), line: c.line()})
	}
}

// line returns the value of aim.line for the current fault.
func (c Control) line() string {
	if !c.w.cfg.AsWritten || c.action == nil {
		return ""
	}
	return c.action.String()
}

// Unaffected reports whether a role that has a choice of servers should prefer n. Under Config.AsWritten, it should
// not if n still suffers from the same fault. Other faults do not count, so "disk follower lying" and "crash follower"
// combine on one server. Unaffected is exported for schism's own packages only.
func (c Control) Unaffected(role string, n NodeID) bool {
	line := c.line()
	if line == "" || c.undoes != "" {
		return true
	}

	v := c.w.View()
	lasts := func(t Touch) bool {
		if t.To != 0 {
			return v.LinkCondition(t.From, t.To) != Sound
		}
		return v.Condition(t.From) != Sound
	}
	isStruck := func(a aim) bool {
		return a.role == role && slices.Contains(a.nodes, n) && slices.ContainsFunc(a.touched, lasts)
	}
	words := strings.Fields(line)
	isRepeated := slices.ContainsFunc(c.w.lineAims[line], isStruck) ||
		v.Paused(n) && slices.Contains(words, "pause") || v.isIsolated(n) && slices.Contains(words, "isolate")
	return !isRepeated
}

// isIsolated reports whether all links between n and the other servers are broken.
func (v View) isIsolated(n NodeID) bool {
	return !slices.ContainsFunc(v.Servers(), func(peer NodeID) bool {
		return peer != n && (v.LinkCondition(n, peer) != Broken || v.LinkCondition(peer, n) != Broken)
	})
}

// Shuffle lets the chooser order nodes. It is exported for schism's own packages only.
func (c Control) Shuffle(nodes []NodeID) {
	for i := range len(nodes) - 1 {
		// The key has no link, so it shares no stream with a full queue.
		j := i + c.w.chooser.Index(Key{Decision: DecideVictim}, len(nodes)-i)
		nodes[i], nodes[j] = nodes[j], nodes[i]
	}
}

// Preferred returns servers in the order in which a fault that names only their number takes them. Those that take part
// in the cluster come first, so two lines "crash 1 server" hit two. Under [Control.Undoing], the affected ones come
// first. Preferred is exported for schism's own packages only.
func (c Control) Preferred(servers []NodeID) []NodeID {
	v := c.w.View()
	var first, second, last []NodeID
	for _, n := range servers {
		isActive := c.Up(n) && !v.Paused(n) && !v.isIsolated(n)
		switch {
		case c.undoes == "" && isActive, c.canUndo(Touch{From: n}), c.undoes == "cut" && v.isIsolated(n):
			first = append(first, n)
		case c.Up(n):
			second = append(second, n)
		default:
			last = append(last, n)
		}
	}
	return slices.Concat(first, second, last)
}

// keepAims adds the roles of the fault that was just applied to those that Struck and Unaffected search.
func (w *World) keepAims() {
	for _, a := range w.aims {
		a.touched = slices.DeleteFunc(w.touched(), func(t Touch) bool {
			return !slices.Contains(a.nodes, t.From) && !slices.Contains(a.nodes, t.To)
		})
		if w.lineAims == nil {
			w.lineAims = map[string][]aim{}
		}
		w.pastAims = append(slices.DeleteFunc(w.pastAims, a.hasMeaningOf), a)
		w.lineAims[a.line] = append(slices.DeleteFunc(w.lineAims[a.line], a.hasMeaningOf), a)
	}
}

// hasMeaningOf reports whether two aims differ at most in their lines.
func (a aim) hasMeaningOf(b aim) bool {
	return a.role == b.role && slices.Equal(a.nodes, b.nodes) && slices.Equal(a.touched, b.touched)
}

// setAims forgets the meaning of the previous fault, and gives the roles of the next one.
func (w *World) setAims(aims []aim) {
	w.aims = append(w.aims[:0], aims...)
	w.hitFiles = nil
}

// hitFile is the meaning of a pattern such as "log-*" on one node.
type hitFile struct {
	node NodeID
	name string
}

// Aimed returns the meaning of the roles and of the pattern of a file in the latest fault: "n1", "leader n1, follower
// n2", "log-2 on n1, log-3 on n2", or "" if it has neither. It is exported for schism's own packages only.
func (v View) Aimed() string {
	var parts []string
	for _, a := range v.w.aims {
		var words []string
		if len(v.w.aims) > 1 {
			words = append(words, a.role)
		}
		for _, n := range a.nodes {
			words = append(words, n.String())
		}
		parts = append(parts, strings.Join(words, " "))
	}

	for i, f := range v.w.hitFiles {
		if i > 0 && v.w.hitFiles[i-1].name == f.name {
			parts[len(parts)-1] += " " + f.node.String()
		} else {
			parts = append(parts, f.name+" on "+f.node.String())
		}
	}
	return strings.Join(parts, ", ")
}

// canUndo reports whether a node or a link is in the state of [Control.Undoing].
func (c Control) canUndo(t Touch) bool {
	kind, isState := propertyOfState[c.undoes]
	if t.To != 0 {
		l := c.w.link(t.From, t.To)
		fits := isState && l != nil && kind < propertyDown
		return fits && (l.deviates(kind, c.w.now) || kind == propertyCut && l.undialable)
	}

	n := c.w.node(t.From)
	switch {
	case n == nil || kind < propertyDown:
		return false
	case kind == propertyDown: // also if the node has exited by itself
		return !n.isUp() || n.doomed
	}
	return n.deviates(kind, &c.w.cfg)
}

// propertyOfState maps each state of [Control.Undoing] to the property that deviates in it.
var propertyOfState = map[string]propertyKind{
	"cut": propertyCut, "held": propertyHold, "a blackhole": propertyBlackhole, "impaired": propertyLink,
	"down": propertyDown, "paused": propertyPause, "slowed": propertyTasks, "dragged": propertySteps,
	"using a faulty disk": propertyDisk, "damaged": propertyDamage,
	"drifting": propertyDrift, "frozen": propertyFreeze, "using a coarse clock": propertyCoarse,
}
