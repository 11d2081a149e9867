package command

import (
	"bytes"
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"schism/sim/printable"
)

// junitReport holds the counts and the tests of a JUnit report.
type junitReport struct {
	Suite struct {
		Tests    int        `xml:"tests,attr"`
		Failures int        `xml:"failures,attr"`
		Errors   int        `xml:"errors,attr"`
		Cases    []struct{} `xml:"testcase"`
	} `xml:"testsuite"`
}

// readJUnit parses a JUnit report.
func readJUnit(t *testing.T, file string) (report junitReport) {
	t.Helper()
	if err := xml.Unmarshal([]byte(read(t, file)), &report); err != nil {
		t.Fatal(err)
	}
	return report
}

// TestSummaryLeavesRoomForEarlierCommands: GitHub shows nothing of the summary of a step that is too large.
func TestSummaryLeavesRoomForEarlierCommands(t *testing.T) {
	file := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("GITHUB_STEP_SUMMARY", file)
	for before, want := range map[int]int{0: 1 << 20, 1_000_000: 48_576, 2 << 20: 0} {
		if err := os.WriteFile(file, make([]byte, before), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := summaryRoom(new(guard)); got != want {
			t.Errorf("after %d bytes there is room for %d, want %d", before, got, want)
		}
	}
}

// TestNoTextOfACaseActsOnReports replays a case whose names are made to break out of each format.
func TestNoTextOfACaseActsOnReports(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("files cannot have such names here")
	}
	dir := t.TempDir()
	cases, junit, summary := filepath.Join(dir, "cases"), filepath.Join(dir, "junit.xml"), filepath.Join(dir, "s.md")
	if err := os.Mkdir(cases, 0o755); err != nil {
		t.Fatal(err)
	}
	const evil = "EVIL`|\\|</code>]]>&amp;::%0A*_"
	text := strings.ReplaceAll(read(t, keptCase), "expect raft-leader-completeness", "expect "+evil)
	keep := func(name string) string {
		file := filepath.Join(cases, strings.ReplaceAll(name, "/", "")+".txtar")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return file
	}
	keep(evil)
	t.Setenv("GITHUB_ACTIONS", "true")
	args := []string{"ci", "raft/kv/canary", "--corpus", cases, "--commit", testCommit, "--seeds-per-scenario", "1",
		"--junit", junit, "--summary", summary, "--artifacts", dir, "--shrink-time", "0"}
	var stdout, stderr bytes.Buffer
	for _, name := range []string{"a\n::error::EVIL", "\x1b[2J", "a\xff", "\u202e"} {
		file := keep(name)
		if code := schism.run(args, &stdout, &stderr); code != int(exitUsage) || stdout.Len() > 0 {
			t.Errorf("a case with the name %q is not refused", name)
		}
		os.Remove(file)
	}
	stderr.Reset()
	code := schism.run(args, &stdout, &stderr)
	if code != int(exitViolation) {
		t.Fatalf("exit code %d: %s", code, &stderr)
	}
	if report := readJUnit(t, junit); len(report.Suite.Cases) != 2 {
		t.Errorf("want the case and the scenario, not %+v", report)
	}
	for _, got := range []string{stdout.String(), stderr.String(), read(t, junit), read(t, summary)} {
		if printable.Text(got) != got {
			t.Errorf("characters of the case are in %q", got)
		}
	}
	if n := strings.Count(stdout.String(), "\n::error file="); n != 1 {
		t.Errorf("%d annotations for one case in %q", n, &stdout)
	}
	harmless := regexp.MustCompile("(?s)\n```\n.*?\n```\n|`[^`|]*`|<code>[A-Za-z0-9 &#;]*</code>")
	if rest := harmless.ReplaceAllString(read(t, summary), ""); strings.Contains(rest, "EVIL") {
		t.Errorf("text of the case is not marked as code: %q", rest)
	}
	for row := range strings.Lines(read(t, summary)) {
		if strings.HasPrefix(row, "| ") && strings.Count(row, "|") != 6 {
			t.Errorf("a row with other cells: %s", row)
		}
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
