package sim

import "time"

// DialTimeout is how long a dialer waits for an answer before the channel counts as closed; between distant sites,
// it waits for two round trips. RetransmitDelay is how much later an item of a channel arrives for each time that the
// link loses it, at most MaxRetransmits times.
const (
	DialTimeout     = time.Second
	RetransmitDelay = 200 * time.Millisecond
	MaxRetransmits  = 15
)

// channel is a FIFO stream each way between two nodes, as a TCP connection is: in order, without gaps, until
// it closes. Loss on the link only delays it, a cut stalls it until it is mended. It can be half-open: one
// side believes in it, the other has forgotten it.
type channel struct {
	id ChanID
	// ends are the dialer and the accepter, places where they are in World.nodes; lives are the incarnations that own
	// the ends. token is the dialer's.
	ends    [2]NodeID
	places  [2]uint16
	token   Token
	lives   [2]uint32
	open    [2]bool
	dialing bool
	// broken says that it was reset: nothing is sent or received on it any more.
	broken bool
	connection
	// streams[i] carries what ends[i] sends.
	streams [2]stream
}

// stream is one direction of a channel.
type stream struct {
	items []item
	// last is when the item sent last is due; later ones are due no earlier.
	last Time
	// resent is when the last item is due that was lost at least once.
	resent Time
	// moving says that a pending entry stands for the head, stalled that the head waits for the link or
	// for a paused receiver.
	moving, stalled bool
	// holed says that a blackhole has swallowed an item: the stream cannot go on any more.
	holed bool
	// truncated is set once the stream has ended inside a message. It takes no more items.
	truncated bool
}

// itemKind tells what a stream carries.
type itemKind uint8

const (
	itemDial    itemKind = iota // the dialer asks
	itemAccept                  // the accepter agrees
	itemRefuse                  // nobody listens there
	itemMessage                 // a message
	itemEnd                     // the sender has closed, or its process has ended
)

type item struct {
	kind      itemKind
	screening screening
	// by is the event that sent it.
	by  uint32
	msg Message
	sum Digest
	due Time
}

// resetChannels forgets all channels. What is behind the end of w.channels lends its memory to the next ones.
func (w *World) resetChannels() {
	for i := range w.channels {
		for end := range w.channels[i].streams {
			st := &w.channels[i].streams[end]
			clear(st.items)
			st.items = st.items[:0]
		}
	}
	w.channels = w.channels[:0]
}

// newChannel adds the channel that n dials to the node at the place to.
func (w *World) newChannel(n *process, to int, t Token) ChanID {
	c := channel{id: ChanID(len(w.channels) + 1), token: t, lives: [2]uint32{n.life, 0}, dialing: true,
		ends: [2]NodeID{n.id, w.ids[to]}, places: [2]uint16{uint16(w.at(n.id)), uint16(to)}}
	if i := len(w.channels); i < cap(w.channels) {
		for end, old := range w.channels[:i+1][i].streams {
			c.streams[end].items = old.items[:0]
		}
	}
	w.channels = append(w.channels, c)
	return c.id
}

// longStream is the length above which pop does not move the items. Moving them lets a short stream reuse its memory,
// but would take quadratic time for the thousands of items that can wait behind a firewall.
const longStream = 64

// pop removes the head of st, which is not empty, and returns it.
func (st *stream) pop() item {
	it, last := st.items[0], len(st.items)-1
	if last >= longStream {
		st.items[0] = item{}
		st.items = st.items[1:]
		return it
	}
	if last > 0 {
		copy(st.items, st.items[1:])
	}
	st.items[last] = item{}
	st.items = st.items[:last]
	return it
}

// linkFrom returns the link on which the given end of c sends.
func (w *World) linkFrom(c *channel, end int) *link {
	return w.linkAt(int(c.places[end]), int(c.places[1-end]))
}

// endOf returns the channel id and which open end of it belongs to n; the end is -1 if none does.
func (w *World) endOf(n *process, id ChanID) (*channel, int) {
	if id == 0 || int(id) > len(w.channels) {
		return nil, -1
	}
	c := &w.channels[id-1]
	for end := range c.ends {
		if c.open[end] && c.ends[end] == n.id && c.lives[end] == n.life {
			return c, end
		}
	}
	return c, -1
}

// dial asks the node to for a channel.
func (w *World) dial(n *process, to NodeID, t Token) {
	self, place := uint16(w.at(n.id)), w.at(to)
	if place < 0 || to == n.id { // nobody listens there
		id := w.newChannel(n, int(self), t)
		w.schedule(w.now, &pending{kind: pendDialTimeout, aux: uint32(id), from: n.id, dest: self, life: n.life})
		return
	}
	id := w.newChannel(n, place, t)
	w.enqueue(&w.channels[id-1], 0, item{kind: itemDial, by: w.sending})
	w.schedule(w.now.Add(w.dialTimeout(int(self), place)), &pending{kind: pendDialTimeout, aux: uint32(id), from: to,
		dest: self, life: n.life})
}

