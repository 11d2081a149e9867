//go:build expensive

package command_test

import (
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// caseOutcome is the result of one case, in the terms that all ways to replay it share.
type caseOutcome string

const (
	casePasses caseOutcome = "passes"
	caseFails  caseOutcome = "fails"
	// caseIsUntested means that the output names a part that the case could not test.
	caseIsUntested   caseOutcome = "untested"
	caseHasNoVerdict caseOutcome = "no verdict"
	caseIsSkipped    caseOutcome = "skipped"
)

// verify replays saved cases in a drawn way, and compares their outcomes with the truth.
func (l *life) verify() {
	switch way := oneOf(l.chance, "replayed by", "ci", "replay", "Table.Replay", "conclusion", "save", "guard",
		"guard"); {
	case len(l.failures) == 0:
	case len(l.kept) == 0 || way == "conclusion":
		c := oneOf(l.chance, "failure", l.failures...)
		l.judge(c, l.conclusion(c))
	case way == "ci":
		l.verifyCI()
	case way == "replay":
		l.verifyReplay()
	case way == "save":
		c := oneOf(l.chance, "case", slices.Concat(l.failures, l.kept)...)
		l.judge(c, l.outcomeOfSave(c))
	case way == "guard" && l.hasGuards:
		c := oneOf(l.chance, "case", l.kept...)
		l.judge(c, l.outcomeInGuard(c))
	default:
		c := oneOf(l.chance, "case", l.kept...)
		l.judge(c, l.outcomeInTest(c))
	}
}

// hasBugOf reports whether the store has a bug of c. Until the first save, removing the snapshots is one way to fix the
// bug that needs them. Afterwards, it hides that bug.
func (l *life) hasBugOf(c *savedCase) bool {
	return slices.ContainsFunc(c.bugs, func(name string) bool {
		return l.now[name] && (name != "forgets" || !l.now[noSnapshots] || c.needsSnapshot)
	})
}

// judge compares the outcome of a case with the truth.
func (l *life) judge(c *savedCase, got caseOutcome) {
	isPresent := l.hasBugOf(c)
	hasBug := slices.ContainsFunc(l.bugs, func(b lifeBug) bool { return l.now[b.name] })
	hasNewBug := slices.ContainsFunc(l.bugs, func(b lifeBug) bool { return l.now[b.name] && !l.now["known-"+b.name] })
	isEdited := slices.ContainsFunc(l.edits, func(edit string) bool { return l.now[edit] != c.found[edit] })
	l.Logf("%+v %s", *c, got)

	// Without its setting, the store cannot reach the bug. A case can only know that if it has noted the setting.
	hasLostSetting := c.hasDroppedSetting || c.isOld
	situation := "fixed"
	switch {
	case got == "":
		l.Fatalf("a saved file is neither replayed nor skipped")
	case isPresent && got == casePasses && !(hasLostSetting && l.now["modeless"]):
		l.Fatalf("a case passes with its bug present")
	case isPresent:
		situation = "present"
	case hasNewBug:
		situation = "beside a new bug"
	case got == caseFails:
		l.Fatalf("the case of a fixed bug fails")
	case hasBug:
		situation = "beside a known bug"
	case (got == caseIsUntested || got == caseHasNoVerdict) && !isEdited:
		l.Fatalf("a case is weakened without a reason")
	}
	l.seen[fmt.Sprint(situation, ": ", got)]++
	if isPresent && l.now[noSnapshots] && slices.Equal(c.bugs, []string{"forgets"}) {
		l.seen["a snapshot has vanished"]++
	}
}

// outcomeOfLine returns the outcome that replay has printed last for a file, or "" if it has printed none.
func outcomeOfLine(text, file string) caseOutcome {
	at := strings.LastIndex(text, file+": ")
	if at < 0 {
		return ""
	}
	word, _, _ := strings.Cut(text[at+len(file)+2:], ":")
	if strings.HasPrefix(word, "no verdict") {
		return caseHasNoVerdict
	}
	switch word {
	case "passed", "no longer fails":
		return casePasses
	case "weakened", "missed its fault", "excluded", "known":
		return caseIsUntested
	case "skipped":
		return caseIsSkipped
	}
	return caseFails
}

func (l *life) conclusion(c *savedCase) caseOutcome {
	_, text := l.schism("replay", oneOf(l.chance, "argument", c.file, filepath.Dir(c.file)))
	isPresent := l.hasBugOf(c)
	if isPresent && strings.Contains(text, "the saved failure is gone") {
		l.Fatalf("an unfixed bug is said to be gone")
	}
	return outcomeOfLine(text, c.file)
}

func (l *life) verifyReplay() {
	code, text := l.schism("replay", l.corpus)
	hasFailed := false
	arePassing := true
	for _, c := range l.kept {
		got := outcomeOfLine(text, c.file)
		l.judge(c, got)
		hasFailed = hasFailed || got == caseFails
		arePassing = arePassing && got == casePasses
	}
	if hasFailed != (code != 0 && code != 3) || arePassing != (code == 0) {
		l.Fatalf("the exit code of replay does not agree with its lines")
	}
}

// outcomeInTest replays a case as a Go test does.
func (l *life) outcomeInTest(c *savedCase) caseOutcome {
	table := l.table(l.now)
	test := new(recordedTest)
	var running sync.WaitGroup
	running.Go(func() { table.Replay(test, c.file) })
	running.Wait()

	l.Logf("%v: Table.Replay: %s", l.now, test.failures)
	switch {
	case strings.Contains(test.failures, c.file+": no verdict"):
		return caseHasNoVerdict
	case strings.Contains(test.failures, ": weakened"):
		return caseIsUntested
	case test.failures != "":
		return caseFails
	}
	return casePasses
}

// junitTest is a test in the JUnit report of ci.
type junitTest struct {
	Failure *struct{} `xml:"failure"`
	Error   *struct{} `xml:"error"`
	Skipped *struct{} `xml:"skipped"`
	Facts   string    `xml:"system-out"`
}

func (j junitTest) outcome() caseOutcome {
	switch {
	case strings.Contains(j.Facts, "\nweakened "):
		return caseIsUntested
	case strings.Contains(j.Facts, "\nskipped "):
		return caseIsSkipped
	case j.Error != nil:
		return caseHasNoVerdict
	case j.Failure != nil || j.Skipped != nil:
		return caseFails
	}
	return casePasses
}

func (l *life) verifyCI() {
	file := filepath.Join(l.dir, "junit.xml")
	args := []string{"ci", "all", "--corpus", l.corpus, "--seeds-per-scenario", "1", "--workers", "1", "--commit",
		"000000000001", "--shrink-time", "0", "--artifacts", filepath.Join(l.dir, "artifacts"), "--junit", file}
	code, text := l.schism(args...)

	var report struct {
		Tests []junitTest `xml:"testsuite>testcase"`
	}
	data, err := os.ReadFile(file)
	l.must(err)
	l.must(xml.Unmarshal(data, &report))

	counts := map[caseOutcome]int{}
	for _, c := range l.kept {
		var got caseOutcome
		for _, test := range report.Tests {
			if strings.Contains(test.Facts, "file "+filepath.ToSlash(c.file)+"\n") {
				got = test.outcome()
			}
		}
		l.judge(c, got)
		if got == caseIsSkipped {
			l.Fatalf("ci skips a case")
		}
		if l.isAside(c) {
			l.seen["in a subfolder"]++
		}
		counts[got]++
	}

	clause := fmt.Sprintf("%d saved cases are weakened", counts[caseIsUntested])
	if counts[caseIsUntested] == 1 {
		clause = "1 saved case is weakened"
	}
	if counts[caseIsUntested] > 0 && !strings.Contains(lastLines(text, 1), clause) {
		l.Fatalf("the verdict lacks %q", clause)
	}
	if code == 0 && counts[casePasses] < len(l.kept) {
		l.Fatalf("ci passes, although its cases do not")
	}
}
