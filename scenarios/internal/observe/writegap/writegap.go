// Package writegap finds the longest time in a history in which clients tried to write, and no write succeeded. It
// also measures the latency of the writes that have succeeded.
package writegap

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/sim"
)

// Gap is a time without a successful write. Its zero value means that no client has tried to write.
type Gap struct {
	// Length is the time between From and To, without the parts in which the clients were idle.
	Length time.Duration `json:"length_ns"`
	From   time.Duration `json:"from_ns"`
	To     time.Duration `json:"to_ns"`
	// IsFinal is set if no write has succeeded afterwards.
	IsFinal bool `json:"final,omitempty"`
	// Start, if not 0, is the time of the first success. The longer gap before it is left out; see [WithoutStart].
	Start time.Duration `json:"start_ns,omitempty"`
	// Stranded is the longest wait of one operation in the run that is no part of any gap; see [Strandings].
	Stranded time.Duration `json:"stranded_ns,omitempty"`
}

// String returns the length and the times of g.
func (g Gap) String() string {
	text := fmt.Sprintf("%v, from %v to %v", rounded(g.Length), rounded(g.From), rounded(g.To))
	if idle := g.To - g.From - g.Length; idle > 0 {
		text += fmt.Sprintf(" except for %v in which no client tried", rounded(idle))
		if g.Stranded > 0 {
			text += " or all were stranded"
		}
	}
	if g.IsFinal {
		text += "; none succeeded later"
	}
	if g.Start > 0 {
		text += fmt.Sprintf("; not counting the start, until %v", rounded(g.Start))
	}
	if g.Stranded > 0 {
		text += fmt.Sprintf("; a stranded client waited %v while a quorum could serve", rounded(g.Stranded))
	}
	return text
}

func rounded(d time.Duration) time.Duration {
	if d < time.Millisecond {
		return d.Round(time.Microsecond)
	}
	return d.Round(time.Millisecond)
}

// Pause is the longest time before another unsuccessful attempt in which clients still count as trying, at the time
// scale 1. Without it, a cluster that refuses each write at once would seem to have no outage.
const Pause = time.Second

// Longest returns the longest gap in the history of a run that lasted until end. pause is [Pause] at its time scale.
func Longest(history []sim.Op, isWrite func(input any) bool, end sim.Time, pause time.Duration) Gap {
	if !slices.ContainsFunc(history, func(op sim.Op) bool { return isWrite(op.Input) }) {
		return Gap{}
	}

	s := sweep{ordinary: pause / 4}
	returns := make([]ending, 0, 16) // of the operations in flight, in order
	expect := func(e ending) {
		i, _ := slices.BinarySearchFunc(returns, e, func(a, b ending) int { return cmp.Compare(a.at, b.at) })
		returns = slices.Insert(returns, i, e)
	}
	for i := range history {
		op := &history[i]
		call := time.Duration(op.Call)
		until := time.Duration(min(op.Return, end))
		for len(returns) > 0 && returns[0].at <= call {
			s.end(returns[0])
			returns = slices.Delete(returns, 0, 1)
		}

		writes := isWrite(op.Input)
		if writes {
			s.tryWrite(call, until)
		}

		switch {
		case !writes:
			s.hasOnlyReads = s.hasOnlyReads || !s.isOpen
			// A client that is stuck in a read is not idle: the outage keeps it from its next write.
			if op.Outcome != sim.OK || until-call > pause {
				s.wait(call, until, pause)
			} else if until-call > s.ordinary {
				s.wait(call, until, 0)
			} else if s.hasOnlyReads && call < s.gap.To {
				s.succeed(call) // this client is served, and is free to write
			}
		case op.Outcome == sim.OK:
			s.wait(call, until, 0)
			expect(ending{at: until})
		default:
			s.wait(call, until, pause)
		}
		if _, isStranded := op.Output.(untilStranded); isStranded {
			expect(ending{at: until, isStranded: true})
		}
	}

	for _, e := range returns {
		s.end(e)
	}
	s.gap.IsFinal = true
	s.record(s.gap.To)
	return s.longest
}

