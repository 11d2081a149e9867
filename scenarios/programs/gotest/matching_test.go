package gotest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeFile(t *testing.T, file string, data []byte) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(file), 0o777))
	must(t, os.WriteFile(file, data, 0o666))
}

func TestFolderOfCasesIsRelativeOnlyBelowTheCurrentOne(t *testing.T) {
	current, err := os.Getwd()
	must(t, err)
	parent := filepath.Dir(current)
	for dir, want := range map[string]string{filepath.Join(current, "a"): "a", parent: parent} {
		s, _ := tableSuite(t, "")
		s.pkg.Dir = dir
		if got := s.caseDir(); got != filepath.Join(want, "testdata", "schism") {
			t.Errorf("%s: got %s", dir, got)
		}
	}
}

func TestCasesAreReadOrFoundMisplaced(t *testing.T) {
	text := loadCase().text()
	for _, c := range []struct {
		file            string
		data            []byte
		read, misplaced int
	}{
		{"other/a.txtar", text, 0, 0},
		{"schism", text, 0, 0},
		{"schism/a.txtar", text, 1, 0},
		{"schism/a.txt", text, 0, 1},
		{"schism/old/a.txtar", text, 0, 1},
		{"schism/.git/a.txtar", text, 0, 0},
		{"schism/.a.txtar", text, 0, 0},
		{"schism/notes.txt", []byte("no case"), 0, 0},
		{"schism/huge.txt", append(loadCase().text(), "-- log --\n"+strings.Repeat("x", 1<<20)...), 0, 0},
	} {
		s, _ := tableSuite(t, "")
		s.pkg.Dir = t.TempDir()
		writeFile(t, filepath.Join(s.pkg.Dir, "testdata", c.file), c.data)
		if err := s.readCases(); err != nil || len(s.cases) != c.read || len(s.misplaced) != c.misplaced {
			t.Errorf("%s: got %d cases, %d misplaced ones, and %v", c.file, len(s.cases), len(s.misplaced), err)
		}
	}
}

func TestOnlyARegularFileIsAMisplacedCase(t *testing.T) {
	s, _ := tableSuite(t, "")
	s.pkg.Dir = t.TempDir()
	// The hidden file comes first, and must not end the search.
	for _, name := range []string{".hidden", "a.txtar", "a.txtar.orig", "b.txt"} {
		writeFile(t, filepath.Join(s.caseDir(), name), loadCase().text())
	}
	if err := os.Symlink("a.txtar", filepath.Join(s.caseDir(), "link")); err != nil {
		t.Skip(err)
	}
	must(t, s.readCases())
	if len(s.misplaced) != 1 || filepath.Base(s.misplaced[0].file) != "b.txt" {
		t.Errorf("got %d misplaced cases, want only b.txt", len(s.misplaced))
	}
}

func TestOnlyEqualKnownFailuresAreTwins(t *testing.T) {
	for name, c := range map[string]struct {
		kept, other *savedCase
		want        bool
	}{
		"equal":                   {loadCase(), loadCase(), true},
		"the first is fixed":      {loadCase().asFixed(), loadCase(), false},
		"the second is fixed":     {loadCase(), loadCase().asFixed(), false},
		"in different subtests":   {loadCase(), knownCase(failureAt("load").inTest("TestA/x")), false},
		"with different flags":    {loadCase(), loadCase().savedWith("-race"), false},
		"with different symptoms": {loadCase(), knownCase(failureAt("open")), false},
	} {
		c.other.file = "a-2.txtar"
		s, _ := tableSuite(t, "", c.kept, c.other)
		s.findTwins()
		if c.kept.twin != nil || (c.other.twin == c.kept) != c.want {
			t.Errorf("%s: the twins are %v and %v", name, c.kept.twin, c.other.twin)
		}
	}
}

func TestFailureIsKnownOnlyByACaseOfItsTest(t *testing.T) {
	lost := func(test string) *finding { return failureAt("lost").inTest(test) }
	twin := loadCase()
	twin.twin = loadCase()
	for name, c := range map[string]struct {
		cases   []*savedCase
		failure *finding
		want    int
	}{
		"its case":               {[]*savedCase{loadCase()}, failureAt("load"), 1},
		"another symptom":        {[]*savedCase{loadCase()}, failureAt("open"), 0},
		"no failure":             {[]*savedCase{loadCase()}, failureAt("load").withStatus(inconclusive), 0},
		"a twin":                 {[]*savedCase{twin.twin, twin}, failureAt("load"), 1},
		"also a regression case": {[]*savedCase{loadCase(), loadCase().asFixed()}, failureAt("load"), 0},
		"another test":           {[]*savedCase{knownCase(lost("TestB"))}, lost("TestA"), 0},
		"renamed":                {[]*savedCase{knownCase(lost("TestC/x"))}, lost("TestA/x"), 1},
		"another subtest":        {[]*savedCase{knownCase(lost("TestC/x"))}, lost("TestA/y"), 0},
		"renamed, in schema 1":   {[]*savedCase{knownCase(lost("TestC")).inSchema1()}, lost("TestA"), 0},
		"outside any test":       {[]*savedCase{knownCase(lost(togetherName))}, lost("TestA"), 0},
	} {
		s, _ := tableSuite(t, "", c.cases...)
		if got := len(s.knownCases(c.failure)); got != c.want {
			t.Errorf("%s: got %d cases, want %d", name, got, c.want)
		}
	}
}

