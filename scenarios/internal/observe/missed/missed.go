// Package missed finds the faults of a run that had no effect: they found all their nodes in a state in which they do
// nothing, or no message was sent over their links while they lasted.
package missed

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// Tracker follows the faults of one run after the other. It is an observer of the run.
type Tracker struct {
	// Faults lists the faults of the run, in the order in which they happened.
	Faults []*Fault
	// byApplied has them by their indexes in sim.Result.Applied. An element may be nil.
	byApplied []*Fault
	// open lists the faults of links that have met no message yet, and may still do so.
	open []*Fault
	// provoked lists the provocations whose servers have not yet reached their marks.
	provoked []provocation
	// sent has the time of the last message on each link, and inFlight the longest time that one usually travels.
	sent     map[sim.Touch]sim.Time
	inFlight time.Duration
	// profiles has the holder of the properties of each changed link and disk.
	profiles []sim.Holding
	// applied is the number of faults that had happened when profiles was recorded.
	applied int
}

// Fault is one fault that happened, with its effect.
type Fault struct {
	at   sim.Time
	what sim.Action
	// Leaderless is set if the fault asked for the leader while there was none.
	Leaderless bool
	// HasProvoked is set if the fault is a provocation that has found a running server, even one that ignores it.
	HasProvoked bool
	// Ends is an earlier fault that this one has ended as a side effect, or nil.
	Ends *Fault
	// undoes is set if the fault has undone a change of a link.
	undoes bool
	// met is set once the fault had an effect. missed has the reason for each node on which it had none.
	met    bool
	missed []string
	// stalls is set if the fault has prepared a stall, and holds if it waits for single messages. applied is its index
	// in sim.Result.Applied.
	stalls, holds bool
	applied       int
	// links are the links that the fault has changed.
	links []changedLink
}

// changedLink is a link that a fault has changed. over is set once the change was undone.
type changedLink struct {
	sim.Act
	over bool
}

// provocation is a message that a fault has given to a server, which reaches a mark if it obeys.
type provocation struct {
	fault  *Fault
	server sim.NodeID
	mark   string
}

// Reset begins a run in which messages usually travel for the times of link.
func (m *Tracker) Reset(link sim.Link) {
	*m = Tracker{sent: make(map[sim.Touch]sim.Time), inFlight: max(link.Max, link.TailMax) + link.ReorderMax}
}

// Apply lets a fault happen, and returns its record. If the fault is a provocation and obeyed is not "", it has an
// effect only once a provoked server reaches that mark.
func (m *Tracker) Apply(do sim.Action, c sim.Control, obeyed string) *Fault {
	f := &Fault{at: c.Now(), what: do, applied: -1}
	for _, a := range c.Record(do) {
		f.applied = a.Fault
		switch {
		case a.Kind == sim.ActNoLeader:
			f.Leaderless = true
		case a.Kind == sim.ActProvoke:
			m.provoke(f, a, obeyed)
		case a.Missed != "":
			f.miss(a)
		case a.Kind == sim.ActAtOnce:
			f.met = true
		case a.Kind == sim.ActStall:
			f.stalls = true
		case a.Kind == sim.ActHoldMessages:
			f.holds = true
		case a.Undoes:
			f.undoes = true
			m.undo(a)
		default:
			m.change(f, a)
		}
	}
	m.Faults = append(m.Faults, f)
	if f.applied >= len(m.byApplied) {
		m.byApplied = append(m.byApplied, make([]*Fault, f.applied+1-len(m.byApplied))...)
		m.byApplied[f.applied] = f
	}
	if len(f.links) > 0 && !f.met {
		m.open = append(m.open, f)
	}
	return f
}

// AwaitsMessages reports whether f has changed a link, added a rule or begun a hold. Such a fault is active from then
// on, but has an effect only if a message meets it.
func (f *Fault) AwaitsMessages() bool { return len(f.links) > 0 || f.holds }

// miss records the reason why an act of f had no effect. All links share one reason.
func (f *Fault) miss(a sim.Act) {
	reason := a.Missed
	if a.To != 0 {
		reason = "none of its links was " + a.Lacked
	} else if a.From != 0 {
		reason = a.From.String() + " " + reason
	}
	if !slices.Contains(f.missed, reason) {
		f.missed = append(f.missed, reason)
	}
}

// provoke adds a provoked server to f. If there is a mark, the server counts as ignoring f until it reaches that.
func (m *Tracker) provoke(f *Fault, a sim.Act, mark string) {
	f.HasProvoked = true
	switch {
	case a.Missed != "":
		f.miss(a)
	case mark == "":
		f.met = true
	default:
		a.Missed = sim.Ignored
		f.miss(a)
		m.provoked = append(m.provoked, provocation{f, a.From, mark})
	}
}

// reach records that a server has reached a mark. That is the effect of the latest provocation that awaits it, and the
// server has ignored all earlier ones.
func (m *Tracker) reach(server sim.NodeID, mark string) {
	awaits := func(p provocation) bool { return p.server == server && p.mark == mark }
	for _, p := range slices.Backward(m.provoked) {
		if awaits(p) {
			p.fault.met = true
			break
		}
	}
	m.provoked = slices.DeleteFunc(m.provoked, awaits)
}

