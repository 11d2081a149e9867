package kvserver

import (
	"schism/raft/kvapi"
	"schism/sim"
)

// This file lets an operation on watches wait for its server's answer, if a test has ordered it. The client is then in
// the phase awaiting, and sends the request again over each new stream.
//
//  1. A watch exists after its call exactly if that has ended OK. A cancellation ends the watch with any outcome.
//  2. All watches of a client share one stream, which stays at the server of a pinned watch. A later call moves them
//     all if it is pinned to another server, or gets no answer at this one. The mark "pinned-watch-moved" records that.
//
// A stream keeps the order of its messages, so the echo of a Ping separates earlier responses from later ones.

// watchCall is the progress of such an operation.
type watchCall struct {
	// created is the header with which a server has confirmed the watch. Its Server is 0 until then.
	created kvapi.Header
	// hasEcho is set once a Ping has come back.
	hasEcho bool
}

// await begins the open operation. Unless it is pinned, it uses an open stream, whichever server that has.
func (c *Client) await(out *sim.Effects) {
	l := &c.link
	op := c.op()
	out.Invoke(op)
	out.SetTimer(timerTimeout, c.cfg.Timeout, c.cfg.Timeout)
	c.phase = awaiting
	c.watchCall = watchCall{}
	if op.Kind == kvapi.Watch {
		s := subscription{op: op, next: op.Revision}
		if c.isPinned {
			s.pin = c.cfg.Servers[c.server]
		}
		l.subscriptions = append(l.subscriptions, s)
	}

	if l.state == streaming && (!c.isPinned || l.server == c.server) {
		c.sendAwaited(out)
		return
	}
	l.server = c.server
	if pin := c.WatchPin(); pin != 0 && !c.isPinned {
		l.server = c.place(pin)
	}
	c.redial(out)
}

// redial replaces the stream by a new one.
func (c *Client) redial(out *sim.Effects) {
	if c.link.channel != 0 {
		out.Close(c.link.channel)
	}
	c.dial(out)
}

// sendAwaited sends the open operation over the stream.
func (c *Client) sendAwaited(out *sim.Effects) {
	if c.op().Kind == kvapi.ProgressRequest {
		// The client also asks for progress as a sign of life, and such an answer may be older than this call.
		out.SendOn(c.link.channel, &Ping{})
	}
	c.sendOn(c.op(), out)
}

// handleAwaited ends the open operation if a message answers it.
func (c *Client) handleAwaited(message sim.Message, out *sim.Effects) {
	switch m := message.(type) {
	case *kvapi.WatchResponse:
		c.handleConfirmation(m, out)
	case *Ping:
		c.watchCall.hasEcho = true
		if c.watchCall.created.Server != 0 {
			c.stopAwaiting(out)
		}
	case *kvapi.Response:
		if m.Op == c.op().Kind { // the store has no watches
			c.stopAwaiting(out)
		}
	}
}

// handleConfirmation is handleAwaited for a response that the subscriptions have already seen.
func (c *Client) handleConfirmation(m *kvapi.WatchResponse, out *sim.Effects) {
	op := c.op()
	isGone := c.link.find(op.WatchID) < 0
	isAnswer := false
	switch {
	case op.Kind == kvapi.ProgressRequest:
		isAnswer = m.WatchID == kvapi.NoWatch && c.watchCall.hasEcho
	case m.WatchID != op.WatchID:
	case op.Kind == kvapi.CancelWatch:
		isAnswer = isGone
	case isGone:
		c.end(nil, sim.Failed, out)
	case m.Created && op.Revision > 0:
		// As in etcd, the server confirms a watch of a compacted revision, and cancels it with its next message.
		c.watchCall.created = m.Header
		out.SendOn(c.link.channel, &Ping{})
	default:
		isAnswer = m.Created
	}

	if isAnswer {
		c.end(&kvapi.Output{Header: m.Header}, sim.OK, out)
	}
}

// stopAwaiting ends the open operation with the confirmation that it has, or else gives it up.
func (c *Client) stopAwaiting(out *sim.Effects) {
	if c.watchCall.created.Server != 0 {
		c.end(&kvapi.Output{Header: c.watchCall.created}, sim.OK, out)
		return
	}

	op := c.op()
	if op.Kind != kvapi.ProgressRequest {
		c.unsubscribe(c.link.find(op.WatchID), out)
		if c.link.state == streaming {
			c.redial(out) // the server may have the watch, and forgets it with the stream
		}
	}

	outcome := sim.Failed
	if op.Kind == kvapi.CancelWatch {
		outcome = sim.Unknown
	}
	c.end(nil, outcome, out)
}
