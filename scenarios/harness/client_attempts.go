package harness

import (
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// This file has the behaviour of the default client after a reply that leaves the outcome open; see package attempts.
// Only the clients of whole programs with learned replies pass it such replies.

// callState holds the state of a call that may consist of several attempts.
type callState struct {
	// original is the operation of the first attempt, and repeats counts the later ones.
	original any
	repeats  int
	// unknown is the last reply of the current attempt that has left its outcome open, or nil.
	unknown *attempts.Unknown
	// order is nil unless the call is a line of the schedule.
	order *calls.Order
}

// serverRecord holds the recent replies of a server to updates. All clients of a run share it.
type serverRecord struct {
	// failedAt is the last time that an update has ended without success, or 0 if one has succeeded since.
	failedAt sim.Time
	// troubleSince and troubleAt are the times of the first and the last error after the heal that no healthy server
	// gives. They are 0 if the server has given another reply since.
	troubleSince, troubleAt sim.Time
}

// avoidFor is the time for which an update that cannot be repeated avoids a server at which an update has failed.
const avoidFor = 5 * time.Second

// record returns the record of the server with the given index.
func (c *readyClient) record(server int) *serverRecord { return &c.script.stage.records[server] }

// hasRecords reports whether some reply of the run has left an outcome open.
func (c *readyClient) hasRecords() bool {
	return c.script.stage != nil && c.script.stage.records != nil
}

// moveOn handles a reply that leaves the outcome of the open operation unknown.
func (c *readyClient) moveOn(now sim.Time, u *attempts.Unknown, out *sim.Effects) {
	c.unknown = u
	c.sent = false
	if !c.open.reads && !u.LooksDone() && !c.writesLargeValue() {
		c.noteError(u)
	}
	switch {
	case u.LooksDone(): // a second value would hide the loss of the first
		out.Mark(checker.MarkNoncommittal)
	case c.hasRecords() && c.isInTrouble():
		// The client gives up and stays, so that the check of liveness finds out whether this server ever recovers.
	case !c.scriptDone() && c.repeatLimit() > 0:
		c.awaitRetry(out)
		return
	default:
		out.Mark(checker.MarkNoncommittal)
		c.server = (c.server + 1) % len(c.servers)
	}
	c.end(now, nil, sim.Unknown, out)
}

// noteError records that the current server has answered an update with an error.
func (c *readyClient) noteError(u *attempts.Unknown) {
	s := c.script.stage
	if s.records == nil {
		s.records = make([]serverRecord, len(c.servers))
	}
	now := s.view.Now()
	r := c.record(c.server)
	r.failedAt = now
	if u.IsUsual || now < s.healed || !slices.Contains(s.readable(s.view), c.servers[c.server]) {
		r.troubleSince = 0
		r.troubleAt = 0
		return
	}
	if r.troubleSince == 0 {
		r.troubleSince = now
	}
	r.troubleAt = now
}

// noteRefusal records that the current server has refused the open operation.
func (c *readyClient) noteRefusal() {
	if c.hasRecords() && !c.open.reads {
		*c.record(c.server) = serverRecord{failedAt: c.script.stage.view.Now()}
	}
}

// noteEnd records the end of the open operation.
func (c *readyClient) noteEnd(outcome sim.Outcome) {
	if !c.hasRecords() || c.open.reads {
		return
	}
	s := c.script.stage
	if outcome == sim.OK && s.servesSince == 0 && s.view.Now() >= s.healed {
		s.servesSince = s.view.Now()
	}
	if drawn, ok := c.original.(model.Request); ok && outcome == sim.OK && c.repeats > 0 {
		c.renewed.drawn = drawn.Value
		c.renewed.written = c.open.Op.(model.Request).Value
	}
	switch {
	case outcome == sim.OK:
		*c.record(c.server) = serverRecord{}
	case c.sent: // the server has not answered
		c.record(c.server).failedAt = s.view.Now()
	}
}

// isInTrouble reports whether the current server has given only errors that no healthy server gives, for as long as a
// client waits, although the cluster works again. Moving on must not hide such a server.
func (c *readyClient) isInTrouble() bool {
	r := c.record(c.server)
	since := c.script.stage.servesSince
	return since > 0 && r.troubleSince > 0 && r.troubleAt.Sub(max(since, r.troubleSince)) >= c.service.GiveUp
}

// suspect returns the index of the server with the latest error that no healthy server gives, or -1. isConfirmed is set
// if the cluster worked again at the time of that error.
func (c *readyClient) suspect() (server int, isConfirmed bool) {
	if !c.hasRecords() || c.script.stage.servesSince == 0 {
		return -1, false
	}
	server = -1
	var latest sim.Time
	for i, r := range c.script.stage.records {
		if r.troubleAt > latest {
			server = i
			latest = r.troubleAt
		}
	}
	return server, latest > c.script.stage.servesSince
}

// chooseServer may change the first server of an operation of the script.
//
// A probe returns to a suspect, which all other calls have moved away from. An update that cannot be repeated goes to a
// server that is likely to do it, since most such updates would otherwise end at a follower with an unknown outcome.
func (c *readyClient) chooseServer(op any) {
	if !c.hasRecords() || c.service.reads(op) {
		return
	}
	if suspect, _ := c.suspect(); suspect >= 0 && c.isProbe() {
		c.server = suspect
		return
	}
	if _, isRepeatable := fresh(op, 1); isRepeatable {
		return
	}
	s := c.script.stage
	oldest := c.server
	for i := range c.servers {
		next := (c.server + i) % len(c.servers)
		at := c.record(next).failedAt
		if at == 0 || s.view.Now().Sub(at) > avoidFor*max(1, s.timeouts) {
			c.server = next
			return
		}
		if at < c.record(oldest).failedAt {
			oldest = next
		}
	}
	c.server = oldest
}

// isProbe reports whether the next or open call of the script is a probe.
func (c *readyClient) isProbe() bool {
	return c.next >= len(c.script.Ops)-len(c.script.NotBefore) && c.next < len(c.script.Ops)
}

// repeatLimit returns the number of attempts that may follow the first one of the open update. A probe must find a
// server that serves even if it has no unique value, or the run could not show the recovery.
func (c *readyClient) repeatLimit() int {
	// The test has chosen the value of its call, and would not expect it to be written twice. So only the usual error
	// of a follower leads to another attempt, which has the same value.
	if c.order != nil {
		if c.order.IsPinned || !c.unknown.IsUsual {
			return 0
		}
		return attempts.MaxRepeats
	}
	if _, isRepeatable := fresh(c.original, 1); isRepeatable {
		return attempts.MaxRepeats
	}
	if c.isProbe() && (c.service.hasOp || copies.Parse(c.original).Unique == nil) {
		return 2 * len(c.servers)
	}
	return 0
}

// leastPause returns the least pause before the next attempt, with which the fresh values last until GiveUp.
func (c *readyClient) leastPause() time.Duration {
	if c.writesLargeValue() { // each attempt is expensive, and all of them may be refused
		return c.service.GiveUp / time.Duration(2*len(c.servers)+1)
	}
	if c.unknown == nil {
		return 0
	}
	return c.service.GiveUp / (attempts.MaxRepeats + 1)
}

// supersede ends the open operation if its outcome is unknown, and calls the next attempt in its place. It reports
// whether the client may ask another server.
func (c *readyClient) supersede(out *sim.Effects) bool {
	if c.unknown == nil {
		return true
	}
	if c.repeats == c.repeatLimit() {
		return false
	}
	c.unknown.IsSuperseded = true
	out.Return(c.unknown, sim.Unknown)
	c.unknown = nil
	c.repeats++
	c.born++ // a server that recognises repeated requests must see a new one
	op := c.nextAttempt()
	c.open = &Request[any]{Client: c.id, Number: c.born + uint64(c.next), Op: op, text: c.service.text}
	c.message = c.service.message(c.open)
	c.noteProbe()
	out.Invoke(op)
	c.beginWrite()
	return true
}

// nextAttempt returns the operation of the attempt with the number c.repeats. If a probe has a unique value that only
// its service can replace, that service draws another probe, since a judge may rely on unique values.
func (c *readyClient) nextAttempt() any {
	if c.order != nil {
		return c.original
	}
	op, isFresh := fresh(c.original, c.repeats)
	if isFresh || copies.Parse(op).Unique == nil {
		return op
	}
	unique, _ := attempts.FreshValue(fmt.Sprint(promise.ProbeClient, ".", c.next+1), c.repeats)
	if drawn, ok := c.service.writeOf(unique); ok {
		return drawn
	}
	return op
}

// withRenewedOld returns an operation of the script with the old value that it stands for. A cas is drawn to replace
// the last write of its client, and would seldom succeed if it missed the fresh value of that write.
func (c *readyClient) withRenewedOld(op any) any {
	if c.renewed.drawn == "" {
		return op
	}
	if r, ok := op.(model.Request); ok && r.Old == c.renewed.drawn {
		r.Old = c.renewed.written
		return r
	}
	return op
}

// fresh is [attempts.Fresh] for any operation. It returns op itself if op has no fresh value.
func fresh(op any, n int) (_ any, ok bool) {
	var next any
	switch typed := op.(type) {
	case KVOp:
		typed.Value, ok = attempts.FreshValue(typed.Value, n)
		next = typed
	case model.Request:
		next, ok = attempts.Fresh(typed, n)
	}
	if !ok {
		return op, false
	}
	return next, true
}
