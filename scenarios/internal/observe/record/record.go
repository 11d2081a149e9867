// Package record holds the facts of one run: its events with their causes, its faults with their effects, and its lost
// messages. Explanations and recordings both read it, so that they agree. It has no sentences; its texts are the words
// of the nodes themselves.
package record

import (
	"cmp"
	"slices"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// Record is a [sim.Tracer] and a [sim.Observer], and must be both for the same run. Event A is a cause of event B
//
//   - if both are events of the same node and A comes first: timers, tasks, syncs and calls thus come before the events
//     that they lead to;
//   - if A sent the message that B receives, or opened or closed the channel whose opening or closing B reports;
//   - if A is a fault that hit the node of B, or a link to it, and comes first: a message that does not arrive leaves
//     no other trace. A fault that stops or slows a node is a cause for every other node too, since they notice its
//     silence.
//
// If a message leaves only once the disk has synced, its sender is the step that asked for the sync.
type Record struct {
	// Events holds the event with number n at index n. Numbers start at 1.
	Events []*Event
	// Last holds the number of each node's last event.
	Last map[sim.NodeID]uint64
	// Servers holds the state of each server after its last event.
	Servers map[sim.NodeID]*Server
	// HighestCommit is the highest position that any server has committed, and FurthestAt the event that first did.
	HighestCommit checker.Position
	FurthestAt    uint64
	Faults
	// View is the world. It is nil until the first event is over, so a run that fails in that event never has it.
	View *sim.View

	// replica returns a view of a server's log, or nil. It is nil itself if no reader needs the logs.
	replica checker.Adapter
	// pendingFaults lists for each node the faults that will be causes of its next event.
	pendingFaults map[sim.NodeID][]uint64
	// timers lists the running timers of each machine.
	timers map[sim.NodeID][]sim.TimerID
}

// Event is a step of a node, or a fault.
type Event struct {
	Seq  uint64
	At   sim.Time
	Node sim.NodeID
	Kind sim.EventKind
	// From is the node that sent the input; 0 if no node did, as for a timer.
	From sim.NodeID
	// Text is that of the message, of the fault, or else of the event with its timer, channel or error.
	Text string

	// The causes, by event number, 0 for none: Before is the previous event of the node, SentBy the event that sent the
	// input, and Faults are the faults that hit the node or its links since the event Before.
	Before, SentBy uint64
	Faults         []uint64
	// IsAnswer is set if the input answers a message that the node itself had sent.
	IsAnswer bool

	// Action is the fault, if the event is one. Hit lists the nodes that it has hit, apart from their links.
	Action sim.Action
	Hit    []sim.NodeID

	// Notes lists the decisions of the step, and Marks the marks that it has reached.
	Notes []Note
	Marks []string
	// Exit is the reason with which the step has ended its process, or "".
	Exit string
	// Sends is the number of messages that the step has sent.
	Sends int
	// Wrote is set if it has changed a file, and HasTimer if a timer of its machine is running afterwards.
	Wrote, HasTimer bool
	Change
}

// Note is a decision of a step, with its reason.
type Note struct{ Reason, Decision string }

// New returns an empty record. If replica is nil, it has no logs.
func New(replica checker.Adapter) *Record {
	return &Record{Events: []*Event{{}}, Last: map[sim.NodeID]uint64{}, Servers: map[sim.NodeID]*Server{},
		Faults:  Faults{current: map[sim.Touch]*Outage{}, Outages: map[uint64][]*Outage{}},
		replica: replica, pendingFaults: map[sim.NodeID][]uint64{}, timers: map[sim.NodeID][]sim.TimerID{}}
}

// Observe implements [sim.Observer].
func (l *Record) Observe(v sim.View, _ *sim.StepInfo) error {
	if l.View == nil {
		l.View = new(v)
	}
	return nil
}

// Trace implements [sim.Tracer].
func (l *Record) Trace(r *sim.Record) {
	if r.Lost != "" {
		l.addLoss(r)
		return
	}

	e := &Event{Seq: r.Seq, At: r.At, Node: r.Node, Kind: r.Event.Kind, From: r.Event.From, SentBy: r.SentBy}
	if r.Action != nil {
		l.traceFault(e, r)
	} else {
		l.traceStep(e, r)
	}
	l.Events = append(l.Events, e)
}

func (l *Record) traceStep(e *Event, r *sim.Record) {
	e.Before = l.Last[e.Node]
	e.Faults = l.pendingFaults[e.Node]
	l.Last[e.Node] = e.Seq
	l.pendingFaults[e.Node] = nil
	if e.SentBy != 0 && e.SentBy < uint64(len(l.Events)) {
		sent := l.Events[e.SentBy]
		e.IsAnswer = sent.From == e.Node && !sent.IsAnswer
	}
	if r.Event.Msg != nil {
		e.Text = programio.Text(r.Event.Msg)
	} else {
		e.Text = r.Event.String()
	}

	r.Notes(func(reason, decision string) { e.Notes = append(e.Notes, Note{reason, decision}) })
	l.traceEffects(e, r)
	l.addStep(e)
	if !e.Node.IsClient() {
		l.traceServer(e, r)
	}
}

// traceEffects records the effects of a step, and follows the timers of its node.
func (l *Record) traceEffects(e *Event, r *sim.Record) {
	running := l.timers[e.Node]
	end := func(timer sim.TimerID) {
		running = slices.DeleteFunc(running, func(other sim.TimerID) bool { return other == timer })
	}
	switch e.Kind {
	case sim.Start, sim.Crashed:
		running = nil
	case sim.Timeout:
		end(r.Event.Timer)
	}

	for i := range r.Effects {
		f := &r.Effects[i]
		if f.Msg != nil {
			e.Sends++
		}
		switch f.Kind {
		case sim.EffectStopTimer:
			end(f.Timer)
		case sim.EffectSetTimer:
			end(f.Timer)
			running = append(running, f.Timer)
		case sim.EffectMark:
			e.Marks = append(e.Marks, f.Name)
		case sim.EffectExit:
			e.Exit = cmp.Or(f.Name, "an exit")
		case sim.EffectAppend, sim.EffectReplace, sim.EffectTruncate, sim.EffectRemove, sim.EffectChange:
			e.Wrote = true
		}
	}

	// The timers of a whole program are those of its runtime, and say nothing about its retries.
	_, isProgram := r.Machine.(sim.External)
	l.timers[e.Node] = running
	e.HasTimer = len(running) > 0 && !isProgram
}

// traceFault records which nodes and links a fault hit.
func (l *Record) traceFault(e *Event, r *sim.Record) {
	e.Action = r.Action
	e.Text = r.Action.String()
	if l.View != nil {
		l.addFault(*l.View, r)
	}

	silences := BrokenBy(r.Action)&(nemesis.TakesProcesses|nemesis.TakesSpeed) != 0
	for _, touch := range r.Touched {
		if touch.To != 0 {
			l.addPendingFault(touch.To, e.Seq)
			continue
		}
		for n := range l.Last { // order: each node has its own list
			if silences {
				l.addPendingFault(n, e.Seq)
			}
		}
		l.addPendingFault(touch.From, e.Seq)
		if !slices.Contains(e.Hit, touch.From) {
			e.Hit = append(e.Hit, touch.From)
		}
	}
}

// addPendingFault makes a fault a cause of the next event of node n.
func (l *Record) addPendingFault(n sim.NodeID, fault uint64) {
	if !slices.Contains(l.pendingFaults[n], fault) {
		l.pendingFaults[n] = append(l.pendingFaults[n], fault)
	}
}

// BrokenBy returns the assumptions that a fault breaks. For an action that does not declare them it returns all.
func BrokenBy(a sim.Action) nemesis.Takes {
	if f, ok := a.(interface{ Takes() nemesis.Takes }); ok {
		return f.Takes()
	}
	return ^nemesis.Takes(0)
}
