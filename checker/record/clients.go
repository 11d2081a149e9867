package record

import (
	"math"

	"schism/sim"
)

// clientOrder is the evidence on the order of one client's whole operations.
type clientOrder struct {
	// isShared is set if the name stands for several callers at once, so that equal times show no order.
	isShared bool
	// isUnsorted is set if its lines are not in the order of their times, so that the lines show no order either.
	isUnsorted bool
	// last and answered are the indexes of its last operation so far, and of the last one with a return, or -1.
	last, answered int
}

// clientOrders returns the evidence for each client, before its first operation. The operations must be sorted.
func (b *builder) clientOrders() []clientOrder {
	clients := make([]clientOrder, len(b.h.Clients))
	for i, name := range b.h.Clients {
		clients[i] = clientOrder{isShared: b.overlapping[name], last: -1, answered: -1}
	}
	if len(clients) == 1 && (b.h.Clients[0] == "0" || b.mapping.meaning(omitted, "", "client") != "") {
		clients[0].isShared = true // the file names no clients; porcupine's optional ClientId is then 0
	}

	for i := range b.h.Ops {
		c := &clients[b.h.Ops[i].Process]
		c.isShared = c.isShared || c.answered >= 0 && b.spans[i].call.compare(b.spans[c.answered].ret) < 0
		c.isUnsorted = c.isUnsorted || c.last >= 0 && b.h.Lines[i] < b.h.Lines[c.last]
		c.last = i
		if b.hasReturnTime(i) {
			c.answered = i
		}
	}

	for i := range clients {
		clients[i].last = -1
		clients[i].answered = -1
	}
	return clients
}

// hasReturnTime reports whether the file has the time at which an operation was answered.
func (b *builder) hasReturnTime(i int) bool {
	return b.h.Ops[i].Outcome != sim.Unknown && b.spans[i].ret.whole != math.MaxInt64
}

// continues reports whether the file shows that the client c called the operation i after its last return.
func (b *builder) continues(c *clientOrder, i int) bool {
	switch {
	case c.last < 0:
		return false
	case c.isShared:
		return b.h.Ops[c.last].ReturnSeq < b.h.Ops[i].CallSeq
	case c.answered < 0:
		return true
	}
	instant := b.spans[c.answered].call
	onlyLinesDiffer := b.spans[i].call == instant && b.lastMoment(i) == instant
	return b.hasReturnTime(c.answered) && !(onlyLinesDiffer && c.isUnsorted)
}

// divideProcesses gives a client another process where the events of its operations overlap, and after an unknown
// outcome. If they overlap only since a call has the time of the last return, the session and the caller continue.
func (b *builder) divideProcesses() {
	names, ops := b.h.Clients, b.h.Ops
	clients := b.clientOrders()
	b.h.Clients = nil
	sessions := make([]int, len(ops))
	callers := make([]int, len(ops))
	for i := range ops {
		op := &ops[i]
		name := names[op.Process]
		c := &clients[op.Process]
		continues := b.continues(c, i)

		if c.last >= 0 && ops[c.last].ReturnSeq < op.CallSeq {
			op.Process = ops[c.last].Process
		} else {
			op.Process = len(b.h.Clients)
			b.h.Clients = append(b.h.Clients, name)
		}

		sessions[i] = op.Process
		callers[i] = op.Process
		if continues {
			callers[i] = callers[c.last]
		} else {
			c.answered = -1
		}
		if continues && c.answered == c.last {
			sessions[i] = sessions[c.last]
		}
		if sessions[i] != op.Process {
			b.h.Sessions = sessions
			b.h.Callers = callers
		}

		c.last = i
		if op.Outcome != sim.Unknown {
			c.answered = i
		}
	}
}
