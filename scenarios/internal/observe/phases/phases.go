// Package phases cuts a run wherever a fault begins or ends, and measures the service in each part. One figure for a
// whole run would mix the time of a fault with the first election and the healthy end.
package phases

import (
	"math"
	"slices"
	"time"

	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Phase is a time in which the faults do not change. A write belongs to the phase of its call.
type Phase struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// Faults lists the lines of the schedule that still act, in their order.
	Faults []string `json:"faults,omitempty"`
	// NoLeader is the time without a leader that reaches a quorum. It is nil if the system shows no leaders.
	NoLeader *time.Duration `json:"no_leader_ns,omitempty"`
	// Tried counts the writes. Succeeded counts those that have succeeded within the phase, and Late those that have
	// succeeded after it, for example once a quorum was back. Here a write has succeeded if its outcome is sim.OK.
	// Its answer may still be an error such as BadVersion, so the table calls it answered.
	Tried     int `json:"tried"`
	Succeeded int `json:"succeeded"`
	Late      int `json:"succeeded_later,omitempty"`
	// Waiting counts the writes of earlier phases that were still open at From.
	Waiting int `json:"waiting,omitempty"`
	// Median is the latency of both kinds of successes. Of two middle values, it is the lower.
	Median time.Duration `json:"median_ns,omitempty"`
	// Sides divides Succeeded among the sides of a split. It is nil if the servers that have answered are not known.
	Sides []Side `json:"sides,omitempty"`
}

// Side is a group of servers that is cut off from the others.
type Side struct {
	Servers      []string `json:"servers"`
	Acknowledged int      `json:"acknowledged"`
}

// Tracker follows one run. Its zero value is ready for use.
type Tracker struct {
	faults faults
	// cuts lists the beginnings of the phases, at increasing times.
	cuts []cut
	// stopped is the number of held messages that FollowHolds has seen.
	stopped int
	// turns lists the times at which the cluster has got and lost a leader, alternately.
	turns []sim.Time
	// heard maps each client to the last server that has answered it, and answeredBy the events of returns to theirs.
	heard      map[sim.NodeID]sim.NodeID
	answeredBy map[uint64]sim.NodeID
}

// cut is the beginning of a phase.
type cut struct {
	at     sim.Time
	seq    uint64
	faults []*fault
	// sides goes by all dead links, and cutSides only by cuts, which never end without an event.
	sides, cutSides [][]sim.NodeID
}

// FollowFaults must see each fault. Without isDetailed, t serves only for [Tracker.UnderFaults].
func (t *Tracker) FollowFaults(v sim.View, s *sim.StepInfo, isDetailed bool) {
	t.expire(s.At - 1)
	if !t.faults.update(v, s, isDetailed) {
		return
	}

	next := cut{at: s.At, seq: s.Seq}
	if isDetailed {
		next.sides = sidesOf(v, sides.Connected)
		next.cutSides = sidesOf(v, sides.IsUncut)
	}
	t.begin(next)
}

// FollowHolds must see each step, before the other methods. A hold stops a message between two events, and only then
// begins to act.
func (t *Tracker) FollowHolds(v sim.View, s *sim.StepInfo) {
	first := t.stopped
	t.stopped = v.HeldCount()
	if first == t.stopped || s.Event.Kind == sim.Faulted { // the world has the fault already; see FollowFaults
		return
	}

	at := v.Held(first).At
	t.expire(at - 1)
	next := t.cuts[len(t.cuts)-1]
	next.at = max(next.at, at)
	next.seq = s.Seq
	t.faults.count(v)
	t.faults.prune(next.at)
	t.begin(next)
}

// FollowLinks must see each step of a server in a detailed run. It withdraws the sides of a phase if they do not last
// to its end, as when a rule drops only a few messages.
func (t *Tracker) FollowLinks(v sim.View, now sim.Time) {
	t.expire(now - 1)
	last := &t.cuts[len(t.cuts)-1]
	mayEnd := len(last.sides) > len(last.cutSides) && now < t.faults.nextEnd()
	if mayEnd && len(sidesOf(v, sides.Connected)) < len(last.sides) {
		last.sides = last.cutSides
	}
}

// expire ends the faults that run out without an event, such as a clog, up to the time now.
func (t *Tracker) expire(now sim.Time) {
	if t.cuts == nil {
		t.cuts = []cut{{}}
	}
	for at := t.faults.nextEnd(); at <= now; at = t.faults.nextEnd() {
		t.faults.prune(at)
		lasting := t.cuts[len(t.cuts)-1].cutSides
		t.begin(cut{at: at, sides: lasting, cutSides: lasting})
	}
}

// begin begins a phase with the current faults, unless the last phase has these. It replaces one of no length.
func (t *Tracker) begin(next cut) {
	next.faults = t.faults.active
	if last := t.cuts[len(t.cuts)-1]; last.at == next.at {
		next.seq = last.seq
		t.cuts = t.cuts[:len(t.cuts)-1]
	}
	if len(t.cuts) == 0 || !slices.Equal(t.cuts[len(t.cuts)-1].faults, next.faults) {
		t.cuts = append(t.cuts, next)
	}
}

// sidesOf returns the groups of servers between which no link works, or nil if there is only one.
func sidesOf(v sim.View, works func(v sim.View, a, b sim.NodeID) bool) [][]sim.NodeID {
	groups := sides.Groups(v.Servers(), func(a, b sim.NodeID) bool { return works(v, a, b) })
	if len(groups) == 1 {
		return nil
	}
	return groups
}

// FollowLeader records whether the cluster has a leader with a quorum from the given time on.
func (t *Tracker) FollowLeader(at sim.Time, hasLeader bool) {
	if hadLeader := len(t.turns)%2 == 1; hasLeader != hadLeader {
		t.turns = append(t.turns, at)
	}
}

