package sim

import (
	"maps"
	"slices"
)

// This file holds back single messages, until a fault delivers or drops each. All its names are exported for schism's
// own packages only.
//
// A hold counts the messages of each kind on each link, from its own beginning, at the moment at which each would reach
// its node. So a lost message has no number. On a channel, the messages behind a held one wait, and get their numbers
// once it has gone.
//
// A test chooses the messages by a function while the world runs, and its case lists their numbers afterwards. Both
// runs must have one digest, so the digest covers only that a hold has begun.

// Traffic is the messages of one kind on one directed link.
type Traffic struct {
	Kind     string
	From, To NodeID
}

// Numbered is the messages of some traffic that have the numbers First to Last. A hold counts from 1.
type Numbered struct {
	Traffic
	First, Last int
}

// HeldMessage is a message that a hold has stopped.
type HeldMessage struct {
	Traffic
	Number  int
	Message Message
	// IsHeld is set until the message is delivered or dropped.
	IsHeld bool
}

// hold is a fault that stops messages. It lasts until [Control.EndHolds].
type hold struct {
	// since and seq are the time and the number of its event.
	since  Time
	seq    uint64
	holder holder
	// numbers lists the messages to stop. It never changes, so forks share it.
	numbers []Numbered
	// selects, if not nil, chooses further messages; see [World.Select].
	selects func(HeldMessage) bool
	counts  map[Traffic]int
}

// heldMessage is a HeldMessage with its place in the network.
type heldMessage struct {
	HeldMessage
	holder holder
	// arrival is the datagram, or stands for the stream whose head is the message.
	arrival pending
}

// screening is the result of the holds for an item of a stream, whose head can come up several times.
type screening uint8

const (
	unscreened screening = iota
	stopped
	passed
)

// releasedCopy is set in the id of a datagram that has been held. It is neither lost nor held again.
const releasedCopy = 1 << 3

// HoldMessages begins a hold of the given messages. The caller must not change the slice afterwards.
func (c Control) HoldMessages(numbers []Numbered) {
	c.record(Act{Kind: ActHoldMessages})
	for _, n := range numbers {
		c.link(n.From, n.To, Act{Kind: ActHoldMessages})
	}

	w := c.w
	w.hasHeld = true
	w.holds = append(w.holds, hold{since: w.now, seq: w.result.Events + 1, holder: w.applying, numbers: numbers,
		counts: map[Traffic]int{}})
}

// beginsHold reports whether the upcoming event is the beginning of a hold.
func (w *World) beginsHold() bool {
	return len(w.holds) > 0 && w.holds[len(w.holds)-1].seq == w.result.Events+1
}

// Select lets the hold that has begun at the given time also stop each message for which f is true. A nil f ends that.
// A message for which f is true becomes the last one of [View.Held].
func (w *World) Select(since Time, f func(HeldMessage) bool) {
	for i := range w.holds {
		if w.holds[i].since == since {
			w.holds[i].selects = f
		}
	}
}

// IsSelecting reports whether the hold that has begun at the given time still has the function of [World.Select].
func (w *World) IsSelecting(since Time) bool {
	return slices.ContainsFunc(w.holds, func(h hold) bool { return h.since == since && h.selects != nil })
}

// HeldCount returns the number of messages that holds have stopped so far.
func (v View) HeldCount() int { return len(v.w.held) }

// Held returns one of these messages, counted from 0 in the order of their arrival.
func (v View) Held(i int) HeldMessage { return v.w.held[i].HeldMessage }

// screen lets each hold count the message m, which arrives by p, and reports whether one has stopped it. Of several
// holds that match, the oldest gets it.
func (w *World) screen(p *pending, m Message) (isHeld bool) {
	t := Traffic{m.Kind(), p.from, w.ids[p.dest]}
	for i := range w.holds {
		h := &w.holds[i]
		h.counts[t]++
		candidate := HeldMessage{Traffic: t, Number: h.counts[t], Message: m, IsHeld: true}
		if isHeld || !h.stops(candidate) {
			continue
		}

		isHeld = true
		w.hasStopped = true
		w.held = append(w.held, heldMessage{candidate, h.holder, *p})
		w.link(t.From, t.To).withheld++
		if fault := int(h.holder) - 1; !slices.Contains(w.result.Holds, fault) {
			w.result.Holds = append(slices.Clip(w.result.Holds), fault) // forks and results share the slice
		}
	}
	return isHeld
}

