package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// testCommit is the hash of a commit.
const testCommit = "710cbf4b16fe0000000000000000000000000000"

// guardOf returns a run of ci over scenarios that need not be in the table, without a corpus.
func guardOf(t *testing.T, seeds int, all ...*scenarios.Scenario) *guard {
	t.Helper()
	g, err := schism.newGuard([]string{"all"}, ciOptions{commit: testCommit, perScenario: seeds, shardText: "1/1",
		memoryText: "8GiB", artifacts: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	g.chosen = all
	return g
}

// exitCode returns the exit code of the run so far.
func (g *guard) exitCode() exitCode { return exitCode(g.ExitCode()) }

// TestCIKeepsFreshFailures: a violation in a fresh run becomes a case that fails in the same way, is counted, and is
// reported once for each ID.
func TestCIKeepsFreshFailures(t *testing.T) {
	broken := *scenarios.Must("raft/kv/canary")
	broken.Finds = nil
	g := guardOf(t, 3, &broken)
	g.shrink = 1 << 40
	g.drive(t.Context(), io.Discard, io.Discard)
	c := g.Checks[0]
	if c.Status() != failed || len(c.Failures) != 1 || g.exitCode() != exitViolation || c.Runs != 3 {
		t.Fatalf("%d runs, %v with %d failures, exit code %d", c.Runs, c.Status(), len(c.Failures), g.exitCode())
	}
	f := c.Failures[0]
	if f.Runs != 3 || f.Seed != g.seeds.First || f.ID != "raft-leader-completeness" {
		t.Errorf("%s with seed %d: %d times, want the first of 3", f.ID, f.Seed, f.Runs)
	}
	if !strings.Contains(f.Report, "\nshrunk   ") || !strings.Contains(f.Command, f.Case) {
		t.Errorf("got\n%s", g.Text())
	}
	kept, err := scenarios.ReadCase(f.Case)
	if err != nil {
		t.Fatal(err)
	}
	if report, err := kept.Run(scenarios.Options{}); err != nil || report.ID() != f.ID || len(kept.Drift(report)) > 0 {
		t.Errorf("the result of the case is %v, %v, want %s", report.ID(), err, f.ID)
	}
}

// TestCIMustFindMutants: a mutant fails if no run finds its bug, but only after [tool.MutantRuns] runs.
func TestCIMustFindMutants(t *testing.T) {
	blind := *scenarios.Must("raft/kv/calm")
	blind.Finds = []string{"no-such-violation"}
	g := guardOf(t, 3, &blind)
	g.drive(t.Context(), io.Discard, io.Discard)
	c := g.Checks[0]
	if c.Runs != tool.MutantRuns || c.Failures[0].ID != "mutant missed" || g.exitCode() != exitViolation {
		t.Errorf("%d runs, %v, exit code %d", c.Runs, c.Failures, g.exitCode())
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	g = guardOf(t, 3, &blind)
	g.drive(ctx, io.Discard, io.Discard)
	if c := g.Checks[0]; c.Status() != tool.ResultUnfinished || c.Failures != nil ||
		g.exitCode() != exitInterrupted {
		t.Errorf("%v with %d failures if ci is interrupted, exit code %d", c.Status(), len(c.Failures), g.exitCode())
	}
}

// TestJUnitIsGreenOnlyIfCIPasses: a time limit that leaves a scenario without a run denies the verdict, although no
// check has failed.
func TestJUnitIsGreenOnlyIfCIPasses(t *testing.T) {
	junit := filepath.Join(t.TempDir(), "junit.xml")
	for flag, want := range map[string]exitCode{"--seeds-per-scenario=1": exitValid, "--time=1ns": exitUnknown} {
		args := []string{"ci", "raft/kv/calm", "zab/zk/calm", "--corpus=", "--workers=1", "--junit", junit, flag}
		code := exitCode(schism.run(args, io.Discard, io.Discard))
		if s := readJUnit(t, junit).Suite; code != want || (s.Failures+s.Errors == 0) != (want == exitValid) {
			t.Errorf("%s: exit code %d with the report\n%s", flag, code, read(t, junit))
		}
	}
}

// TestCIWithoutARunIsNoSuccess: ci succeeds only if every scenario had a run.
func TestCIWithoutARunIsNoSuccess(t *testing.T) {
	g := guardOf(t, 1)
	g.drive(t.Context(), io.Discard, io.Discard)
	if code := g.exitCode(); code != exitUnknown {
		t.Errorf("exit code %d", code)
	}
	g = &guard{Result: scenarios.Result{IsCI: true, Checks: []*checked{{Scenario: "a", Runs: 7},
		{Scenario: "b", IsUnfinished: true}}}}
	if code := g.exitCode(); code != exitUnknown {
		t.Errorf("exit code %d if one scenario was not run", code)
	}
	g.Checks[1].IsUnfinished = false
	if code := g.exitCode(); code != exitValid {
		t.Errorf("exit code %d if all were", code)
	}
}

func TestCIShardsDivideTheCorpus(t *testing.T) {
	dir := t.TempDir()
	kept, err := os.ReadFile("../../../scenarios/testdata/cases/zab-zk-canary-1.txtar")
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for i := range 13 {
		name := filepath.ToSlash(filepath.Join(dir, fmt.Sprintf("%02d%s", i, caseExtension)))
		if err := os.WriteFile(name, kept, 0o644); err != nil {
			t.Fatal(err)
		}
		all = append(all, name)
	}
	rapid.Check(t, func(t *rapid.T) {
		var got []string
		shards := rapid.IntRange(1, 20).Draw(t, "shards")
		for i := range shards {
			g := guard{program: schism, chosen: scenarios.All, shard: harness.Shard{Index: i + 1, Of: shards}}
			g.corpus = dir
			if err := g.readCorpus(); err != nil {
				t.Fatal(err)
			}
			for _, c := range g.Checks {
				got = append(got, c.File)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, all) {
			t.Fatalf("%d shards have %v", shards, got)
		}
	})
}

// TestCIInterrupted: the reports have the results up to the interrupt.
func TestCIInterrupted(t *testing.T) {
	if runtime.GOOS == "windows" || runtime.GOOS == "js" {
		t.Skip("processes cannot interrupt themselves here")
	}
	surviveInterrupts()
	dir := t.TempDir()
	junit, summary := filepath.Join(dir, "junit.xml"), filepath.Join(dir, "summary.md")
	var stdout, stderr bytes.Buffer
	done := make(chan int)
	go func() {
		done <- schism.run([]string{"ci", "raft/kv/...", "--corpus", "../../../scenarios/testdata/cases", "--commit",
			testCommit, "--seeds-per-scenario", "100000", "--junit", junit, "--summary", summary}, &stdout, &stderr)
	}()
	if code := interruptUntil(t, done); code != int(exitInterrupted) || stderr.Len() > 0 {
		t.Errorf("exit code %d, want %d; on stderr %q", code, exitInterrupted, &stderr)
	}
	text := stdout.String()
	if !strings.Contains(text, "; stopped by an interrupt: interrupted\n") ||
		strings.Contains(text, "not found") || strings.Contains(text, "out of time") {
		t.Errorf("got %q", &stdout)
	}
	if s := readJUnit(t, junit).Suite; s.Tests != len(s.Cases) || s.Tests < 10 || s.Failures > 0 || s.Errors != 1 {
		t.Errorf("%d tests, %d failures, %d errors", s.Tests, s.Failures, s.Errors)
	}
	if !strings.HasPrefix(read(t, summary), "## schism: interrupted\n") {
		t.Errorf("got %q", read(t, summary))
	}
}

// TestCIMemoryFollowsTheWorkers: the default memory bound grows with the number of workers. A bound that the user sets
// is kept.
func TestCIMemoryFollowsTheWorkers(t *testing.T) {
	for _, test := range []struct {
		flags []string
		want  string
	}{
		{[]string{"--workers", "1"}, "2GiB"},
		{[]string{"--workers", "8"}, "2GiB"},
		{[]string{"--workers", "32"}, "8192MiB"},
		{[]string{"--workers", "32", "--memory", "2GiB"}, "2GiB"},
	} {
		var o ciOptions
		c := &cobra.Command{}
		o.addFlags(c)
		if err := c.ParseFlags(test.flags); err != nil {
			t.Fatal(err)
		}
		o.complete(c)
		if o.memoryText != test.want {
			t.Errorf("%v: the bound is %s, want %s", test.flags, o.memoryText, test.want)
		}
	}
}

func TestParseMemory(t *testing.T) {
	for s, want := range map[string]int64{
		"1B": 1, "3KiB": 3 << 10, "512MiB": 512 << 20, "2GiB": 2 << 30, "1TiB": 1 << 40,
	} {
		if got, err := parseMemory(s); got != want || err != nil {
			t.Errorf("%q is %d, %v, want %d", s, got, err, want)
		}
	}
	for _, s := range []string{"", "2", "2G", "GiB", "0GiB", "-1GiB", "1.5GiB", "99999999TiB", "1 GiB"} {
		if got, err := parseMemory(s); err == nil {
			t.Errorf("%q is %d", s, got)
		}
	}
}
