package recording

import (
	"cmp"
	"encoding/json"
	"io"
	"slices"

	"schism/sim"
)

// traceEvent is an event of the trace format of Chrome, which Perfetto reads. Times are in microseconds.
type traceEvent struct {
	Phase    string            `json:"ph"`
	Name     string            `json:"name,omitempty"`
	Process  int               `json:"pid"`
	Thread   int               `json:"tid"`
	At       float64           `json:"ts"`
	Duration float64           `json:"dur,omitempty"`
	ID       uint64            `json:"id,omitempty"`
	Category string            `json:"cat,omitempty"`
	Binding  string            `json:"bp,omitempty"`
	Scope    string            `json:"s,omitempty"`
	Args     map[string]string `json:"args,omitempty"`
}

// The processes under which the trace shows the nodes: their roles and operations, and their single events.
const (
	rolesProcess  = 1
	eventsProcess = 2
)

// shortest is the duration of an event in the trace, unless the next one begins sooner. Viewers show nothing shorter.
const shortest sim.Time = 1000

// micros returns t in microseconds.
func micros(t sim.Time) float64 { return float64(t) / 1000 }

// WritePerfetto writes the run for ui.perfetto.dev and chrome://tracing: reigns, operations, faults, events and the
// messages between them.
func (r *Recording) WritePerfetto(w io.Writer) error {
	name := func(what string, process, thread int, text string) traceEvent {
		return traceEvent{Phase: "M", Name: what, Process: process, Thread: thread,
			Args: map[string]string{"name": text}}
	}
	all := []traceEvent{name("process_name", rolesProcess, 0, "servers and clients"),
		name("process_name", eventsProcess, 0, "events")}
	for node := range r.Nodes {
		all = append(all, name("thread_name", rolesProcess, node, r.host(node)),
			name("thread_name", eventsProcess, node, r.host(node)))
	}
	all = append(all, completeEvents(rolesProcess, r.spans())...)
	for _, v := range r.Found {
		all = append(all, traceEvent{Phase: "i", Name: "VIOLATION " + v.ID + ": " + v.Detail, Process: rolesProcess,
			Thread: v.Node, At: micros(v.At), Scope: "g"})
	}
	return json.NewEncoder(w).Encode(struct {
		Events []traceEvent `json:"traceEvents"`
		Unit   string       `json:"displayTimeUnit"`
	}{append(all, r.eventTrace()...), "ms"})
}

// eventTrace returns each event, and each message as an arrow between two.
func (r *Recording) eventTrace() []traceEvent {
	var spans []span
	var arrows []traceEvent
	e := &r.Events
	for i, node := range e.Node {
		event := uint64(i + 1)
		spans = append(spans, span{node: node, from: e.At[i], to: e.At[i], text: r.told(event)})
		if cause := e.Cause[i]; cause != 0 {
			arrow := traceEvent{Name: "message", Category: "message", Process: eventsProcess, ID: event}
			arrow.Phase, arrow.Thread, arrow.At = "s", e.Node[cause-1], micros(e.At[cause-1])
			arrows = append(arrows, arrow)
			arrow.Phase, arrow.Thread, arrow.At, arrow.Binding = "f", node, micros(e.At[i]), "e"
			arrows = append(arrows, arrow)
		}
	}
	return append(completeEvents(eventsProcess, spans), arrows...)
}

// completeEvents returns the spans as slices of a process, with one thread for each node.
func completeEvents(process int, spans []span) (all []traceEvent) {
	for _, s := range nested(spans) {
		all = append(all, traceEvent{Phase: "X", Name: s.text, Process: process, Thread: s.node, At: micros(s.from),
			Duration: micros(s.to - s.from)})
	}
	return all
}

// nested returns spans that have a visible length, and of which those of one node nest, as the format requires. A span
// that outlasts the one in which it begins, such as a pause that outlasts a tenure, is split at the end of that one.
// nested overwrites its argument.
func nested(spans []span) []span {
	outerFirst := func(a, b span) int {
		return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.from, b.from), cmp.Compare(b.to, a.to))
	}
	slices.SortStableFunc(spans, outerFirst)

	var limit sim.Time // up to which the spans that begin at one time may be lengthened
	for i := len(spans) - 1; i >= 0; i-- {
		s := &spans[i]
		switch {
		case i+1 == len(spans) || spans[i+1].node != s.node:
			limit = s.from + shortest
		case spans[i+1].from > s.from:
			limit = min(s.from+shortest, spans[i+1].from)
		}
		s.to = max(s.to, limit)
	}

	var open []span
	for i := 0; i < len(spans); i++ {
		s := spans[i]
		open = slices.DeleteFunc(open, func(outer span) bool { return outer.node != s.node || outer.to <= s.from })
		if len(open) > 0 && open[len(open)-1].to < s.to {
			rest := s
			rest.from = open[len(open)-1].to
			spans[i].to = rest.from
			at, _ := slices.BinarySearchFunc(spans[i+1:], rest, outerFirst)
			spans = slices.Insert(spans, i+1+at, rest)
		}
		open = append(open, spans[i])
	}
	return spans
}