func TestFailureOfTheShownCaseIsNotKnown(t *testing.T) {
	s, _ := tableSuite(t, "", loadCase())
	s.shownCase = s.cases[0]
	if got := s.knownCases(failureAt("load")); got != nil {
		t.Error("-case would not print its report")
	}
}

func TestFailureResemblesACase(t *testing.T) {
	for name, c := range map[string]struct {
		saved   *savedCase
		failure *finding
		want    bool
	}{
		"a covered message":   {knownCase(failureAt("load").saying(anyWords)), failureAt("load"), true},
		"a similar message":   {loadCase(), failureAt("load").saying("closed twice"), true},
		"another message":     {loadCase(), failureAt("load").saying("data lost"), false},
		"another line":        {loadCase(), failureAt("open"), false},
		"another test":        {loadCase(), failureAt("load").inTest("TestB"), false},
		"its line is gone":    {loadCase().savedAt("TestA", "f()"), failureAt("open").saying("data lost"), true},
		"and so is its kind":  {loadCase().savedAt("TestA", "f()"), failureAt("open").of(crash), false},
		"it never had a line": {knownCase(failureAt("")), failureAt("open"), false},
	} {
		s, _ := tableSuite(t, "")
		if got := s.resembles(c.saved, c.failure); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestCaseRunsOrHasAReason(t *testing.T) {
	ofTest := func(name string) *savedCase { return knownCase(failureAt("load").inTest(name)) }
	inFunction := func(name string) need { return need{pass: 1, site: site{Function: name, Statement: "f()"}} }
	twin := loadCase()
	twin.twin = loadCase()
	for _, c := range []struct {
		saved               *savedCase
		flags, listed, file string
		want                string
	}{
		{saved: loadCase(), listed: "TestA", want: "runs"},
		{saved: twin, listed: "TestA", want: "nothing"},
		{saved: loadCase(), listed: "TestA", flags: "-run TestB", want: "-run or -skip leaves out TestA"},
		{saved: loadCase(), listed: "TestA", flags: "-seed 1", want: "-seed replays one run"},
		{saved: loadCase().savedWith("-race"), listed: "TestA", want: "it needs -race"},
		{saved: loadCase(), listed: "TestB", want: "the binary does not list TestA as a test"},
		{saved: loadCase(), listed: "TestB", flags: "-race", want: "the build tags leave out a_test.go"},
		{saved: loadCase(), listed: "TestB", file: "b_test.go", want: "the build tags leave out a_test.go"},
		{saved: ofTest("TestC"), listed: "TestA", want: "the test TestC"},
		{saved: ofTest(togetherName), listed: "TestA", want: "runs"},
		{saved: ofTest(togetherName), want: "the test TestMain"},
		{saved: loadCase().needing(inFunction("gone")), listed: "TestA", want: "runs"},
		{saved: loadCase().needing(inFunction("TestB")).asFixed(), listed: "TestA", want: "runs"},
		{saved: loadCase().needing(inFunction("gone")).asFixed(), listed: "TestA", want: "the function gone"},
	} {
		s, _ := tableSuite(t, c.flags, c.saved)
		s.pkg.TestGoFiles = []string{cmp.Or(c.file, "a_test.go")}
		var names []string
		if c.listed != "" {
			names = []string{c.listed}
		}
		got := "runs"
		if s.selectCases(t.Context(), names) == nil {
			got, _, _ = strings.Cut(cmp.Or(c.saved.leftOut, c.saved.unchecked, c.saved.gone, "nothing"), ";")
		}
		if got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.saved.test, c.flags, got, c.want)
		}
	}
}

func TestVariantsReportToTheTestOfTheirCase(t *testing.T) {
	for _, c := range []struct {
		flags, test, want string
		hasSeeds          bool
	}{
		{"", "TestA", "TestA", true},
		{"", "TestB", "TestA", false},
		{"-together", togetherName, togetherName, true},
	} {
		s, _ := tableSuite(t, c.flags)
		s.tests = []*test{{name: c.test}}
		host := s.hostOf(loadCase())
		if host.name != c.want || host.isActive() != c.hasSeeds {
			t.Errorf("%+v: got %s and %v", c, host.name, host.isActive())
		}
	}
}

func TestFlagCaseSelectsItsFile(t *testing.T) {
	dir := t.TempDir()
	s, _ := tableSuite(t, "-case "+filepath.Join(dir, "b.txtar"), loadCase(), loadCase())
	for i, name := range []string{"a.txtar", "b.txtar"} {
		s.cases[i].file = filepath.Join(dir, name)
		writeFile(t, s.cases[i].file, nil)
	}
	must(t, s.selectShownCase(t.Context(), []string{"TestA"}))
	if s.shownCase != s.cases[1] {
		t.Errorf("got %s", s.shownCase.file)
	}
}

func TestFlagsOfACaseAreSorted(t *testing.T) {
	for flags, want := range map[string]string{
		"-timeout=1s -race -size 3": "[-timeout=1s] [-race] [-size 3]",
		"-race timeout":             "[] [-race] [timeout]",
		"-leaks=all race":           "[-leaks=all] [] [race]",
	} {
		if got := fmt.Sprint(splitFlags(strings.Fields(flags))); got != want {
			t.Errorf("%s: got %s, want %s", flags, got, want)
		}
	}
}
