package harness

import (
	"fmt"
	"time"

	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/process/ownpanic"
	"schism/sim"
)

// The timers of the ready client, which is the client of every [ServiceOf] without a Client.
const (
	// timerPause ends the pause before an operation. timerPatience ends the wait for the answer of one server, or the
	// pause after a refusal. timerGiveUp ends the operation.
	timerPause sim.TimerID = iota
	timerPatience
	timerGiveUp
)

// The shortest and the longest pause of the ready client after a refusal.
const (
	refusedMin = 20 * time.Millisecond
	refusedMax = 50 * time.Millisecond
)

// readyClient performs the calls of a [ServiceOf], one after the other. It is a [sim.Machine].
//
//  1. Every operation is called once and returns once.
//  2. A write is sent again only if no server can have done it, or if servers recognise repeated requests.
//  3. If an operation is given up before it was sent, its outcome is Failed; if it was sent, the outcome is Unknown.
//  4. After a reply that leaves its outcome open, a write may be superseded by one with a fresh value; see moveOn.
//  5. Each operation that it holds as an any has the type I of its service.
type readyClient struct {
	service *untypedService
	id      sim.NodeID
	servers []sim.NodeID
	script  untypedScript
	player  untypedPlayer

	// next is the index of the open call. Between calls it is the index of the next one.
	next int
	// born is the time of the last start, in nanoseconds plus 1. Numbers of requests begin with it, so that they differ
	// from those before a crash.
	born uint64
	// server is the index of the server that gets the next request.
	server int
	// open is the request of the open operation, nil between operations. sent is set while the request is on its way to
	// server. doubtful is set once any server may have got it.
	open           *Request[any]
	sent, doubtful bool
	// message is the copy of open that the servers get. It must be made anew for each new value of open.
	message sim.Message
	// refusals counts the attempts of the open operation that were refused or broken off.
	refusals int
	callState
	// renewed holds the drawn value of the last write that has succeeded in a later attempt, and the value of that one.
	renewed struct{ drawn, written string }
	// Each request has a channel of its own, because an old channel may be open at the client's end only. dial is the
	// token of the last channel. channel is that channel once it is open, else 0.
	dial    sim.Token
	channel sim.ChanID
	// final is nil unless the client makes the final reads. They follow its script.
	final *finalReader
	// turns is nil unless the client takes the turns. They follow the final reads.
	turns *turnTaker
	// abandoned counts the calls of abandon that have ended a write. proves is the result of provesRecovery for the
	// open operation.
	abandoned int
	proves    bool
	// wasRead is set if the last operation that was called is a read.
	wasRead bool
	// crashesAtCall is readBacks.crashes at the time of that call.
	crashesAtCall int
	// succeeded is the argument of Persist, and repeated the request that the client calls again because of it. Both
	// are nil outside of reruns.
	succeeded func()
	repeated  *Request[any]
	// roams is set by KeepWriting, and roamed counts the writes since.
	roams  bool
	roamed int
	// blamesServer is set if the client panics because of an answer.
	blamesServer bool
}

// DefaultClient returns the machine that y uses if its field Client is nil, for clients that wrap it.
func (y ServiceOf[I, O]) DefaultClient(id sim.NodeID, servers []sim.NodeID, s Script[Call[I], I, O]) sim.Machine {
	if s.stage != nil && s.stage.run != nil {
		y.setTimeouts(s.stage.run)
	} else {
		y.setTimeouts(new(Run))
	}
	return y.ready(id, servers, s)
}

// ready returns the ready client with the given id.
func (y ServiceOf[I, O]) ready(id sim.NodeID, servers []sim.NodeID, s Script[Call[I], I, O]) sim.Machine {
	return newReadyClient(untypeService(&y), id, servers, untypeScript(&s), untypePlayer(s.Recipe))
}

// newReadyClient is [ServiceOf.ready] without type parameters.
func newReadyClient(
	y *untypedService, id sim.NodeID, servers []sim.NodeID, s untypedScript, player untypedPlayer,
) sim.Machine {
	c := &readyClient{service: y, id: id, servers: servers, script: s, player: player,
		server: (id.Number() - 1) % len(servers)}
	if s.stage != nil {
		y.text = s.stage.text
	}
	if !c.IsProber() || s.stage == nil {
		return c.machine()
	}
	if s.stage.window > 0 && y.Final.Reads != nil {
		c.final = &finalReader{FinalReads: y.Final, stage: s.stage}
	}
	c.turns = newTurnTaker(c.service, s.stage, c.final)
	return c.machine()
}

