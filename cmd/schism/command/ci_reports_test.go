package command

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim/printable"
)

// TestCIReportsReadBack: a program that parses a report gets the text of each failure unchanged, whatever characters it
// has.
func TestCIReportsReadBack(t *testing.T) {
	t.Setenv("GITHUB_WORKSPACE", "")
	text := "a <b> & \"c\"\n]]> 100%, d: e | f\x00\n"
	g := &guard{commit: testCommit, runs: 1, shard: scenarios.Whole, checked: []checked{{
		file: "cases/a,b:c.txtar", scenario: "raft/kv/calm", seeds: "7", runs: 1}}}
	g.checked[0].fail(failure{result: failed, id: "<id>", seed: 7, seeded: true, times: 1, text: text, replay: "again"})
	var b bytes.Buffer
	if err := writeJUnit(&b, g); err != nil {
		t.Fatal(err)
	}
	var back junitSuites
	if err := xml.Unmarshal(b.Bytes(), &back); err != nil {
		t.Fatal(err)
	}
	want := strings.ReplaceAll(text, "\x00", `\u0000`)
	if f := back.Suite.Cases[0].Failure; f.Type != "<id>" || !strings.Contains(f.Text, want) {
		t.Errorf("got %+v, want %q", f, want)
	}
	b.Reset()
	if err := writeAnnotations(&b, g); err != nil {
		t.Fatal(err)
	}
	const head = "::error file=cases/a%2Cb%3Ac.txtar,title=schism%3A a%2Cb%3Ac%3A <id>%2C seed 7::" +
		"replay   again%0Aa <b> & \"c\"%0A]]> 100%25, d"
	if got := b.String(); !strings.HasPrefix(got, head) || strings.Count(got, "\n") != 1 {
		t.Errorf("got  %q\nwant %q", got, head)
	}
}

// acceptedJUnit has the elements that all readers of JUnit reports accept, with the attributes that each element may
// have. See junitSuites.
var acceptedJUnit = map[string]string{
	"testsuites":                               "",
	"testsuites/testsuite":                     "name tests failures errors skipped time",
	"testsuites/testsuite/properties":          "",
	"testsuites/testsuite/properties/property": "name value",
	"testsuites/testsuite/testcase":            "name classname time",
	"testsuites/testsuite/testcase/failure":    "message type",
	"testsuites/testsuite/testcase/error":      "message type",
	"testsuites/testsuite/testcase/skipped":    "message type",
	"testsuites/testsuite/testcase/system-out": "",
}

// checkJUnit returns how often each element is in a report, and fails if one is not accepted everywhere.
func checkJUnit(t *testing.T, report io.Reader) map[string]int {
	t.Helper()
	count := make(map[string]int)
	var path []string
	for d := xml.NewDecoder(report); ; {
		token, err := d.Token()
		if err == io.EOF {
			return count
		}
		if err != nil {
			t.Fatal(err)
		}
		switch token := token.(type) {
		case xml.StartElement:
			path = append(path, token.Name.Local)
			where := strings.Join(path, "/")
			attributes, ok := acceptedJUnit[where]
			if !ok {
				t.Errorf("not every reader accepts %s", where)
			}
			for _, a := range token.Attr {
				if !slices.Contains(strings.Fields(attributes), a.Name.Local) {
					t.Errorf("not every reader accepts %s in %s", a.Name.Local, where)
				}
			}
			count[where]++
		case xml.EndElement:
			path = path[:len(path)-1]
		}
	}
}

// manyFailures returns a run with a scenario for each result, and n more that are unknown, each with a text.
func manyFailures(n int, text string) *guard {
	g := &guard{commit: testCommit, runs: 1, shard: scenarios.Whole, wall: 7 * time.Second}
	for r := range resultNames {
		g.checked = append(g.checked, checked{scenario: "of/" + resultNames[r], result: result(r), runs: 1})
	}
	for i := range n {
		g.checked = append(g.checked, checked{scenario: fmt.Sprintf("more/%d", i), result: unknown, runs: 1})
	}
	for i := range g.checked {
		if c := &g.checked[i]; c.result != passed && c.result != skipped {
			c.fail(failure{result: c.result, id: "id", seed: 7, seeded: true, times: 1, text: text, replay: "again"})
		}
	}
	return g
}

