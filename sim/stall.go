package sim

import (
	"fmt"
	"slices"
	"time"
)

// Stall describes where and for how long one goroutine of a whole program stops; see [Control.Stall].
type Stall struct {
	// At is the place, "store.go:31": a lock, a channel or atomic operation, or a call that changes a file. From, if
	// not "", is the place from which its function must have been called. For a call that changes a file, it may also
	// be one of the next six callers.
	At, From string
	// Draw selects the place if At is "". Each number selects about one of the places that the process passes, and all
	// places have the same chance, however often they are passed.
	Draw int
	// NewAfter, if positive, changes the meaning of Draw. For this time after the fault, the process only notes the
	// places that it passes. For as long again, Draw then counts the other places from 1, in the order in which the
	// process gets to them. So the stall hits code that has just begun to run, such as that of an operator's request.
	// The count and its time are suspended during another stall, so that several can hit one request in turn.
	NewAfter time.Duration
	// Pass is the number of the pass of that place at which the goroutine stops, counted from the fault; 0 is 1.
	Pass int
	For  time.Duration
	// Crash ends the process before the goroutine continues. The process starts again after a moment.
	Crash bool
	// AcrossRestarts keeps the stall prepared in the later processes of the server, until it has happened. Each of them
	// counts the passes from its start, so the stall can hit the code that recovers from a crash.
	AcrossRestarts bool
	// Starting, if positive, makes the stall a slow start, which happens many times. For this time after each start of
	// the server, goroutines stop at the given Share of the places that the process passes for the first time. Each
	// stops for For, or for down to a sixteenth of it. Draw and the number of the start select the places. A slow start
	// ignores the other fields, and replaces an earlier slow start of its server.
	Starting time.Duration
	Share    Ratio
}

// outlastsProcess reports whether s stays prepared in the later processes of its server.
func (s *Stall) outlastsProcess() bool { return s.AcrossRestarts || s.Starting > 0 }

// Stalled is a [Stall] that has happened. Its At, From and Pass name the place and the pass, also if they were drawn.
type Stalled struct {
	Stall
	Node NodeID
	// Fault is the index of its fault in Result.Applied.
	Fault int
	// Crashed is set if the process has ended while the goroutine was stalled.
	Crashed bool
	// Call names the call that the goroutine was about to make, such as "a write". It is "" unless that call changes a
	// file, and the run is one of the scenario every-line. It is exported for schism's own packages only.
	Call string
	// Files holds the paths of the files of At and From, such as "example.org/lib@v1.0.0/store.go". Files of several
	// packages can have the same name.
	Files [2]string
	// IsOfSlowStart is set if its fault has Stall.Starting. Started is the time at which the process has started.
	IsOfSlowStart bool
	Started       Time
}

// place returns "store.go:31 from apply.go:7".
func (s *Stalled) place() string {
	if s.From == "" {
		return s.At
	}
	return s.At + " from " + s.From
}

// staller is an [External] machine with goroutines.
type staller interface {
	// Stall prepares s, and reports it to [Host.Stalled] with the given fault once it happens.
	Stall(fault int, s Stall)
	// EndStalls cancels the prepared stalls. If a goroutine is stalled, it returns a message that makes it continue.
	EndStalls() Message
}

// Stall prepares a stall in the process of the server id, which must run a whole program. Unless s is a slow start, it
// happens at most once, and needs AcrossRestarts to outlast the process. While a goroutine is stalled, its node is
// [Impaired].
func (c Control) Stall(id NodeID, s Stall) {
	m, ok := c.w.View().Machine(id).(staller)
	switch {
	case !c.Up(id) && !s.outlastsProcess():
		c.running(id)
		return
	case c.w.View().Up(id) && !ok:
		c.nodeUnless(id, true, "was no server with a whole program")
		return
	}
	c.record(Act{Kind: ActStall, Touch: Touch{From: id}})
	fault := len(c.w.result.Applied)
	if ok {
		m.Stall(fault, s)
	}
	if n := c.w.node(id); s.outlastsProcess() && n != nil {
		n.lastingStalls = append(n.lastingStalls, Stalled{Stall: s, Node: id, Fault: fault})
	}
}

