package shrink

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
)

// The steps of a search, in the order in which they are tried. Each reports whether it has improved the case.
// structureSteps and randomSteps remove faults, operations and servers, in order first or at random first. polishSteps
// simplify the rest. frugalSteps are for expensive runs: they remove large groups first.
var (
	structureSteps = slices.Concat(boldSteps, orderlySteps, []step{fewerAtRandom})
	randomSteps    = slices.Concat(boldSteps, []step{fewerAtRandom}, orderlySteps)
	frugalSteps    = slices.Concat(groupSteps, orderlySteps)

	groupSteps = []step{
		{"fewerEvents", (*Shrinking).fewerEvents},
		{"noFinalReads", (*Shrinking).noFinalReads},
		{"endEarlier", (*Shrinking).endEarlier},
		recoverSooner,
		{"pinSlowStarts", (*Shrinking).pinSlowStarts},
		{"likelierDiskErrors", (*Shrinking).likelierDiskErrors},
		byGuesses,
		atInstants,
		recoverSooner,
		fewerUndos,
		{"shorterEnding", (*Shrinking).shorterEnding},
		cutTail,
	}
	boldSteps = []step{
		cutTail,
		{"probeAsOps", (*Shrinking).probeAsOps},
		{"keepSample", (*Shrinking).keepSample},
		{"pinLosses", (*Shrinking).pinLosses},
		{"onlyTime", (*Shrinking).onlyTime},
		{"lastOps", (*Shrinking).lastOps},
	}
	orderlySteps = []step{
		{"pinStalls", (*Shrinking).pinStalls},
		fewerFaults,
		{"fewerWaits", (*Shrinking).fewerWaits},
		{"noProbe", (*Shrinking).noProbe},
		{"fewerClients", (*Shrinking).fewerClients},
		fewerOps,
		{"fewerLosses", (*Shrinking).fewerLosses},
		{"fewerMoves", (*Shrinking).fewerMoves},
		{"fewerServers", (*Shrinking).fewerServers},
		soonerSnapshots,
		{"sooner", (*Shrinking).sooner},
		{"plainerWorld", (*Shrinking).plainerWorld},
		{"fullerDisks", (*Shrinking).fullerDisks},
		{"lowerRevisions", (*Shrinking).LowerRevisions},
		atInstants,
		{"fewerPairs", (*Shrinking).fewerPairs},
	}
	polishSteps = slices.Concat(plainerSteps, timingSteps)
	// In a plainer world, faults that only had an effect on the timing can go. The timingSteps often use up the budget
	// of expensive runs, so that removal must come before them.
	frugalPolishSteps = slices.Concat(plainerSteps, []step{fewerFaults, fewerOps},
		timingSteps, orderlySteps)

	plainerSteps = []step{
		{"usualSettings", (*Shrinking).usualSettings},
		{"dullerChoices", (*Shrinking).dullerChoices},
		{"plainerFaults", (*Shrinking).plainerFaults},
		{"plainerOps", (*Shrinking).plainerOps},
	}
	timingSteps = []step{
		{"rounderFaults", (*Shrinking).rounderFaults},
		{"earlier", (*Shrinking).earlier},
		{"rounderPauses", (*Shrinking).rounderPauses},
		atInstants,
		{"fewerByOtherSeeds", (*Shrinking).fewerByOtherSeeds},
	}
	// singleSteps are those that a search runs once, outside of its loops.
	singleSteps = []step{drawInterruptions, listEnding, listInterruptions, noSteadyWrites, pinClients,
		restartOnFewerServers, usualSnapshots, wholeExplanation}
)

// These steps are used in several places.
var (
	atInstants            = step{"atInstants", (*Shrinking).atInstants}
	byGuesses             = step{"byGuesses", (*Shrinking).byGuesses}
	cutTail               = step{"cutTail", (*Shrinking).cutTail}
	drawInterruptions     = step{"drawInterruptions", (*Shrinking).drawInterruptions}
	fewerAtRandom         = step{"fewerAtRandom", (*Shrinking).fewerAtRandom}
	fewerFaults           = step{"fewerFaults", (*Shrinking).fewerFaults}
	fewerOps              = step{"fewerOps", (*Shrinking).fewerOps}
	fewerUndos            = step{"fewerUndos", (*Shrinking).fewerUndos}
	listEnding            = step{"listEnding", (*Shrinking).listEnding}
	listInterruptions     = step{"listInterruptions", (*Shrinking).listInterruptions}
	noSteadyWrites        = step{"noSteadyWrites", (*Shrinking).noSteadyWrites}
	pinClients            = step{"pinClients", (*Shrinking).pinClients}
	recoverSooner         = step{"recoverSooner", (*Shrinking).recoverSooner}
	restartOnFewerServers = step{"restartOnFewerServers", (*Shrinking).restartOnFewerServers}
	soonerSnapshots       = step{"soonerSnapshots", (*Shrinking).soonerSnapshots}
	usualSnapshots        = step{"usualSnapshots", (*Shrinking).usualSnapshots}
	wholeExplanation      = step{wholeExplanationName, (*Shrinking).wholeExplanation}
)

