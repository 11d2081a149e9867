package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
	"schism/sim/printable"
)

// faultLog follows the state of the network and of the processes, and attributes each lost message to its cause.
type faultLog struct {
	// outages maps each link that is cut, and each node that is down, to its outage.
	outages map[sim.Touch]*outage
	// byFault lists the outages that each fault began.
	byFault map[uint64][]*outage
	// lastDropped holds for each kind of message the last one that a lossy link or a rule has dropped.
	lastDropped map[string]loss
	// lost lists all lost messages, in order.
	lost []loss
	// situations holds the situation after each fault, in order.
	situations []situation
}

// outage is a period in which a link is cut or a node is down.
type outage struct {
	place sim.Touch
	// explained is set once the outage is attributed to a fault, or to the node itself.
	explained bool
	// lost counts the lost messages by kind.
	lost map[string]int
	// ended is the event at which the outage has ended, or 0.
	ended uint64
	// crashed is the time at which the process of the node has ended, or sim.Never.
	crashed sim.Time
}

// situation holds the cut links and the paused nodes from the event seq on.
type situation struct {
	seq    uint64
	cut    []sim.Touch
	paused []sim.NodeID
	// since maps each of these links and nodes to the fault that has cut or paused it.
	since map[sim.Touch]uint64
}

// outageAt returns the current outage of a link or a node. It begins one if there is none.
func (l *faultLog) outageAt(place sim.Touch) *outage {
	if l.outages[place] == nil {
		l.outages[place] = &outage{place: place, lost: map[string]int{}, crashed: sim.Never}
	}
	return l.outages[place]
}

// endOutage ends the current outage of a link or a node, if there is one, at the event seq.
func (l *faultLog) endOutage(place sim.Touch, seq uint64) {
	if o := l.outages[place]; o != nil {
		o.ended = seq
		delete(l.outages, place)
	}
}

// endOf returns the event at which the last of the cuts, crashes and pauses of a fault has ended. It returns 0 if one
// of them lasts, or if the fault is of another kind.
func (l *faultLog) endOf(fault uint64) (end uint64) {
	for _, o := range l.byFault[fault] {
		if o.ended == 0 {
			return 0
		}
		end = max(end, o.ended)
	}
	wasPausing := false
	for _, s := range l.situations {
		isOfFault := func(n sim.NodeID) bool { return s.since[sim.Touch{From: n}] == fault }
		isPausing := slices.ContainsFunc(s.paused, isOfFault)
		if wasPausing && !isPausing {
			return max(end, s.seq)
		}
		wasPausing = isPausing
	}
	return end
}

// mayBegin reports whether the fault r can be the reason why a link that it has touched is cut, or a node is down. A
// fault may also touch a node that has not started yet, or has exited: it prepares a stall, or changes the disk. The
// harness wraps faults, so their types cannot decide this.
func (l *faultLog) mayBegin(r *sim.Record, place sim.Touch) bool {
	broken := brokenBy(r.Action)
	o := l.outages[place]
	hasJustCrashed := o != nil && o.crashed == r.At
	if place.To != 0 || hasJustCrashed {
		return broken != 0
	}
	// A stall that ends in a crash breaks both assumptions, but strikes later.
	return broken&(nemesis.TakesProcesses|nemesis.TakesSpeed) == nemesis.TakesProcesses
}

// addFault records the state of the world after a fault. An outage belongs to the fault that began it.
func (l *faultLog) addFault(v sim.View, r *sim.Record) {
	for _, place := range r.Touched {
		if place.To == 0 && v.Up(place.From) || place.To != 0 && !v.IsCut(place.From, place.To) {
			l.endOutage(place, r.Seq)
		} else if o := l.outageAt(place); !o.explained && l.mayBegin(r, place) {
			o.explained, l.byFault[r.Seq] = true, append(l.byFault[r.Seq], o)
		}
	}
	before := l.situationAt(r.Seq)
	now := situation{seq: r.Seq, since: map[sim.Touch]uint64{}}
	for _, n := range slices.Concat(v.Servers(), v.Clients(), v.Dependencies()) {
		node := sim.Touch{From: n}
		if v.Paused(n) {
			now.paused = append(now.paused, n)
			now.since[node] = cmp.Or(before.since[node], r.Seq)
		}
		for _, peer := range slices.Concat(v.Servers(), v.Dependencies()) {
			link := sim.Touch{From: peer, To: n}
			if v.IsCut(peer, n) {
				now.cut = append(now.cut, link)
				now.since[link] = cmp.Or(before.since[link], r.Seq)
			}
		}
	}
	l.situations = append(l.situations, now)
}