// dialTimeout returns the timeout of a dial between the nodes at two places. It is at least twice the round trip
// between their sites, since no channel could open across a distance that takes longer than DialTimeout.
func (w *World) dialTimeout(a, b int) time.Duration {
	var roundTrip time.Duration
	for _, l := range [...]*link{w.linkAt(a, b), w.linkAt(b, a)} {
		if l.site != nil {
			roundTrip += l.site.Max
		}
	}
	return max(DialTimeout, 2*roundTrip)
}

// sendOn sends m over the channel, if its end at n is open.
func (w *World) sendOn(n *process, id ChanID, m Message, sum Digest) {
	c, end := w.endOf(n, id)
	if end < 0 {
		if c != nil {
			w.dropUnsent(n.id, otherEnd(c, n.id), m, "closed")
		}
		return
	}
	it := item{kind: itemMessage, by: w.sending, msg: m, sum: sum}
	var t treatment
	if len(w.rules) > 0 {
		if t = w.applyRules(c.ends[end], c.ends[1-end], m); t.drop {
			w.dropUnsent(n.id, c.ends[1-end], m, "rule")
			w.breakChannel(id) // a stream without it would have a gap
			return
		}
	}
	it.due = w.now.Add(t.delay)
	if len(w.rules) > 0 && w.applyTruncation(c, end, it) {
		return
	}
	w.enqueue(c, end, it)
}

// upcoming is the number of the event about to happen.
func (w *World) upcoming() uint32 { return uint32(w.result.Events + 1) }

func otherEnd(c *channel, n NodeID) NodeID {
	if c.ends[0] == n {
		return c.ends[1]
	}
	return c.ends[0]
}

// closeChannel closes the end of n; the other end learns of it after everything that was sent.
func (w *World) closeChannel(n *process, id ChanID) {
	if c, end := w.endOf(n, id); end >= 0 {
		c.open[end] = false
		w.enqueue(c, end, item{kind: itemEnd, by: w.sending})
	} else if c != nil && c.tcp && c.ends[0] == n.id {
		c.dialing = false
	}
}

// stallMin is the shortest time on the way that counts as a stall. An item takes so long if it was lost twice in a row,
// or if it waits behind one that a slow link delays, even when the link has recovered. One that is late by itself, see
// isLate, stalls its channel, too.
const stallMin = 2 * RetransmitDelay

// enqueue puts it at the end of the stream that ends[end] sends on.
func (w *World) enqueue(c *channel, end int, it item) {
	if c.broken || c.streams[end].truncated {
		return
	}
	from, to, l, st := c.ends[end], c.ends[1-end], w.linkFrom(c, end), &c.streams[end]
	d := w.latency(l, from, to)
	late, lost := w.isLate(d, from, to), 0
	for lost < MaxRetransmits && l.Loss > 0 && w.chance(DecideLoss, from, to, l.Loss) {
		lost++
		w.countLoss(from, to)
	}
	d += time.Duration(lost) * RetransmitDelay
	it.due = max(st.last, it.due.Add(d), w.now.Add(d))
	if st.last = it.due; lost > 0 {
		st.resent = it.due
	}
	if late || it.due.Sub(w.now) >= stallMin {
		w.noteStall(from, to, it.due)
	}
	st.items = append(st.items, it)
	if !st.moving && !st.stalled {
		w.move(c, end, it.due)
	}
}

// noteStall records for [View.Stalled] that a channel between two nodes is held up until the given time.
func (w *World) noteStall(from, to NodeID, until Time) {
	a, b := w.node(from), w.node(to)
	a.stalled, b.stalled = max(a.stalled, until), max(b.stalled, until)
}

// move schedules the head of a stream.
func (w *World) move(c *channel, end int, at Time) {
	st := &c.streams[end]
	st.moving, st.stalled = true, false
	w.schedule(at, &pending{kind: pendStream, aux: uint32(c.id), id: uint8(end),
		from: c.ends[end], dest: c.places[1-end]})
}

// moveStalled sets the stalled streams between two nodes in motion again, those of one node with everybody if the
// other is 0.
func (w *World) moveStalled(a, b NodeID) {
	for i := range w.channels {
		c := &w.channels[i]
		if !c.streams[0].stalled && !c.streams[1].stalled {
			continue
		}
		for end := range c.streams {
			from, to := c.ends[end], c.ends[1-end]
			if st := &c.streams[end]; st.stalled && (from == a && (b == 0 || to == b) || b == 0 && to == a) {
				d := w.latency(w.linkFrom(c, end), from, to)
				if w.isLate(d, from, to) {
					w.noteStall(from, to, w.now.Add(d))
				}
				w.move(c, end, w.now.Add(d))
			}
		}
	}
}

