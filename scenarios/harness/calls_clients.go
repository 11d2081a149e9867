package harness

import "schism/scenarios/internal/clients/calls"

// This file lets the clients of Raft and ZAB take calls in a user's system.

// LendSeats lets the clients of y take calls if they are those of a built-in system, which this package must not
// import. It is a method of the host, which may be nil, so that only schism's own packages see it.
func (*host) LendSeats(y *System, seatFor func(input any) calls.Seat) {
	if y.Protocol.Deployment.Needs == nil { // the built-in systems bring their own desks
		y.Protocol.Deployment.seatFor = seatFor
	}
}

// chooseSeat sets h.seat.
func (h *host) chooseSeat() {
	h.seat = nil
	seatFor := h.system.Protocol.Deployment.seatFor
	p, ok := h.clients.(interface{ zeroInput() any })
	if h.hasCalls && ok && seatFor != nil {
		h.seat = seatFor(p.zeroInput())
	}
}

// zeroInput returns a value of the type of the operations.
func (*clientsPlayer[O, In, Out]) zeroInput() any { return *new(In) }
