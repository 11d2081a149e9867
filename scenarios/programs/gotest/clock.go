package gotest

import (
	"time"

	"schism/scenarios/programs/internal/solo"
)

// This file has the experiment that shows whether a failure needs its time of day.
//
// Passes at other times do not show that. Many tests seed their random numbers from the clock, and a failure with the
// chance p then passes at three other times with the chance (1-p)^3. So the failure must also survive controlMoves.

// ordinaryTimes are times of day that are far from the end of a second, a minute and an hour.
var ordinaryTimes = []time.Duration{
	10*time.Hour + 10*time.Minute + 10*time.Second + 100*time.Millisecond,
	13*time.Hour + 21*time.Minute + 5*time.Second + 230*time.Millisecond,
	16*time.Hour + 32*time.Minute + 17*time.Second + 20*time.Millisecond,
}

const oneDay = 24 * time.Hour

// controlMoves are the times by which the start moves back while it keeps its time of day. Microseconds change a seed
// from Time.Nanosecond, days one from Time.Unix, and both one from Time.UnixNano. With five moves that change the seed,
// at most 1 in 200 failures by chance passes the whole experiment. A move forward could cross midnight.
var controlMoves = []time.Duration{
	time.Microsecond, 2 * time.Microsecond, 3 * time.Microsecond, 5 * time.Microsecond, 7 * time.Microsecond,
	oneDay, 2 * oneDay, 3 * oneDay, 4 * oneDay, 5 * oneDay,
}

// clockEffect is the result of the experiment. It is zero if the failure has come at an ordinary time too, or if a run
// has had no result.
type clockEffect struct {
	// needsTimeOfDay is set if the failure has survived all of controlMoves. Otherwise endingMove has ended it.
	needsTimeOfDay bool
	endingMove     time.Duration
}

// moveClock repeats the best run with other starting times.
func (k *shrinker) moveClock() clockEffect {
	start := k.best.run.config.Start
	for _, ordinary := range ordinaryTimes {
		if fails, ok := k.failsFrom(start.Truncate(oneDay).Add(ordinary)); fails || !ok {
			return clockEffect{}
		}
	}

	for _, move := range controlMoves {
		switch fails, ok := k.failsFrom(start.Add(-move)); {
		case !ok:
			return clockEffect{}
		case !fails:
			return clockEffect{endingMove: move}
		}
	}
	return clockEffect{needsTimeOfDay: true}
}

// failsFrom reports whether the best run has its failure with another starting time. ok is false without a result.
func (k *shrinker) failsFrom(start time.Time) (fails, ok bool) {
	p := k.best.run.plan
	p.isFresh = false
	p.config.Start = start
	o, err := k.suite.execute(k.ctx, p)
	if err != nil || o.End == solo.Exhausted {
		return false, false
	}
	return o.findingLike(k.best) != nil, true
}

// widestMargin is the longest time by which a seed starts before the end of a minute on purpose.
const widestMargin = 3 * time.Second

// hasOrdinaryStart reports whether the run has not begun just before the end of a minute.
func (p plan) hasOrdinaryStart() bool {
	return p.config.Start.Add(widestMargin).Minute() == p.config.Start.Minute()
}