// prepareLastingStalls prepares n.lastingStalls in a process that is about to start.
func (n *process) prepareLastingStalls() {
	if m, ok := n.machine.(staller); ok {
		for _, s := range n.lastingStalls {
			m.Stall(s.Fault, s.Stall)
		}
	}
}

// crashStalls records that the process of n ends while its goroutines are stalled.
func (w *World) crashStalls(n *process) {
	for _, i := range n.stalls {
		w.result.Stalls[i].Crashed = true
	}
	n.stalls = nil
}

// EndStalls cancels the stalls of the server id that have not happened, and lets its stalled goroutines continue.
func (c Control) EndStalls(id NodeID) {
	if n := c.node(id); n != nil {
		n.lastingStalls = nil
	}
	if m, ok := c.w.View().Machine(id).(staller); ok {
		if wake := m.EndStalls(); wake != nil {
			c.w.deliver(id, id, wake)
		}
	}
}

// Stalled records that a goroutine has stopped, and Unstalled that it continues. Observers see each as a fault.
func (h Host) Stalled(s Stalled) {
	if i := slices.IndexFunc(h.n.lastingStalls, func(l Stalled) bool { return l.Fault == s.Fault }); i >= 0 {
		s.IsOfSlowStart = h.n.lastingStalls[i].Starting > 0
		if !s.IsOfSlowStart {
			h.n.lastingStalls = slices.Delete(h.n.lastingStalls, i, i+1)
		}
		s.AcrossRestarts = true
	}
	index := len(h.w.result.Stalls)
	h.w.result.Stalls = append(h.w.result.Stalls, s)
	h.n.stalls = append(h.n.stalls, index)
	h.announce(index, stallBegins)
}

// Unstalled ends the stall of the given fault; see Stalled.
func (h Host) Unstalled(fault int) {
	for i, s := range h.w.result.Stalls {
		if s.Fault == fault && s.Node == h.n.id {
			h.endStall(i)
		}
	}
}

// UnstalledAt is Unstalled for a slow start, which can stall several goroutines at once. It ends the stall with the
// given Stall.At and Stall.From.
func (h Host) UnstalledAt(fault int, at, from string) {
	for _, i := range h.n.stalls {
		if s := &h.w.result.Stalls[i]; s.Fault == fault && s.At == at && s.From == from {
			h.endStall(i)
			return
		}
	}
}

// endStall ends the stall with the given index in Result.Stalls.
func (h Host) endStall(stall int) {
	h.n.stalls = slices.DeleteFunc(h.n.stalls, func(index int) bool { return index == stall })
	h.n.faultyAt = h.w.now
	h.announce(stall, stallEnds)
}

// The values of pending.id for a pendStall, whose aux is an index in Result.Stalls.
const (
	stallBegins = iota
	stallEnds
)

// announce schedules the event that shows the observers the beginning or the end of a stall. It cannot be part of the
// current step, since they review the conditions of nodes only at faults.
func (h Host) announce(stall int, phase uint8) {
	h.w.schedule(h.w.now, &pending{kind: pendStall, aux: uint32(stall), id: phase})
}

// tellStall is the event of a pendStall.
func (w *World) tellStall(p *pending) {
	s := &w.result.Stalls[p.aux]
	text := fmt.Sprintf("a goroutine of %s stalls at %s for %v", s.Node, s.place(), s.For)
	if p.id == stallEnds {
		text = fmt.Sprintf("the goroutine of %s continues at %s", s.Node, s.At)
	}
	w.acts = append(w.acts[:0], Act{Kind: ActAtOnce, Touch: Touch{From: s.Node}})
	w.setAims(nil)
	w.event = Event{Kind: Faulted}
	if s.IsOfSlowStart {
		w.tell(0, slowStartAnnouncement{announcement(text), p.id == stallBegins})
	} else {
		w.tell(0, announcement(text))
	}
}

// announcement is an [Action] that has already happened.
type announcement string

func (announcement) Apply(Faults)     {}
func (a announcement) String() string { return string(a) }

// slowStartAnnouncement announces one of the many stalls of a slow start, which timelines do not all show.
type slowStartAnnouncement struct {
	announcement
	begins bool
}

// BeginsStallOfStart reports whether the goroutine stops. Otherwise it continues.
func (a slowStartAnnouncement) BeginsStallOfStart() bool { return a.begins }
