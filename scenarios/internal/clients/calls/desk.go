package calls

import (
	"errors"
	"fmt"
	"time"

	"schism/checker"
	"schism/sim"
)

// Client is the machine of a client that begins each operation of its own script when timerPause ends.
type Client interface {
	sim.Machine
	Done() bool
}

// Dialect connects calls with one client. A request is an operation of the system, such as ZooKeeper's create. One call
// may take several of them.
type Dialect interface {
	// Translate returns the first request for an operation, or an error if the system does not have the operation.
	Translate(op Operation) (request any, err error)
	// Begin makes the idle client begin a request of o.
	Begin(o *Order, request any, out *sim.Effects)
	// Conclude sets o.Result and o.Err from the answer to a request. It returns the next request, or nil.
	Conclude(o *Order, request, output any) (next any)
	// ReadsOf returns the reads of the keys that an operation with the given first request may write. isComplete is
	// false if it may write something for which the system has no read.
	ReadsOf(op Operation, request any) (reads []Read, isComplete bool)
}

// refusalReader is a [Dialect] that can tell why a server has refused a request.
type refusalReader interface {
	// Refusal returns the error in a reply, or "" if the message is no reply.
	Refusal(sim.Message) string
}

// gatekeeper is a [Dialect] with requests that depend on the state of the client, such as the IDs of its watches.
type gatekeeper interface {
	// Admit returns the request to begin in the place of the given one, or the reason why the client refuses it.
	Admit(o *Order, request any) (any, error)
}

const (
	// timerPause is the timer with which each kind of client begins its next operation. The client would set it by the
	// time of the heal, so an open desk takes it over.
	timerPause sim.TimerID = 0
	// poll is the time between two looks of an idle desk at whether the heal has come.
	poll = 500 * time.Millisecond
)

// Desk is a machine that passes orders to a client, one at a time. After the heal and the last order, it closes: from
// then on, it passes every event through, and the client follows its own script.
type Desk struct {
	Client  Client
	Dialect Dialect

	board *Board
	id    sim.NodeID
	// orders lists those that have not ended. isAsking is set while a request of the first is open.
	orders   []*Order
	isAsking bool
	isClosed bool
	beside
}

// Done reports whether all operations of the client have ended.
func (d *Desk) Done() bool {
	return (d.isClosed || d.hasStopped && len(d.orders) == 0) && d.Client.Done()
}

// CallNumber returns the number of the line "call" on which the client works, from 1, or 0 if it works on none.
func (d *Desk) CallNumber() int {
	if len(d.orders) == 0 || d.orders[0].isReadBack {
		return 0
	}
	return d.orders[0].number
}

// Close leaves the client to itself at once.
func (d *Desk) Close() { d.isClosed = true }

func (d *Desk) newOrder(text string) (*Order, error) {
	op, err := Parse(text)
	if err != nil {
		return nil, err
	}
	request, err := d.Dialect.Translate(op)
	return &Order{Operation: op, Client: d.id, first: request, request: request}, err
}

// Step implements [sim.Machine].
func (d *Desk) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	d.board.stepping = d
	d.wasCalling = d.isCalling()
	if d.board.Steady != nil && !d.isClosed {
		d.stepBeside(now, ev, out)
		return
	}
	_, isOrder := ev.Msg.(*Order)
	isPause := ev.Kind == sim.Timeout && ev.Timer == timerPause
	if isPause && len(d.orders) == 0 && !d.isClosed && d.board.IsHealed() && d.board.isOver() {
		d.Close()
	}

	switch {
	case d.isClosed:
		d.Client.Step(now, ev, out)
	case !isOrder && !isPause:
		d.relay(now, ev, out)
	case d.isAsking:
	case isPause && len(d.orders) > 0:
		d.begin(out)
	default:
		d.rest(out)
	}
}

// begin begins the next request of the first order. One that the client refuses does not enter the history.
func (d *Desk) begin(out *sim.Effects) {
	o := d.orders[0]
	if g, ok := d.Dialect.(gatekeeper); ok {
		o.request, o.Err = g.Admit(o, o.request)
		if o.Err != nil {
			d.board.Notice(fmt.Sprintf("%q had no effect in a run: %v", "call "+o.Text, o.Err))
			d.conclude(sim.Failed, nil)
			d.rest(out)
			return
		}
	}

	d.isAsking = true
	d.aimRead()
	if !o.IsSteady {
		d.connect(o)
	}
	d.Dialect.Begin(o, o.request, out)
}

// rest sets the timer for the next request, or for the next poll.
func (d *Desk) rest(out *sim.Effects) {
	if len(d.orders) > 0 {
		out.SetTimer(timerPause, 0, 0)
	} else {
		out.SetTimer(timerPause, poll, poll)
	}
}

// relay steps the client, and notices the end of its request.
func (d *Desk) relay(now sim.Time, ev sim.Event, out *sim.Effects) {
	from := len(out.List())
	d.Client.Step(now, ev, out)

	var end sim.Effect
	hasEnded := false
	out.Rewrite(from, func(f sim.Effect) (_ sim.Effect, keep bool) {
		switch f.Kind {
		case sim.EffectReturn:
			end = f
			hasEnded = true
		case sim.EffectInvoke: // the client tries the same request at another server
			hasEnded = false
		}
		return f, f.Kind != sim.EffectSetTimer || f.Timer != timerPause
	})

	if r, ok := d.Dialect.(refusalReader); ok && hasEnded && end.Outcome != sim.OK {
		d.orders[0].Refusal = r.Refusal(ev.Msg)
	}
	switch {
	case hasEnded && end.Outcome != sim.OK && d.orders[0].isReadBack:
		d.isAsking = false
		pause := d.failRead()
		out.SetTimer(timerPause, pause, pause)
	case hasEnded:
		d.conclude(end.Outcome, end.Value)
		d.rest(out)
	case ev.Kind == sim.Start:
		d.rest(out)
	}
}

// conclude handles the end of the open request.
func (d *Desk) conclude(outcome sim.Outcome, output any) {
	o := d.orders[0]
	d.isAsking = false
	o.isUnderWay = true
	o.Outcome = outcome
	if outcome == sim.OK {
		o.request = d.Dialect.Conclude(o, o.request, output)
	}
	if reason := d.FailureIn(output); outcome == sim.Failed && reason != "" {
		o.Err = errors.New(reason)
	}
	if outcome == sim.OK && o.request == nil {
		o.Output = checker.ReplyOf(&sim.Op{Output: output})
	}
	if outcome != sim.OK || o.request == nil {
		o.HasEnded = true
		d.orders = d.orders[1:]
	} else if o.Verb == Put {
		d.board.halfPuts = append(d.board.halfPuts, d.board.View().Seq())
	}
}

// Handover is the message with which a [Dialect] hands a request to a client of the built-in systems. Those cannot
// import this package, and recognize the message by its method Call.
type Handover[Op any] struct {
	*Order
	Request Op
}

// Call returns the request, and Order.Server and Order.IsPinned.
func (h Handover[Op]) Call() (request Op, server sim.NodeID, isPinned bool) {
	return h.Request, h.Server, h.IsPinned
}
