package sim

import (
	"slices"
	"time"
)

// Timeliness holds the times since which a set of nodes, and the links between them, have kept their configured bounds.
// A time is 0 if the bounds have always held, and the present or later if they do not hold now. Each level includes the
// one before, so Healthy ≤ Timely ≤ Lossless.
type Timeliness struct {
	// Healthy is the end of the last fault of a node or link of the set; see [Condition]. The reset of a channel and a
	// provocation are faults of an instant.
	Healthy Time
	// Timely is also after the arrival of the last late message, from any node: a datagram that a fault has delayed, or
	// an item of a stalled channel. A server whose clocks are frozen is late for as long as the set can hear it.
	// It is also after the end of the last sync, read, step or task of the set that a fault has delayed.
	Timely Time
	// Lossless is also after the last loss of a message between two nodes of the set.
	Lossless Time
}

// Timeliness returns since when the given nodes, and the links between them, have kept their configured bounds. This is
// the partial synchrony that all checks of progress assume. It ignores nodes that do not exist, and adds the
// dependencies, without which no server can be expected to work.
func (v View) Timeliness(nodes ...NodeID) Timeliness {
	nodes = append(slices.Clip(nodes), v.Dependencies()...)
	var t Timeliness
	for _, a := range nodes {
		n := v.w.node(a)
		if n == nil {
			continue
		}
		t.Healthy = max(t.Healthy, v.nodeHealthySince(n))
		t.Timely = max(t.Timely, v.lateUntil(n), n.delayedUntil)
		for _, b := range nodes {
			if l := v.w.link(a, b); l != nil && a != b {
				t.Healthy = max(t.Healthy, v.linkHealthySince(l, a, b))
				t.Lossless = max(t.Lossless, l.lostAt)
			}
		}
	}
	t.Timely = max(t.Timely, t.Healthy)
	t.Lossless = max(t.Lossless, t.Timely)
	return t
}

// nodeHealthySince returns the end of the last fault of n, or the present if one is active.
func (v View) nodeHealthySince(n *process) Time {
	if v.Condition(n.id) != Sound {
		return v.w.now
	}
	return n.faultyAt
}

// linkHealthySince returns the end of the last fault of l, or the present if one is active.
func (v View) linkHealthySince(l *link, from, to NodeID) Time {
	if v.LinkCondition(from, to) != Sound {
		return v.w.now
	}
	since := max(l.faultyAt, l.clogged)
	for i := range v.w.rules {
		if r := &v.w.rules[i]; r.Until <= v.w.now && r.covers(from, to) {
			since = max(since, r.Until)
		}
	}
	return since
}

// lateUntil returns the time of the last late message of n. A stall counts for one more retransmission, in which the
// reactions to it arrive.
func (v View) lateUntil(n *process) Time {
	until := n.late
	if n.stalled > 0 {
		until = max(until, n.stalled.Add(RetransmitDelay))
	}
	for _, peer := range v.Servers() {
		if v.Frozen(peer) && v.Up(peer) && v.LinkCondition(peer, n.id) != Broken {
			return max(until, v.w.now)
		}
	}
	return until
}

// DelayedUntil returns the end of the last sync, read, step or task that a fault has delayed on one of the nodes, or 0.
// Such work can outlast its fault: a sync of a minute continues after "reset disk". So the time may be in the future,
// and a crash then moves it to the present. DelayedUntil is exported for schism's own packages only.
func (v View) DelayedUntil(nodes ...NodeID) (until Time) {
	for _, id := range nodes {
		if n := v.w.node(id); n != nil {
			until = max(until, n.delayedUntil)
		}
	}
	return until
}

// noteWork records that n begins work which takes the time d. Without faults, it would take at most the time `usual`.
func (w *World) noteWork(n *process, d, usual time.Duration) {
	if d > usual {
		n.delayedUntil = max(n.delayedUntil, w.now.Add(d))
	}
}

// recordFaulty records which nodes and links are faulty. It precedes every action, since any action may end a fault.
func (w *World) recordFaulty() {
	v := View{w}
	for i, from := range w.ids {
		w.nodes[i].faultyAt = v.nodeHealthySince(&w.nodes[i])
		for j, to := range w.ids {
			l := w.linkAt(i, j)
			l.faultyAt = v.linkHealthySince(l, from, to)
		}
	}
}

// disturbLink records a fault of an instant on a link.
func (w *World) disturbLink(from, to NodeID) {
	if l := w.link(from, to); l != nil {
		l.faultyAt = w.now
	}
}

// deferredEvent is an event that is due after the limit.
type deferredEvent struct {
	at Time
	pending
}

// Stabilize makes the present the global stabilization time of the run. No further planned action happens, so active
// faults stay unless they end by themselves, and nothing is lost, held back or duplicated by chance any more. Late
// duplicates that are in flight are dropped, and stalls end. The nodes in isolate are cut off from all others.
// Stabilize must not be called during a step.
//
// The end of a fault with [Control.For] counts as a planned action. With Config.KeepBeyondLimit, the
// limit becomes MaxTime.
func (w *World) Stabilize(isolate ...NodeID) {
	w.stable = true
	w.holds.stopNoMore() // the lines that would deliver further messages no longer happen
	w.noteRetransmissions()
	if w.cfg.KeepBeyondLimit {
		w.cfg.Limit = MaxTime
		w.cfg.KeepBeyondLimit = false
		w.beyond = false
		for i := range w.deferred {
			w.schedule(w.deferred[i].at, &w.deferred[i].pending)
		}
	}
	for _, n := range w.ids {
		Control{w: w}.EndStalls(n)
	}
	for _, a := range isolate {
		for _, b := range w.ids {
			Control{w: w}.Cut(a, b)
			Control{w: w}.Cut(b, a)
		}
	}
}

// noteRetransmissions records each channel with a lost segment in flight as stalled. Once nothing is lost any more,
// that segment is a late message.
func (w *World) noteRetransmissions() {
	for i := range w.channels {
		c := &w.channels[i]
		for end := range c.streams {
			if st := &c.streams[end]; st.resent > w.now && len(st.items) > 0 {
				w.noteStall(c.ends[0], c.ends[1], st.resent)
			}
		}
	}
}

// diskFaultOutlived reports whether the current event is a disk error of n from a fault that Config.Healed has ended.
func (w *World) diskFaultOutlived(n *process) bool {
	p := &n.profile
	return (w.event.Kind == WriteFailed || w.event.Kind == SyncFailed) && w.cfg.Healed > 0 && w.now >= w.cfg.Healed &&
		*p == w.cfg.Disk && p.WriteError == 0 && p.SyncError == 0 && p.Capacity == 0 && p.FullIn == 0
}
