package record

import (
	"cmp"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// Faults follows the state of the network and of the processes, and attributes each lost message to its cause.
type Faults struct {
	// Outages lists the outages that each fault began.
	Outages map[uint64][]*Outage
	// Losses lists all lost messages, in order.
	Losses []Loss
	// Situations holds the situation after each fault, in order.
	Situations []Situation

	// current maps each link that is cut, and each node that is down, to its outage.
	current map[sim.Touch]*Outage
}

// Outage is a period in which a link is cut or a node is down.
type Outage struct {
	// Place is the link, or else the node as its From.
	Place sim.Touch
	// Ended is the event at which the outage has ended, or 0.
	Ended uint64
	// Lost counts the lost messages by kind.
	Lost map[string]int

	// isExplained is set once the outage is attributed to a fault, or to the node itself.
	isExplained bool
	// crashed is the time at which the process of the node has ended, or sim.Never.
	crashed sim.Time
}

// Situation holds the cut links, and the nodes that are paused or down, after the fault Seq.
type Situation struct {
	Seq          uint64
	Cut          []sim.Touch
	Paused, Down []sim.NodeID
	// Since maps each cut link and each paused node to the fault that has cut or paused it.
	Since map[sim.Touch]uint64
}

// Loss is a message that has not arrived.
type Loss struct {
	// SentBy is the event that has sent it, and After the last event before its loss.
	SentBy, After uint64
	At            sim.Time
	From, To      sim.NodeID
	// Why is that of [sim.Record], such as "cut".
	Why string
	// Kind and Text describe the message. Content holds all its bytes, or else its whole text.
	Kind, Text, Content string
}

// IsByChance reports whether the loss rate of its link has dropped the message.
func (l Loss) IsByChance() bool { return l.Why == "lost" }

// IsDropped reports whether the message was lost although its link and its receiver worked.
func (l Loss) IsDropped() bool { return l.IsByChance() || l.Why == "rule" || l.Why == "queue full" }

// outageAt returns the current outage of a link or a node. It begins one if there is none.
func (l *Faults) outageAt(place sim.Touch) *Outage {
	if l.current[place] == nil {
		l.current[place] = &Outage{Place: place, Lost: map[string]int{}, crashed: sim.Never}
	}
	return l.current[place]
}

// endOutage ends the current outage of a link or a node, if there is one, at the event seq.
func (l *Faults) endOutage(place sim.Touch, seq uint64) {
	if o := l.current[place]; o != nil {
		o.Ended = seq
		delete(l.current, place)
	}
}

// EndOf returns the event at which the last of the cuts, crashes and pauses of a fault has ended. It returns 0 if one
// of them lasts, or if the fault is of another kind.
func (l *Faults) EndOf(fault uint64) (end uint64) {
	for _, o := range l.Outages[fault] {
		if o.Ended == 0 {
			return 0
		}
		end = max(end, o.Ended)
	}
	wasPausing := false
	for _, s := range l.Situations {
		isOfFault := func(n sim.NodeID) bool { return s.Since[sim.Touch{From: n}] == fault }
		isPausing := slices.ContainsFunc(s.Paused, isOfFault)
		if wasPausing && !isPausing {
			return max(end, s.Seq)
		}
		wasPausing = isPausing
	}
	return end
}

// mayBegin reports whether the fault r can be the reason why a link that it has touched is cut, or a node is down. A
// fault may also touch a node that has not started yet, or has exited: it prepares a stall, or changes the disk. The
// harness wraps faults, so their types cannot decide this.
func (l *Faults) mayBegin(r *sim.Record, place sim.Touch) bool {
	broken := BrokenBy(r.Action)
	o := l.current[place]
	hasJustCrashed := o != nil && o.crashed == r.At
	if place.To != 0 || hasJustCrashed {
		return broken != 0
	}
	// A stall that ends in a crash breaks both assumptions, but strikes later.
	return broken&(nemesis.TakesProcesses|nemesis.TakesSpeed) == nemesis.TakesProcesses
}

// addFault records the state of the world after a fault. An outage belongs to the fault that began it.
func (l *Faults) addFault(v sim.View, r *sim.Record) {
	for _, place := range r.Touched {
		if place.To == 0 && v.Up(place.From) || place.To != 0 && !v.IsCut(place.From, place.To) {
			l.endOutage(place, r.Seq)
		} else if o := l.outageAt(place); !o.isExplained && l.mayBegin(r, place) {
			o.isExplained = true
			l.Outages[r.Seq] = append(l.Outages[r.Seq], o)
		}
	}

	before := l.SituationAt(r.Seq)
	now := Situation{Seq: r.Seq, Since: map[sim.Touch]uint64{}}
	nodes := slices.Concat(v.Servers(), v.Clients(), v.Dependencies())
	for _, n := range nodes {
		node := sim.Touch{From: n}
		if v.Paused(n) {
			now.Paused = append(now.Paused, n)
			now.Since[node] = cmp.Or(before.Since[node], r.Seq)
		} else if !v.Up(n) {
			now.Down = append(now.Down, n)
		}
		for _, to := range nodes {
			if link := (sim.Touch{From: n, To: to}); n != to && v.IsCut(n, to) {
				now.Cut = append(now.Cut, link)
				now.Since[link] = cmp.Or(before.Since[link], r.Seq)
			}
		}
	}
	l.Situations = append(l.Situations, now)
}

// addStep ends the outage of a node that runs. If the node is down after an event that is no part of a fault, no later
// fault has caused that.
func (l *Faults) addStep(e *Event) {
	if e.Kind == sim.Crashed {
		l.outageAt(sim.Touch{From: e.Node}).crashed = e.At
		return
	}
	l.endOutage(sim.Touch{From: e.Node}, e.Seq)
	for _, o := range l.current { // order: each is independent
		o.isExplained = true
	}
}

func (l *Faults) addLoss(r *sim.Record) {
	lost := Loss{SentBy: r.SentBy, After: r.Seq, At: r.At, From: r.From, To: r.To, Why: r.Lost,
		Kind: programio.Kind(r.Msg), Text: programio.Text(r.Msg), Content: r.Msg.String()}
	if s, ok := r.Msg.(programio.Segment); ok {
		lost.Content = string(s.Bytes())
	}
	l.Losses = append(l.Losses, lost)

	switch r.Lost {
	case "cut":
		l.outageAt(sim.Touch{From: r.From, To: r.To}).Lost[lost.Kind]++
	case "down":
		l.outageAt(sim.Touch{From: r.To}).Lost[lost.Kind]++
	}
}

// CrashBefore returns the last fault before the event seq that took the node n down, or 0.
func (l *Faults) CrashBefore(n sim.NodeID, seq uint64) uint64 {
	for _, s := range slices.Backward(l.Situations) {
		hit := func(o *Outage) bool { return o.Place == sim.Touch{From: n} }
		if s.Seq < seq && slices.ContainsFunc(l.Outages[s.Seq], hit) {
			return s.Seq
		}
	}
	return 0
}

// SituationAt returns the situation at the event seq.
func (l *Faults) SituationAt(seq uint64) Situation {
	for _, s := range slices.Backward(l.Situations) {
		if s.Seq <= seq {
			return s
		}
	}
	return Situation{}
}

// Unheard returns the links by which no server or dependency can reach the node n.
func (s Situation) Unheard(n sim.NodeID) (links []sim.Touch) {
	for _, link := range s.Cut {
		if link.To == n && !link.From.IsClient() {
			links = append(links, link)
		}
	}
	return links
}