// addStep ends the outage of a node that runs. If the node is down after an event that is no part of a fault, no later
// fault has caused that.
func (l *faultLog) addStep(r *sim.Record) {
	if r.Event.Kind == sim.Crashed {
		l.outageAt(sim.Touch{From: r.Node}).crashed = r.At
		return
	}
	l.endOutage(sim.Touch{From: r.Node}, r.Seq)
	for _, o := range l.outages { // order: each is independent
		o.explained = true
	}
}

// addLoss records a lost message.
func (l *faultLog) addLoss(r *sim.Record) {
	lost := loss{sentBy: r.SentBy, from: r.From, to: r.To, at: r.At, kind: programio.Kind(r.Msg),
		content: r.Msg.String(), isByChance: r.Lost == "lost"}
	if s, ok := r.Msg.(programio.Segment); ok {
		lost.content = string(s.Bytes())
	}
	l.lost = append(l.lost, lost)
	switch r.Lost {
	case "cut":
		l.outageAt(sim.Touch{From: r.From, To: r.To}).lost[lost.kind]++
	case "down":
		l.outageAt(sim.Touch{From: r.To}).lost[lost.kind]++
	case "lost", "rule", "queue full":
		l.lastDropped[lost.kind] = lost
	}
}

// losses describes the messages that a fault has lost, "" if there are none: "3 messages are lost (Ack, Ping)".
func (l *faultLog) losses(fault uint64) string {
	var kinds []string
	total := 0
	for _, o := range l.byFault[fault] {
		for kind, n := range o.lost { // order: sorted below
			kinds = append(kinds, kind)
			total = total + n
		}
	}
	if total == 0 {
		return ""
	}
	slices.Sort(kinds)
	return fmt.Sprintf("%s %s lost (%s)", printable.Count(total, "message"), printable.Plural(total, "is", "are"),
		strings.Join(slices.Compact(kinds), ", "))
}

// crashBefore returns the last fault before the event seq that took the node n down, or 0.
func (l *faultLog) crashBefore(n sim.NodeID, seq uint64) uint64 {
	for _, s := range slices.Backward(l.situations) {
		hit := func(o *outage) bool { return o.place == sim.Touch{From: n} }
		if s.seq < seq && slices.ContainsFunc(l.byFault[s.seq], hit) {
			return s.seq
		}
	}
	return 0
}

// situationAt returns the situation at the event seq.
func (l *faultLog) situationAt(seq uint64) situation {
	for _, s := range slices.Backward(l.situations) {
		if s.seq <= seq {
			return s
		}
	}
	return situation{}
}

// brokenBy returns the assumptions that a fault breaks. For an action that does not declare them it returns all.
func brokenBy(a sim.Action) nemesis.Takes {
	if f, ok := a.(interface{ Takes() nemesis.Takes }); ok {
		return f.Takes()
	}
	return ^nemesis.Takes(0)
}

// faultsUpTo returns the faults that have happened up to the event seq, without those that only undo others. It must
// be called after describeFaults.
func (q *inquiry) faultsUpTo(seq uint64) (faults []*event) {
	for _, f := range q.report.Applied {
		if e := q.Happening(f.Seq); e != nil && e.breaks && e.rank > rankNone && e.seq <= seq {
			faults = append(faults, e)
		}
	}
	return faults
}

// describeFaults adds to the text of each fault its effects in this run: the groups of servers that it separated, and
// the messages that it lost. Other losses are shown at the step that sent the message.
func (t *causalTrace) describeFaults(r *harness.Report) {
	texts := map[uint64]string{}
	for _, m := range r.Moments {
		if m.Kind == harness.MomentFault {
			texts[m.Seq] = m.Text
		}
	}
	for _, f := range r.Applied {
		e := t.Happening(f.Seq)
		if e == nil {
			continue
		}
		if text, happened := texts[f.Seq]; happened {
			e.Said[0] = text
		} else if e.violation == "" {
			e.rank = rankNone // its trigger came after its time limit
		}
		if e.target != "" { // the timeline may have named the server already
			e.Said[0] = strings.TrimSuffix(e.Said[0], " ("+e.hit[0].String()+")") + e.target
		}
		if lost := t.faults.losses(f.Seq); lost != "" {
			e.Said = append(e.Said, lost)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(t.faults.lastDropped)) {
		d := t.faults.lastDropped[kind]
		if e := t.Happening(d.sentBy); e != nil && e.Node != 0 {
			e.addLoss(d)
		}
	}
}