// Hear records that a server has answered a client.
func (t *Tracker) Hear(client, server sim.NodeID) {
	if t.heard == nil {
		t.heard = map[sim.NodeID]sim.NodeID{}
		t.answeredBy = map[uint64]sim.NodeID{}
	}
	t.heard[client] = server
}

// FollowClient must see each step of a client.
func (t *Tracker) FollowClient(s *sim.StepInfo) {
	if from := s.Event.From; s.Event.Kind == sim.Receive && from != 0 && !from.IsClient() {
		t.Hear(s.Node, from)
	}
	if t.heard != nil && slices.ContainsFunc(s.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectReturn }) {
		t.answeredBy[s.Seq] = t.heard[s.Node]
	}
}

// indexAt returns the index of the phase of an event.
func (t *Tracker) indexAt(at sim.Time, seq uint64) int {
	next, _ := slices.BinarySearchFunc(t.cuts, at, func(c cut, at sim.Time) int {
		if c.at < at || c.at == at && c.seq <= seq {
			return -1
		}
		return 1
	})
	return next - 1
}

// indexOfCall returns the index of the phase of a write. One that is called at the instant of a fault meets that fault,
// whichever line comes first.
func (t *Tracker) indexOfCall(op sim.Op) int { return t.indexAt(op.Call, math.MaxUint64) }

// endOf returns the end of the phase with the index i, in a run that has lasted until end.
func (t *Tracker) endOf(i int, end sim.Time) sim.Time {
	if i+1 < len(t.cuts) {
		return t.cuts[i+1].at
	}
	return end
}

// UnderFaults returns the writes that were called while a fault acted, and the first and the last such time. If the run
// has had no fault, it returns all writes and zeros.
func (t *Tracker) UnderFaults(writes []sim.Op, end sim.Time) (_ []sim.Op, from, to sim.Time) {
	t.expire(end)
	from = sim.Never
	for i, c := range t.cuts {
		if len(c.faults) > 0 {
			from, to = min(from, c.at), t.endOf(i, end)
		}
	}
	if from == sim.Never {
		return writes, 0, 0
	}

	return slices.DeleteFunc(slices.Clone(writes), func(op sim.Op) bool {
		return len(t.cuts[t.indexOfCall(op)].faults) == 0
	}), from, to
}

// Table returns the phases of a run that has lasted until end.
func (t *Tracker) Table(writes []sim.Op, end sim.Time, showsLeaders bool) Table {
	t.expire(end)
	waiting := make([]int, len(t.cuts))
	called := make([][]sim.Op, len(t.cuts))
	for _, op := range writes {
		i := t.indexOfCall(op)
		called[i] = append(called[i], op)
		for later := i + 1; later < len(t.cuts) && t.cuts[later].at < op.Return; later++ {
			waiting[later]++
		}
	}

	table := make(Table, len(t.cuts))
	for i, c := range t.cuts {
		to := t.endOf(i, end)
		table[i] = Phase{From: time.Duration(c.at), To: time.Duration(to), Waiting: waiting[i]}
		for _, f := range c.faults {
			table[i].Faults = append(table[i].Faults, f.text)
		}
		if showsLeaders {
			table[i].NoLeader = new(t.withoutLeader(c.at, to))
		}
		t.count(&table[i], i, called[i])
	}

	if last := len(table) - 1; last > 0 && t.cuts[last].at == end && called[last] == nil {
		return table[:last]
	}
	return table
}

// Vacancy is a time in which the cluster had no leader with a quorum.
type Vacancy struct {
	From, To sim.Time
	// EndsWithoutLeader is set if the run has ended in this or a later one.
	EndsWithoutLeader bool
}

// LongestVacancy returns the longest one in a period. Its times are 0 if there is none.
func (t *Tracker) LongestVacancy(from, to sim.Time) (longest Vacancy) {
	for ends := range slices.Chunk(slices.Concat([]sim.Time{0}, t.turns, []sim.Time{to}), 2) {
		if len(ends) == 2 && ends[1].Sub(max(from, ends[0])) > longest.To.Sub(longest.From) {
			longest = Vacancy{From: max(from, ends[0]), To: ends[1]}
		}
	}
	longest.EndsWithoutLeader = len(t.turns)%2 == 0
	return longest
}

// withoutLeader returns the part of a period in which the cluster had no leader with a quorum.
func (t *Tracker) withoutLeader(from, to sim.Time) time.Duration {
	rest := to.Sub(from)
	for reign := range slices.Chunk(t.turns, 2) {
		until := to
		if len(reign) == 2 {
			until = min(to, reign[1])
		}
		rest -= max(0, until.Sub(max(from, reign[0])))
	}
	return rest
}

// count adds the writes of the phase with the index i to p.
func (t *Tracker) count(p *Phase, i int, writes []sim.Op) {
	p.Tried = len(writes)
	var latencies []time.Duration
	acknowledged := map[sim.NodeID]int{}
	for _, op := range writes {
		if op.Outcome != sim.OK {
			continue
		}
		latencies = append(latencies, op.Return.Sub(op.Call))
		if t.indexAt(op.Return, op.ReturnSeq) > i {
			p.Late++
		} else {
			p.Succeeded++
			acknowledged[t.answeredBy[op.ReturnSeq]]++
		}
	}
	if len(latencies) > 0 {
		slices.Sort(latencies)
		p.Median = latencies[(len(latencies)-1)/2]
	}

	if acknowledged[0] > 0 {
		return
	}
	for _, servers := range t.cuts[i].sides {
		var side Side
		for _, n := range servers {
			side.Servers = append(side.Servers, n.String())
			side.Acknowledged += acknowledged[n]
		}
		p.Sides = append(p.Sides, side)
	}
}
