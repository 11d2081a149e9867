package shrink

import (
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/internal/observe/programio"
)

const (
	// maxListed is the greatest number of interruptions that a shrunk case lists. A longer list explains nothing.
	maxListed = 8
	// fewListed is a number of interruptions that is not worth a further search, and listingSeeds bounds these.
	fewListed, listingSeeds = 2, 16
)

// drawInterruptions lets the seed draw the interruptions of a case that lists them. Their points move with each change
// of the faults and operations, so a list would keep the other steps from succeeding.
func (s *Shrinking) drawInterruptions() bool {
	return s.Best.Interruptions != nil && s.try(func(c *harness.Case) { c.Interruptions = nil })
}

// listInterruptions replaces the drawn switches and delays of whole programs by the few that the violation needs. It
// must be the last step, for the reason that drawInterruptions gives.
//
// The seed also chooses the goroutine that runs after a switch. With a bad one, several switches are needed to reach
// the right goroutine, so a list of more than fewListed is tried again with other seeds.
func (s *Shrinking) listInterruptions() bool {
	if !s.Best.Scenario.System.Protocol.Goroutines {
		return false
	}
	drawn := s.state()
	shortest := drawn
	length := maxListed + 1
	for n := uint64(0); n < listingSeeds && length > fewListed && !s.over(); n++ {
		c := *drawn.best
		c.Seed += n
		failure := &interruptedFailure{search: s, of: &c}
		if !failure.run(&c) {
			continue
		}
		interruptions.Minimize(failure)
		if len(failure.left) < length {
			shortest = s.state()
			length = len(failure.left)
		}
		s.resume(drawn)
	}
	s.resume(shortest)
	return length <= maxListed
}

// interruptedFailure is a case of a search as an [interruptions.Failure].
type interruptedFailure struct {
	search *Shrinking
	of     *harness.Case
	left   []interruptions.Interruption
}

func (f *interruptedFailure) Left() []interruptions.Interruption { return f.left }

func (f *interruptedFailure) Spent() bool { return f.search.over() }

func (f *interruptedFailure) Try(list []interruptions.Interruption) bool {
	c := *f.of
	c.Interruptions = interruptions.Lines(list)
	return !f.Spent() && f.run(&c)
}

// run runs c. If it has a list and still fails, it becomes the best case, with the interruptions that have happened.
func (f *interruptedFailure) run(c *harness.Case) bool {
	s := f.search
	var seen programio.Observation
	r, err := caseedit.Observed(c, &seen).Run(s.runOptions())
	s.countTry(s.current, r)
	if err != nil || !s.sameFailure(r) {
		return false
	}
	f.left = nil
	for _, i := range seen.Interruptions {
		f.left = append(f.left, i.Interruption)
	}
	f.left = interruptions.Distinct(f.left)
	if c.Interruptions != nil {
		c.Interruptions = interruptions.Lines(f.left)
		s.succeed(s.current, c, r)
	}
	return true
}
