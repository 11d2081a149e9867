package recording

import (
	"fmt"

	"schism/sim"
)

// span is a time during which a node stays in one state: it leads, is down, or waits for the answer to an operation.
type span struct {
	node     int
	from, to sim.Time
	kind     spanKind
	text     string
}

// spanKind is the state of a node during a span.
type spanKind uint8

const (
	spanLeads spanKind = iota
	spanDown
	spanPaused
	spanOp
	spanUnknown
)

// spans returns the reigns and failures of the servers and the operations of the clients.
func (r *Recording) spans() []span {
	var all []span
	for server, states := range r.States {
		open := span{}
		for i := range states {
			s := &states[i]
			at := r.timeOf(states[i].Event)
			now := span{node: server + 1, from: at}
			switch {
			case !s.Up && s.Event > 0:
				now.kind = spanDown
				now.text = "down"
			case s.Paused:
				now.kind = spanPaused
				now.text = "paused"
			case s.Leads:
				now.kind = spanLeads
				now.text = fmt.Sprintf("leads %s %d", r.Reign, s.Reign)
			}
			if now.text == open.text {
				continue
			}
			if open.text != "" {
				open.to = at
				all = append(all, open)
			}
			open = now
		}
		if open.text != "" {
			open.to = r.End
			all = append(all, open)
		}
	}
	for _, t := range r.Tenures {
		all = append(all, span{node: t.Node, from: r.timeOf(t.From), to: r.timeOf(t.To), kind: spanLeads, text: t.Kind})
	}
	for i := range r.Ops {
		o := &r.Ops[i]
		s := span{node: o.Client, from: o.Call, to: o.Return, kind: spanOp, text: o.Text + " -> " + o.Answer}
		if o.Outcome != sim.OK.String() {
			s.kind = spanUnknown
			s.text = o.Text + " -> " + o.Outcome
		}
		if o.Return < 0 {
			s.to = r.End
		}
		all = append(all, s)
	}
	return all
}

// timeOf returns the time of an event; that of 0 is 0.
func (r *Recording) timeOf(event uint64) sim.Time {
	if event == 0 {
		return 0
	}
	return r.Events.At[event-1]
}
