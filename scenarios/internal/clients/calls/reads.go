package calls

import (
	"slices"
	"time"

	"schism/sim"
)

// This file reads back the keys that calls have written. Without these reads, no answer would show the loss of a write
// that the script does not read itself. They come after the heal and the last call, and before any desk closes, since
// the probes that follow may overwrite the keys.

// Read is a request that reads one key.
type Read struct {
	Operation
	Request any
}

// reading is the state of the reads of a run.
type reading struct {
	hasBegun bool
	// orders has an element for each read. deadline is the time from which a read that fails is not repeated.
	orders   []*Order
	deadline sim.Time
	// isPartial is set if the system has no read for some of the writes.
	isPartial bool
}

// Unread describes the writes of a finished run that no read has checked.
type Unread struct {
	// Unanswered lists the reads without an answer.
	Unanswered []string
	// IsPartial is set if the system has no read for some writes.
	IsPartial bool
}

// HasWritten reports whether a call may have written a key.
func (b *Board) HasWritten() bool { return slices.ContainsFunc(b.Orders, b.mayWrite) }

func (b *Board) mayWrite(o *Order) bool {
	if o.first == nil { // no client has taken it
		return false
	}
	reads, isComplete := b.desks[0].Dialect.ReadsOf(o.Operation, o.first)
	return len(reads) > 0 || !isComplete
}

// Unread returns the gaps in the reads, and whether the run has got as far as the reads.
func (b *Board) Unread() (u Unread, hasBegun bool) {
	for _, o := range b.reading.orders {
		if !o.HasEnded || o.Outcome != sim.OK {
			u.Unanswered = append(u.Unanswered, o.Text)
		}
	}
	u.IsPartial = b.reading.isPartial
	return u, b.reading.hasBegun
}

// isOver reports whether the desks may close. It is called after the heal, and begins the reads when they are due.
func (b *Board) isOver() bool {
	if b.ReadFor == 0 {
		return true
	}
	v := b.View()
	if !b.reading.hasBegun && b.isIdle(v) {
		b.beginReads(v)
	}
	return b.isIdle(v)
}

// isIdle reports whether no client has an order that it can work on.
func (b *Board) isIdle(v sim.View) bool {
	return !slices.ContainsFunc(b.desks, func(d *Desk) bool { return d.isReady(v) && len(d.orders) > 0 })
}

func (d *Desk) isReady(v sim.View) bool { return v.Up(d.id) && !v.Paused(d.id) && !d.isClosed }

// beginReads gives each read to the client that has written its key last, if that client still runs. At a level such
// as sequential consistency, only that client is sure to see the write.
func (b *Board) beginReads(v sim.View) {
	b.reading = reading{hasBegun: true, deadline: v.Now().Add(b.ReadFor)}
	var reads []Read
	readers := map[string]*Desk{}
	for _, o := range b.Orders {
		if o.first == nil {
			continue
		}
		d := b.readerFor(v, o.Client)
		own, isComplete := d.Dialect.ReadsOf(o.Operation, o.first)
		b.reading.isPartial = b.reading.isPartial || !isComplete
		for _, r := range own {
			if len(own) == 1 && o.isWrite() {
				r.Key = o.Key
			}
			if readers[r.Text] == nil {
				reads = append(reads, r)
			}
			readers[r.Text] = d
		}
	}

	for _, r := range reads {
		d := readers[r.Text]
		o := &Order{Operation: r.Operation, Client: d.id, first: r.Request, request: r.Request, isReadBack: true}
		d.orders = append(d.orders, o)
		b.reading.orders = append(b.reading.orders, o)
	}
}

// readerFor returns the desk of a client if it can read, and else that of the current step.
func (b *Board) readerFor(v sim.View, client sim.NodeID) *Desk {
	for _, d := range b.desks {
		if d.id == client && d.isReady(v) {
			return d
		}
	}
	return b.stepping
}

// aimRead lets the first order, if it is a read, begin at the present leader.
func (d *Desk) aimRead() {
	if o := d.orders[0]; o.isReadBack && !o.isUnderWay {
		o.Server, _ = d.board.View().Leader()
	}
}

// failRead handles a read that has got no answer. It returns the pause before the next request. After the deadline, the
// desk gives up its other reads too, so that the probes can show what is wrong with the system.
func (d *Desk) failRead() time.Duration {
	if d.board.View().Now() >= d.board.reading.deadline {
		d.orders = nil
		return 0
	}
	o := d.orders[0]
	o.failures++
	o.request = o.first
	o.isUnderWay = false
	return poll
}

// FailedReads returns how often the desk has tried its present read in vain. It is 0 during any other operation.
func (d *Desk) FailedReads() int {
	if len(d.orders) == 0 {
		return 0
	}
	return d.orders[0].failures
}
