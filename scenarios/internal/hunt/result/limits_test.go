package result

import (
	"encoding/xml"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/sim/printable"
)

// TestReportsReadBack: a program that parses a report gets the text of each failure unchanged, whatever characters it
// has.
func TestReportsReadBack(t *testing.T) {
	text := "a <b> & \"c\"\n]]> 100%, d: e | f\x00\n"
	c := &Check{File: "cases/a,b:c.txtar", Scenario: "raft/kv/calm", Seeds: "7", Runs: 1}
	c.Fail(Failure{Status: Failed, Kind: Kind{ID: "<id>"}, Run: Run{Seed: 7, Command: "again"},
		HasSeed: true, Text: text})
	r := &Result{Checks: []*Check{c}}
	var back junitSuites
	if err := xml.Unmarshal([]byte(r.JUnit()), &back); err != nil {
		t.Fatal(err)
	}
	want := strings.ReplaceAll(text, "\x00", `\u0000`)
	if f := back.Suite.Cases[0].Failure; f.Type != "<id>" || !strings.Contains(f.Text, want) {
		t.Errorf("got %+v, want %q", f, want)
	}
	const head = "::error file=cases/a%2Cb%3Ac.txtar,title=schism%3A a%2Cb%3Ac%3A <id>::" +
		"a <b> & \"c\"%0A]]> 100%25, d"
	if got := r.Annotations(filepath.ToSlash); !strings.HasPrefix(got, head) || strings.Count(got, "\n") != 1 {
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
	"testsuites/testsuite/system-out":          "",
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

// manyFailures returns a result with a scenario for each status, and n more that are unknown. Each failure has the
// text, and an ID of its own.
func manyFailures(n int, text string) *Result {
	r := &Result{IsCI: true, Wall: 7 * time.Second, Notices: []string{"a notice"}}
	add := func(name string, status Status) {
		c := &Check{Scenario: name, Runs: 1, IsUnfinished: status == Unfinished}
		if status != Passed && status != Unfinished {
			c.Fail(Failure{Status: status, Kind: Kind{ID: name + "-id"}, Runs: 1, Run: Run{Seed: 7, Command: "again"},
				HasSeed: true, Text: text})
		}
		r.Checks = append(r.Checks, c)
	}
	for status, name := range statusNames {
		add("of/"+name, Status(status))
	}
	for i := range n {
		add(fmt.Sprintf("more/%d", i), Unknown)
	}
	return r
}

func TestJUnitHasOnlyWhatEveryReaderAccepts(t *testing.T) {
	count := checkJUnit(t, strings.NewReader(manyFailures(0, "text\n").JUnit()))
	for where := range acceptedJUnit {
		if count[where] == 0 {
			t.Errorf("there is no %s", where)
		}
	}
}

func TestAnnotationsAreAsManyAsGitHubShows(t *testing.T) {
	for failures, want := range map[int]int{0: 5, 5: 10, 6: 10, 100: 10} {
		text := manyFailures(failures, strings.Repeat("é", 5000)+"\n").Annotations(filepath.ToSlash)
		lines := strings.Split(strings.TrimSpace(text), "\n")
		if len(lines) != want || !strings.Contains(lines[0], "of/failed") {
			t.Errorf("%d failures: %d annotations, the first is %.80s", failures, len(lines), lines[0])
		}
		others := fmt.Sprintf("::error title=schism%%3A %d more findings::", failures+5-9)
		if last := lines[len(lines)-1]; strings.HasPrefix(last, others) != (failures > 5) {
			t.Errorf("%d failures: the last annotation is %.80s", failures, last)
		}
		if _, message, _ := strings.Cut(lines[0], "id%2C seed 7::"); len(message) > 4096+len("%0A%0A") ||
			!strings.HasPrefix(message, "é") || !strings.HasSuffix(message, "…%0Areplay   again%0A") {
			t.Errorf("a message of %d bytes: %.40q", len(message), message)
		}
	}
}

// TestUsersTextStaysText puts text that is made to break out of each format into every field that a user can influence.
func TestUsersTextStaysText(t *testing.T) {
	for _, evil := range []string{"EVIL<script>\"'`|\\|</code>]]>&amp;\x1b*_\n```\n# EVIL", "EVIL https://example.com",
		"EVIL @someone", "EVIL :smile:"} {
		f := shrunkTo(violation(Kind{evil, evil, evil}, 2, 7, 0), evil, evil, 0)
		f.Text = evil + "\n"
		list := []string{evil}
		r := &Result{Title: evil, IsCI: true, Again: evil, Plan: evil, Remarks: list, Known: list,
			Notices: list, NotTested: list, Figures: list, Guarantees: &Table{evil, list, [][]string{list}, list},
			Checks: []*Check{scenario(evil, map[uint64]Outcome{7: {Kind: f.Kind}}, f)}}
		checkJUnit(t, strings.NewReader(r.JUnit()))
		page, markdown := r.Page("found"), r.Markdown(1<<20)
		if strings.Contains(page, "<script") || strings.Contains(page, `"'`) || printable.Text(page) != page {
			t.Errorf("the page has markup of the text:\n%s", page)
		}
		marked := regexp.MustCompile("(?s)\n````\n.*?\n````\n|\n```\n.*?\n```\n|" +
			"`[^`|\n]*`|<code>[A-Za-z0-9 &#;]*</code>")
		if rest := marked.ReplaceAllString(markdown, ""); strings.Contains(rest, "EVIL") {
			t.Errorf("text is not marked as code:\n%s", rest)
		}
	}
}