// changed returns a copy of the best case to which f has been applied, nil if its schedule has become longer, if
// it lacks a turn that the violation needs, or if its cluster is not viable.
//
// If the violation is found after the end of the run, the copy ends with a recovery, which the checkers need. So it
// does in a second search, if the original case has one.
func (s *Shrinking) changed(f func(c *harness.Case)) *harness.Case {
	c := *s.Best
	c.Workload = c.Workload.Clone()
	c.Schedule = slices.Clone(c.Schedule)
	c.Settings = slices.Clone(c.Settings)
	c.Pins = slices.Clone(c.Pins)
	f(&c)
	c.Schedule.Sort()
	// A turn ends with a recovery of its own.
	hasFaults := slices.ContainsFunc(c.Schedule, func(e nemesis.Entry) bool { return !caseedit.IsTurn(e) })
	if hasFaults && (!s.endsAtViolation() || s.again && caseedit.Recovers(s.original)) {
		c.Recover()
	}

	most := len(s.Best.Schedule)
	// A run that ends at HealAt, as on the teaching page, needs no recovery. Without room for the one that was just
	// added, no try could keep all its faults.
	if c.Scenario.Whole && c.Scenario.Settle == 0 && !caseedit.Recovers(s.Best) {
		most++
	}
	if len(c.Schedule) > most || lacksTurn(&c) || !s.viable(&c) {
		return nil
	}
	return &c
}

// reduced is like changed, but also returns nil unless the copy has fewer faults and operations. It may have as many as
// before if f removed the recovery and changed added it again.
func (s *Shrinking) reduced(f func(c *harness.Case)) *harness.Case {
	if c := s.changed(f); c != nil && c.Things() < s.Best.Things() {
		return c
	}
	return nil
}

// try applies f to the best case, and keeps the result if it still fails.
func (s *Shrinking) try(f func(c *harness.Case)) bool {
	return s.firstFailing([]*harness.Case{s.changed(f)}) >= 0
}

// simplify replaces a part of the best case by simpler forms, as long as the case still fails. forms returns those for
// the current best case, and set puts one of them into a copy.
func (s *Shrinking) simplify[T any](forms func() []T, set func(c *harness.Case, form T)) (helped bool) {
	for !s.over() {
		var candidates []*harness.Case
		for _, form := range forms() {
			candidates = append(candidates, s.changed(func(c *harness.Case) { set(c, form) }))
		}
		if s.firstFailing(candidates) < 0 {
			break
		}
		helped = true
	}
	return helped
}

// maxParts is the maximum number of parts into which leaveOut divides a list in order to remove each of them. With more
// parts it is not worth the time.
const maxParts = 64

// leaveOut removes as many as possible of the n = count(best case) elements of some kind: first all, then halves,
// quarters, and finally single ones. leave removes the elements from i to j-1 from c.
func (s *Shrinking) leaveOut(count func(c *harness.Case) int, leave func(c *harness.Case, i, j int)) bool {
	helped := false
	for size := count(s.Best); size > 0 && count(s.Best)/size <= maxParts && !s.over(); size /= 2 {
		for end := count(s.Best); end > 0 && !s.over(); {
			// It begins at the end: the last elements are the least likely to matter.
			var candidates []*harness.Case
			var ends []int
			e := end
			for ; e > 0 && len(candidates) < s.O.Workers; e -= size {
				if c := s.changed(func(c *harness.Case) { leave(c, max(0, e-size), e) }); c != nil {
					candidates = append(candidates, c)
					ends = append(ends, e)
				}
			}
			won := s.firstFailing(candidates)
			if won < 0 {
				end = e
				continue
			}
			helped = true
			end = ends[won] - size
		}
	}
	return helped
}

// otherSeeds is the number of seeds that are tried for each case with one fault or operation less.
const otherSeeds = 8

// fewerByOtherSeeds removes single faults and operations and changes the seed: a fault that is needed with one seed may
// not be needed with another.
func (s *Shrinking) fewerByOtherSeeds() bool {
	helped := false
	for i := 0; i < s.Best.Things() && !s.over(); {
		var candidates []*harness.Case
		for n := range uint64(otherSeeds) {
			candidates = append(candidates, s.reduced(func(c *harness.Case) {
				c.Seed += n + 1
				c.Leave(i)
			}))
		}
		if s.firstFailing(candidates) >= 0 {
			helped = true
		} else {
			i++
		}
	}
	return helped
}

// maxPairThings is the maximum number of faults and operations for which fewerPairs tries all pairs. That takes up
// to 276 runs. If runs are expensive, they are better spent on guesses, unless the case has at most readableThings.
const (
	maxPairThings  = 24
	readableThings = 10
)

// fewerPairs removes two faults or operations at once, such as a fault and the one that undoes it, or two operations
// that need each other.
func (s *Shrinking) fewerPairs() bool {
	helped := false
	limit := maxPairThings
	if s.frugal {
		limit = readableThings
	}
	for s.Best.Things() <= limit && !s.over() {
		var candidates []*harness.Case
		for j := range s.Best.Things() {
			for i := range j {
				candidates = append(candidates, s.reduced(func(c *harness.Case) {
					c.Leave(j)
					c.Leave(i)
				}))
			}
		}
		if s.firstFailing(candidates) < 0 {
			break
		}
		helped = true
	}
	return helped
}
