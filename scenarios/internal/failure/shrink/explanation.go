package shrink

import (
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/sim"
)

// A case with the fewest faults and operations can still have a needlessly long run: with its seed, the first election
// ends in a split vote, or a fault comes only after a second change of the leader. The explanation then has no room for
// all causes of the violation. The code in this file searches for an equally small case whose explanation is complete.

// The limits of varyRun: the number of variations that it tries, the number of those that it explains, and the events
// that each of the two may take. An explanation takes about as long as 20 tries.
const (
	maxVariations   = 4096
	variedEvents    = 4_000_000
	maxExplanations = 256
	explainedEvents = 500_000
)

// variationsAtOnce is the number of variations that are made from one case at a time.
const variationsAtOnce = 8

// The names under which the tries of wholeExplanation and its explanations are counted.
const (
	wholeExplanationName = "wholeExplanation"
	explanationName      = "(explanation)"
)

// overflow is the number of lines that an explanation would need to be complete, or 0 if it leaves out none.
type overflow int

// maxOverflow is twice the room of an explanation. Other seeds and times rarely save more than a third of the lines.
const maxOverflow overflow = 60

// wholeExplanation replaces the best case by a variation whose explanation is complete, if it finds one. It never makes
// the case larger. After a success, the explanation can only be incomplete again if the case has become smaller, so a
// loop of this step ends.
func (s *Shrinking) wholeExplanation() bool {
	lines := s.avoidableOverflow()
	if lines == 0 {
		return false
	}

	before := s.state()
	if !s.varyRun(lines) {
		s.resume(before) // a few lines less are not worth times that are no longer round
		return false
	}
	s.simplifyAgain()
	return true
}

// avoidableOverflow returns the overflow of the best case, or 0 if it is not worth a search. A large case has a long
// explanation with any seed, and so has a livelock, which also takes seconds to explain.
func (s *Shrinking) avoidableOverflow() overflow {
	isHopeless := s.Result.To.things() > readableThings || s.Best.Expect == harness.Livelock
	if isHopeless || s.over() || s.omits(wholeExplanationName) {
		return 0
	}
	if _, lines := s.explainBest(nil); lines <= maxOverflow {
		return lines
	}
	return 0
}

// varyRun moves from the best case, whose overflow is lines, to variations that are no worse. It reports whether it has
// reached one with a complete explanation.
func (s *Shrinking) varyRun(lines overflow) bool {
	r := s.newRandom()
	tries := s.affordable(variedEvents, 0, maxVariations)
	explanations := s.affordable(explainedEvents, 0, maxExplanations)
	for ; lines > 0 && tries > 0 && explanations > 0 && !s.over(); tries -= variationsAtOnce {
		before := s.state()
		if s.firstFailing(s.variations(r)) >= 0 {
			explanations--
			lines = s.keepIfNoWorse(before, lines)
		}
	}
	return lines == 0
}

// variations returns copies of the best case with another seed, other times, or both. Unlike vary, it keeps the network
// and the disks. Their random faults could take the place of causes that the explanation shows.
func (s *Shrinking) variations(r random) (candidates []*harness.Case) {
	for range variationsAtOnce {
		candidates = append(candidates, s.changed(func(c *harness.Case) {
			movesTimes := r.oneIn(2)
			if movesTimes {
				moveTimes(c, r)
			}
			if !movesTimes || r.oneIn(2) {
				c.Seed += 1 + uint64(r.below(1000))
			}
			if r.oneIn(4) { // with this pin, a recipe makes the same moves with every seed
				c.Pins = slices.DeleteFunc(c.Pins, func(p sim.Pin) bool { return p.Decision == sim.DecideWorkload })
			}
		}))
	}
	return candidates
}

// simplifyAgain repeats the steps of the search on a case with a complete explanation, since its new run may allow
// rounder times, or need fewer faults. It leaves out soonerSnapshots, which would undo usualSnapshots.
func (s *Shrinking) simplifyAgain() {
	steps := filter(slices.Concat(polishSteps, structureSteps), func(next step) bool {
		return next.name != soonerSnapshots.name
	})
	var lines overflow
	for {
		size := s.Result.To
		for _, next := range steps {
			if s.over() {
				return
			}
			before := s.state()
			s.do(next)
			if s.Best != before.best {
				lines = s.keepIfNoWorse(before, lines)
			}
		}
		if !s.Result.To.less(size) {
			return
		}
	}
}

// keepIfNoWorse goes back to the state before, whose overflow is lines, unless the best case is smaller than that one,
// or is as small and has no more overflow. It returns the overflow of the case that remains.
func (s *Shrinking) keepIfNoWorse(before searchState, lines overflow) overflow {
	if before.result.To.less(s.Result.To) || s.over() {
		s.resume(before)
		return lines
	}

	r, after := s.explainBest(nil)
	if r != nil && after == 0 {
		// The result will have a guard, with which its explanation also shows the random losses that it needs. Finding
		// those takes further runs.
		r, after = s.explainBest(&harness.Guard{Violation: s.Best.Expect, Original: s.original})
	}
	s.countTry(explanationName, r)

	isWorse := after > lines && !s.Result.To.less(before.result.To)
	if r == nil || isWorse {
		s.resume(before)
		return lines
	}
	return after
}

// explainBest explains the best case with a guard, which may be nil. The report is nil if the case does not fail in the
// same way with full checks.
func (s *Shrinking) explainBest(guard *harness.Guard) (*harness.Report, overflow) {
	c := caseedit.Inputs(s.Best)
	c.Guard = guard
	r, slice, err := c.Explain()
	switch {
	case err != nil || !s.sameFailure(r):
		return nil, 0
	case slice.Left == 0:
		return r, 0
	}
	return r, overflow(len(slice.Lines) + slice.Left)
}
