package explain

import (
	"cmp"
	"fmt"

	"schism/checker"
	"schism/scenarios/harness"
)

// Explain runs the case and returns the slice of its first violation, that is, the events that led to it. For a
// shrunk case it makes a few more runs, to find one that passes.
func Explain(c *harness.Case) (*harness.Report, *harness.Slice, error) { return Without(c) }

// Follow runs the case and returns the report and the causal trace of the run. It fails if the run has no verdict or no
// violation.
func Follow(c *harness.Case) (*harness.Report, *causalTrace, error) {
	runner := c.Runner()
	trace := TrailOf(runner)
	r, err := runner.RunCase(c,
		harness.Options{Story: true, Trace: trace, Watch: trace, Repeats: true, Losses: &trace.chanceLosses})
	if err != nil {
		return nil, nil, err
	}
	if r.Verdict == checker.Unknown {
		return nil, nil, c.Unknown(r)
	}
	if len(r.Violations) == 0 {
		return nil, nil, fmt.Errorf("%s: %w", c.Name(), harness.ErrClean)
	}
	return r, trace, nil
}

// TrailOf returns an empty causal trace, to be passed to the next run of runner.
func TrailOf(runner *harness.Runner) *causalTrace {
	p := &runner.Scenario.System.Protocol
	return newCausalTrace(words{reign: cmp.Or(p.Reign, "reign"), Marks: p.Marks, replica: runner.Host.Replica,
		entry: runner.Host.Entry, system: runner.Host.System(), deployment: p.Deployment})
}

// mayRun reports whether there is time for a run that only adds to the explanation of c.
func mayRun(c *harness.Case) bool { return c.Guard == nil || c.Guard.MayRun == nil || c.Guard.MayRun() }
