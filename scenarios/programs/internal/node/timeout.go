package node

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Linux doubles the time between retransmissions from firstRetry up to longestRetry. With its default of 15 for
// tcp_retries2, it gives up after retryLimit.
const (
	firstRetry   = 200 * time.Millisecond
	longestRetry = 120 * time.Second
	retryLimit   = 924600 * time.Millisecond
)

// silence holds the timers that end a connection whose peer does not answer: keep-alive and retransmission.
//
// Acknowledgments and the answers to probes come from the peer's kernel, even if its program is paused or slow. They
// are therefore no messages here: a segment counts as acknowledged if the peer can be reached when it is sent or
// repeated. A healthy connection thus costs no step of either program.
type silence struct {
	wire.TCPTimeouts
	// heard is the time of the last segment or acknowledgment from the peer.
	heard sim.Time
	// probes counts the probes since then, and probed is the time of the last.
	probes int
	probed sim.Time
	// While data is unacknowledged, sent is the time at which the oldest was sent, and retry that of the next attempt.
	// Otherwise retry is 0.
	sent, retry sim.Time
}

// due returns the time of the next retransmission or probe, or 0. As on Linux, there are no probes while data is
// unacknowledged.
func (s *silence) due() sim.Time {
	switch {
	case s.retry != 0 || s.Idle == 0:
		return s.retry
	case s.probes == 0:
		return s.heard.Add(s.Idle)
	}
	return s.probed.Add(s.Interval)
}

// scheduleRetry sets the time of the next retransmission, and reports whether there is one.
func (s *silence) scheduleRetry(now sim.Time) bool {
	waited := now.Sub(s.sent)
	left := cmp.Or(s.User, retryLimit) - waited
	s.retry = now.Add(min(waited+firstRetry, longestRetry, left))
	return left > 0
}

// unanswered handles the timer while the peer cannot be reached, and returns the limit that ends the connection, or "".
// The user timeout replaces the number of probes; see tcp(7).
func (s *silence) unanswered(now sim.Time) (limit string) {
	switch {
	case s.retry != 0:
		if !s.scheduleRetry(now) {
			return "data was not acknowledged"
		}
	case s.User == 0 && s.probes >= s.Count, s.User > 0 && s.probes > 0 && now.Sub(s.heard) >= s.User:
		return "keep-alive probes got no answer"
	default:
		s.probes++
		s.probed = now
	}
	return ""
}

// hear records a segment or an acknowledgment from the peer of c.
func (p *process) hear(c *connection) {
	c.heard = p.now
	c.probes = 0
	if c.retry != 0 && p.reaches(c.peer) {
		c.retry = 0
	}
	p.watch(c)
}

// awaitAcknowledgment follows the sending of data or a FIN.
func (p *process) awaitAcknowledgment(c *connection) {
	switch {
	case p.reaches(c.peer):
		p.hear(c)
	case c.retry == 0:
		c.sent = p.now
		c.scheduleRetry(p.now)
		p.watch(c)
	}
}

// watch makes sure that timerNetwork runs out no later than the timer of c.
func (p *process) watch(c *connection) {
	if due := c.due(); c.open && due != 0 && (p.nextCheck == 0 || due < p.nextCheck) {
		d := max(0, due.Sub(p.now))
		p.nextCheck = due
		p.out.SetTimer(timerNetwork, d, d)
	}
}

// checkConnections handles timerNetwork. The program runs only if a connection ends.
func (p *process) checkConnections() {
	p.nextCheck = 0
	p.postponed = true
	for _, number := range slices.Sorted(maps.Keys(p.byNumber)) {
		c := p.byNumber[number]
		switch due := c.due(); {
		case !c.open || due == 0 || due > p.now:
		case p.reaches(c.peer):
			if c.retry == 0 && p.host.View().OtherEnd(c.peer, c.channel) == 0 { // the probe provokes a reset
				p.out.SendOn(c.channel, &segment{op: wire.Probe})
			}
			p.hear(c)
		default:
			if limit := c.unanswered(p.now); limit != "" {
				p.timeOut(c, limit)
				continue
			}
		}
		p.watch(c)
	}
}

func (p *process) timeOut(c *connection, limit string) {
	p.out.Decide("connection with "+c.peer.String(), "times out: "+limit)
	p.host.Abandon(c.channel)
	p.remove(c)
	p.in.Add(wire.Record{Op: wire.TimedOut, A: c.number})
	p.postponed = false
}
