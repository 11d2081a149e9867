package shrink

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
)

// This file has the search for systems with expensive runs, whose budget is a few hundred of them.
//
// In such a system, nearly every edit alters all timings after it, such as the winner of each election, and the
// violation recurs only by chance. A try that passes therefore does not show that the removed parts were needed, and
// removing one fault succeeds hardly more often than removing all those that are far from the violation. So the search
// does not go from large groups to single elements, as leaveOut does. It always tries the guess with the greatest
// expected gain, and repeats a bold guess with other timings before it settles for a timid one.

// guess is a way to choose the faults and operations that the violation needs.
type guess struct {
	name string
	// chance estimates how often its first try succeeds, in percent.
	chance int
	// narrow removes the others from a selection. It may choose at random.
	narrow func(*selection)
}

// guesses lists all guesses. Those that remove only late parts are likely to succeed, since they leave the run before
// these parts as it was.
var guesses = []guess{
	{"guess/earlyOps", 60, (*selection).earlyOps},
	{"guess/earlyFaults", 50, (*selection).earlyFaults},
	{"guess/faultsNearLandmark", 30, (*selection).faultsNearLandmark},
	{"guess/lastFaults", 25, (*selection).lastFaults},
	{"guess/excerpt", 30, (*selection).excerpt},
	{"guess/oneEpisode", 15, (*selection).oneEpisode},
	{"guess/withoutKindOfFault", 40, (*selection).withoutKindOfFault},
	{"guess/halfOfFaults", 25, (*selection).halfOfFaults},
	{"guess/withoutEpisode", 50, (*selection).withoutEpisode},
	{"guess/opsNearLandmarks", 25, (*selection).opsNearLandmarks},
	{"guess/opsNearFaults", 25, (*selection).opsNearFaults},
	{"guess/withoutKindOfOp", 40, (*selection).withoutKindOfOp},
	{"guess/halfOfOps", 35, (*selection).halfOfOps},
	{"guess/mostOps", 50, (*selection).mostOps},
	{"guess/withoutProbe", 50, (*selection).withoutProbe},
}

const (
	// guessesAtOnce is the number of tries that are planned together, so that workers can share them.
	guessesAtOnce = 8
	// byGuesses ends after shortPatience tries in a row without success. Some violations need many of their faults and
	// operations, and the orderly steps find the others sooner. The last search ends after longPatience.
	shortPatience, longPatience = 40, 160
	// vainPerThing lowers both bounds for a small case, to that many tries for each fault and operation.
	vainPerThing = 3
)

// byGuesses removes groups of faults and operations, until few of both are left.
func (s *Shrinking) byGuesses() bool { return s.guessFor(shortPatience) }

// guessFor is byGuesses with the given number of tries in a row that may fail.
func (s *Shrinking) guessFor(patience int) bool {
	helped := false
	misses := make([]int, len(guesses))
	for vain := 0; vain < min(patience, vainPerThing*(s.Result.To.Faults+s.listedOps())) && !s.over(); {
		if s.Result.To.Faults <= fewThings && s.listedOps() <= fewThings {
			break
		}
		candidates, used := s.past().planTries(slices.Clone(misses))
		won := s.firstFailingOf(candidates, func(i int) string { return guesses[used[i]].name })
		for i, g := range used {
			if won < 0 || i < won {
				misses[g]++
			}
		}
		if won < 0 {
			vain += guessesAtOnce
			continue
		}
		s.do(recoverSooner)
		helped = true
		vain = 0
		misses[used[won]] = 0
		for g := range misses { // the smaller case has another run, in which each guess has a new chance
			misses[g] -= misses[g] / 3
		}
	}
	return helped
}

