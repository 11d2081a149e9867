//go:build expensive

package saved

import (
	"context"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/triage"
)

// countedCanary returns a scenario with faults whose first seed fails, and the number of its runs so far.
func countedCanary() (*scenarios.Scenario, *int) {
	s := *scenarios.Must("raft/kv/canary")
	runs := new(int)
	setUp := s.System.Setup
	s.System.Setup = func(r *scenarios.Run) scenarios.System {
		*runs++
		return setUp(r)
	}
	return &s, runs
}

func TestOptionalRunsOfAFailureObeyTheirBounds(t *testing.T) {
	runsOf := func(ctx context.Context, optional time.Duration) int {
		s, runs := countedCanary()
		c, err := scenarios.CaseOf(s, 1)
		if err != nil {
			t.Fatal(err)
		}
		*runs = 0
		f := corpus.Failure{Report: c.Settled}
		err = f.Save(ctx, c, triage.SaveOptions{Dir: t.TempDir(), OptionalTime: optional,
			Shrink: &scenarios.ShrinkOptions{Time: time.Nanosecond, Workers: 1}})
		var described scenarios.ResultFailure
		f.Describe(&described)
		if err != nil || described.Shrunk == nil || len(described.Account.Steps) == 0 {
			t.Errorf("%v:\n%s", err, described.Report)
		}
		return *runs
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	all, ungrouped, least := runsOf(t.Context(), 0), runsOf(t.Context(), time.Nanosecond), runsOf(cancelled, 0)
	if least >= ungrouped || ungrouped >= all {
		t.Errorf("%d runs in all, %d without time for the grouping, and %d after an interrupt", all, ungrouped, least)
	}
}
