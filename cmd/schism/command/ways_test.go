package command

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/tool"
)

// wayScenario returns a new scenario with the named behaviour.
func wayScenario(behaviour string) *scenarios.Scenario {
	s := dictated("a", new("valid"))
	switch behaviour {
	case "bug", "unknown":
		return dictated("a", &behaviour)
	case "silent":
		return unjudged("a", constant{silent: true})
	case "misses a mark":
		s.Want = []string{"never"}
	case "fails its trial":
		s.System.Trial = func(*scenarios.Scenario) ([]string, error) { return nil, errors.New("no start") }
	case "fails once":
		hasFailed := false
		return s.WithProperty("once", func(r *scenarios.Report) error {
			if r.Seed != 5 || hasFailed {
				return nil
			}
			hasFailed = true
			return errors.New("the runs share state")
		})
	}
	return s
}

// TestAllWaysToHuntAgree passes each behaviour through each way in. Its table lists all intended differences.
func TestAllWaysToHuntAgree(t *testing.T) {
	seeds := scenarios.Seeds{First: 1, Last: 30}
	// A failing test cannot be a part of a passing one, so Hunt and HuntEach run in a process of their own.
	switch way, behaviour, _ := strings.Cut(os.Getenv("WAY_IN"), " "); way {
	case "Hunt":
		scenarios.Hunt(t, wayScenario(behaviour), scenarios.WithSeeds(seeds))
		return
	case "HuntEach":
		scenarios.HuntEach(t, scenarios.Table{wayScenario(behaviour)}, scenarios.WithSeeds(seeds))
		return
	}

	for _, tt := range []struct {
		behaviour string
		// command is the exit code of hunt and ci, and test that of Hunt and HuntEach.
		command, test int
		verdict       checker.Verdict
		cases         int
		says          string
	}{
		{behaviour: "valid", verdict: checker.Valid},
		{"bug", 1, 1, checker.Invalid, 1, "VIOLATION bug"},
		{"fails once", 1, 1, checker.Invalid, 0, "the runs share state"},
		// A test has no third result, so it fails without a verdict.
		{"unknown", 3, 1, checker.Unknown, 0, "no verdict"},
		{"silent", 3, 1, checker.Unknown, 0, "no verdict"},
		{"misses a mark", 3, 1, checker.Unknown, 0, "never"},
		// The report of HuntAll has the field TrialError for this.
		{"fails its trial", 1, 1, checker.Unknown, 0, "no start"},
	} {
		t.Run(tt.behaviour, func(t *testing.T) {
			for _, way := range []string{"hunt all --seeds 1-30", "Hunt", "HuntEach",
				"ci --commit 000000000001 --seeds-per-scenario 30 --corpus="} {
				dir := t.TempDir()
				want := tt.command
				if strings.HasPrefix(way, "Hunt") {
					want = tt.test
				}
				code, out := huntThrough(way, tt.behaviour, dir)
				cases, _ := scenarios.CaseFiles(dir)
				if code != want || len(cases) != tt.cases || !strings.Contains(out, tt.says) {
					t.Errorf("%s: exit code %d, want %d; the cases are %q:\n%s", way, code, want, cases, out)
				}
			}

			table := scenarios.Table{wayScenario(tt.behaviour)}
			report := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: seeds, Workers: 1})
			if report.Verdict() != tt.verdict {
				t.Errorf("HuntAll: %v, want %v", report.Verdict(), tt.verdict)
			}
		})
	}
}

// huntThrough hunts with a command line, or with Hunt or HuntEach, and returns the exit code and the output.
func huntThrough(way, behaviour, artifacts string) (int, string) {
	if !strings.HasPrefix(way, "Hunt") {
		var out strings.Builder
		args := append(strings.Fields(way), "--workers=1", "--artifacts", artifacts)
		code := Run(scenarios.Table{wayScenario(behaviour)}, args, &out, &out)
		return code, out.String()
	}
	test := exec.Command(os.Args[0], "-test.run=^TestAllWaysToHuntAgree$")
	test.Env = append(os.Environ(), "WAY_IN="+way+" "+behaviour, "SCHISM_ARTIFACTS="+artifacts, "SCHISM_WATCH=0")
	out, _ := test.CombinedOutput()
	return test.ProcessState.ExitCode(), string(out)
}

// TestCallerMayEndHuntAll covers the one further difference: the commands have no verdict after an interrupt.
func TestCallerMayEndHuntAll(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 30}, Workers: 1,
		Progress: func(int, int, *scenarios.HuntReport) { cancel() }}
	r := scenarios.HuntAll(ctx, scenarios.Table{wayScenario("valid")}, o)
	if word := r.Result(tool.ResultOptions{}).VerdictWord(); r.Verdict() != checker.Valid || word != "unknown" {
		t.Errorf("the report is %v, and its result %s", r.Verdict(), word)
	}
}
