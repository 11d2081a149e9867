package main

import (
	"slices"
	"strconv"
	"time"
)

// This file has the commands that block. miniredis would block while it has the turn, and also in a script.

// timeoutAt maps each blocking command on lists and sorted sets to the index of its timeout. -1 is the last argument.
var timeoutAt = byCommand(map[int]string{-1: "BLMOVE BLPOP BRPOP BRPOPLPUSH BZPOPMAX BZPOPMIN", 1: "BZMPOP"})

var notFromScript = failure("ERR This Redis command is not allowed from script")

// waiter is a blocked request.
type waiter struct {
	client  *session
	request []string
	// timeout is 0 if the request waits for ever.
	timeout time.Duration
	// served gets the reply, at most once.
	served chan value
}

// tryOnce runs a blocking command of timeoutAt. miniredis does not block in a transaction.
func (s *session) tryOnce(request []string) value {
	if s.isScript && request[0] != "BZMPOP" { // Redis 7.0 allows only the newest of these commands
		return notFromScript
	}
	s.call("MULTI")
	if reply := s.call(request...); reply.isError() {
		s.call("DISCARD")
		return reply
	}
	reply := s.call("EXEC").elements[0]
	if reply.isNull && (request[0] == "BLMOVE" || request[0] == "BRPOPLPUSH") {
		return nullText
	}
	return reply
}

// blockOption returns the index of the option BLOCK in XREAD or XREADGROUP, or 0. The timeout is negative if it is
// malformed.
func blockOption(request []string) (at int, timeout time.Duration) {
	for at = 1; at+1 < len(request) && indexOf(request[at:at+1], "STREAMS") < 0; at++ {
		if indexOf(request[at:at+1], "GROUP") == 0 {
			at += 2 // a group or a consumer may be called "block"
		} else if indexOf(request[at:at+1], "BLOCK") == 0 {
			ms, err := strconv.Atoi(request[at+1])
			if err != nil {
				return at, -1
			}
			return at, time.Duration(ms) * time.Millisecond
		}
	}
	return 0, 0
}

// block makes the client wait if its request, whose first try has had a null reply, is one that blocks. It returns the
// reply for the case that nothing arrives.
func (s *session) block(request []string, reply value) value {
	w := &waiter{client: s, request: request, served: make(chan value, 1)}
	switch at, blocks := timeoutAt[request[0]]; {
	case blocks:
		seconds, _ := strconv.ParseFloat(request[(at+len(request))%len(request)], 64) // the first try has checked it
		w.timeout = time.Duration(seconds * float64(time.Second))
	case request[0] == "XREAD" || request[0] == "XREADGROUP":
		at, w.timeout = blockOption(request)
		if at == 0 {
			return reply
		}
		w.request = s.withLastIDs(request)
	default:
		return reply
	}
	s.waiter = w
	s.waiters = append(s.waiters, w)
	return nullArray
}

// withLastIDs returns XREAD with the current last ID of each stream in place of "$".
func (s *session) withLastIDs(request []string) []string {
	request = slices.Clone(request)
	streams := request[indexOf(request, "STREAMS")+1:]
	ids := streams[len(streams)/2:]
	for i := range ids {
		if ids[i] == "$" {
			ids[i] = s.lastID(streams[i])
		}
	}
	return request
}

// serveWaiters tries the blocked requests again, the oldest first. One that is served may feed an older one, as BLMOVE
// does. A key of another type unblocks no client, but XREADGROUP ends with an error if its group is gone.
func (r *redis) serveWaiters() {
	for i := 0; i < len(r.waiters); i++ {
		w := r.waiters[i]
		if w.client.isGone() { // it must not take a job with it
			continue
		}
		reply := w.client.run(w.request)
		if reply.isNull || reply.isError() && w.request[0] != "XREADGROUP" {
			continue
		}
		w.served <- reply
		r.waiters = slices.Delete(r.waiters, i, i+1)
		i = -1
	}
}

func (s *session) isGone() bool {
	select {
	case <-s.gone:
		return true
	default:
		return false
	}
}

// awaitReply returns the reply to the client's blocked request. If the client has none, or nothing arrives in time, it
// returns the given reply. The caller does not have the turn.
func (s *session) awaitReply(reply value) value {
	w := s.waiter
	if w == nil {
		return reply
	}
	s.waiter = nil
	var expired <-chan time.Time
	if w.timeout > 0 {
		expired = time.After(w.timeout)
	}
	select {
	case served := <-w.served:
		return served
	case <-expired:
	case <-s.gone:
	}
	s.turn.Lock()
	defer s.turn.Unlock()
	if i := slices.Index(s.waiters, w); i >= 0 {
		s.waiters = slices.Delete(s.waiters, i, i+1)
		return reply
	}
	return <-w.served // it has arrived meanwhile
}
