package cluster

import (
	"time"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/pacing"
	"schism/scenarios/programs/internal/maelstrom/kafka"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/sim"
)

// call is an operation of a client, with its node and the pause before it.
type call = harness.Call[model.Request]

// schedule holds the calls of all clients in one run. They are drawn together, since a workload hands out its values
// and keys in the order of time.
type schedule struct {
	run *run
	// calls has an element for each client. It is nil until the first client asks.
	calls [][]call
}

func (r *run) newSchedule() *schedule { return &schedule{run: r} }

// callsOf implements ServiceOf.Draw.
func (s *schedule) callsOf(c sim.Chooser, id sim.NodeID) []call {
	if s.calls == nil {
		s.draw(c)
	}
	return s.calls[id.Number()-1]
}

// draw spreads operations over the time limit, and gives each to any client. As in Maelstrom, the times between them
// are uniform, and each client stays with one node.
func (s *schedule) draw(c sim.Chooser) {
	r := s.run
	servers := r.host.Servers
	s.calls = make([][]call, len(r.host.Clients))
	if r.Pause == 0 {
		return
	}
	key := sim.Key{Decision: sim.DecideWorkload}
	pick := func(n int) int { return c.Index(key, n) }
	generate := r.Workload.NewGenerator(pick, len(servers))
	previous := make([]time.Duration, len(s.calls))
	for at := time.Duration(0); at < r.Limit; {
		client := pick(len(s.calls))
		node := pacing.ServerOf(client, len(servers))
		s.calls[client] = append(s.calls[client],
			call{Pause: at - previous[client], First: servers[node], Op: generate(node)})
		previous[client] = at
		// The choice 0 gives the longest pause, and so the fewest operations.
		at += max(time.Microsecond, (2*r.Pause - c.Span(key, 0, 2*r.Pause)).Truncate(time.Microsecond))
	}
}

// exchange is a request of a client, with its reply.
type exchange struct {
	op      model.Request
	node    sim.NodeID
	request *protocol.Message
	// index is the place of the operation in the history, and callSeq is its CallSeq.
	index   int
	callSeq uint64
	// isExtra is set if the ending has added the request to see whether the nodes answer.
	isExtra bool

	// reply is nil if there has been none. mistake is the error of Workload.Decode.
	reply   *protocol.Message
	mistake error
	// stray is the last message that the client has got meanwhile without an in_reply_to of its own requests, or nil.
	stray   *protocol.Message
	outcome sim.Outcome
	answer  model.Reply
	// isDeclined is set if the answer is an error that describes the state of a key. The judge of the workload checks
	// such an answer, but it does not show that the request can ever succeed.
	isDeclined bool
	// start and end are the times of the call and the return.
	start, end sim.Time

	// These fields are for the workload kafka. offsets is that member of the request, or nil. commit is the second
	// exchange of a poll, or nil.
	consumer *kafka.Consumer
	offsets  map[string]int64
	commit   *exchange
}

// pollInterval is the time after which a client looks again whether the nodes are ready, or other clients are done.
const pollInterval = 100 * time.Millisecond

// clientTimer ends a pause, or the wait for a reply.
const clientTimer sim.TimerID = 0

// client behaves as Maelstrom's clients do: it has one request at a time, and never sends a request twice.
type client struct {
	machine
	run *run
	id  sim.NodeID
	// calls lists the operations of the workload that have not begun. ending is nil except in the first client.
	calls  []call
	ending *ending
	// onlyReads is set if the workload keeps writes away from this client. It then takes over no writes either.
	onlyReads bool

	// deadline is the time from which no operation of the workload begins. It is 0 until the nodes are ready.
	deadline sim.Time
	// pauseStart is the time from which the next pause counts.
	pauseStart sim.Time
	// open is the exchange in progress, or nil. msgID is the msg_id of the last request.
	open  *exchange
	msgID int
	// hasFinished is set after the last operation of the workload, and isDone after that of the ending.
	hasFinished, isDone bool

	// consumer is the state in the workload kafka, or nil. It is valid during session.
	consumer *kafka.Consumer
	session  session
}

// newClient implements ServiceOf.Client.
func (r *run) newClient(id sim.NodeID, _ []sim.NodeID, s harness.Script[call, model.Request, model.Reply]) sim.Machine {
	c := &client{run: r, id: id, calls: s.Ops, onlyReads: areReads(s.Ops)}
	r.clients[id.Number()-1] = c
	if id.Number() == 1 {
		c.ending = &ending{run: r}
	}
	return c
}

// Done reports whether the client has ended its last operation.
func (c *client) Done() bool { return c.isDone }

