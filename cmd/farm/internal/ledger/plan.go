package ledger

import (
	"time"

	"schism/scenarios/tool"
)

const (
	// maxRuns bounds a task so that its result fits into a message even if every run has a finding.
	maxRuns = 5000
	// maxGrowth bounds a task to this multiple of the seeds from which its time is estimated.
	maxGrowth = 8
	// tailShare is the least part of the usual time to which tasks shrink at the end of a hunt.
	tailShare = 0.05
)

// Plan opens tasks of about the given length until window tasks are open, or no scenario can have another. Tasks get
// shorter towards the end of the hunt, so that the workers finish together.
func (l *Ledger) Plan(window int, length time.Duration) {
	for len(l.Open) < window {
		a, remaining := l.next()
		if a == nil {
			return
		}
		seconds := min(length.Seconds(), max(remaining/float64(window), tailShare*length.Seconds()))
		maxSeeds := maxRuns * a.done() / max(1, a.Summary.Runs)
		n := max(1, min(int(seconds/a.secondsPerSeed()), maxGrowth*a.done(), maxSeeds, l.unplanned(a)))
		l.open(Task{Scenario: a.Summary.Scenario, Seeds: l.Seeds.After(a.Planned, n), First: a.Planned == 0,
			Mutant: a.Mutant})
		a.Planned += n
	}
}

// next returns the scenario that has been given the least time for its weight, or nil if none can have a task. It also
// returns the estimated seconds of all unplanned seeds.
func (l *Ledger) next() (best *Account, remaining float64) {
	given := func(a *Account) float64 { return float64(a.Planned) * a.secondsPerSeed() / float64(a.Weight) }
	for _, a := range l.Accounts {
		left := l.unplanned(a)
		remaining += float64(left) * a.secondsPerSeed()
		// The open task of a mutant will probably find its bug, unless that is overdue.
		waits := a.Mutant && a.Planned > a.done() && a.Summary.Runs < tool.MutantRuns
		if left > 0 && !waits && (best == nil || given(a) < given(best)) {
			best = a
		}
	}
	return best, remaining
}

// secondsPerSeed estimates the real time of a seed. It is positive.
func (a *Account) secondsPerSeed() float64 {
	if a.done() == 0 {
		return 1
	}
	return max(a.Spent, time.Microsecond).Seconds() / float64(a.done())
}
