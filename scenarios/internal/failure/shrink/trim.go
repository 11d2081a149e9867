package shrink

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// The steps of this file remove the parts of an expensive run that have probably had no effect on its violation. They
// leave the rest of the run as it was, so they need no luck.

// fewerEvents removes the faults and operations that did not happen or came too late, and then the turns.
func (s *Shrinking) fewerEvents() bool {
	trimmed := func() *harness.Case { return s.reduced(s.past().everything().apply) }
	c := trimmed()
	helped := s.firstFailing([]*harness.Case{c}) >= 0
	if c != nil && !helped && !s.keepsMissed {
		s.keepsMissed = true
		p := s.past()
		onlyFaults := s.reduced(func(c *harness.Case) { p.keepFaults(c, p.faults) })
		helped = s.firstFailing([]*harness.Case{trimmed(), onlyFaults}) >= 0
	}
	withoutTurns := s.reduced(func(c *harness.Case) { c.Schedule = slices.DeleteFunc(c.Schedule, caseedit.IsTurn) })
	return s.firstFailing([]*harness.Case{withoutTurns}) >= 0 || helped
}

// endEarlier searches by bisection for the time after which only the witnesses and the final reads are needed.
func (s *Shrinking) endEarlier() bool {
	const bisections = 4
	helped := false
	p := s.past()
	passing := max(p.begin(), p.firstLandmark())
	if len(p.witnesses) > 0 {
		passing = p.witnesses[0].Call
	}
	failing := min(p.lastActivity(), sim.Time(s.Best.Scenario.HealTime()))
	for range bisections {
		t := (passing + failing) / 2
		if s.firstFailing([]*harness.Case{s.reduced(func(c *harness.Case) { p.keepUntil(c, t) })}) < 0 {
			passing = t
			continue
		}
		helped = true
		failing = t
		p = s.past()
	}
	return helped
}

// recoverSooner moves the recovery close to the last fault or operation. The cluster only idles in between, which can
// be most of the cost of each later try.
func (s *Shrinking) recoverSooner() bool {
	const margin = 2 * time.Second
	if s.endsAtViolation() && !s.violatesLiveness() || caseedit.Waits(s.Best) {
		return false
	}
	p := s.past()
	last := p.lastActivity()
	for _, w := range p.witnesses {
		last = max(last, w.end())
	}
	at := time.Duration(last).Truncate(time.Millisecond) + margin
	if time.Duration(harness.LastInstant(s.Best.Schedule)) < at+margin {
		return false
	}
	return s.try(func(c *harness.Case) {
		c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool { return e.When.After >= at })
		c.Schedule = append(c.Schedule, nemesis.Entry{When: sim.Trigger{After: at}, Do: nemesis.Recover{}})
	})
}

// begin returns the time at which faults and operations begin.
func (p *past) begin() sim.Time {
	if s := p.Best.Scenario; !s.DuringStartup {
		return sim.Time(s.System.Startup)
	}
	return 0
}

// lastActivity returns the time of the last fault or operation that keepUntil can remove.
func (p *past) lastActivity() sim.Time {
	last := p.begin()
	for _, f := range p.faults {
		if !caseedit.IsTurn(p.Best.Schedule[f.index]) {
			last = max(last, f.at)
		}
	}
	for _, op := range p.ops {
		last = max(last, op.Call)
	}
	return last
}

// keepUntil keeps the faults and operations up to the time t, and the turns.
func (p *past) keepUntil(c *harness.Case, t sim.Time) {
	p.keep(c,
		filter(p.faults, func(f pastFault) bool { return f.at <= t || caseedit.IsTurn(c.Schedule[f.index]) }),
		filter(p.ops, func(op pastOp) bool { return op.Call <= t }))
}

// fewerUndos removes the entries that only undo faults, all of one kind at a time. The sweeps keep such entries, since
// they cannot know which fault an entry undoes. Most have nothing left to undo, and would only fill the report.
func (s *Shrinking) fewerUndos() bool {
	helped := false
	for _, undo := range s.Best.Schedule {
		if isFault(undo) {
			continue
		}
		without := s.reduced(func(c *harness.Case) {
			c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool {
				return !isFault(e) && kindOf(e) == kindOf(undo)
			})
		})
		helped = s.firstFailing([]*harness.Case{without}) >= 0 || helped
	}
	return helped
}

// kindOf returns the kind of the fault in e, such as "crash".
func kindOf(e nemesis.Entry) string {
	do, _ := classify.Fault(e.Do)
	return harness.FaultKind(do.String())
}
