package command

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/inflight"
	"schism/sim"
)

// These tests cover the decisions of ci with a scenario of two operations, whose result the test dictates.

// guardFor returns a run of ci with three seeds and without a corpus, for a table of the given scenarios.
func guardFor(t *testing.T, table ...*scenarios.Scenario) *guard {
	t.Helper()
	g, err := newProgram(table, "mine").newGuard([]string{"all"}, ciOptions{commit: testCommit, perScenario: 3,
		shardText: "1/1", memoryText: "8GiB", artifacts: t.TempDir(), workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func TestFlagsOfCIAndHuntAreChecked(t *testing.T) {
	t.Chdir(t.TempDir())
	outcome := "valid"
	table := scenarios.Table{dictated("a", &outcome), dictated("b", &outcome)}
	const ci = "ci a --commit 000000000001 "
	for line, want := range map[string]string{
		ci + "--seeds-per-scenario 1 --workers -1":      "must not be negative",
		ci + "--seeds-per-scenario 1 --time -1s":        "must not be negative",
		ci + "--seeds-per-scenario -1 --time 1ns":       "must not be negative",
		ci + "--seeds-per-scenario 1 --shrink-time -1s": "must not be negative",
		ci + "--time 0": "nothing else ends the run",
		ci + "--seeds-per-scenario 1 --shard 1/2":            "each of the 2 shards needs a seed",
		ci + "--time 1ns --shard 1/2":                        "shard 1/2, for 1ns\n",
		ci + "--seeds-per-scenario 1":                        "of each scenario\n",
		ci + "--seeds-per-scenario 1 --time 0":               "of each scenario\n",
		ci + "--seeds-per-scenario 1 --time 1h":              "of each scenario, for 1h\n",
		ci + "--corpus nowhere":                              "is not a directory",
		ci + "--seeds-per-scenario 1 --corpus " + os.DevNull: "is not a directory",
		"hunt a --seeds 1 --shrink-time -1s":                 "must not be negative",
		"hunt a --seeds 1 --shrink-time 1s":                  "needs --artifacts",
		"hunt a --seeds 1 --workers -1":                      "must not be negative",
		"hunt a --seeds 1 --time -1s":                        "must not be negative",
		"hunt a --seeds 1-2 --shard 1/2":                     ": valid\n",
	} {
		var out strings.Builder
		Run(table, strings.Fields(line), &out, &out)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: want %q in\n%s", line, want, &out)
		}
	}
}

func TestTimeBoundsCIUnlessOnlyTheSeedsAreGiven(t *testing.T) {
	c := schism.newCI()
	o := ciOptions{workers: 1}
	o.complete(c)
	if !o.bounded {
		t.Error("the default time does not bound a run without a number of seeds")
	}
}

// writeFile writes a file, and creates its folder.
func writeFile(t *testing.T, name string, data []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, data, 0o666)); err != nil {
		t.Fatal(err)
	}
}

func TestPageOfAnEarlierRunIsReplaced(t *testing.T) {
	g := guardFor(t, mine()...)
	if g.hasArtifacts() {
		t.Error("a run without failures needs a page")
	}
	if err := tool.SaveIndex(&g.Result, g.artifacts); err != nil || !g.hasArtifacts() {
		t.Errorf("the earlier page would stay: %v", err)
	}
}

func TestWhichCasesCountAsUnread(t *testing.T) {
	var outcome string
	a, other := dictated("a", &outcome), dictated("other", &outcome)
	texts := map[string][]byte{"other": savedAs(t, other, &outcome, "valid").Text(), "damaged": nil}
	for _, outcomes := range []string{"valid", "bug", "bug valid"} {
		texts[outcomes] = savedAs(t, a, &outcome, outcomes).Text()
	}
	for _, test := range []struct {
		dir, saved, corpus string
		want               int
	}{
		{"x/cases", "bug", "", 1},
		{"testdata/x", "bug", "", 1},
		{"x", "bug", "", 0},
		{"x", "valid", "", 1},
		{".", "valid", "", 0},
		{".", "bug valid", "", 1},
		{"x", "other", "", 0},
		{"x", "damaged", "", 0},
		{"x", "valid", "x", 0},
		{"x", "valid", "y", 1},
		{"_x", "valid", "", 0},
		{"artifacts", "valid", "", 0},
	} {
		t.Chdir(t.TempDir())
		writeFile(t, filepath.Join(test.dir, "a.txtar"), texts[test.saved])
		writeFile(t, ".a-hidden-file", nil) // it must not end the search of its folder
		g := &guard{program: newProgram(scenarios.Table{a, other}, "mine"), chosen: scenarios.Table{a},
			ciOptions: ciOptions{searchCases: true, corpus: test.corpus, artifacts: "artifacts"}}
		g.findUnread()
		if len(g.Checks) != test.want {
			t.Errorf("%+v: got\n%s", test, g.Text())
		}
	}
}

