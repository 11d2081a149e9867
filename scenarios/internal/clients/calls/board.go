// Package calls carries out the lines "call ..." of a schedule, with the clients that the system has anyway:
//
//	line ─► Board ─► Order ─► Desk ─► Dialect ─► client ─► history
//
// The [Board] of a run chooses a client. That client sits behind a [Desk], which holds back its probes and final reads
// until the heal. Its [Dialect] turns the common vocabulary into the system's own operations, so the usual judges see
// an ordinary history. After the heal, the desks read the keys that the calls have written.
//
// Until the heal, no event may depend on the later lines of the schedule, or on the time of the heal. Package steps
// writes the schedule while the run is in progress, and the finished schedule must repeat that run.
package calls

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Order is a call on its way to a client, and later its result.
type Order struct {
	Operation
	Client sim.NodeID
	// Server is asked first, or is 0 if the client stays with its present one. If IsPinned is set, no other is asked.
	Server   sim.NodeID
	IsPinned bool
	// IsSteady is set if the order is no call, but a write of a [Steady].
	IsSteady bool

	// HasEnded is set once the fields below are final.
	HasEnded bool
	Outcome  sim.Outcome
	// Result is the answer. Err is set if that answer is an error of the store, such as a bad version, or if the client
	// has refused the call.
	Result string
	Err    error
	// Output is the typed answer to the last request, or nil if that has had none.
	Output any
	// Refusal describes the reply with which a server has made the client give up, or is "".
	Refusal string
	// Problem is the error with which the client of a program has given up, if it has no reply to show.
	Problem string

	// request is the input of the open operation in the history, or of the next one. first is the first of these, and
	// isUnderWay is set once that has its answer.
	first, request any
	isUnderWay     bool
	// number is the position in Board.Orders, from 1, or 0.
	number int
	// at is the time of the call.
	at sim.Time
	// isReadBack is set if the order is no call, but reads a key that a call has written.
	isReadBack bool
	// failures counts the attempts of such a read that have got no answer.
	failures int
}

// IsOK reports whether the order has ended with an answer that is no error.
func (o *Order) IsOK() bool { return o.HasEnded && o.Outcome == sim.OK && o.Err == nil }

// IsScripted reports whether the order is a call, and neither a steady write nor a read after the heal.
func (o *Order) IsScripted() bool { return o.number != 0 }

// Kind implements [sim.Message].
func (o *Order) Kind() string { return "Call" }

// String implements [sim.Message].
func (o *Order) String() string { return o.Text }

// Fold implements [sim.Message].
func (o *Order) Fold(d sim.Digest) sim.Digest { return d.MixString(o.Text).Mix(uint64(o.Server)) }

// Pinner is a default client, as the client of a whole program sees it. Only the latter has the replies and redirects.
type Pinner interface {
	// PinnedOrder returns the open order if it must end with the first reply of its server, and otherwise nil.
	PinnedOrder() *Order
}

// Board holds the clients and the orders of one run.
type Board struct {
	// IsHealed reports whether the schedule is over. Notice records a line that no client could take.
	IsHealed func() bool
	Notice   func(text string)
	// View returns the world of the run.
	View func() sim.View
	// ReadFor is the time for which the keys that calls have written are read after the heal, until each read has an
	// answer. If it is 0, they are not read.
	ReadFor time.Duration
	// Steady is nil if the calls replace the workload.
	Steady *Steady
	// Orders has an element for each call so far.
	Orders []*Order
	// operatedAt is the time of the first operator's call, if hasOperated is set.
	operatedAt  sim.Time
	hasOperated bool

	// lines lists the calls that have happened. The world does not record them, since they are no faults.
	lines []classify.Call
	// halfPuts lists the events at which a put has got an answer that calls for another request.
	halfPuts []uint64
	// desks lists the desk of each client's latest incarnation.
	desks []*Desk
	// stepping is the desk of the client that has had the latest step.
	stepping *Desk
	reading  reading
}

// Add adds the desk of a client that starts. The orders of its previous incarnation are lost.
func (b *Board) Add(client sim.NodeID, d *Desk) {
	d.board = b
	d.id = client
	byID := func(d *Desk, id sim.NodeID) int { return cmp.Compare(d.id, id) }
	i, isRestart := slices.BinarySearchFunc(b.desks, client, byID)
	if !isRestart {
		b.desks = slices.Insert(b.desks, i, d)
		return
	}

	for _, o := range b.desks[i].orders {
		o.Outcome = sim.Unknown
		o.HasEnded = true
	}
	b.desks[i] = d
}

// TakesCalls reports whether any client has a desk.
func (b *Board) TakesCalls() bool { return len(b.desks) > 0 }

