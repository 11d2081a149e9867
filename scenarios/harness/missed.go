package harness

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/sim"
	"schism/sim/printable"
)

// missedFaults finds out which faults of a run met nothing: they found all their nodes in a state in which they have no
// effect, or no message was sent over their links while they lasted. It is an observer of the run.
type missedFaults struct {
	// faults has the faults of the run, in the order in which they happened.
	faults []*metFault
	// open lists the faults of links that have met no message yet.
	open []*metFault
	// sent has the time of the last message on each link, and inFlight the longest time that one usually travels.
	sent     map[sim.Touch]sim.Time
	inFlight time.Duration
}

// metFault is one fault that happened, with its effect.
type metFault struct {
	at   sim.Time
	what sim.Action
	// met is set once the fault had an effect. missed has the reason for each node on which it had none.
	met    bool
	missed []string
	// leaderless is set if the fault asked for the leader while there was none.
	leaderless bool
	// links are the links that the fault has changed.
	links []changedLink
}

// changedLink is a link that a fault has changed.
type changedLink struct {
	sim.Touch
	// by is the method of [sim.Faults] that undoes the change.
	by undoing
	// rule has the messages that the fault treats; the zero value is all. until is the time at which it ends by itself,
	// 0 for never. over is set once it was undone.
	rule  sim.Rule
	until sim.Time
	over  bool
}

// undoing is a way to undo the fault of a link.
type undoing uint8

const (
	byMend undoing = iota
	bySetLink
	byRelease
	byClearRules
	byBlackholeOff
	byItself
)

// reset begins a run in which messages usually travel for the times of link.
func (m *missedFaults) reset(link sim.Link) {
	*m = missedFaults{sent: make(map[sim.Touch]sim.Time), inFlight: max(link.Max, link.TailMax) + link.ReorderMax}
}

// apply lets a fault happen, and returns its record.
func (m *missedFaults) apply(do sim.Action, f sim.Faults) *metFault {
	fault := &metFault{at: f.Now(), what: do}
	m.faults = append(m.faults, fault)
	do.Apply(&effects{f, f.(sim.Accidents), fault, m})
	if len(fault.links) > 0 && !fault.met {
		m.open = append(m.open, fault)
	}
	return fault
}

// Observe implements [sim.Observer].
func (m *missedFaults) Observe(v sim.View, s *sim.StepInfo) error {
	for i := range s.Effects {
		e := &s.Effects[i]
		to := e.To
		switch e.Kind {
		case sim.EffectSend, sim.EffectSendSafe:
		case sim.EffectSendOn:
			to = v.OtherEnd(s.Node, e.Chan)
		default:
			continue
		}
		m.sent[sim.Touch{From: s.Node, To: to}] = s.At
		m.open = slices.DeleteFunc(m.open, func(f *metFault) bool {
			f.met = slices.ContainsFunc(f.links, func(l changedLink) bool {
				return l.isOn(s.Node, to) && l.rule.IsAbout(e.Msg) && !l.over && (l.until == 0 || s.At < l.until)
			})
			return f.met
		})
	}
	return nil
}

// isOn reports whether l is the link between two nodes. The node 0 of a rule stands for all.
func (l *changedLink) isOn(from, to sim.NodeID) bool {
	return (l.From == 0 || l.From == from) && (l.To == 0 || l.To == to)
}

// undone ends the open faults of the link between two nodes. The node 0 stands for all.
func (m *missedFaults) undone(by undoing, from, to sim.NodeID) {
	for _, f := range m.open {
		for i := range f.links {
			if l := &f.links[i]; l.by == by && (from == 0 || l.From == from && l.To == to) {
				l.over = true
			}
		}
	}
}

// reason returns the reason why the fault met nothing, "" if it met something. A fault that only undoes others need not
// meet anything, unless it is a restart.
func (f *metFault) reason() string {
	do, ok := f.what.(nemesis.Fault)
	if b, bounded := do.(nemesis.Before); bounded {
		do = b.Do
	}
	_, restarts := do.(nemesis.Restart)
	switch {
	case !ok || f.met || do.Takes() == 0 && !restarts:
		return ""
	case len(f.missed) > 0:
		return strings.Join(f.missed, ", ")
	case len(f.links) == 0:
		return "there was no such node or link"
	}
	rule := &f.links[0].rule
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