func TestReportIsAddedOnlyToTheSummaryOfGitHub(t *testing.T) {
	for added, want := range map[bool]string{false: "new", true: "newnew"} {
		f := reportFile{filepath.Join(t.TempDir(), "report"), added, func() string { return "new" }}
		if err := errors.Join(f.replace(), f.replace()); err != nil || read(t, f.name) != want {
			t.Errorf("added %t: got %q and %v", added, read(t, f.name), err)
		}
	}
	inPlace := map[error]bool{fs.ErrPermission: true, syscall.EBUSY: true, syscall.EROFS: true, io.EOF: false}
	for err, want := range inPlace {
		if onlyInPlace(err) != want {
			t.Errorf("%v: want %t", err, want)
		}
	}
}

func TestFailuresOfADeadWorkerGoToTheirChecks(t *testing.T) {
	found := inflight.Run{Scenario: "a", Violation: "bug"}
	for _, test := range []struct {
		lost inflight.Run
		// want holds the numbers of failures of the case x.txtar, and of the scenarios a and b.
		want string
	}{
		{found, "0 1 0"},
		{inflight.Run{Scenario: "a"}, "0 2 0"},
		{inflight.Run{Scenario: "b", Violation: "bug"}, "0 1 1"},
		{inflight.Run{Scenario: "a", Violation: "bug", File: "x.txtar"}, "1 1 0"},
	} {
		g := &guard{program: schism, chosen: scenarios.Table{{Name: "a"}, {Name: "b"}}}
		g.Checks = []*checked{{File: "x.txtar", IsUnfinished: true}}
		g.salvage(&inflight.Ending{Found: []inflight.Run{found}, Lost: []inflight.Loss{{Run: test.lost}}}, false)
		got := fmt.Sprint(len(g.Checks[0].Failures), len(g.Checks[1].Failures), len(g.Checks[2].Failures))
		if got != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}

func TestCorpusRefusesNamesThatWouldActOnReports(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("files cannot have such names here")
	}
	for _, name := range []string{"a\nb.txtar", "a\x1bb.txtar"} {
		g := guardFor(t, mine()...)
		g.corpus = t.TempDir()
		writeFile(t, filepath.Join(g.corpus, name), nil)
		if err := g.readCorpus(); err == nil {
			t.Errorf("the name %q is accepted", name)
		}
	}
}

func TestShrinkingHasAnOverallBound(t *testing.T) {
	first, second := "bug", "other"
	for limit, want := range map[time.Duration]int{time.Nanosecond: 1, time.Hour: 2} {
		g := guardFor(t, dictated("a", &first), dictated("b", &second))
		g.shrink = limit
		g.drive(t.Context(), io.Discard, io.Discard)
		findings, _ := g.Findings()
		if len(findings) != 2 || findings[0].Case == "" || findings[1].Case == "" || min(g.shrunk, 2) != want {
			t.Errorf("%v: %d failures were shrunk:\n%s", limit, g.shrunk, g.Text())
		}
	}
}

func TestSalvageCountsOnlyTheScenariosThatRun(t *testing.T) {
	y := dictated("a", new("valid")).System
	y.Sizes = []int{3}
	g := guardFor(t, scenarios.Usual("s", y)...)
	g.salvage(&inflight.Ending{}, false)
	if want := len(scenarios.Table(g.chosen).Distinct()); len(g.Checks) != want || want == len(g.chosen) {
		t.Errorf("%d checks for %d of %d scenarios", len(g.Checks), want, len(g.chosen))
	}
}

