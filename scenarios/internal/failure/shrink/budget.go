package shrink

import (
	"fmt"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/pool"
)

// The default budget. leastRuns is the number of runs for the most expensive systems.
const (
	defaultRuns   = 3000
	leastRuns     = 300
	defaultEvents = 20_000_000
)

// Budget returns the default limits for a failure of s.
func Budget(s *harness.Scenario) ShrinkOptions {
	return ShrinkOptions{Runs: pool.ScaledRuns(s, defaultRuns, leastRuns), Events: defaultEvents}
}

// Extend returns options with which a search goes on beyond o.Time until it has made the given number of tries, but not
// beyond the time longest.
func Extend(o ShrinkOptions, tries int, longest time.Duration) ShrinkOptions {
	o.leastTries = tries
	o.enoughTime = o.Time
	o.Time = longest
	return o
}

// Advice returns a sentence on the time that would let an aborted search continue with a whole budget. It returns "" if
// the search was not aborted.
func Advice(s *Shrunk) string {
	if !s.Aborted || s.runTime == 0 {
		return ""
	}
	return AdviceFor(s.Case.Scenario, s.runTime)
}

// AdviceFor is [Advice] for a failure of s whose runs each take the given real time. The default of the subcommand is
// one minute, which allows only 20 runs of three seconds.
func AdviceFor(s *harness.Scenario, runTime time.Duration) string {
	runs := Budget(s).Runs
	minutes := (time.Duration(runs)*runTime + time.Minute - 1) / time.Minute
	return fmt.Sprintf(`to shrink the case with time for %d such runs, use "shrink FILE --time %dm"`, runs, minutes)
}

// spent reports whether the current phase has used up its share of the budget. The answer depends neither on real time
// nor on the number of workers.
func (s *Shrinking) spent() bool {
	return s.O.Runs > 0 && s.Result.Runs >= s.O.Runs*s.Part/WholePart ||
		s.O.Events > 0 && s.events >= s.O.Events/WholePart*uint64(s.Part)
}

// over reports whether the current phase must end: its budget is spent, or the whole search was aborted.
func (s *Shrinking) over() bool { return s.Ctx.Err() != nil || s.spent() }

// hangRuns is the budget for a program that hangs: each run that still fails takes seconds.
const hangRuns = 6

// countRun counts a run of the named step. Its report r is nil if the case could not be run.
func (s *Shrinking) countRun(name string, r *harness.Report) {
	s.Result.Runs++
	c := s.countOf(name)
	c.tries++
	if r != nil {
		c.events += r.Events
	}
}

// countTry is countRun for a run that has tried a changed case.
func (s *Shrinking) countTry(name string, r *harness.Report) {
	s.countRun(name, r)
	if r != nil {
		s.events += r.Events
	}
	if s.O.Tried != nil {
		s.O.Tried(s.Result.Runs)
	}
	hasEnoughTries := s.O.leastTries > 0 && s.Result.Runs >= s.O.leastTries
	if hasEnoughTries && time.Since(s.start) > s.O.enoughTime {
		s.abort()
	}
}