// messageKinds returns the kinds of messages between clients and servers, nil if the clients are other machines.
func (y ServiceOf[I, O]) messageKinds() []string {
	if y.Client != nil {
		return nil
	}
	return []string{(*Request[I])(nil).Kind(), (*Reply)(nil).Kind()}
}

// The clients of whole programs find these methods by type assertions.
var (
	_ classify.ServerChooser    = (*readyClient)(nil)
	_ classify.FailureExplainer = (*readyClient)(nil)
)

// OwnsPanic reports whether the current panic in a step of c is an error of schism. Package sim calls it.
func (c *readyClient) OwnsPanic() bool { return !c.blamesServer && ownpanic.InStep() }

// Done reports whether all operations have ended.
func (c *readyClient) Done() bool {
	return c.scriptDone() && !c.readsFinally() && !c.takesTurns()
}

// ChoosesServers reports whether the script is over, after which each operation stays with the server it names.
func (c *readyClient) ChoosesServers() bool { return c.scriptDone() }

// Prefer makes the client send its next request to a server.
func (c *readyClient) Prefer(server sim.NodeID) { c.server = server.Number() - 1 }

func (c *readyClient) readsFinally() bool { return c.final != nil && !c.final.done }
func (c *readyClient) takesTurns() bool   { return c.turns != nil && c.turns.phase != nil }

// scriptDone reports whether all operations but the final reads and those of the turns have ended.
func (c *readyClient) scriptDone() bool {
	if c.player.Plays() {
		return c.born > 0 && !c.player.Open()
	}
	return c.next >= len(c.script.Ops)
}

// Step implements [sim.Machine].
func (c *readyClient) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	c.noticeCrashes()
	switch ev.Kind {
	case sim.Start:
		c.born = uint64(now) + 1
		if c.player.Plays() {
			c.player.Next(nil)
		}
		c.pause(now, out)
	case sim.Opened:
		if c.open == nil || ev.Token != c.dial {
			out.Close(ev.Chan) // the channel belongs to an earlier request
			return
		}
		out.SendOn(ev.Chan, c.message)
		c.channel = ev.Chan
		c.sent = true
		c.doubtful = true
	case sim.Closed:
		if c.open == nil || ev.Chan != c.channel {
			return
		}
		c.channel = 0
		c.acceptRefusalOfSize(out)
		if u, ok := ev.Msg.(*attempts.Unknown); ok && (!c.open.reads || u.LooksDone()) {
			c.moveOn(now, u, out)
		} else if c.hasFinalError() {
			c.end(now, nil, sim.Unknown, out)
		} else if c.scriptDone() && c.open.reads {
			c.end(now, nil, sim.Failed, out)
		} else if c.open.reads || c.service.Repeats {
			c.awaitRetry(out)
		} else if c.sent {
			c.abandon(now, true, out)
		}
	case sim.Receive:
		if r, ok := ev.Msg.(*Reply); ok && c.open != nil && r.Number == c.open.Number {
			c.answer(now, ev.From, r, out)
		}
	case sim.Timeout:
		c.timeout(now, ev.Timer, out)
	}
}