func TestInterruptedHuntSavesItsFindings(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := dictated("a", new("bug"))
	judge := s.System.Judge
	s.System.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		cancel()
		return judge(history, budget)
	}
	dir := t.TempDir()
	var stdout, stderr strings.Builder
	root := newProgram(scenarios.Table{scenarios.Hosting(*s, s.System)}, "mine").newRoot()
	root.SetArgs([]string{"hunt", "a", "--keep-going", "--workers", "1", "--artifacts", dir})
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	err := root.ExecuteContext(ctx)
	files, _ := scenarios.CaseFiles(dir)
	if err != exitInterrupted || len(files) != 1 || !strings.Contains(stdout.String(), "mine replay ") {
		t.Errorf("%v, with the cases %v:\n%s%s", err, files, &stderr, &stdout)
	}
}

func TestSeedOfACommitIsNotTakenForACount(t *testing.T) {
	p := newProgram(scenarios.Table{dictated("a", new("valid"))}, "mine")
	for seed, want := range map[string]bool{"100": true, "83658035673225": false} {
		var stdout strings.Builder
		p.execute(t.Context(), []string{"hunt", "a", "--seeds", seed}, &stdout, io.Discard)
		if strings.Contains(stdout.String(), "only the seed") != want {
			t.Errorf("--seeds %s:\n%s", seed, &stdout)
		}
	}
}

// cancelled returns a context that has ended.
func cancelled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// savedAs returns a case of s that was saved with each of the outcomes in turn. So "bug valid" is a regression case.
func savedAs(t *testing.T, s *scenarios.Scenario, outcome *string, outcomes string) *scenarios.Case {
	t.Helper()
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	for _, *outcome = range strings.Fields(outcomes) {
		if err := c.Settle(); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// dictated returns the scenario of that name. *outcome is the result of its runs: "valid", "unknown", or the ID of a
// violation, which a subkind may follow.
func dictated(name string, outcome *string) *scenarios.Scenario {
	s := unjudged(name, constant{})
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		id, subkind, _ := strings.Cut(*outcome, " ")
		r := checker.Passed(id, 1)
		switch id {
		case "valid":
		case "unknown":
			r.Verdict = checker.Unknown
		default:
			r.Verdict = checker.Invalid
			r.Subkind = subkind
		}
		return []checker.Report{r}
	}
	s.System.Cost = 100 // so a regression case has few variants
	return scenarios.Hosting(*s, s.System)
}

func TestDeadWorkerKeepsItsFirstFailure(t *testing.T) {
	s := dictated("a", new("bug"))
	first := tool.NewPlan(scenarios.Table{s}).First
	first.Check = &checked{Scenario: "a"}
	first.Failure = new(tool.NewProblem(failed, "bug", "A bug", "replay first.txtar"))
	first.HasSeed = true
	state, err := json.Marshal(workerState{Result: &scenarios.Result{IsCI: true}, First: &first})
	if err != nil {
		t.Fatal(err)
	}

	g := guardFor(t, s)
	found := inflight.Run{Scenario: "a", Seed: 2, Violation: "bug", Runs: 5}
	g.salvage(&inflight.Ending{State: state, Found: []inflight.Run{found}}, false)
	if text := g.Text(); !strings.Contains(text, "replay first.txtar") || !strings.Contains(text, " 5 of 5 runs") {
		t.Errorf("got\n%s", text)
	}
}

func TestFatalSearchAdvisesAHuntWithoutShrinking(t *testing.T) {
	try := inflight.Run{Scenario: "a", Seed: 2, Violation: "bug"}
	for _, tt := range []struct {
		name                string
		lost                inflight.Loss
		shrink              time.Duration
		isInterrupted, want bool
	}{
		{"a try hangs", inflight.Loss{Run: try, Cause: inflight.Hung}, time.Second, false, true},
		{"a try ends the process", inflight.Loss{Run: try, Cause: inflight.Unfinished}, time.Second, false, true},
		{"an interrupt", inflight.Loss{Run: try, Cause: inflight.Unfinished}, time.Second, true, false},
		{"no shrinking", inflight.Loss{Run: try, Cause: inflight.Hung}, 0, false, false},
		{"a seed", inflight.Loss{Run: inflight.Run{Scenario: "a"}, Cause: inflight.Hung}, time.Second, false, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			g := guardFor(t, dictated("a", new("valid")))
			g.shrink = tt.shrink
			g.salvage(&inflight.Ending{Lost: []inflight.Loss{tt.lost}}, tt.isInterrupted)
			if text := g.Text(); strings.Contains(text, "--shrink-time 0") != tt.want {
				t.Errorf("got\n%s", text)
			}
		})
	}
}
