package scenarios

import (
	"schism/scenarios/inflight"
	"schism/scenarios/internal/testconfig"
)

// watchTest makes sure that the test process has a watcher, which reports a run that ends the process. It returns the
// fields that all runs of the test t in the package pkg have in common.
func watchTest(t TB, pkg string) inflight.Run {
	t.Helper()
	if err := inflight.Watch(); err != nil {
		t.Fatalf("%v", err)
	}
	return inflight.Run{Test: inflight.TestPattern(t.Name()), Command: inflight.GoTest(pkg, t.Name())}
}

// flight returns the run of a trial for the watcher. No seed repeats a drawn case, so the watcher gets its text.
func (h *testHunt) flight(trial testconfig.Trial) inflight.Run {
	r := h.test
	if trial.Drawn {
		r.Scenario, r.Case, r.Artifacts = trial.Case.Scenario.Name, string(trial.Case.Text()), h.artifacts()
	} else {
		r.Scenario, r.Seed = h.s.Name, trial.Seed
	}
	return r
}
