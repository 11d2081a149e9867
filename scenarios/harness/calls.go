package harness

import (
	"fmt"

	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// This file connects a run whose schedule lists its operations with package calls.

// setUpCalls gives the run its board, if it needs one. The setting follows from the schedule, so no case stores it.
func (h *host) setUpCalls() {
	h.board = nil
	if h.hasCalls {
		h.openBoard()
		h.Run.record(Setting{Name: recorded.Calls, Value: "true", usual: "true", single: true})
	}
}

// openBoard gives the run a new board, and returns that.
func (h *host) openBoard() *calls.Board {
	h.board = &calls.Board{
		IsHealed: func() bool { return h.stage.view.Now() > h.healed },
		View:     func() sim.View { return h.stage.view },
		Notice:   h.Run.Notice,
	}
	h.Run.board = h.board
	return h.board
}

// stageCalls gives the default client the facts that it needs for calls.
func (h *host) stageCalls() {
	h.stage.board = h.board
	if w := WorkloadOf(&h.y); w != nil {
		h.stage.described = w.Operations
	}
}

// newClient returns a new machine for the client id.
func (h *host) newClient(id sim.NodeID) sim.Machine {
	m := h.clients.machine(id, h.Run.Servers)
	if h.seat != nil {
		m = h.seat(m)
	}
	if d, ok := m.(*calls.Desk); ok {
		h.board.Add(id, d)
	}
	return m
}

// takeCalls lets the world pass the calls of the schedule to the clients.
func takeCalls(board *calls.Board, config *sim.Config) {
	if board == nil {
		return
	}
	operate := config.Operate
	config.Operate = func(v sim.View, n sim.NodeID, what string) (sim.Order, bool) {
		order, isCall := board.Assign(v, n, what)
		if !isCall && operate != nil {
			return operate(v, n, what)
		}
		return order, isCall
	}
}

// checkCalls returns an error if the clients of s cannot perform a call of the schedule.
func (s *Scenario) checkCalls(schedule nemesis.Schedule) error {
	if !classify.HasCalls(schedule) {
		return nil
	}

	board := s.sampleHost().board
	for _, e := range schedule {
		if call := classify.CallOf(e.Do); call != nil {
			if err := board.Check(call); err != nil {
				return fmt.Errorf("%s: %w", printable.Excerpt(e.Do.String()), err)
			}
		}
	}
	return nil
}

// sampleHost returns a host that is set up for calls. Its board has the clients of s, which have not started.
func (s *Scenario) sampleHost() *host {
	r := NewRunner(s)
	h := r.Host
	h.setUp(r.chooser, runConditions{hasCalls: true}, nil)
	h.stageCalls()
	for _, id := range r.clients {
		h.newClient(id)
	}
	return h
}
