package hashicorpraft

import (
	"bytes"
	"slices"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// The library handles a heartbeat in the goroutine of its connection, and other requests in its main loop. Each of them
// compares the request's term with the current one, and then saves it, without a common lock. If a heartbeat of term 7
// and a request of term 8 arrive together, the server may thus save 8 first, and then fall back to 7. A campaign
// raises the term in the main loop too.

// raceWatcher records markTermsRace if a server has two unanswered requests of different terms, one of which is a
// heartbeat. It also does so if the server asks for votes in another term while a heartbeat is unanswered, or up to a
// second later, since that request may have had to wait for a connection.
type raceWatcher struct {
	run  *scenarios.Run
	open []openRequest
	// waiting holds the latest heartbeat that each server has not answered at once, as when it saves a new term.
	waiting map[sim.NodeID]openRequest
}

func newRaceWatcher(r *scenarios.Run) *raceWatcher {
	return &raceWatcher{run: r, waiting: map[sim.NodeID]openRequest{}}
}

// openRequest is a request after which the server has not yet written to its connection.
type openRequest struct {
	server     sim.NodeID
	connection sim.ChanID
	// seen is the latest time at which the request was still open.
	seen sim.Time
	// term is encoded in MessagePack.
	term                string
	isHeartbeat, isVote bool
}

// Observe implements [sim.Observer].
func (w *raceWatcher) Observe(_ sim.View, step *sim.StepInfo) error {
	if w.races(step) {
		w.run.Mark(step, markTermsRace)
	}
	return nil
}

// races updates the open requests, and reports whether the step adds one that races with another.
func (w *raceWatcher) races(step *sim.StepInfo) bool {
	for _, r := range w.open {
		if r.isHeartbeat {
			r.seen = step.At
			w.waiting[r.server] = r
		}
	}
	heartbeat, hasWaited := w.waiting[step.Node]
	hasJustWaited := hasWaited && step.At.Sub(heartbeat.seen) <= time.Second
	isRace := hasJustWaited && slices.ContainsFunc(step.Effects, func(e sim.Effect) bool {
		sent, _ := requestIn(e.Msg)
		return sent.isVote && sent.term != heartbeat.term
	})

	if request, isRequest := requestIn(step.Event.Msg); isRequest {
		isRace = isRace || slices.ContainsFunc(w.open, func(r openRequest) bool {
			return r.server == step.Node && r.term != request.term && (r.isHeartbeat || request.isHeartbeat)
		})
		request.server = step.Node
		request.connection = step.Event.Chan
		w.open = append(w.open, request)
	}

	w.open = slices.DeleteFunc(w.open, func(r openRequest) bool {
		if r.server != step.Node {
			return false
		}
		isAnswered := slices.ContainsFunc(step.Effects, func(e sim.Effect) bool { return e.Chan == r.connection })
		isClosed := step.Event.Kind == sim.Closed && step.Event.Chan == r.connection
		return isAnswered || isClosed || step.Event.Kind == sim.Start
	})
	return isRace
}

// requestIn returns the request of the library in a message. Every request has a field PrevLogTerm or
// LastLogTerm, and its last field is Term.
func requestIn(m sim.Message) (_ openRequest, ok bool) {
	message, ok := m.(interface{ Bytes() []byte })
	if !ok {
		return openRequest{}, false
	}
	data := message.Bytes()
	term := bytes.LastIndex(data, []byte("\xa4Term"))
	if term < 0 || !bytes.Contains(data, []byte("LogTerm")) {
		return openRequest{}, false
	}
	isHeartbeat := bytes.Contains(data, []byte("Entries\xc0")) && bytes.Contains(data, []byte("PrevLogEntry\x00"))
	isVote := bytes.Contains(data, []byte("LeadershipTransfer"))
	return openRequest{term: string(data[term:]), isHeartbeat: isHeartbeat, isVote: isVote}, true
}
