package harness

import (
	"errors"
	"fmt"
)

// obstacle returns an error if the runs of the seeds of s are unknown, because a run that measures the system was
// aborted; see package calibrate.
func (s *Scenario) obstacle() error {
	switch t := &s.tools; {
	case IsSwept(s):
		return errSwept
	case t.Scale != nil && s.scale == 0 && t.Scale().Err != nil:
		return fmt.Errorf("the time scale is unknown, since %w", t.Scale().Err)
	case t.Lines != nil && t.Lines().Err != nil:
		return fmt.Errorf("the lines that change files are unknown, since %w", t.Lines().Err)
	case t.Servers != nil && len(s.System.Sizes) == 0 && t.Servers(s) == 0:
		return errors.New("the smallest size of the cluster is unknown, since a preparatory run was aborted")
	}
	return nil
}

// obstacle returns the obstacle of the current run. A saved case has none, since it holds all that was measured.
func (r *Runner) obstacle() error {
	switch {
	case r.origin.of != nil:
		return r.origin.of.obstacle
	case r.origin.hasSeed:
		return r.Scenario.obstacle()
	}
	return nil
}