// change adds a link to f. Except for a rule, the change also meets the messages that are in flight.
func (m *Tracker) change(f *Fault, a sim.Act) {
	if a.Kind == sim.ActSetLink {
		m.undo(a) // new properties replace the old ones
	}
	if last, ok := m.sent[a.Touch]; ok && a.Kind != sim.ActRule && last.Add(m.inFlight) >= f.at {
		f.met = true
	}
	f.links = append(f.links, changedLink{Act: a})
}

// SeesDependencies asks for the steps of dependencies, whose messages a fault can meet too.
func (m *Tracker) SeesDependencies() {}

// kernel is a machine whose operating system sends packets beside the effects of a step, as that of a program does.
type kernel interface {
	Contacts(seq uint64) []sim.NodeID
}

// Observe implements [sim.Observer].
func (m *Tracker) Observe(v sim.View, s *sim.StepInfo) error {
	if s.Event.Kind == sim.Faulted {
		m.noteReplaced(v)
	}
	for i := range s.Effects {
		switch e := &s.Effects[i]; e.Kind {
		case sim.EffectSend, sim.EffectSendSafe:
			m.send(s, e.To, e.Msg)
		case sim.EffectSendOn:
			m.send(s, v.OtherEnd(s.Node, e.Chan), e.Msg)
		case sim.EffectDial:
			m.send(s, e.To, nil)
		case sim.EffectMark:
			m.reach(s.Node, e.Name)
		}
	}
	if k, ok := v.Machine(s.Node).(kernel); ok {
		for _, to := range k.Contacts(s.Seq) {
			m.send(s, to, nil)
		}
	}
	return nil
}

// send records that the step s sends a message to a node. If msg is nil, it dials or probes that node.
func (m *Tracker) send(s *sim.StepInfo, to sim.NodeID, msg sim.Message) {
	m.sent[sim.Touch{From: s.Node, To: to}] = s.At
	m.open = slices.DeleteFunc(m.open, func(f *Fault) bool {
		isOver := true
		f.met = slices.ContainsFunc(f.links, func(l changedLink) bool {
			lasts := !l.over && (l.Rule.Until == 0 || s.At < l.Rule.Until)
			isOver = isOver && !lasts
			if msg == nil { // a connection needs both directions, and rules are about messages
				return lasts && l.Kind != sim.ActRule && (l.isOn(s.Node, to) || l.isOn(to, s.Node))
			}
			return lasts && l.isOn(s.Node, to) && l.Rule.IsAbout(msg)
		})
		return f.met || isOver
	})
}

// End adds the stalls and the held messages of the finished run.
func (m *Tracker) End(r *sim.Result) {
	for _, f := range m.Faults {
		if f.holds {
			_, f.met = slices.BinarySearch(r.Holds, f.applied)
		}
		if f.stalls {
			f.met = slices.ContainsFunc(r.Stalls, func(s sim.Stalled) bool { return s.Fault == f.applied })
		}
	}
}

// isOn reports whether l is the link between two nodes. The node 0 of a rule stands for all.
func (l *changedLink) isOn(from, to sim.NodeID) bool {
	return (l.From == 0 || l.From == from) && (l.To == 0 || l.To == to)
}

// undo ends the open changes that have the kind and the link of a. The node 0 stands for all.
func (m *Tracker) undo(a sim.Act) {
	for _, f := range m.open {
		for i := range f.links {
			if l := &f.links[i]; l.Kind == a.Kind && (a.From == 0 || l.Touch == a.Touch) {
				l.over = true
			}
		}
	}
}

// String returns the fault with the time at which it happened, "3s crash n4".
func (f *Fault) String() string { return time.Duration(f.at).String() + " " + f.what.String() }

// Reason returns the reason why the fault met nothing, "" if it met something. A fault that only undoes others need not
// meet anything, unless it is a restart, or the world has reported that it found nothing to undo.
func (f *Fault) Reason() string {
	do, _ := classify.Fault(f.what)
	_, restarts := do.(nemesis.Restart)
	isInVain := len(f.missed) > 0 && !f.undoes && len(f.links) == 0
	switch {
	case do == nil || f.met || do.Takes() == 0 && !restarts && !isInVain:
		return ""
	case f.holds:
		return "no message matched it"
	case f.stalls:
		return "no goroutine reached the place and the pass"
	case len(f.missed) > 0:
		return strings.Join(f.missed, ", ")
	case len(f.links) == 0:
		return "there was no such node or link"
	}
	rule := &f.links[0].Rule
	what := cmp.Or(rule.MessageKind, "message")
	if rule.WithEntries {
		what += " with entries"
	}
	const few = 2
	var links []string
	for _, l := range f.links[:min(few, len(f.links))] {
		links = append(links, endOf(l.From)+" -> "+endOf(l.To))
	}
	if more := len(f.links) - few; more > 0 {
		links = append(links, printable.Count(more, "more link"))
	}
	return "no " + what + " passed " + strings.Join(links, ", ") + " while it lasted"
}

// endOf returns the name of a node at the end of a link, "*" for all nodes.
func endOf(n sim.NodeID) string {
	if n == 0 {
		return "*"
	}
	return n.String()
}
