package command

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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
	case "finds its planted bug":
		s = dictated("a", new("bug"))
		s.Finds = []string{"bug"}
	case "misses its planted bug":
		s.Finds = []string{"bug"}
	case "sweeps":
		return s.WithFaults("0s..1ms pause n1 for 1ms")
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

// slowed returns a copy of s whose runs take a second each. It is for the virtual time of a bubble.
func slowed(s *scenarios.Scenario) *scenarios.Scenario {
	return s.WithProperty("slow", func(*scenarios.Report) error {
		time.Sleep(time.Second)
		return nil
	})
}

// waysToHunt lists the entrances. The time limits end their hunts after about 40 runs.
var waysToHunt = []string{
	"hunt all --seeds 1-30",
	"hunt all --seeds 1-9999 --time 40s",
	"ci --commit 000000000001 --corpus= --seeds-per-scenario 30",
	"ci --commit 000000000001 --corpus= --time 40s",
	"merge",
	"Hunt",
	"HuntInTime",
	"HuntEach",
}

// TestAllWaysToHuntAgree passes each behaviour through each way in. Its table lists all intended differences.
func TestAllWaysToHuntAgree(t *testing.T) {
	seeds := scenarios.Seeds{First: 1, Last: 30}
	// A failing test cannot be a part of a passing one, so Hunt and HuntEach run in a process of their own.
	switch way, behaviour, _ := strings.Cut(os.Getenv("WAY_IN"), " "); way {
	case "Hunt":
		scenarios.Hunt(t, wayScenario(behaviour), scenarios.WithSeeds(seeds))
		return
	case "HuntInTime":
		t.Setenv("SCHISM_TIME", "40s")
		synctest.Test(t, func(t *testing.T) {
			many := scenarios.Seeds{First: 1, Last: 9999}
			scenarios.Hunt(t, slowed(wayScenario(behaviour)), scenarios.WithSeeds(many))
		})
		return
	case "HuntEach":
		scenarios.HuntEach(t, scenarios.Table{wayScenario(behaviour)}, scenarios.WithSeeds(seeds))
		return
	}

	expecting := []string{"ci", "HuntEach"} // these hunt a planted bug until it counts as missed
	for _, tt := range []struct {
		behaviour string
		// command is the exit code of hunt, ci and merge, and test that of Hunt and HuntEach.
		command, test int
		verdict       checker.Verdict
		cases         int
		says          string
		// only, if not nil, lists the first words of the ways to which the row applies.
		only []string
	}{
		{behaviour: "valid", verdict: checker.Valid},
		{behaviour: "sweeps", verdict: checker.Valid},
		// A failing test listens for signals, which no bubble can do.
		{"bug", 1, 1, checker.Invalid, 1, "VIOLATION bug", []string{"hunt", "ci", "merge", "Hunt", "HuntEach"}},
		{"fails once", 1, 1, checker.Invalid, 0, "the runs share state", []string{"hunt", "ci", "Hunt", "HuntEach"}},
		// A test has no third result, so it fails without a verdict.
		{"unknown", 3, 1, checker.Unknown, 0, "no verdict", nil},
		{"silent", 3, 1, checker.Unknown, 0, "no verdict", nil},
		{"misses a mark", 3, 1, checker.Unknown, 0, "never", nil},
		// The report of HuntAll has the field TrialError for this.
		{"fails its trial", 1, 1, checker.Unknown, 0, "no start", nil},
		// Hunt of one scenario is like the subcommand with one name, which takes a planted bug for a violation.
		{"finds its planted bug", 0, 0, checker.Invalid, 0, "", []string{"hunt", "ci", "merge", "HuntEach"}},
		{"misses its planted bug", 1, 1, checker.Valid, 0, "did not find the known bug", expecting},
	} {
		t.Run(tt.behaviour, func(t *testing.T) {
			for _, way := range waysToHunt {
				if tt.only != nil && !slices.Contains(tt.only, strings.Fields(way)[0]) {
					continue
				}
				dir := t.TempDir()
				want := tt.command
				if strings.HasPrefix(way, "Hunt") {
					want = tt.test
				}
				code, out := huntThrough(t, way, tt.behaviour, dir)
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

// huntThrough hunts in one of waysToHunt, and returns the exit code and the output.
func huntThrough(t *testing.T, way, behaviour, artifacts string) (code int, out string) {
	if strings.HasPrefix(way, "Hunt") {
		test := exec.Command(os.Args[0], "-test.run=^TestAllWaysToHuntAgree$")
		test.Env = append(os.Environ(), "WAY_IN="+way+" "+behaviour, "SCHISM_ARTIFACTS="+artifacts, "SCHISM_WATCH=0")
		out, _ := test.CombinedOutput()
		return test.ProcessState.ExitCode(), string(out)
	}

	table := scenarios.Table{wayScenario(behaviour)}
	args := append(strings.Fields(way), "--artifacts", artifacts)
	execute := func(t *testing.T) {
		var stderr string
		code, out, stderr = Execute(t.Context(), table, args...)
		out += stderr
	}
	switch {
	case way == "merge":
		for _, shard := range []string{"1/2", "2/2"} {
			_, object, _ := Execute(t.Context(), table, "hunt", "all", "--seeds=1-30", "--json", "--shard", shard)
			args = append(args, filepath.Join(t.TempDir(), "shard.json"))
			if err := os.WriteFile(args[len(args)-1], []byte(object), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		execute(t)
	case strings.Contains(way, "--time"):
		args = append(args, "--workers=1")
		table[0] = slowed(table[0])
		synctest.Test(t, execute)
	default:
		args = append(args, "--workers=1")
		execute(t)
	}
	return code, out
}

func TestMergeRestoresTheFailedTrialOfAnOlderShard(t *testing.T) {
	table := scenarios.Table{wayScenario("fails its trial")}
	_, object, _ := Execute(t.Context(), table, "hunt", "all", "--seeds=1-2", "--json", "--shard=1/1")
	older := regexp.MustCompile(`,"(failed_trial|unrun_seeds)":[^,}]*|"call":\[.*?\],`).ReplaceAllString(object, "")
	file := filepath.Join(t.TempDir(), "shard.json")
	if err := os.WriteFile(file, []byte(older), 0o666); err != nil || older == object {
		t.Fatal(err, object)
	}
	code, out, _ := Execute(t.Context(), table, "merge", file)
	if code != 1 || !strings.Contains(out, "the log of shard 1/1 has the cause") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

func TestRunReportsTheFailedTrialOfASweep(t *testing.T) {
	table := scenarios.Table{wayScenario("fails its trial")}
	code, out, _ := Execute(t.Context(), table, "run", "a", "--faults", "0s..1ms pause n1 for 1ms")
	if code != 1 || !strings.Contains(out, "no start") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

func TestHuntPrintsTheTablesOfItsFirstSeeds(t *testing.T) {
	for seeds, want := range map[string]int{"1-2": 2, "1-5": 3} {
		_, out, _ := Execute(t.Context(), scenarios.All, "hunt", "raft/kv/calm", "--seeds", seeds, "--faults",
			"2s call put x 1 at leader; 2s..2.001s isolate leader for 2s")
		if got := strings.Count(out, "the fate of"); got != want {
			t.Errorf("the seeds %s have %d tables, want %d:\n%s", seeds, got, want, out)
		}
	}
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

// A call of ci may be killed after it has written a draft, and before it has recorded that.
func TestDraftWithoutARecordIsAnOpenFailure(t *testing.T) {
	for name, want := range map[string]int{"a-1-draft-bug.txtar": 1, "a-1.txtar": 0} {
		s := wayScenario("valid").WithProperty("bug", func(r *scenarios.Report) error {
			if r.Seed == 1 {
				return errors.New("only in this seed")
			}
			return nil
		})
		table := scenarios.Table{s}
		dir := t.TempDir()
		Execute(t.Context(), table, "save", s.Name, "--seed=1", "-o", filepath.Join(dir, name))
		code, out, _ := Execute(t.Context(), table, "ci", "--commit=000000000002", "--seeds-per-scenario=2",
			"--corpus", t.TempDir(), "--artifacts", dir)
		if code != want || !strings.Contains(out, "earlier") {
			t.Errorf("%s: exit code %d, want %d:\n%s", name, code, want, out)
		}
	}
}

func TestCasePassesOnlyAfterTheTrialOfItsSystem(t *testing.T) {
	dir := t.TempDir()
	fixed, guard := filepath.Join(t.TempDir(), "fixed.txtar"), filepath.Join(dir, "guard.txtar")
	Execute(t.Context(), scenarios.Table{wayScenario("bug")}, "save", "a", "--seed=1", "-o", fixed)
	Execute(t.Context(), scenarios.Table{wayScenario("valid")}, "save", fixed, "-o", guard)
	ci := "ci --commit=000000000001 --seeds-per-scenario=2 --artifacts " + t.TempDir() + " --corpus " + dir

	for _, tt := range []struct {
		behaviour, call string
		code            int
		says            string
	}{
		{"valid", "replay " + guard, 0, "passed"},
		{"fails its trial", "replay " + guard, 3, "weakened: .*no start"},
		{"valid", "replay " + fixed, 4, "no longer fails"},
		{"fails its trial", "replay " + fixed, 4, "no verdict: .*no start"},
		{"fails its trial", ci, 1, "1 saved case is weakened"},
	} {
		code, out, _ := Execute(t.Context(), scenarios.Table{wayScenario(tt.behaviour)}, strings.Fields(tt.call)...)
		if code != tt.code || !regexp.MustCompile(tt.says).MatchString(out) {
			t.Errorf("%s, %s: exit code %d, want %d and %q:\n%s", tt.behaviour, tt.call, code, tt.code, tt.says, out)
		}
	}
}

func TestShardWithoutAShareOfASweepPasses(t *testing.T) {
	table := scenarios.Table{wayScenario("sweeps")}
	code, out, _ := Execute(t.Context(), table, "hunt", "a", "--shard=50/50")
	if code != 0 || !strings.Contains(out, "the other shards have all the runs") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}
