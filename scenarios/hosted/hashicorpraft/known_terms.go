package hashicorpraft

import (
	"bytes"
	"slices"

	"schism/scenarios"
	"schism/sim"
)

// The library handles a heartbeat in the goroutine of its connection, and other requests in its main loop. Each of them
// compares the request's term with the current one, and then saves it, without a common lock. If a heartbeat of term 7
// and a request of term 8 arrive together, the server may thus save 8 first, and then fall back to 7.

// raceWatcher records markTermsRace if a server has two unanswered requests of different terms, one of which is a
// heartbeat.
type raceWatcher struct {
	run  *scenarios.Run
	open []openRequest
}

// openRequest is a request after which the server has not yet written to its connection.
type openRequest struct {
	server     sim.NodeID
	connection sim.ChanID
	// term is encoded in MessagePack.
	term        string
	isHeartbeat bool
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
	request, isRequest := requestIn(step)
	isRace := isRequest && slices.ContainsFunc(w.open, func(r openRequest) bool {
		return r.server == step.Node && r.term != request.term && (r.isHeartbeat || request.isHeartbeat)
	})
	if isRequest {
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

// requestIn returns the request of the library that arrives in a step. Every request has a field PrevLogTerm or
// LastLogTerm, and its last field is Term.
func requestIn(step *sim.StepInfo) (_ openRequest, ok bool) {
	message, ok := step.Event.Msg.(interface{ Bytes() []byte })
	if !ok {
		return openRequest{}, false
	}
	data := message.Bytes()
	term := bytes.LastIndex(data, []byte("\xa4Term"))
	if term < 0 || !bytes.Contains(data, []byte("LogTerm")) {
		return openRequest{}, false
	}
	isHeartbeat := bytes.Contains(data, []byte("Entries\xc0")) && bytes.Contains(data, []byte("PrevLogEntry\x00"))
	return openRequest{step.Node, step.Event.Chan, string(data[term:]), isHeartbeat}, true
}
