// Package calibrate holds the rule for the extra runs that measure a system. These are the trial run, and the runs that
// find the meaning of replies, the steady locks, the time scale, the lines of every-line and the smallest size.
//
// Their results decide which run a seed stands for. The real time decides where an aborted run ends, so nothing may be
// concluded from one: on a slower computer, the same seed would be another run. Instead, each run that needs the result
// has no verdict.
package calibrate

import (
	"errors"
	"fmt"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/expense"
	"schism/sim"
)

// ErrAborted is the error of a run that was too expensive to complete.
var ErrAborted = errors.New("a preparatory run was aborted")

// Run runs a case for its evidence. If the run is aborted, the error wraps [ErrAborted].
func Run(c *harness.Case, o harness.Options) (*harness.Report, error) {
	report, err := c.Run(o)
	if err != nil {
		return nil, err
	}
	return whole(report)
}

// RunSeed is [Run] for a seed of a scenario.
func RunSeed(s *harness.Scenario, seed uint64) (*harness.Report, error) {
	return whole(s.Run(seed, harness.Options{}))
}

// whole returns the report, unless its run was aborted.
func whole(report *harness.Report) (*harness.Report, error) {
	for _, j := range report.Judgements {
		if j.Name == expense.AbortID {
			return nil, fmt.Errorf("%w: %s", ErrAborted, j.Reason)
		}
	}
	return report, nil
}

// CalmCase returns a case of the system of s without faults, with the default settings.
func CalmCase(s *harness.Scenario) *harness.Case {
	if harness.IsSwept(s) { // it has no single runs
		s = harness.WithoutRange(s)
	}
	calm := *s
	calm.Plan = nemesis.Script(nil)
	calm.HealAt = 0
	// Two minutes are enough for the operations, and for local reads that fail.
	calm.Settle = max(2*time.Minute, s.System.Protocol.Deployment.Settle)
	calm.Whole = false
	calm.Pace = 0
	calm.System.Sizes = nil
	calm.DuringStartup = false
	calm.Busy = false
	c := harness.DrawCase(&calm, 1, sim.NewSeeded(1))
	for i := range c.Settings {
		c.Settings[i] = c.Settings[i].Usual()
	}
	return c
}
