package shrink

import (
	"cmp"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/sim"
)

// The steps of this file are for failures that depend on when something happens, not on which operations were made.

// onlyTime replaces all operations by a single one, which is called only after the failure. The run then lasts long
// enough for a failure that needs nothing but time: as long as the original one, twice as long, or four times.
//
// A recipe has no pause, so oneOpAfter leaves a workload of recipes as it is. That must not count as a success, or the
// search would repeat it for ever.
func (s *Shrinking) onlyTime() bool {
	at := s.failedAt()
	if at == 0 || s.Best.Workload.Ops() <= 1 {
		return false
	}
	var candidates []*harness.Case
	for _, times := range []time.Duration{1, 2, 4} {
		candidates = append(candidates, s.reduced(func(c *harness.Case) { oneOpAfter(c, times*time.Duration(at)) }))
	}
	return s.firstFailing(candidates) >= 0
}

// oneOpAfter keeps only the first operation of c, and delays it until a second after the time d.
func oneOpAfter(c *harness.Case, d time.Duration) {
	kept := false
	for client, lines := range c.Workload {
		c.Workload[client] = nil
		if len(lines) == 0 || kept {
			continue
		}
		pause, _ := harness.CutPause(lines[0])
		line := harness.WithPause(lines[0], d+time.Second-pause)
		c.Workload[client], kept = []string{line}, line != lines[0]
	}
}

// lastOps keeps only the last operations before the failure: one, two, four and so on, up to half of all. They are
// still called at the same times.
func (s *Shrinking) lastOps() bool {
	type call struct {
		at        sim.Time
		client, n int
	}
	var calls []call
	next := make([]int, len(s.Best.Workload))
	for _, op := range attempts.Calls(s.report.History) {
		if client := op.Client.Number() - 1; next[client] < len(s.Best.Workload[client]) {
			calls = append(calls, call{op.Call, client, next[client]})
			next[client]++
		}
	}
	slices.SortStableFunc(calls, func(a, b call) int { return cmp.Compare(b.at, a.at) })
	for keep := 1; keep <= len(calls)/2 && !s.over(); keep *= 2 {
		few := func(c *harness.Case) {
			s.keepOps(c, func(client, n int) bool {
				return slices.ContainsFunc(calls[:keep], func(o call) bool { return o.client == client && o.n == n })
			})
		}
		candidates := []*harness.Case{s.changed(few)}
		if keep <= fewThings {
			candidates = append(candidates, s.heldUpElsewhere(few)...)
		}
		if s.firstFailing(candidates) >= 0 {
			return true
		}
	}
	return false
}

// heldUpElsewhere returns copies of the best case changed by f, in which the two servers whose link was last held up
// before the failure, by two losses in a row, are other ones: without most operations, another server may lead. There
// is a copy for each pair of servers, and none if no link was held up.
func (s *Shrinking) heldUpElsewhere(f func(*harness.Case)) (candidates []*harness.Case) {
	last := -1
	for i, p := range s.Best.Pins[:timed(s.Best)] {
		if p.Times > 1 {
			last = i
		}
	}
	if last < 0 {
		return nil
	}
	link := s.Best.Pins[last]
	others := func(p sim.Pin) bool {
		same := p.From == link.From && p.To == link.To || p.From == link.To && p.To == link.From
		return p.Since > 0 && (!same || p.Since.Add(recentLosses) < link.Since)
	}
	for a := range s.Best.Servers {
		for b := range s.Best.Servers {
			if a == b {
				continue
			}
			candidates = append(candidates, s.changed(func(c *harness.Case) {
				f(c)
				c.Pins = slices.DeleteFunc(c.Pins, others)
				for i := range timed(c) {
					p := &c.Pins[i]
					back := p.From == link.To
					if p.From, p.To, p.Nth = sim.Server(a+1), sim.Server(b+1), 0; back {
						p.From, p.To = p.To, p.From
					}
				}
			}))
		}
	}
	return candidates
}

// recentLosses is the time before the failure in which losses are the most likely to matter.
const recentLosses = 5 * time.Second

// pinLosses replaces the random losses of messages by losses at the same times. With operations removed, the random
// ones would hit other messages. It does so only if no small sample of the case fails: then luck is part of the cause.
func (s *Shrinking) pinLosses() bool {
	isLoss := func(p sim.Pin) bool { return p.Decision == sim.DecideLoss }
	if s.sampledInVain == 0 || s.Best.Network.Loss == 0 || slices.ContainsFunc(s.Best.Pins, isLoss) {
		return false
	}
	var all []sim.Pin
	r := s.Crew.Run(0, s.Best, harness.Options{MaxEvents: s.maxEvents(), Budget: s.budget, Losses: &all})
	s.countRun(s.current, r)
	if r == nil || len(all) == 0 {
		return false
	}
	with := func(some func(sim.Pin) bool) *harness.Case {
		return s.changed(func(c *harness.Case) {
			for _, p := range all {
				if some(p) {
					c.Pins = append(c.Pins, p)
				}
			}
			c.Pins = append(c.Pins, sim.Pin{Decision: sim.DecideLoss, Dull: true})
		})
	}
	end := cmp.Or(s.failedAt(), r.End)
	return s.firstFailing([]*harness.Case{
		with(func(p sim.Pin) bool { return p.Times > 1 && p.Since.Add(recentLosses) >= end }),
		with(func(p sim.Pin) bool { return p.Times > 1 }),
		with(func(p sim.Pin) bool { return p.Since.Add(recentLosses) >= end }),
		with(func(sim.Pin) bool { return true }),
	}) >= 0
}

// fewerLosses removes losses that pinLosses has added.
func (s *Shrinking) fewerLosses() bool {
	before := len(s.Best.Pins)
	s.leaveOut(func(c *harness.Case) int { return timed(c) }, func(c *harness.Case, i, j int) {
		c.Pins = slices.Delete(c.Pins, i, j)
	})
	return len(s.Best.Pins) < before
}

// timed returns the number of pins at the beginning of the list that have a time.
func timed(c *harness.Case) int {
	if i := slices.IndexFunc(c.Pins, func(p sim.Pin) bool { return p.Since == 0 }); i >= 0 {
		return i
	}
	return len(c.Pins)
}
