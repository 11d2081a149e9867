package unclaimed_test

import (
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/unclaimed"
)

func TestFitRemovesOnlyTheFaultsBeyondTheTest(t *testing.T) {
	const crash, powerLoss = "1s crash all", "1s crash all losing 100%"
	for _, tt := range []struct {
		name, plan, own string
		// want is the schedule of both runs, and removed the number of faults that the case's own run loses.
		want    string
		removed int
	}{
		{"both runs", crash, powerLoss, crash, 1},
		{"only the original run", crash, crash, crash, 0},
		{"the plan exceeds the claim", powerLoss, powerLoss, powerLoss, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := *scenarios.Must("raft/kv/calm")
			s.System.Assumes = nemesis.TakesUnsynced
			s.Plan = scenarios.Scripted(tt.plan)
			caseOf := func(faults string) *harness.Case {
				schedule, err := nemesis.ParseSchedule(faults)
				if err != nil {
					t.Fatal(err)
				}
				return &harness.Case{Scenario: &s, Schedule: schedule, Network: s.Network, Disk: s.Disk}
			}
			c := caseOf(tt.own)
			c.Guard = &harness.Guard{Original: caseOf(powerLoss)}
			before := string(c.Text())

			fitted, removed := unclaimed.Fit(c)
			for _, run := range []*harness.Case{fitted, fitted.Guard.Original} {
				if got := strings.TrimSpace(run.Schedule.String()); got != tt.want || len(removed) != tt.removed {
					t.Errorf("got %q without %q, want %q", got, removed, tt.want)
				}
			}
			if string(c.Text()) != before {
				t.Error("the saved case has changed, and save would write that")
			}
		})
	}
}
