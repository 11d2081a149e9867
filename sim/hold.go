package sim

import (
	"cmp"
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
// runs must be equal, although only the second one knows the numbers beforehand. So the digest covers only that a hold
// has begun, and a [View] shows only the messages that have been stopped. For example, "hold Ack #9 from n1 to n2"
// leaves that link sound until the ninth Ack arrives.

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
	// At is the time at which it was stopped.
	At Time
	// IsHeld is set until the message is delivered or dropped.
	IsHeld bool
}

// holds is the state of all holds of a world. The cost of a message must not grow with the past of a run, so a hold is
// forgotten once it can stop nothing more, and no search passes over the messages that have gone.
type holds struct {
	// waits lists, for each traffic, the holds with numbers that are still to come, the oldest first. No list is empty.
	waits map[Traffic][]wait
	// selections lists the functions of [World.Select], by their times.
	selections []selection
	// latest is the number of the event that has begun the latest hold.
	latest uint64

	// messages lists all messages that have been stopped. None of the first `settled` is held any more.
	messages []heldMessage
	settled  int
	// named has the positions of the held messages with each name, in rising order. onLink has those of each link, but
	// only its first one is sure to be held still.
	named  map[heldName][]int
	onLink map[Touch][]int
}

// wait is the part of a hold that concerns one traffic.
type wait struct {
	holder holder
	count  int
	// numbers is sorted by First, and its first element ends after count.
	numbers []Numbered
}

// selection is the function of a hold.
type selection struct {
	since Time
	// selects is nil once the selection has ended.
	selects func(HeldMessage) bool
	// holder is 0 until the hold begins.
	holder holder
	counts map[Traffic]int
}

// heldName is the name of a held message in a fault. Several holds can give their messages the same one.
type heldName struct {
	Traffic
	number int
}

func (m *HeldMessage) name() heldName { return heldName{m.Traffic, m.Number} }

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

// HoldMessages begins a hold of the given messages. It lasts until [Control.EndHolds].
func (c Control) HoldMessages(numbers []Numbered) {
	c.record(Act{Kind: ActHoldMessages})
	w := c.w
	h := &w.holds
	w.hasHeld = true
	h.latest = w.result.Events + 1
	if s := h.selectionAt(w.now); s != nil {
		s.holder = w.applying
		s.counts = map[Traffic]int{}
	}

	if h.waits == nil {
		h.waits = map[Traffic][]wait{}
	}
	for _, ranges := range ByTraffic(numbers) {
		t := ranges[0].Traffic
		c.link(t.From, t.To, Act{Kind: ActHoldMessages})
		slices.SortFunc(ranges, func(a, b Numbered) int { return cmp.Compare(a.First, b.First) })
		h.waits[t] = append(h.waits[t], wait{holder: w.applying, numbers: ranges})
	}
}

// ByTraffic returns a new list for each traffic among the numbers, in the order of their first appearance.
func ByTraffic(numbers []Numbered) (groups [][]Numbered) {
	places := map[Traffic]int{}
	for _, n := range numbers {
		if _, isKnown := places[n.Traffic]; !isKnown {
			places[n.Traffic] = len(groups)
			groups = append(groups, nil)
		}
		i := places[n.Traffic]
		groups[i] = append(groups[i], n)
	}
	return groups
}

// beginsHold reports whether the upcoming event is the beginning of a hold.
func (w *World) beginsHold() bool { return w.holds.latest == w.result.Events+1 }

// Select lets the hold that will begin at the given time also stop each message for which f is true. Such a message
// becomes the last one of [View.Held]. The times of the calls must rise.
func (w *World) Select(since Time, f func(HeldMessage) bool) {
	w.holds.selections = append(w.holds.selections, selection{since: since, selects: f})
}

// EndSelection undoes [World.Select].
func (w *World) EndSelection(since Time) {
	if s := w.holds.selectionAt(since); s != nil {
		s.selects = nil
	}
}

// IsSelecting reports whether the hold of the given time still has the function of [World.Select].
func (w *World) IsSelecting(since Time) bool {
	s := w.holds.selectionAt(since)
	return s != nil && s.selects != nil
}

// selectionAt returns the selection for the hold of the given time, or nil.
func (h *holds) selectionAt(since Time) *selection {
	byTime := func(s selection, t Time) int { return cmp.Compare(s.since, t) }
	if i, isThere := slices.BinarySearchFunc(h.selections, since, byTime); isThere {
		return &h.selections[i]
	}
	return nil
}

// HeldCount returns the number of messages that holds have stopped so far.
func (v View) HeldCount() int { return len(v.w.holds.messages) }

// Held returns one of these messages, counted from 0 in the order of their arrival.
func (v View) Held(i int) HeldMessage { return v.w.holds.messages[i].HeldMessage }

// HasHeld reports whether a message is held on the directed link, which must exist.
func (v View) HasHeld(from, to NodeID) bool { return v.w.link(from, to).withheld > 0 }

// HeldAhead returns the argument `skip` of [Control.SettleHeld] for one of these messages, which must be held.
func (v View) HeldAhead(i int) int {
	h := &v.w.holds
	older, _ := slices.BinarySearch(h.named[h.messages[i].name()], i)
	return older
}