// timeout handles the end of a timer.
func (c *readyClient) timeout(now sim.Time, timer sim.TimerID, out *sim.Effects) {
	switch timer {
	case timerPause:
		if c.repeated != nil {
			c.invoke(c.repeated.Op, out)
			return
		}
		next, ops := c.next, len(c.script.Ops)
		c.skipRest()
		c.probeAgain()
		if c.next > next || len(c.script.Ops) > ops {
			c.pause(now, out)
		} else if c.awaitsStop() {
			out.SetTimer(timerPause, stopPoll, stopPoll)
		} else if early := c.probeIsEarly(); early > 0 {
			out.SetTimer(timerPause, early, early)
		} else if c.scriptDone() {
			c.callFinal(now, out)
		} else {
			c.call(out)
		}
	case timerPatience:
		if c.sent && !c.open.reads && !c.service.Repeats {
			c.abandon(now, false, out)
			return // the server may have done the write, so the client waits for this server, or for timerGiveUp
		}
		if c.scriptDone() { // a final read stays with its server
			c.end(now, nil, c.finalFailure(), out)
			return
		}
		if c.isPinned() {
			return // it waits for this server, or for timerGiveUp
		}
		if c.yields() {
			c.timeout(now, timerGiveUp, out)
			return
		}
		if !c.supersede(out) {
			return
		}
		c.server = (c.server + 1) % len(c.servers)
		c.sent = false
		c.ask(out)
	case timerGiveUp:
		outcome := sim.Failed
		if c.doubtful && !(c.scriptDone() && c.open.reads) {
			outcome = sim.Unknown
		}
		if c.order != nil { // if no server shows that it leads, the next call begins where this one has left off
			c.server = (c.server + 1) % len(c.servers)
		}
		c.end(now, nil, outcome, out)
	}
}

// pause sets the timer for the next operation.
func (c *readyClient) pause(now sim.Time, out *sim.Effects) {
	if c.Done() {
		return
	}
	var start, wait time.Duration
	if s := c.script.stage; s != nil && now < s.begin && c.next == 0 {
		now, start = s.begin, s.begin.Sub(now)
	}
	switch {
	case c.scriptDone():
	case c.player.Plays():
		wait = c.player.Think()
	default:
		wait = c.script.Ops[c.next].Pause
		wait += c.untilBurst(now.Add(wait))
		_, hasSuspect := c.suspect() // it gets the whole time to recover
		if i := c.next - (len(c.script.Ops) - len(c.script.NotBefore)); i >= 0 && (!c.isRecovered() || hasSuspect) {
			wait = max(wait, c.script.NotBefore[i].Sub(now))
		}
	}
	out.SetTimer(timerPause, start+wait, start+wait)
}

// untilBurst returns the time for which the next operation, which is due at the given time, waits for the other
// clients.
func (c *readyClient) untilBurst(due sim.Time) time.Duration {
	if s := c.script.stage; s == nil || !s.promises.IsBurst(c.script.Ops[c.next].Op) {
		return 0
	}
	return promise.BurstPeriod - time.Duration(due)%promise.BurstPeriod
}

// probeIsEarly returns the time until the heal if the next operation is the last write among the probes, and else 0.
// A fast clock of the client would otherwise leave the run without any write after the heal, and so without a verdict.
func (c *readyClient) probeIsEarly() time.Duration {
	s, ops := c.script.stage, c.script.Ops
	if s == nil || c.next >= len(ops) || c.next < len(ops)-len(c.script.NotBefore) || c.service.reads(ops[c.next].Op) ||
		c.next+1 < len(ops) && !c.service.reads(ops[c.next+1].Op) {
		return 0
	}
	return s.healed.Sub(s.view.Now())
}

// callFinal begins the next final read or operation of a turn, or waits for it.
func (c *readyClient) callFinal(now sim.Time, out *sim.Effects) {
	var call *Call[any]
	var wait time.Duration
	for call == nil && wait == 0 && c.scriptDone() && !c.Done() {
		if c.readsFinally() {
			call, wait = c.final.next()
			c.probeAgain()
		} else {
			call, wait = c.turns.next(out)
		}
	}
	if !c.scriptDone() {
		c.pause(now, out)
	} else if call != nil {
		c.server = call.First.Number() - 1
		c.invoke(call.Op, out)
	} else if wait > 0 {
		out.SetTimer(timerPause, wait, wait)
	}
}

// finalFailure returns the outcome of a final read without an answer. A read has no effect, so Failed is true, and the
// checks of liveness do not hold it against a server that need not answer.
func (c *readyClient) finalFailure() sim.Outcome {
	if c.sent && !c.open.reads {
		return sim.Unknown
	}
	return sim.Failed
}

// call begins the next operation.
func (c *readyClient) call(out *sim.Effects) {
	if c.player.Plays() {
		c.invoke(c.player.Op(), out)
		return
	}
	call := &c.script.Ops[c.next]
	if call.First != 0 {
		c.server = (call.First.Number() - 1) % len(c.servers)
	}
	if read, isReplaced := c.readBack(*call); isReplaced {
		c.invoke(read, out)
		return
	}
	c.chooseServer(call.Op)
	c.invoke(c.withRenewedOld(c.recheck(*call)), out)
}

