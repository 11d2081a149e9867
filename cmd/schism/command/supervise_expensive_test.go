//go:build expensive && unix

package command

import (
	"bufio"
	"io"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// The tests of this file start processes that hang or overflow their stack, which takes seconds of CPU time.

func TestTestNamesTheRunThatEndsItsProcess(t *testing.T) {
	t.Parallel()
	dir := awkwardDir(t)
	expect(t, dir, `SCHISM_SEED=7 "$TEST" -test.run TestCell/cell/fatal`, 1, "an assertion fails",
		`^schism: cell/fatal seed 7: the process ended after`,
		`^replay   SCHISM_SEED=7 go test schism/cmd/schism/command.* -run '\^TestCell\$/\^cell\$/\^fatal\$'$`)
	expect(t, dir, `"$TEST" -test.run TestCell/cell/overflow`, 2, "stack overflow", `^replay   SCHISM_SEED=1 `)
	expect(t, dir, `SCHISM_HANG=1s "$TEST" -test.run TestCell/cell/hang`, 3,
		`^schism: cell/hang seed 1: the run was aborted without a verdict: .* 1s of real time`, `\(\*cell\)\.Step`)
	expect(t, dir, `"$TEST" -test.run TestCell/rapid`, 1, `^replay   SCHISM_SEED=\d+ .*rapid`)
	expect(t, dir, `"$TEST" -test.parallel 2 -test.run 'TestCell/cell/bystander|TestCell/cell/culprit'`, 1,
		`^schism: cell/culprit seed 1: `)

	out := expect(t, dir, `"$TEST" -test.run TestCell/drawn`, 1, `^schism: cell/fatal, a drawn case: `)
	variable, _, _ := strings.Cut(printedLine(t, out, "replay"), " go test ")
	expect(t, dir, variable+` "$TEST" -test.run TestCell/drawn`, 1, "an assertion fails", `^replay   SCHISM_CASE='`)

	if out := expect(t, dir, `SCHISM_RUNS=2 "$TEST" -test.run TestCell/cell/sound`, 0); out != "PASS\n" {
		t.Errorf("a passing test prints\n%s", out)
	}
}

func TestTrialThatEndsTheProcessHasNoVerdict(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"hunt cell/sound", "ci cell/sound --seeds-per-scenario 1"} {
		out := expect(t, t.TempDir(), "CELL_EXITS_IN=trial cell "+args, 3, "the trial: the process ended",
			"turn the trial off")
		if strings.Contains(out, "seed 0") {
			t.Errorf("the trial is taken for a seed:\n%s", out)
		}
	}
}

func TestHuntReadsItsFaultsOnce(t *testing.T) {
	t.Parallel()
	const faults = "echo '1s isolate n1 for 1s' "
	const hunt = "cell hunt cell/lose --seeds 1-2 --workers 1 --timeout 1m --faults "
	for _, line := range []string{
		faults + "| " + hunt + "@-",
		faults + "| " + hunt + "@/dev/stdin",
		faults + ">file; " + hunt + "@/dev/stdin <file",
	} {
		expect(t, t.TempDir(), line, 1, "--faults '1s isolate n1 for 1s'")
	}
}

func TestHangHasNoVerdict(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	out := expect(t, dir, "SCHISM_HANG=1s cell ci cell/hang --time 1ms --workers 1 --junit j.xml", 3)
	mustMatch(t, read(t, filepath.Join(dir, "j.xml")), `<error message="hang, seed 1000003"`, "real time", `\.Step`)
	expect(t, dir, "SCHISM_HANG=100ms "+printedLine(t, out, "replay"), 3, "^schism: cell/hang: the run was aborted")
}

// terminate starts a command line, and sends it SIGTERM twice, as the command timeout does, once it has printed
// "hanging". It returns the rest of the output.
func terminate(t *testing.T, dir, line string) string {
	t.Helper()
	c := shell(t, dir, "export SCHISM_HANG=0; "+line+" 2>&1")
	out, err := c.StdoutPipe()
	if err != nil || c.Start() != nil {
		t.Fatal("cannot start", c, err)
	}
	lines := bufio.NewReader(out)
	for line := ""; !strings.HasSuffix(line, "hanging\n") && err == nil; {
		line, err = lines.ReadString('\n')
	}
	c.Process.Signal(syscall.SIGTERM)
	time.Sleep(10 * time.Millisecond) // the system would merge two pending signals
	c.Process.Signal(syscall.SIGTERM)
	rest, _ := io.ReadAll(lines)
	c.Wait()
	if c.ProcessState.ExitCode() != int(exitInterrupted) {
		t.Errorf("%s ends with %v:\n%s", line, c.ProcessState, rest)
	}
	return string(rest)
}

