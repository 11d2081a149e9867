package drive_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/systemtest/toys"
	"schism/scenarios/tool"
	"schism/sim"
)

// countingRuns returns a scenario whose runs all fail, and the number of its runs so far.
func countingRuns() (*scenarios.Scenario, *int) {
	s := toys.Dictated("a", new("bug"))
	judge := s.System.Judge
	runs := new(int)
	s.System.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		*runs++
		return judge(history, budget)
	}
	return scenarios.Hosting(*s, s.System), runs
}

func TestSavingAFailureRepeatsNoWork(t *testing.T) {
	s, runs := countingRuns()
	plan := drive.PlanFor(t, s)
	plan.OnReport = func() {
		*runs = 0
		if text := plan.Result.Text(); !strings.Contains(text, "\n    VIOLATION bug: ") {
			t.Errorf("before any further run, the failure lacks its violation:\n%s", text)
		}
	}
	r := tool.Drive(t.Context(), scenarios.Table{s}, plan)

	// One run is for the story, one for the causes and the check of determinism, and one for the page.
	if f := r.Checks[0].Failures[0]; *runs != 3 || f.Case == "" || !strings.Contains(f.Report, ".html\n") {
		t.Errorf("%d runs for\n%s", *runs, r.Text())
	}
}

func TestFirstFailureIsReportedDuringTheHunt(t *testing.T) {
	for _, tt := range []struct {
		name       string
		interrupts bool
		sentence   string
	}{
		{"the hunt goes on", false, "1 finding in 3 of 3 runs"},
		{"an interrupt loses nothing", true, "1 finding in 1 of 1 run"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			s := toys.Dictated("a", new("bug"))
			plan := drive.PlanFor(t, s)
			plan.Triage.Shrinks = 10
			plan.Triage.ShrinkTime = time.Hour
			log := ""
			plan.OnFirst = func(report string) {
				log += report
				if tt.interrupts {
					cancel()
				}
			}

			result := tool.Drive(ctx, scenarios.Table{s}, plan).Text()
			cases, _ := scenarios.CaseFiles(plan.Triage.Dir)
			if len(cases) != 1 || !strings.Contains(log, "shrunk   ") || strings.Contains(result, "shrunk   ") ||
				!strings.Contains(result, filepath.ToSlash(cases[0])) || !strings.Contains(result, tt.sentence) {
				t.Errorf("the cases are %q:\n%s%s", cases, log, result)
			}
		})
	}
}

func TestRegressionIsReportedBeforeTheSeeds(t *testing.T) {
	var outcome string
	s := toys.Dictated("a", &outcome)
	file := filepath.Join(t.TempDir(), "fixed.txtar")
	if err := os.WriteFile(file, toys.SavedAs(t, s, &outcome, "bug valid").Text(), 0o666); err != nil {
		t.Fatal(err)
	}

	outcome = "bug"
	plan := drive.PlanFor(t, s)
	plan.Result.Checks = []*scenarios.ResultCheck{{File: file, Scenario: "a", IsUnfinished: true}}
	log := ""
	plan.OnFirst = func(report string) { log += report }
	tool.Drive(t.Context(), scenarios.Table{s}, plan)
	if strings.Count(log, "first failure: ") != 1 || !strings.Contains(log, "regression: bug is back") {
		t.Errorf("got\n%s", log)
	}
}