// invoke begins an operation at the current server.
func (c *readyClient) invoke(op any, out *sim.Effects) {
	c.open = &Request[any]{Client: c.id, Number: c.born + uint64(c.next), Op: op, reads: c.service.reads(op)}
	c.open.text = c.service.text
	c.repeated = nil
	c.wasRead = c.open.reads
	if s := c.script.stage; s != nil {
		c.crashesAtCall = s.back.crashes
		if s.view != (sim.View{}) {
			c.open.callSeq = s.view.Seq()
		}
	}
	c.sent = false
	c.doubtful = false
	c.refusals = 0
	c.callState = callState{original: op}
	c.proves = c.provesRecovery()
	c.noteCall()
	c.noteProbe()
	c.message = c.service.message(c.open)
	out.Invoke(c.open.Op)
	if !c.open.reads {
		c.beginWrite()
	}
	out.SetTimer(timerGiveUp, c.service.GiveUp, c.service.GiveUp)
	c.ask(out)
}

// ask opens a new channel to the current server. The request follows once the channel is open.
func (c *readyClient) ask(out *sim.Effects) {
	c.hangUp(out)
	c.dial++
	out.Dial(c.servers[c.server], c.dial)
	out.SetTimer(timerPatience, c.service.Patience, c.service.Patience)
}

// hangUp closes the channel of the last request.
func (c *readyClient) hangUp(out *sim.Effects) {
	if c.channel != 0 {
		out.Close(c.channel)
		c.channel = 0
	}
}

// answer handles the reply of a server to the open operation.
func (c *readyClient) answer(now sim.Time, from sim.NodeID, r *Reply, out *sim.Effects) {
	if !r.Refused {
		if r.Output != nil && !c.service.isOutput(r.Output) {
			c.blamesServer = true
			panic(fmt.Sprintf("harness: %s answers %v with a %T: the answers of the service have another type", from,
				c.open.Op, r.Output))
		}
		a := &answered{output: r.Output, at: r.At, server: from, reads: r.returnsValue()}
		a.isOutsideDigest = r.isOutsideDigest
		c.end(now, a, sim.OK, out)
		return
	}
	c.acceptRefusalOfSize(out)
	if c.isPinned() {
		c.end(now, nil, sim.Failed, out)
		return
	}
	if c.open.reads || c.service.Repeats || from == c.servers[c.server] {
		c.sent = false
		c.noteRefusal()
		c.awaitRetry(out)
	}
}

// end ends the open operation with the given outcome; a is nil if there is no answer.
func (c *readyClient) end(now sim.Time, a *answered, outcome sim.Outcome, out *sim.Effects) {
	switch {
	case a != nil:
		out.Return(a, outcome)
	case c.unknown != nil:
		out.Return(c.unknown, outcome)
	default:
		out.Return(nil, outcome)
	}
	c.noteEnd(outcome)
	looksDone := c.unknown != nil && c.unknown.LooksDone() && !c.open.reads
	if c.succeeded != nil {
		if outcome != sim.OK && !looksDone {
			c.prepareRepeat(out)
			return
		}
		c.succeeded()
	}
	if a != nil && c.open.reads {
		c.noteReadBack()
	}
	if a != nil && !c.open.reads {
		c.acknowledgeWrite(a.server, out)
		c.rememberWrite()
	}
	if outcome == sim.OK || looksDone {
		c.noteSuccess()
	}
	if c.proves && outcome == sim.OK {
		c.script.stage.proveRecovery()
	}
	c.hangUp(out)
	final := c.scriptDone()
	c.open = nil
	c.next++
	out.StopTimer(timerPatience)
	out.StopTimer(timerGiveUp)
	switch {
	case final && c.readsFinally():
		c.final.record(a, c.refusals > 0)
	case final:
		c.turns.record(a != nil || looksDone)
	case c.player.Plays():
		var last any
		if a != nil {
			last = a.output
		}
		c.player.Next(last)
	}
	c.probeAgain()
	c.pause(now, out)
}
