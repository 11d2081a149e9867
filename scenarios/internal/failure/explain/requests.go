package explain

import (
	"slices"

	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

// request holds the events of one request of an operator. It is in no history, and often changes no value that the
// violation names, so nothing else would show them.
type request struct {
	order  maintenance.Order
	sender sim.NodeID
	// fault has provoked the request. receipts lists the steps in which servers got its data, and end is the step with
	// its result, or 0.
	fault    uint64
	receipts []uint64
	end      uint64
}

// includes reports whether a server has received data of r in the step e.
func (r *request) includes(e *event) bool { return slices.Contains(r.receipts, e.Seq) }

// followRequests adds the step e to the request to which it belongs, if there is one.
func (t *causalTrace) followRequests(e *event, r *sim.Record) {
	if order, ok := r.Event.Msg.(maintenance.Order); ok {
		t.requests = append(t.requests, &request{order: order, sender: r.Node, fault: t.lastProvocationOf(r.Node)})
		e.input = "" // the line of the fault says the same
	}
	for _, open := range t.requests {
		switch {
		case open.end != 0:
		case r.Node == open.sender:
			r.Notes(func(reason, decision string) {
				if reason == open.order.String() {
					open.end = e.Seq
					e.addOutcome(didReturn)
					e.Said = append(e.Said, Shortened(reason+" "+decision, maxSliceText))
				}
			})
		case e.From == open.sender && e.Kind == sim.Receive:
			open.receipts = append(open.receipts, e.Seq)
		}
	}
}

// lastProvocationOf returns the last fault that has given an order to a sender.
func (t *causalTrace) lastProvocationOf(sender sim.NodeID) uint64 {
	for seq := len(t.Events) - 1; seq > 0; seq-- {
		if e := &t.Events[seq]; e.breaks && len(e.Hit) == 2 && e.Hit[1] == sender {
			return e.Seq
		}
	}
	return 0
}

// maxRequests is the number of requests that a slice is sure to show. A shrunk run rarely has more.
const maxRequests = 3

// showRequests pins the last requests before the violation: their faults, the work of the servers, and their results.
func (q *inquiry) showRequests(roots map[uint64]rank) {
	isLater := func(seq uint64) bool { return q.violation.Seq != 0 && seq > q.violation.Seq }
	before := slices.DeleteFunc(slices.Clone(q.requests), func(r *request) bool { return isLater(r.fault) })
	for _, r := range before[max(0, len(before)-maxRequests):] {
		shown := []uint64{r.fault, r.end}
		for _, seq := range r.receipts {
			if e := q.Happening(seq); q.receivesMessage(e) || len(e.program.ops) > 0 {
				shown = append(shown, seq)
			}
		}
		for _, seq := range shown[:min(len(shown), 2+maxRequests)] {
			if e := q.Happening(seq); e != nil && !isLater(seq) {
				roots[seq] = RankPlot
				e.pinned = true
				e.rank = RankPlot
			}
		}
	}
}

// workOnRequests returns, for each request that showRequests has pinned, the last of its steps that has changed files,
// or else the last in which a server has received it.
func (q *inquiry) workOnRequests() (steps []*event) {
	for _, r := range q.requests {
		var work *event
		for _, seq := range r.receipts {
			e := q.Happening(seq)
			if e.pinned && (work == nil || len(work.program.ops) == 0 || len(e.program.ops) > 0) {
				work = e
			}
		}
		if work != nil {
			steps = append(steps, work)
		}
	}
	return steps
}
