package node

import (
	"fmt"

	"schism/sim"
)

// tlsTransport speaks a protocol over TLS, through the program tlsclient.
type tlsTransport struct {
	*programTransport[[]byte]
	conversation
	// requests numbers the requests to the program. A redirect is one more request within an attempt.
	requests sim.Token
}

// NewTLSTransport returns the transport of a client whose program is tlsclient.
func NewTLSTransport(r *Run, id sim.NodeID, p *Program, protocol Protocol) Transport {
	return &tlsTransport{programTransport: newProgramTransport[[]byte](r, id, p),
		conversation: conversation{protocol: protocol, ports: r.LoopbackPorts}}
}

func (t *tlsTransport) step(now sim.Time, ev *sim.Event, out *sim.Effects, next *attempt) *result {
	if next != nil && next.number != 0 {
		if r := t.beginAttempt(t.run.Servers, next); r != nil {
			t.programTransport.step(now, ev, out, &attempt{})
			return r
		}
		next = t.forward()
	}
	for {
		r := t.programTransport.step(now, ev, out, next)
		if r == nil || r.outcome != sim.OK {
			return r
		}
		r, redirected := t.receive(t.run.Servers, r.output.([]byte), true)
		if !redirected {
			return r
		}
		ev, next = &sim.Event{Kind: sim.Timeout, Timer: timerAnswer, Wall: ev.Wall}, t.forward()
	}
}

// forward returns the request to the program for the current address.
func (t *tlsTransport) forward() *attempt {
	t.requests++
	host := t.url.Hostname()
	if isLoopbackName(host) {
		host = "localhost"
	}
	return &attempt{number: t.requests, server: t.server, op: fmt.Sprintf("%s:%d %s", host, t.port(), t.request())}
}