// WithoutStart returns the next longest gap if longest ends with the first success of the history, and else longest.
// With long timeouts, the first election would otherwise hide the outage that a fault has caused.
func WithoutStart(longest Gap, history []sim.Op, isWrite func(input any) bool, end sim.Time, pause time.Duration) Gap {
	start := sim.Time(longest.To)
	var later []sim.Op
	for _, op := range history {
		switch {
		case op.Return > start:
			op.Call = max(op.Call, start)
			later = append(later, op)
		case op.Return < start && op.Outcome == sim.OK && isWrite(op.Input):
			return longest
		}
	}

	next := Longest(later, isWrite, end, pause)
	if longest.IsFinal || next == (Gap{}) {
		return longest
	}
	next.Start = longest.To
	return next
}

// sweep follows the operations of a history in the order of their calls.
type sweep struct {
	gap, longest Gap
	// isOpen is set if a client has waited since the last success. gap.To is the end of the last wait.
	isOpen bool
	// hasOnlyReads is set if a read has opened the gap, and no client has called a write since.
	hasOnlyReads bool
	// writesEnd is the latest return of the writes so far.
	writesEnd time.Duration
	// idle is the idle time since gap.From.
	idle time.Duration
	// ordinary is the longest wait or pause that shows no outage.
	ordinary time.Duration
	// isStranded is set if the last wait has ended because its client was stranded. untilStranded is the open gap up to
	// such a time, or zero.
	isStranded    bool
	untilStranded Gap
}

// tryWrite records the call of a write. If it follows the stuck read that has opened the gap within an ordinary pause,
// that read has not kept the clients from writing, and the gap begins with the write.
func (s *sweep) tryWrite(call, until time.Duration) {
	if s.hasOnlyReads && call-s.gap.From <= s.ordinary {
		s.isOpen = false
	}
	s.hasOnlyReads = false
	s.writesEnd = max(s.writesEnd, until)
}

// wait records that a client waits for an answer, which opens or extends the gap. The time before the call is idle if
// it exceeds the tolerance, or if the clients were stranded.
func (s *sweep) wait(call, until, tolerance time.Duration) {
	if call-s.gap.To > tolerance || s.isStranded {
		s.idle += call - s.gap.To
	}
	s.isStranded = false
	if !s.isOpen {
		s.isOpen = true
		s.begin(call)
	}
	s.gap.To = max(s.gap.To, until)
}

// ending is the success of a write, or the time from which a quorum could serve a client that is stranded.
type ending struct {
	at         time.Duration
	isStranded bool
}

// end ends the gap at a success. If the last waiting client is stranded, the gap only rests: that a leader has a quorum
// does not prove that it can commit. For example, its entries may be lost while its heartbeats arrive.
func (s *sweep) end(e ending) {
	switch {
	case !e.isStranded:
		s.succeed(e.at)
	case s.gap.To <= e.at:
		s.isStranded = true
		s.untilStranded = s.until(e.at)
	}
}

// succeed ends the gap. The next one begins at once if a client still waits.
func (s *sweep) succeed(at time.Duration) {
	s.record(at)
	s.isOpen = s.gap.To > at
	s.hasOnlyReads = s.writesEnd <= at
	s.begin(at)
}

func (s *sweep) begin(at time.Duration) {
	s.gap.From = at
	s.idle = 0
	s.untilStranded = Gap{}
}

// until returns the open gap up to the given time. It has ended when its clients were stranded, if they have waited no
// more than an ordinary time since.
func (s *sweep) until(to time.Duration) Gap {
	g := s.gap
	g.To = to
	g.Length = to - g.From - s.idle
	if s.untilStranded != (Gap{}) && g.Length-s.untilStranded.Length <= s.ordinary {
		return s.untilStranded
	}
	return g
}

// record keeps the open gap, up to the given time, if it is the longest so far.
func (s *sweep) record(to time.Duration) {
	if g := s.until(to); s.isOpen && g.Length >= s.longest.Length {
		s.longest = g
	}
}
