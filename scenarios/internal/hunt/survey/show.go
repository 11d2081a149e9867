package survey

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// Case returns a run of the survey as a failing case. The reference has the form CLASS/SCENARIO/SEED/WHAT, as in
// "crashes/one-crash/7/linearizable". Its last part is a level that the run does not keep without a window, or the ID
// of another violation of the run. The case belongs to a scenario that no table has.
func (s *Subject) Case(reference string) (*harness.Case, error) {
	run, shown, err := s.parseReference(reference)
	if err != nil {
		return nil, fmt.Errorf("the run %s: %w", printable.Excerpt(reference), err)
	}
	measured := run.sample(context.Background(), s.claim)
	levels := s.workload.Levels
	imposed := promise.Promise{UpTo: promise.DiskErrors, Level: levels[len(levels)-1]}
	claimed, _ := s.claim.For(measured.struck)
	switch i := slices.Index(levels, shown); {
	case i >= 0 && measured.levels != nil && measured.levels[i].window > 0:
		imposed.Level = shown
		imposed.MayLose = s.justBelow(measured.levels[i].window)
	case i < 0 && shown == claimed.Level && measured.verdictOn(i, claimed.MayLose) == checker.Invalid:
		imposed.Level = shown
		imposed.MayLose = claimed.MayLose
	case !measured.hasFailure(shown):
		return nil, fmt.Errorf("the run %s does not show that any more; has the system changed since the survey?",
			printable.Excerpt(reference))
	}
	scenario := run.with(&imposed, func(v *sim.Violation) bool { return v.ID != shown })
	for _, v := range measured.failures {
		if v.ID != shown && !strings.Contains(v.ID, ":") { // or else it could come first
			scenario.Known = append(scenario.Known, harness.KnownFinding{ID: v.ID, Reason: "listed by the survey"})
		}
	}
	return harness.CaseOf(scenario, run.seed)
}

// Advice returns the lines that end the story of a shown run if the test may have caused its violation, or "".
func (s *Subject) Advice(r *harness.Report) string {
	if r == nil || !s.workload.ShowsRefusedUpdate(r.History) {
		return ""
	}
	return "check    " + strings.Join(promise.RefusalAdvice(), "\n         ") + "\n"
}

// justBelow returns a round window that is a little too short for a run that needs the given one. Without any window,
// the shrinker would reduce the loss of an old update to that of the last millisecond.
func (s *Subject) justBelow(needed time.Duration) time.Duration {
	switch {
	case !s.workload.HasWindows || needed == promise.Unacknowledged:
		return 0
	case needed == promise.Forever:
		return promise.AnyAge
	case needed < 10*time.Millisecond:
		return promise.Unacknowledged
	}
	return promise.Round(needed * 3 / 4)
}

// parseReference reads a text that plannedRun.reference has written.
func (s *Subject) parseReference(reference string) (run plannedRun, shown string, err error) {
	parts := strings.SplitN(reference, "/", 4)
	if len(parts) < 4 {
		return run, "", fmt.Errorf("want the form %s, as the survey prints it", "crashes/one-crash/7/linearizable")
	}
	if run.class, err = classify.ParseClass(parts[0]); err != nil {
		return run, "", err
	}
	if run.seed, err = strconv.ParseUint(parts[2], 10, 64); err != nil {
		return run, "", fmt.Errorf("want a seed, not %s", printable.Excerpt(parts[2]))
	}
	run.scenario = titled(s.scenarios(run.class), parts[1])
	if parts[1] == failover {
		run.scenario = s.failover(run.class)
	}
	if run.scenario == nil {
		return run, "", fmt.Errorf("the survey has no scenario %s with %s", printable.Excerpt(parts[1]), run.class)
	}
	return run, parts[3], nil
}
