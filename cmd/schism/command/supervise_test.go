//go:build unix

package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// shell returns a command line for sh in dir, in which cell is the command for the cells, and $TEST this test binary.
func shell(t *testing.T, dir, line string) *exec.Cmd {
	t.Helper()
	binary, err := os.Executable()
	if err != nil {
		t.Skip(err)
	}
	c := exec.Command("sh", "-c", line)
	c.Dir = dir
	c.Env = append(os.Environ(), "TEST="+binary, "CELL=1", "SCHISM_ARTIFACTS="+dir, "GITHUB_ACTIONS=",
		"GITHUB_STEP_SUMMARY=", "GITHUB_SHA=0000000f4243"+strings.Repeat("0", 28)) // the first seed is 1000003
	return c
}

// expect runs a command line, checks its exit code and that its output matches all patterns, and returns the output.
func expect(t *testing.T, dir, line string, code int, patterns ...string) string {
	t.Helper()
	c := shell(t, dir, line)
	out, _ := c.CombinedOutput()
	if got := c.ProcessState.ExitCode(); got != code {
		t.Errorf("%s: exit code %d, want %d:\n%s", line, got, code, out)
	}
	mustMatch(t, string(out), patterns...)
	return string(out)
}

func mustMatch(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile("(?m)" + p).MatchString(text) {
			t.Errorf("no match for %s in\n%s", p, text)
		}
	}
}

// awkwardDir returns a new directory whose name needs quotes.
func awkwardDir(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), `my "own" friend's $project`)
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	return dir
}

