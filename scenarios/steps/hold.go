package steps

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/sim"
	"schism/sim/printable"
)

// Hold stops each further message for which selects is true, just before its receiver would get it. The test can then
// look at these messages, and deliver or drop each when it likes:
//
//	votes := c.Hold(func(_, _ sim.NodeID, m sim.Message) bool { return m.Kind() == "RequestVoteResponse" })
//	first, second := votes.Next(), votes.Next()
//	second.Deliver()
//	first.Drop()
//	votes.Release()
//
// selects has the limits of the function of [Cluster.OnMessage]. It does not see the messages that the network loses,
// or that an earlier hold has stopped. On a connection, as in ZAB, later messages wait behind a held one.
//
// A link counts as faulty, and so excuses deadlines, only while one of its messages is held.
//
// The faults "heal" and "recover" end all holds, and deliver their messages. So does the recovery after the
// last step. A case records the messages by their numbers, so it replays and shrinks without the function.
func (c *Cluster) Hold(selects func(from, to sim.NodeID, m sim.Message) bool) *Hold {
	r := c.run
	r.t.Helper()
	defer r.enter()()
	r.checkOpen()

	h := &Hold{c: c, site: callingSite()}
	catch := func(m sim.HeldMessage) (isSelected bool) {
		r.callBack(inSelection, func() { isSelected = selects(m.From, m.To, m.Message) })
		if isSelected {
			held := &Held{From: m.From, To: m.To, run: r, index: r.live.View().HeldCount()}
			h.held = append(h.held, held)
			h.unseen = append(h.unseen, held)
		}
		return isSelected
	}

	r.live.Hurry()
	r.simulate(func() (err error) {
		r.sites[r.live.Steps()] = h.site
		h.stop, h.isActive, err = r.live.Hold(catch)
		return err
	})
	return h
}

// Hold is the result of [Cluster.Hold].
type Hold struct {
	c    *Cluster
	site site
	// held lists the messages that the hold has stopped, and unseen those that Next has not returned. Each list loses a
	// message that has gone when it is next read.
	held, unseen []*Held
	// stop ends the selection. isActive is false after that, and after a heal.
	stop     func()
	isActive func() bool
}

// Messages returns the messages that are held now, in the order of their arrival. It takes no time, so the condition
// of [Cluster.Until] may call it.
func (h *Hold) Messages() []*Held {
	h.held = slices.DeleteFunc(h.held, func(m *Held) bool { return !m.state().IsHeld })
	return slices.Clone(h.held)
}

// Next returns the oldest held message that it has not returned before. If there is none, it waits as [Cluster.Until]
// does, and ends the test after 30 s, or as soon as the hold has ended.
func (h *Hold) Next() *Held {
	r := h.c.run
	r.t.Helper()
	hasNext := func() bool {
		for len(h.unseen) > 0 && !h.unseen[0].state().IsHeld {
			h.unseen = h.unseen[1:]
		}
		return len(h.unseen) > 0
	}
	for !hasNext() { // another task may take the message first
		if !h.isActive() {
			r.t.Fatalf("the hold at %v has no further message, and Stop, Release, heal or recover has ended it", h.site)
		}
		h.c.until(func() bool { return hasNext() || !h.isActive() }, forCondition,
			fmt.Sprintf("the hold at %v has stopped no further message", h.site))
	}
	m := h.unseen[0]
	h.unseen = h.unseen[1:]
	return m
}

// Stop lets further messages pass. Those that are held already stay so.
func (h *Hold) Stop() {
	r := h.c.run
	r.t.Helper()
	defer r.enter()()
	r.checkOpen()
	h.stop()
}

// Release calls Stop, and delivers the held messages in the order of their arrival.
func (h *Hold) Release() {
	h.c.run.t.Helper()
	h.Stop()
	from := callingSite()
	for _, m := range h.Messages() {
		if m.state().IsHeld {
			m.settle(from, false)
		}
	}
}

// describeHeld returns a line on the messages that are still held, after a newline, or "" if there are none. A test
// that has forgotten one may wait in vain, above all on a connection.
func (r *run) describeHeld() string {
	var held []*Held
	for i := range r.live.View().HeldCount() {
		if m := r.live.View().Held(i); m.IsHeld {
			held = append(held, &Held{From: m.From, To: m.To, run: r, index: i})
		}
	}

	switch len(held) {
	case 0:
		return ""
	case 1:
		return "\nstill held: " + printable.Line(held[0].String())
	}
	return fmt.Sprintf("\nstill held: %s, and %d more", printable.Line(held[0].String()), len(held)-1)
}

// Held is a message that a [Hold] has stopped.
type Held struct {
	From, To sim.NodeID

	run *run
	// index is the argument of sim.View.Held. A step may replace the world, and with it the message itself.
	index int
}

func (m *Held) state() sim.HeldMessage { return m.run.live.View().Held(m.index) }

// Message returns the message. The test must not change it, or keep it beyond the next step.
func (m *Held) Message() sim.Message { return m.state().Message }

// String returns the name of the message in the timeline, such as "Ack #2 from n1 to n2".
func (m *Held) String() string {
	s := m.state()
	return fmt.Sprintf("%s #%d from %v to %v", s.Kind, s.Number, m.From, m.To)
}

// Deliver lets the message arrive at once, and returns when its receiver has handled it. Other faults still apply: a
// cut loses or stalls the message, and a paused receiver gets it later. If it is no longer held, Deliver ends the test.
func (m *Held) Deliver() {
	m.run.t.Helper()
	m.settle(callingSite(), false)
}

// Drop loses the message. On a connection, that resets the connection. If it is no longer held, Drop ends the test.
func (m *Held) Drop() {
	m.run.t.Helper()
	m.settle(callingSite(), true)
}

// settle delivers or drops the message, for a call at the given site.
func (m *Held) settle(from site, drops bool) {
	r := m.run
	r.t.Helper()
	defer r.enter()()
	r.checkOpen()
	own := m.state()
	if !own.IsHeld {
		r.t.Fatalf("%v is no longer held: it was delivered or dropped, or a heal has released it", m)
	}

	skip := r.live.View().HeldAhead(m.index)
	do := nemesis.SettleMessage{Traffic: own.Traffic, Number: own.Number, Skip: skip, Drops: drops}
	r.live.Hurry()
	r.add(nemesis.Entry{Do: do}, from)
}
