package sim

import (
	"slices"
	"testing"
	"time"
)

// serialNumber is a message that counts from 1.
type serialNumber struct{ n int }

func (*serialNumber) Kind() string           { return "Serial" }
func (*serialNumber) String() string         { return "a serial number" }
func (m *serialNumber) Fold(d Digest) Digest { return d.Mix(uint64(m.n)) }

// numberer sends n2 a message each millisecond, four in all, if it is n1.
type numberer struct {
	id       NodeID
	sent     int
	received []int
}

func (m *numberer) Step(_ Time, ev Event, out *Effects) {
	switch {
	case ev.Kind == Receive:
		m.received = append(m.received, ev.Msg.(*serialNumber).n)
	case ev.Kind == Timeout:
		m.sent++
		out.Send(2, &serialNumber{m.sent})
	}
	if m.id == 1 && m.sent < 4 {
		out.SetTimer(0, time.Millisecond, time.Millisecond)
	}
}

// newNumberers returns a world of two numberers.
func newNumberers() *World {
	return NewWorld(Config{Servers: 2, Chooser: NewSeeded(1), Limit: Time(time.Second),
		NewServer: func(id NodeID) Machine { return &numberer{id: id} }})
}

// The cost of a message grows with the holds that the world has to ask, and with the lists that it has to search.
func TestWorldForgetsTheHoldsThatCanStopNothing(t *testing.T) {
	w := newNumberers()
	serials := Traffic{"Serial", 1, 2}
	w.Select(0, func(m HeldMessage) bool { return m.Number == 3 })
	w.applying = 1
	Control{w: w}.HoldMessages([]Numbered{{serials, 2, 2}, {serials, 1, 2}})
	for w.View().HeldCount() < 3 && w.StepBefore(Time(time.Second)) {
	}

	w.EndSelection(0)
	for _, number := range []int{2, 1, 3} {
		Control{w: w}.SettleHeld(serials, number, 0, true)
	}
	for w.StepBefore(Time(time.Second)) {
	}
	if h := &w.holds; len(h.messages) != 3 || h.mayStop() || len(h.named) > 0 || len(h.onLink[Touch{1, 2}]) > 0 {
		t.Errorf("the world still has %+v", *h)
	}
}

func TestHoldStopsItsNumbersAlone(t *testing.T) {
	w := newNumberers()
	serials := Traffic{"Serial", 1, 2}
	advance := func(w *World, until time.Duration) []int {
		for w.StepBefore(Time(until)) {
		}
		return w.View().Machine(2).(*numberer).received
	}
	wantTouch := func(fault func(Control)) {
		t.Helper()
		w.acts = w.acts[:0]
		w.applying = 1
		fault(Control{w: w, records: true})
		if got := w.touched(); !slices.Equal(got, []Touch{{1, 2}}) {
			t.Errorf("the fault touches %v", got)
		}
	}

	wantTouch(func(c Control) { c.HoldMessages([]Numbered{{serials, 2, 3}}) })
	if v := w.View(); v.LinkCondition(1, 2) != Sound || v.Impaired() != "" {
		t.Error("a hold without a message should impair nothing")
	}
	if got := advance(w, 10*time.Millisecond); !slices.Equal(got, []int{1, 4}) {
		t.Errorf("%v have arrived", got)
	}
	if v := w.View(); v.LinkCondition(1, 2) != Impaired || v.LinkCondition(2, 1) != Sound || v.Impaired() == "" {
		t.Error("the held messages should impair their own link, and no other")
	}

	wantTouch(func(c Control) { c.SettleHeld(serials, 2, 0, true) })
	wantTouch(func(c Control) { c.SettleHeld(serials, 3, 0, false) })
	if got := advance(w, 20*time.Millisecond); !slices.Equal(got, []int{1, 4, 3}) || w.View().Impaired() != "" {
		t.Errorf("%v have arrived, and the impairment is %q", got, w.View().Impaired())
	}

	heldUntil := func(until time.Duration) *World {
		w := newNumberers()
		w.applying = 1
		Control{w: w}.HoldMessages([]Numbered{{serials, 2, 3}})
		advance(w, until)
		return w
	}

	// A rerun must not depend on the numbers of the future, which a live run does not know.
	stable := heldUntil(2500 * time.Microsecond)
	stable.Stabilize()
	if got := advance(stable, 10*time.Millisecond); !slices.Equal(got, []int{1, 3, 4}) {
		t.Errorf("after Stabilize, %v have arrived", got)
	}

	ended := heldUntil(10 * time.Millisecond)
	Control{w: ended}.EndHolds()
	if got := advance(ended, 20*time.Millisecond); len(got) != 4 || got[1] != 4 {
		t.Errorf("after EndHolds, %v have arrived", got)
	}
}