// streamArrives handles the head of a stream, which is due. If the receiver is to be told something, p says
// what, and it returns true.
func (w *World) streamArrives(p *pending) bool {
	c, n, end := &w.channels[p.aux-1], &w.nodes[p.dest], int(p.id&1)
	st := &c.streams[end]
	st.moving = false
	if len(st.items) == 0 {
		return false
	}
	l := w.linkFrom(c, end)
	switch {
	case l.clogged > w.now:
		w.move(c, end, l.clogged)
		return false
	case w.readsCut(l, c.ends[end], n.id, st.items[0].msg) || l.held || n.waits():
		st.stalled = true
		return false
	case c.tcp && c.repeats(&st.items[0], l, n):
		w.move(c, end, w.now.Add(retryDelay))
		return false
	case (l.withheld > 0 || w.holds.mayStop()) && w.holdsHead(p, st):
		st.stalled = true
		return false
	}
	it := st.pop()
	w.cause = it.by
	if len(st.items) > 0 {
		w.move(c, end, st.items[0].due)
	}
	if it.kind == itemDial && (l.undialable || c.tcp && !c.dialing) {
		return false
	}
	if l.blackhole {
		w.dropItem(p, &it, "blackhole")
		st.holed = true
		return false
	}
	return w.receiveItem(p, &it, c, n)
}

// receiveItem gives an item of c to n, which is at the receiving end of the stream that p stands for.
func (w *World) receiveItem(p *pending, it *item, c *channel, n *process) bool {
	end := 1 - int(p.id&1)
	if it.kind == itemDial {
		if n.machine == nil || c.refuses(n) {
			if !n.dark {
				w.enqueue(c, 1, item{kind: itemRefuse})
			}
			return false
		}
		c.lives[1], c.open[1] = n.life, true
		w.enqueue(c, 1, item{kind: itemAccept, by: w.upcoming()})
		return told(p, Opened)
	}
	if c.lives[end] != n.life || !c.open[end] && !(end == 0 && c.dialing) {
		w.dropItem(p, it, "closed")
		// On a connection, a reset must not overtake the data that was sent before the close.
		if !n.dark && (!c.tcp || len(c.streams[end].items) == 0) {
			w.sendReset(c.id, end)
		}
		return false
	}
	switch it.kind {
	case itemAccept:
		c.dialing, c.open[0] = false, true
		return told(p, Opened)
	case itemRefuse:
		c.dialing = false
		return told(p, Closed)
	case itemEnd:
		c.open[end] = false
		return told(p, Closed)
	}
	p.msg, p.sum = it.msg, it.sum
	return told(p, Receive)
}

// told makes p the news k about its channel.
func told(p *pending, k EventKind) bool {
	p.kind, p.id = pendNews, uint8(k)
	return true
}

// news fills in the event that tells a node about one of its channels.
func (w *World) news(p *pending, ev *Event) {
	kind := EventKind(p.id)
	if kind == Receive {
		w.received(p, ev)
	} else if c := &w.channels[p.aux-1]; c.ends[0] == w.ids[p.dest] {
		ev.Token = c.token
	}
	ev.Kind, ev.Chan = kind, ChanID(p.aux)
}

// dropItem counts the loss of it, if it is a message.
func (w *World) dropItem(p *pending, it *item, why string) {
	if it.kind == itemMessage {
		p.msg, p.sum = it.msg, it.sum
		w.drop(p, why)
	}
}

// sendReset tells the other end that the given end is gone.
func (w *World) sendReset(id ChanID, end int) {
	c := &w.channels[id-1]
	from, to := c.ends[end], c.ends[1-end]
	w.schedule(w.now.Add(w.latency(w.linkFrom(c, end), from, to)), &pending{kind: pendReset,
		aux: uint32(id), from: from, dest: c.places[1-end]})
}

// resetArrives handles a reset that has travelled over the link, or a dialer's time-out.
func (w *World) resetArrives(p *pending) bool {
	n := &w.nodes[p.dest]
	if l := w.linkAt(w.at(p.from), int(p.dest)); p.kind == pendReset {
		switch {
		case w.readsCut(l, p.from, n.id, nil) || l.blackhole:
			return false
		case l.clogged > w.now:
			w.schedule(l.clogged, p)
			return false
		case l.held:
			l.parked = append(l.parked, *p)
			return false
		}
	}
	c := &w.channels[p.aux-1]
	if c.dialing && c.ends[0] == n.id && c.lives[0] == n.life {
		c.dialing = false
		return told(p, Closed)
	}
	if p.kind == pendDialTimeout {
		return false
	}
	if _, end := w.endOf(n, ChanID(p.aux)); end >= 0 {
		c.open[end], c.reset[end] = false, true
		return told(p, Closed)
	}
	return false
}

// crashChannels ends the channels of n, whose process is gone. If only the process died, the operating system
// closes them; if the power failed, the other ends are not told.
func (w *World) crashChannels(n *process, processOnly bool) {
	n.dark = !processOnly
	w.moveStalled(n.id, 0) // what waited for the paused process is for nobody now
	for i := range w.channels {
		c := &w.channels[i]
		for end := range c.ends {
			if c.ends[end] != n.id {
				continue
			}
			if end == 0 {
				c.dialing = false
			}
			if !c.open[end] {
				continue
			}
			c.open[end] = false
			if processOnly {
				w.enqueue(c, end, item{kind: itemEnd, by: w.upcoming()})
			} else {
				clear(c.streams[end].items)
				c.streams[end].items = c.streams[end].items[:0]
			}
		}
	}
}