func TestJUnitHasOnlyWhatEveryReaderAccepts(t *testing.T) {
	var b bytes.Buffer
	if err := writeJUnit(&b, manyFailures(0, "text\n")); err != nil {
		t.Fatal(err)
	}
	count := checkJUnit(t, &b)
	for where := range acceptedJUnit {
		if count[where] == 0 {
			t.Errorf("there is no %s", where)
		}
	}
}

// TestSummaryFitsIntoAStep: GitHub shows nothing of a summary that is too large.
func TestSummaryFitsIntoAStep(t *testing.T) {
	file := filepath.Join(t.TempDir(), "summary.md")
	t.Setenv("GITHUB_STEP_SUMMARY", file)
	for _, test := range []struct{ failures, text, before int }{
		{0, 100, 0}, {3000, 1000, 0}, {30_000, 10, 0}, {3000, 1000, 1_000_000}, {1, 2 << 20, 0}, {0, 10, 1<<20 - 100},
	} {
		if err := os.WriteFile(file, make([]byte, test.before), 0o644); err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		if err := writeSummary(&b, manyFailures(test.failures, strings.Repeat("x", test.text)+"\n")); err != nil {
			t.Fatal(err)
		}
		page := b.String()
		if test.before+len(page) > 1<<20 {
			t.Errorf("%+v: %d bytes", test, len(page))
		}
		if test.before > 1<<20-200 {
			continue
		}
		for _, kind := range []struct{ each, others string }{
			{"\n| ", "| and %d more |"}, {"\n### ", "\nand %d more failures"},
		} {
			shown, left := strings.Count(page, kind.each), 0
			if _, rest, found := strings.Cut(page, strings.Split(kind.others, "%d")[0]); found {
				fmt.Sscan(rest, &left)
				if kind.each == "\n| " {
					shown--
				}
			}
			want := test.failures + 5 // open, failed, stale, unknown and weakened
			if kind.each == "\n| " {
				want += 3 // the head of the table, passed and not run
			}
			if shown+left != want {
				t.Errorf("%+v: %d are shown and %d are left out of %d", test, shown, left, want)
			}
		}
		first, second := strings.Index(page, "`of/failed`"), strings.Index(page, "`of/unknown`")
		if first < 0 || first > second {
			t.Errorf("%+v: the failure is not the first", test)
		}
	}
}

func TestAnnotationsAreAsManyAsGitHubShows(t *testing.T) {
	for failures, want := range map[int]int{0: 5, 5: 10, 6: 10, 100: 10} {
		var b strings.Builder
		if err := writeAnnotations(&b, manyFailures(failures, strings.Repeat("é", 5000)+"\n")); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSpace(b.String()), "\n")
		if len(lines) != want || !strings.Contains(lines[0], "of/failed") {
			t.Errorf("%d failures: %d annotations, the first is %.80s", failures, len(lines), lines[0])
		}
		others := fmt.Sprintf("::error title=schism%%3A %d more failures::", failures+5-9)
		if last := lines[len(lines)-1]; strings.HasPrefix(last, others) != (failures > 5) {
			t.Errorf("%d failures: the last annotation is %.80s", failures, last)
		}
		if _, message, _ := strings.Cut(lines[0], "id%2C seed 7::"); len(message) > 4096+len("%0A%0A") ||
			!strings.HasPrefix(message, "replay   again%0A") || !strings.HasSuffix(message, "…%0A") {
			t.Errorf("a message of %d bytes: %.40q", len(message), message)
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
	checkJUnit(t, strings.NewReader(read(t, junit)))
	for _, got := range []string{stdout.String(), stderr.String(), read(t, junit), read(t, summary)} {
		if printable.Text(got) != got {
			t.Errorf("characters of the case are in %q", got)
		}
	}
	if n := strings.Count(stdout.String(), "\n::error file="); n != 1 {
		t.Errorf("%d annotations for one case in %q", n, &stdout)
	}
	harmless := regexp.MustCompile("(?m)^    .*$|`[^`|]*`|<code>[A-Za-z0-9 &#;]*</code>")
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
