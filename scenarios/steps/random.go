package steps

import (
	"fmt"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/hunt/rapidcheck"
)

// StartFaults starts the scenario's own faults, such as the random crashes of raft/kv/crash-storm, as the seed of
// the run draws them. It returns at once, and the faults happen during the later steps. A run can call it once.
//
// They end with the fault "recover", which also undoes those of [Cluster.Fault]. StartFaults returns the time by which
// that has happened, for a comparison with [Cluster.Now].
//
// A case holds these faults like all others. After a violation, schism shrinks them. After a failed assertion under
// [Check], rapid leaves out those that the failure does not need.
func (c *Cluster) StartFaults() (end time.Duration) {
	r := c.run
	r.t.Helper()
	defer r.enter()()
	r.checkOpen()
	if r.hasStartedFaults {
		r.t.Fatal("a run can call StartFaults only once, since two plans may exceed what the system must survive")
	}
	r.hasStartedFaults = true

	var lines experiment.Script
	r.simulate(func() (err error) { // the plan may measure the system, which only the test's goroutine may run
		lines, err = r.live.DrawPlan()
		return err
	})
	if t, ok := r.t.(*rapid.T); ok {
		lines = keptLines(lines, rapidcheck.Replays(t)).Draw(t, "the scenario's faults").lines
	}

	r.noteSupersededClaims()
	r.simulate(func() (err error) {
		end, err = r.live.AddPlan(lines)
		return err
	})
	return end
}

// selection holds the lines of a plan that a run keeps, and the number of all.
type selection struct {
	lines experiment.Script
	of    int
}

// GoString is the text in rapid's log.
func (s selection) GoString() string { return fmt.Sprintf("%d of %d lines", len(s.lines), s.of) }

// keptLines returns a generator that gives rapid one bit for each line of a plan. By clearing a bit, rapid removes that
// line, and all others keep their times. The last line is the recovery, and stays.
//
// The search must have the whole plan: without a restart, for example, the next crash may cost the quorum. So unless
// the bits are replayed, a 0 is rejected, and rapid records only the 1 that follows it.
func keptLines(plan experiment.Script, isReplayed bool) *rapid.Generator[selection] {
	keeps := rapid.Bool().Filter(func(bit bool) bool { return bit || isReplayed })
	keeps = retried(retried(keeps)) // 125 tries

	return rapid.Custom(func(t *rapid.T) selection {
		s := selection{of: len(plan)}
		for i, line := range plan {
			if keeps.Draw(t, "keep") || i == len(plan)-1 {
				s.lines = append(s.lines, line)
			}
		}
		return s
	})
}

// retried returns g with five times its tries. Rapid gives each Filter and each Custom five, and then discards the run.
func retried(g *rapid.Generator[bool]) *rapid.Generator[bool] {
	return rapid.Custom(func(t *rapid.T) bool { return g.Draw(t, "try") })
}

// planUse adds up the use of the scenario's faults in the valid runs of a test. A pass under the name of a scenario
// would otherwise suggest that the steps have survived its faults.
type planUse struct {
	// exists is set once a seed has had such faults, and isStarted once a run has called StartFaults.
	exists, isStarted bool
	// injected counts those that came before the last step of their run.
	injected int
}

// add adds a closed run.
func (u *planUse) add(r *run) {
	u.exists = u.exists || r.live.PlansFaults()
	u.isStarted = u.isStarted || r.hasStartedFaults
	u.injected += r.injectedFaults
}

// caveats returns the reason why the steps have met no fault of the scenario s, if the test may have expected some.
func (u *planUse) caveats(s *harness.Scenario) []string {
	switch {
	case u.injected > 0:
		return nil
	case u.isStarted && u.exists:
		return []string{"no fault of StartFaults has come before the last step of its run; the steps should go on " +
			"until the time that it returns"}
	case u.isStarted:
		return []string{"StartFaults had no effect, since " + s.Name + " has drawn no faults"}
	case harness.ChangesOf(s).Script != nil:
		return []string{"the steps replace the faults of WithFaults, so these do not happen; to start them, call " +
			"StartFaults"}
	case u.exists:
		return []string{"the faults of " + s.Name + " were not used; to start them, call StartFaults"}
	}
	return nil
}