func TestCancelledCIReportsTheRunInFlight(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	terminate(t, dir, "exec cell ci cell/hang --workers 1 --junit j.xml")
	mustMatch(t, read(t, filepath.Join(dir, "j.xml")), `<error message="unfinished, seed 1000003"`, "interrupted")
}

// together runs a subtest for each key at the same time. These tests only wait, so the limit of t.Parallel is too low.
func together[V any](t *testing.T, tests map[string]V, test func(t *testing.T, name string, v V)) {
	var all sync.WaitGroup
	for name, v := range tests {
		all.Go(func() { t.Run(name, func(t *testing.T) { test(t, name, v) }) })
	}
	all.Wait()
}

func TestKilledWorkerLosesNoResult(t *testing.T) {
	t.Parallel()
	const (
		ci       = " exec cell ci cell/sound cell/tire --seeds-per-scenario 3 --workers 1"
		hunt     = " exec cell hunt cell/tire --seeds 1-3 --keep-going --workers 1 --artifacts a"
		detail   = `^    VIOLATION linearizability: .* step \d+ `
		steps    = `^ +1\. at `
		draft    = `^    replay   cell replay a/cell-tire-1-draft-`
		unshrunk = ci + " --shrink-time 0"
		first    = `^1 finding in 1 of 2 runs; .*stopped by an interrupt: interrupted$`
	)
	// The first seed is run twice, and hunt runs it once more for its draft. So the fifth run of cell/tire is the last
	// of the hunt. The next three describe the failure. ci does that at once, after the second run.
	together(t, map[string][]string{
		"ci hunts": {"7" + unshrunk + " --artifacts /dev/null", `^    steps    see the first failure above$`,
			`^1 finding in 2 of 6 runs; 1 run has no verdict; `},
		"ci describes":   {"3" + ci, detail, first},
		"ci shrinks":     {"6" + ci, detail, steps, first, `^    replay   cell replay \S+-1000003-draft-`},
		"ci draws":       {"6" + unshrunk, detail, steps, first, `^    replay   cell replay schism-artifacts/`},
		"hunt hunts":     {"5" + hunt, detail, draft, `^1 finding in 2 of 3 runs; 1 run has no verdict; `},
		"hunt for JSON":  {"5" + hunt + " --json", `^{"runs":3,"violations":2,.*"unknown":1,.*"end":"interrupt"`},
		"hunt has ended": {"6" + hunt + " --json", `^{"runs":3,"violations":3,.*"end":"interrupt"`},
		"hunt draws":     {"9" + hunt, steps, `^    replay   cell replay a/`, `^1 finding in 3 of 3 runs; `, `^page `},
	}, func(t *testing.T, _ string, test []string) {
		mustMatch(t, terminate(t, t.TempDir(), "CELL_HANGS_IN="+test[0]), test[1:]...)
	})
}

func TestEchoOfASignalIsNoSecondInterrupt(t *testing.T) {
	t.Parallel()
	for _, variable := range []string{"", "SCHISM_WATCH=0"} {
		out := terminate(t, t.TempDir(), variable+" exec cell hunt cell/nap --workers 1")
		mustMatch(t, out, `^no violation in \d+ runs?; .*stopped by an interrupt: unknown$`)
		if strings.Contains(out, "ended early") {
			t.Errorf("the worker was killed:\n%s", out)
		}
	}
}

func TestInterruptEndsTheRunOfEverySubcommand(t *testing.T) {
	t.Parallel()
	const ended = "^cell: interrupted; the run in progress has no verdict$"
	together(t, map[string]string{
		"run cell/hang": ended, "replay cell/hang --seed 1 --digest 0000000000000001": ended, "save cell/hang": ended,
		"shrink cell/hang": ended, "explain cell/hang": ended, "show cell/hang": ended, "diverge cell/hang": ended,
		"hunt cell/hang": "stopped by an interrupt: unknown$",
		"run cell/await": "", // the run is valid, but the exit code must not be 0
	}, func(t *testing.T, args, want string) {
		mustMatch(t, terminate(t, t.TempDir(), "exec cell "+args), want)
	})
}