// printedLine returns the command after a label in the output.
func printedLine(t *testing.T, out, label string) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^\s*` + label + ` +(\S.*)$`).FindStringSubmatch(out)
	if m == nil {
		t.Fatalf("no line %s in\n%s", label, out)
	}
	return m[1]
}

func TestHuntReportsTheRunThatEndsItsProcess(t *testing.T) {
	dir := t.TempDir()
	for flaw, message := range map[string]string{"fatal": "an assertion fails", "exit": "exit status 0",
		"overflow": "fatal error: stack overflow"} {
		expect(t, dir, "cell hunt cell/"+flaw+" --seeds 7-9 --workers 1", 1,
			"^VIOLATION: cell/"+flaw+" seed 7: process-crash$",
			"^    A run ended the process in which it was simulated\n    VIOLATION process-crash: ",
			"^    replay   cell run cell/"+flaw+" --seed 7$", "^    .*"+message)
	}
	out := expect(t, dir, "cell hunt cell/bystander cell/culprit --seeds 1 --workers 2 --json", 1,
		"^VIOLATION: cell/culprit seed 1: process-crash$")
	if strings.Contains(out, "cell/bystander seed") {
		t.Errorf("a healthy run is blamed:\n%s", out)
	}
	// The runs are repeated alone with their own rows.
	expect(t, dir, "cell hunt cell/bystander cell/culprit --seeds 1 --workers 4 --json --faults '1s pause n1' "+
		"--faults '2s pause n1'", 1, "^    replay   cell run cell/culprit --seed 1 --faults '[12]s pause n1'$")
	// This run is made for the estimate of the time.
	expect(t, dir, "cell hunt cell/fatal cell/sound --seeds 7", 1, "^VIOLATION: cell/fatal seed 7: process-crash$")
	expect(t, dir, "cell hunt cell/fatal --seeds 7 --json 2>/dev/null", 1,
		`^{.*"verdict":"invalid".*"first":{"scenario":"cell/fatal","seed":7,"id":"process-crash"`, `"end":"crash"`)
	expect(t, dir, "SCHISM_HANG=x cell hunt cell/sound", 2, "SCHISM_HANG.*want a duration")
}

func TestMergeAcceptsAShardWhoseWorkerHasDied(t *testing.T) {
	dir := t.TempDir()
	const flags = " --seeds 7-8 --workers 1 --keep-going --json --shard "
	for _, i := range []string{"1", "2"} {
		expect(t, dir, "cell hunt cell/lose cell/exit"+flags+i+"/2 >"+i+".json", 1)
	}
	expect(t, dir, "cell merge 1.json 2.json --artifacts found", 1, "^VIOLATION: cell/exit seed 7: process-crash",
		"^VIOLATION: cell/lose", "^crashed shards: 1 2$")

	expect(t, dir, "cell hunt cell/misplanned"+flags+"1/1 >3.json 2>/dev/null; cell merge 3.json", 3,
		"^crashed shards: 1$")
}

func TestPanicOfSchismIsNoViolation(t *testing.T) {
	dir := t.TempDir()
	for _, line := range []string{"cell hunt cell/misplanned --seeds 7",
		"cell ci cell/misplanned --seeds-per-scenario 1 --workers 1"} {
		out := expect(t, dir, line, 3, "cell/misplanned seed .*schism-error", "schism has panicked in its own code",
			"the plan of the scenario cell/misplanned")
		if strings.Contains(out, "VIOLATION") {
			t.Errorf("%s blames the system:\n%s", line, out)
		}
	}
}

func TestCIWritesReportsAfterACrash(t *testing.T) {
	dir := t.TempDir()
	const flags = " --seeds-per-scenario 1 --workers 1 --junit j.xml"
	for _, command := range []string{"cell", `"$TEST" -test.run TestSchism`} {
		expect(t, dir, "rm -rf j.xml schism-artifacts; "+command+" ci cell/lose cell/fatal cell/exit"+flags, 1,
			"^VIOLATION: cell/fatal seed 1000003: process-crash")
		mustMatch(t, read(t, filepath.Join(dir, "j.xml")), `tests="4" failures="2" errors="1" skipped="1"`,
			`<failure message="process-crash, seed 1000003"`, "an assertion fails",
			"replay schism-artifacts/cell-lose-1000003")
	}

	fatal := scenarios.DrawCase(cells().Must("cell/fatal"), 1, sim.NewSeeded(1))
	if err := os.WriteFile(filepath.Join(dir, "c.txtar"), fatal.Text(), 0o666); err != nil {
		t.Fatal(err)
	}
	expect(t, dir, "cell ci cell/fatal --corpus ."+flags, 1, "^REGRESSION: c: process-crash", "cell replay c.txtar$")
}

func TestTextOfASystemIsNoCommandForGitHub(t *testing.T) {
	dir := t.TempDir()
	for _, line := range []string{"cell ci cell/text --seeds-per-scenario 1 --shrink-time 0", "cell run cell/text",
		`"$TEST" -test.run TestCell/cell/text`} {
		out := expect(t, dir, "GITHUB_ACTIONS=true "+line, 1, "second line", "third")
		annotations := 0
		for l := range strings.Lines(out) {
			if strings.HasPrefix(l, "::error file=") {
				annotations++
			} else if strings.HasPrefix(strings.TrimSpace(l), "::") || strings.Contains(l, "##[") {
				t.Errorf("%s prints the command %s", line, l)
			}
		}
		if strings.Contains(line, " ci ") != (annotations == 1) {
			t.Errorf("%s prints %d annotations", line, annotations)
		}
	}
}

func TestCIDoesNotPassBesideUnreadCases(t *testing.T) {
	dir := awkwardDir(t)
	const ci = "cell ci cell/sound --seeds-per-scenario 1"
	expect(t, dir, "mkdir -p _old schism-artifacts 'sim test/testdata/cases' && cell save cell/sound -o _old && "+
		"cell save cell/sound -o schism-artifacts && cell save cell/lose -o 'sim test/testdata/cases' && "+ci, 0)
	out := expect(t, dir, "cp _old/* 'sim test/testdata/cases' && "+ci, 3,
		"has 1 saved case of this table; --corpus 'sim test/testdata/cases' replays")
	expect(t, dir, printedLine(t, out, "replay"), 1, "cell-sound")
	expect(t, dir, ci+" --corpus 'sim test/testdata/cases'", 0, "^corpus  1 case, 1 passed")
	expect(t, dir, ci+" --corpus ''", 0)
	expect(t, dir, "cd 'sim test' && "+ci, 0, "^corpus  1 case, 1 passed")
}