// mayStop reports whether a hold may stop a further message.
func (h *holds) mayStop() bool { return len(h.selections) > 0 || len(h.waits) > 0 }

// stopNoMore lets all further messages pass the holds that have begun. The held ones stay so.
func (h *holds) stopNoMore() {
	h.waits = nil
	h.selections = slices.DeleteFunc(h.selections, func(s selection) bool { return s.holder != 0 })
}

// screen lets each hold count the message m, which arrives by p, and reports whether one has stopped it. Of several
// holds that match, the oldest gets it.
func (w *World) screen(p *pending, m Message) (isHeld bool) {
	h := &w.holds
	t := Traffic{m.Kind(), p.from, w.ids[p.dest]}
	held := heldMessage{HeldMessage: HeldMessage{Traffic: t, Message: m, At: w.now, IsHeld: true}, arrival: *p}
	held.holder, held.Number = h.countListed(t)

	h.selections = slices.DeleteFunc(h.selections, func(s selection) bool { return s.selects == nil })
	for _, s := range h.selections {
		if s.holder == 0 {
			break
		}
		s.counts[t]++
		candidate := held.HeldMessage
		candidate.Number = s.counts[t]
		if isOldest := held.holder == 0 || s.holder < held.holder; isOldest && s.selects(candidate) {
			held.HeldMessage = candidate
			held.holder = s.holder
		}
	}
	if held.holder == 0 {
		return false
	}

	w.hasStopped = true
	w.link(t.From, t.To).withheld++
	h.add(held)
	return true
}

// countListed counts a message for the holds with numbers of its traffic. It returns the oldest one that lists the
// message, with its number there, or else zeros.
func (h *holds) countListed(t Traffic) (by holder, number int) {
	waits := h.waits[t]
	if waits == nil {
		return 0, 0
	}

	for i := range waits {
		w := &waits[i]
		w.count++
		if by == 0 && w.numbers[0].First <= w.count {
			by = w.holder
			number = w.count
		}
		for len(w.numbers) > 0 && w.numbers[0].Last <= w.count {
			w.numbers = w.numbers[1:]
		}
	}

	h.waits[t] = slices.DeleteFunc(waits, func(w wait) bool { return len(w.numbers) == 0 })
	if len(h.waits[t]) == 0 {
		delete(h.waits, t)
	}
	return by, number
}

// add records a message that has been stopped.
func (h *holds) add(m heldMessage) {
	if h.named == nil {
		h.named = map[heldName][]int{}
		h.onLink = map[Touch][]int{}
	}
	link := Touch{m.From, m.To}
	h.named[m.name()] = append(h.named[m.name()], len(h.messages))
	h.onLink[link] = append(h.onLink[link], len(h.messages))
	h.messages = append(h.messages, m)
}

// remove records that the message at the position i is no longer held.
func (h *holds) remove(i int) {
	m := &h.messages[i]
	m.IsHeld = false

	switch same := h.named[m.name()]; {
	case len(same) == 1:
		delete(h.named, m.name())
	case same[0] == i:
		h.named[m.name()] = same[1:]
	default:
		place, _ := slices.BinarySearch(same, i)
		h.named[m.name()] = slices.Delete(same, place, place+1)
	}

	link := Touch{m.From, m.To}
	queue := h.onLink[link]
	for len(queue) > 0 && !h.messages[queue[0]].IsHeld {
		queue = queue[1:]
	}
	h.onLink[link] = queue
}

// faults returns the value of Result.Holds.
func (h *holds) faults() (all []int) {
	for i := range h.messages {
		all = append(all, int(h.messages[i].holder)-1)
	}
	slices.Sort(all)
	return slices.Compact(all)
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

// holderOfMessages returns the hold of the oldest held message of a link, or 0 if there is none.
func (w *World) holderOfMessages(from, to NodeID) holder {
	if w.link(from, to).withheld == 0 {
		return 0
	}
	return w.holds.messages[w.holds.onLink[Touch{from, to}][0]].holder
}

// SettleHeld delivers or drops a held message. Several holds can have given one number, so it passes over the oldest
// `skip` messages that are held under it.
func (c Control) SettleHeld(t Traffic, number, skip int, drops bool) {
	switch same := c.w.holds.named[heldName{t, number}]; {
	case skip >= len(same):
		c.record(Act{Kind: ActAtOnce, Missed: "no such message was held"})
	case c.w.settleHeld(same[skip], drops):
		c.link(t.From, t.To, Act{Kind: ActAtOnce})
	default:
		c.record(Act{Kind: ActAtOnce, Missed: "the message was lost with its connection"})
	}
}

// EndHolds ends all holds, and delivers their messages.
func (c Control) EndHolds() {
	h := &c.w.holds
	for ; h.settled < len(h.messages); h.settled++ {
		if h.messages[h.settled].IsHeld {
			c.w.settleHeld(h.settled, false)
		}
	}
	h.stopNoMore()
}

// settleHeld drops the message at the position i, or lets it continue. It still meets the other faults of its link,
// such as a cut. The result is false if its channel has lost it already.
func (w *World) settleHeld(i int, drops bool) bool {
	w.holds.remove(i)
	m := &w.holds.messages[i]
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