// planTries returns the next cases to try, and the index of the guess behind each. misses counts the recent failures of
// each guess. Each try is planned on the assumption that those before it will fail too.
func (p *past) planTries(misses []int) (candidates []*harness.Case, used []int) {
	planned := map[string]bool{}
	for range guessesAtOnce {
		var best *selection
		var bestGuess, bestScore int
		for i, g := range guesses {
			if p.omits(g.name) {
				continue
			}
			kept := p.everything()
			g.narrow(kept)
			// Without the square, bold guesses would use up the budget before a timid one had its first try.
			doubt := (1 + misses[i]) * (1 + misses[i])
			if score := g.chance * kept.gain() / doubt; score > bestScore {
				best = kept
				bestGuess = i
				bestScore = score
			}
		}
		if best == nil {
			continue
		}
		misses[bestGuess]++
		c := p.changed(best.apply)
		// A timid guess relies on the run staying much as it was, and a bold one changes it anyway.
		needsLuck := misses[bestGuess] > 1 && best.gain() >= log2(2)
		if c != nil && (p.isRejected(c) || planned[inputs(c)] || needsLuck && p.oneIn(2)) {
			c = p.changed(func(c *harness.Case) {
				best.apply(c)
				p.vary(c)
			})
		}
		if c != nil && (c.Things() < p.Best.Things() || c.Probe != p.Best.Probe) {
			planned[inputs(c)] = true
			candidates = append(candidates, c)
			used = append(used, bestGuess)
		}
	}
	return candidates, used
}

// vary gives c other timings. It prefers changes that also simplify the case, or let fewer faults do the work of many.
func (p *past) vary(c *harness.Case) {
	before := inputs(c)
	switch p.below(8) {
	case 0:
		prolong(c, 2<<p.below(3))
	case 1:
		scale(c, 60>>p.below(4))
	}
	if p.oneIn(3) {
		slowDown(c)
	}
	if p.oneIn(3) {
		raiseDiskErrors(c)
	}
	if p.oneIn(3) {
		c.Network = evenLink
	}
	// Only a setting that can become simpler takes a random number. Otherwise a line that changes nothing would
	// shift all later choices, and the same run would shrink to another case.
	for i, setting := range c.Settings {
		usual := p.usual(setting)
		if !sameSetting(setting, usual) && p.oneIn(4) {
			c.Settings[i] = usual
		}
	}
	if smaller := p.smallerSizes(); len(smaller) > 0 && p.oneIn(3) {
		c.Servers = smaller[len(smaller)-1-p.below(min(2, len(smaller)))]
	}
	if p.oneIn(2) || inputs(c) == before {
		c.Seed += 1 + uint64(p.below(1000))
	}
}

// prolong makes the faults of c last longer by a factor, but not beyond the end of its schedule.
func prolong(c *harness.Case, factor time.Duration) {
	var since time.Duration
	end := time.Duration(harness.LastInstant(c.Schedule))
	for i := range c.Schedule {
		switch e := &c.Schedule[i]; {
		case e.When.Waits():
		case !isFault(*e):
			e.When.After = min(end, since+factor*(e.When.After-since))
		default:
			since = e.When.After
			longer := func(d time.Duration) time.Duration { return max(d, min(end-since, factor*d)) }
			if clog, ok := e.Do.(nemesis.Clog); ok {
				clog.For = longer(clog.For)
				e.Do = clog
			}
			e.Do = classify.WithDuration(e.Do, longer)
		}
	}
}

// slowDown gives slow links and disks their longest delay each time. That widens the moments in which a violation can
// happen, and later edits no longer change which message or sync is the slow one.
func slowDown(c *harness.Case) {
	for i, e := range c.Schedule {
		switch do := withoutDuration(e.Do).(type) {
		case nemesis.SetLinks:
			do.Link.Min = do.Link.Max
			c.Schedule[i].Do = classify.AsLongAs(e.Do, do)
		case nemesis.SetDisk:
			do.Disk.SyncMin = do.Disk.SyncMax
			c.Schedule[i].Do = classify.AsLongAs(e.Do, do)
		}
	}
}