func (h *hold) stops(m HeldMessage) bool {
	lists := func(n Numbered) bool { return n.Traffic == m.Traffic && n.First <= m.Number && m.Number <= n.Last }
	return slices.ContainsFunc(h.numbers, lists) || h.selects != nil && h.selects(m)
}

// holdsHead reports whether the head of the stream st, for which p stands, is held.
func (w *World) holdsHead(p *pending, st *stream) bool {
	head := &st.items[0]
	if head.kind == itemMessage && head.screening == unscreened {
		head.screening = passed
		if w.screen(p, head.msg) {
			head.screening = stopped
		}
	}
	return head.screening == stopped
}

// holderOfMessages returns a hold that has stopped a message on the link or may still do so, or else 0. Like a rule,
// such a hold impairs the link.
func (w *World) holderOfMessages(from, to NodeID) holder {
	if len(w.holds) == 0 {
		return 0
	}
	if w.link(from, to).withheld > 0 {
		isOnLink := func(m heldMessage) bool { return m.IsHeld && m.From == from && m.To == to }
		return w.held[slices.IndexFunc(w.held, isOnLink)].holder
	}

	for i := range w.holds {
		h := &w.holds[i]
		isAwaited := func(n Numbered) bool { return n.From == from && n.To == to && h.counts[n.Traffic] < n.Last }
		if h.selects != nil || slices.ContainsFunc(h.numbers, isAwaited) {
			return h.holder
		}
	}
	return 0
}

// SettleHeld delivers or drops a held message. Several holds can have given one number, so it passes over the oldest
// `skip` messages that are held under it.
func (c Control) SettleHeld(t Traffic, number, skip int, drops bool) {
	for i := range c.w.held {
		m := &c.w.held[i]
		switch {
		case !m.IsHeld || m.Traffic != t || m.Number != number:
		case skip > 0:
			skip--
		case c.w.settleHeld(m, drops):
			c.link(t.From, t.To, Act{Kind: ActAtOnce})
			return
		default:
			c.record(Act{Kind: ActAtOnce, Missed: "the message was lost with its connection"})
			return
		}
	}
	c.record(Act{Kind: ActAtOnce, Missed: "no such message was held"})
}

// EndHolds ends all holds, and delivers their messages.
func (c Control) EndHolds() {
	for i := range c.w.held {
		if m := &c.w.held[i]; m.IsHeld {
			c.w.settleHeld(m, false)
		}
	}
	c.w.holds = nil
}

// settleHeld drops m, or lets it continue. It still meets the other faults of its link, such as a cut. The result is
// false if its channel has lost it already.
func (w *World) settleHeld(m *heldMessage, drops bool) bool {
	m.IsHeld = false
	l := w.link(m.From, m.To)
	l.withheld--

	p := m.arrival
	switch {
	case p.kind == pendStream:
		return w.settleHead(&p, drops)
	case drops:
		w.drop(&p, "dropped")
	default:
		l.flying++
		p.id |= releasedCopy
		w.schedule(w.now, &p)
	}
	return true
}

// settleHead is settleHeld for the head of the stream for which p stands.
func (w *World) settleHead(p *pending, drops bool) bool {
	c, end := &w.channels[p.aux-1], int(p.id&1)
	st := &c.streams[end]
	if len(st.items) == 0 || st.items[0].screening != stopped {
		return false
	}

	head := &st.items[0]
	if drops {
		w.cause = head.by
		w.dropItem(p, head, "dropped")
		w.cause = 0
		w.breakChannel(c.id) // a stream without it would have a gap
		return true
	}

	head.screening = passed
	w.noteStall(c.ends[0], c.ends[1], w.now)
	if st.stalled {
		w.move(c, end, w.now)
	}
	return true
}

// forkHolds copies the holds without their functions, which belong to the test of w.
func (w *World) forkHolds(into *World) {
	into.held = slices.Clone(w.held)
	into.holds = slices.Clone(w.holds)
	for i := range into.holds {
		h := &into.holds[i]
		h.selects = nil
		h.counts = maps.Clone(h.counts)
	}
}