// Step implements [sim.Machine].
func (c *client) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	// The clients share the timetable and the ending, so they need one clock, even if a script makes theirs drift.
	now := c.host.View().Now()

	m, isMessage := ev.Msg.(*protocol.Message)
	if isMessage {
		c.run.receive(now, m)
	}
	switch {
	case ev.Kind == sim.Start:
		out.SetTimer(clientTimer, startup, startup)
		return
	case ev.Kind == sim.Timeout && c.open != nil:
		c.finish(now, nil, out)
	case ev.Kind == sim.Timeout:
	case !isMessage || c.open == nil:
		return
	case m.Answers(c.msgID):
		c.finish(now, m, out)
	default:
		c.ignore(m)
		return
	}
	if c.open == nil {
		c.proceed(now, out)
	}
}

// ignore handles a message that does not answer the open request. A late reply to an earlier request is normal.
func (c *client) ignore(m *protocol.Message) {
	for id := range c.msgID {
		if id > 0 && m.Answers(id) {
			return
		}
	}
	c.open.stray = m
}

// proceed begins the next operation if it is due, or else sets the timer for it.
func (c *client) proceed(now sim.Time, out *sim.Effects) {
	next, due := c.next(now)
	switch {
	case next != nil:
		c.begin(now, next, out)
	case due == sim.Never:
		c.isDone = true
		out.StopTimer(clientTimer)
	default:
		out.SetTimer(clientTimer, due.Sub(now), due.Sub(now))
	}
}

// next returns the exchange that is due now. If there is none, it returns the time at which there may be one, which is
// sim.Never after the last.
func (c *client) next(now sim.Time) (_ *exchange, due sim.Time) {
	if c.deadline == 0 {
		if len(c.run.ready) < len(c.run.host.Servers) {
			return nil, now.Add(pollInterval)
		}
		c.deadline = now.Add(c.run.Limit)
		c.pauseStart = now
	}

	nextOfWorkload := c.nextAfterPause
	if c.run.hasTimetable {
		nextOfWorkload = c.nextInTimetable
	}
	if next, due := nextOfWorkload(now); due != sim.Never {
		return next, due
	}

	if !c.hasFinished {
		c.hasFinished = true
		c.run.busy--
	}
	if c.ending == nil {
		return nil, sim.Never
	}
	return c.ending.next(c.host.View())
}

// begin calls the operation of e.
func (c *client) begin(now sim.Time, e *exchange, out *sim.Effects) {
	if c.run.Workload.IsKafka {
		c.prepareKafka(now, e)
	}

	e.callSeq = c.host.View().Seq()
	e.index = len(c.run.exchanges)
	c.run.exchanges = append(c.run.exchanges, e)
	out.Invoke(e.op)
	c.ask(now, e, out)
}

// ask sends the request of e.
func (c *client) ask(now sim.Time, e *exchange, out *sim.Effects) {
	w := c.run.Workload
	c.msgID++
	body := w.Request(e.op)
	body["msg_id"] = c.msgID
	if e.offsets != nil {
		body["offsets"] = e.offsets
	}

	e.request = protocol.New(c.id.String(), e.node.String(), body)
	e.start = now
	c.open = e
	c.run.requests = append(c.run.requests, e)
	c.run.send(now, e.node, e.request, out)
	out.SetTimer(clientTimer, w.Timeout, w.Timeout)
}

// finish ends the open exchange with a reply, which is nil after a timeout.
func (c *client) finish(now sim.Time, reply *protocol.Message, out *sim.Effects) {
	e := c.open
	c.open = nil
	e.end = now
	e.reply = reply
	if reply != nil {
		c.run.decode(e)
	}
	if e.mistake != nil {
		c.run.host.Notice("a request of the type " + e.request.Type + " got a reply that " + e.mistake.Error() +
			"; as in Maelstrom, its outcome counts as unknown")
	}

	if c.run.Workload.IsKafka {
		c.recordKafka(e)
	}

	// A commit is no operation of the history. Its poll has returned already, so that a report points to the reply
	// with the messages.
	if e.op.Do == workload.Commit {
		return
	}
	var output any
	if e.isAnswered() {
		output = harness.Answered(e.answer, e.node, workload.IsRead(e.op))
	}
	out.Return(output, e.outcome)
	if !c.run.hasTimetable {
		c.pauseStart = now
	}

	if e.commit != nil {
		c.ask(now, e.commit, out)
	}
}

// decode sets the fields of e that follow from its reply.
func (r *run) decode(e *exchange) {
	e.answer, e.outcome, e.mistake = r.Workload.Decode(e.op, e.reply)
	if e.outcome != sim.OK {
		return
	}

	_, e.isDeclined = e.reply.Code()
	if err := workload.CheckID(e.reply); err != nil && !e.isDeclined {
		e.outcome = sim.Unknown
		e.mistake = err
	}
}