// Check returns an error if the clients cannot perform a call.
func (b *Board) Check(call classify.Call) error {
	text, by, _ := call.Call()
	switch {
	case text == "":
		return nil
	case !b.TakesCalls():
		return errors.New("this system takes no calls: they need the default client of a ServiceOf, or the Clients " +
			"of a programs.Cluster")
	case by != 0 && !slices.ContainsFunc(b.desks, func(d *Desk) bool { return d.id == by }):
		return fmt.Errorf("%s takes no calls", by)
	}
	_, err := b.desks[0].newOrder(text)
	return err
}

// choose returns the running client with the fewest calls, or nil. If by is not 0, only that client counts. A paused
// client is the last resort, since it cannot begin the call.
func (b *Board) choose(v sim.View, by sim.NodeID) (best *Desk) {
	load := func(d *Desk) int {
		if v.Paused(d.id) {
			return math.MaxInt
		}
		return 2*d.openCalls() + int(sim.Bit(d.isOwnOpen || d.isAsking && !d.isCalling()))
	}
	for _, d := range b.desks {
		isEligible := v.Up(d.id) && !d.isClosed && (by == 0 || by == d.id)
		if isEligible && (best == nil || load(d) < load(best)) {
			best = d
		}
	}
	return best
}

// IsBusy reports whether a call by the given client, or by any if that is 0, would have to wait for an earlier one.
func (b *Board) IsBusy(v sim.View, by sim.NodeID) bool {
	d := b.choose(v, by)
	return d != nil && d.openCalls() > 0
}

// IsCalling reports whether the client of the current step works on an order, other than a steady write.
func (b *Board) IsCalling() bool { return b.stepping != nil && b.stepping.isCalling() }

func (d *Desk) isCalling() bool { return len(d.orders) > 0 && !d.orders[0].IsSteady && !d.isOwnOpen }

// IsPinning reports whether the client of the current step works on an order that names its server.
func (b *Board) IsPinning() bool { return b.IsCalling() && b.stepping.orders[0].IsPinned }

// HasCalled reports whether a line of the script has happened.
func (b *Board) HasCalled(line nemesis.Fault) bool {
	return slices.ContainsFunc(b.lines, func(c classify.Call) bool { return c.IsInstanceOf(line) })
}

// Assign implements sim.Config.Operate.
func (b *Board) Assign(v sim.View, server sim.NodeID, line string) (_ sim.Order, isCall bool) {
	fault, _ := nemesis.ParseFault(line)
	call := classify.CallOf(fault)
	if call == nil || (line == "end" && server != 0) { // a provocation may have that name too
		return sim.Order{}, false
	}
	b.lines = append(b.lines, call)
	if line == "end" {
		return sim.Order{IsCall: true}, true
	}

	if call.IsOperators() && !b.hasOperated {
		b.operatedAt = v.Now()
		b.hasOperated = true
	}
	o, err := b.place(v, server, call)
	if err != nil {
		b.Notice(fmt.Sprintf("%q had no effect in a run: %v", line, err))
		b.Orders = append(b.Orders, &Order{HasEnded: true, Outcome: sim.Failed, Err: err})
		return sim.Order{IsCall: true}, true
	}
	b.Orders = append(b.Orders, o)
	o.number = len(b.Orders)
	o.at = v.Now()
	return sim.Order{Client: o.Client, Message: o, IsCall: true}, true
}

// place queues a call at the desk of its client. server is the one that the call names, or 0.
func (b *Board) place(v sim.View, server sim.NodeID, call classify.Call) (*Order, error) {
	text, by, isPinned := call.Call()
	d := b.choose(v, by)
	switch {
	case d == nil:
		return nil, errors.New("its client was not running")
	case isPinned && server == 0:
		return nil, errors.New("there was no such server")
	case !isPinned:
		server, _ = v.Leader()
	}

	o, err := d.newOrder(text)
	if err != nil {
		return nil, err
	}
	o.Server = server
	o.IsPinned = isPinned
	d.orders = append(d.orders, o)
	return o, nil
}

// JoinPuts returns a history with one operation for each put. On ZAB, the put of a new key is a set that finds no
// znode, and then a create. The result has the last request, with the start of the first.
func (b *Board) JoinPuts(history []sim.Op) (joined []sim.Op) {
	open := map[sim.NodeID]int{}
	for _, op := range history {
		at, continues := open[op.Client]
		if continues {
			op.Call = joined[at].Call
			op.CallSeq = joined[at].CallSeq
			joined[at] = op
		} else {
			at = len(joined)
			joined = append(joined, op)
		}

		delete(open, op.Client)
		if _, isHalf := slices.BinarySearch(b.halfPuts, op.ReturnSeq); isHalf {
			open[op.Client] = at
		}
	}
	return joined
}
