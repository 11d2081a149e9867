package gotest

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/solo"
)

// This file builds the inputs of the tables that test single decisions about cases. Whole calls of the command use
// [fakePackage] instead.

// tableSource is the tested package of the tables. A comment is the label of its line.
const tableSource = `package m

func TestA(t *testing.T) {
	if err := s.Open(); err != nil {
		t.Fatal(err) // open
	}
	if err := s.Load(); err != nil {
		t.Fatal(err) // load
	}
	t.Error("lost", key) // lost
}

func TestB(t *testing.T) {
	s.Start()
	t.Fatal("no leader") // leader
	t.Error("lost", key) // lost in B
}
`

func sourcesWith(text string) *sources {
	return newSources(map[string]fs.FS{"/src/m": fstest.MapFS{"a_test.go": {Data: []byte(text)}}}, "m")
}

var tableSources = sourcesWith(tableSource)

// lineAt returns the line of tableSource with a label. The label "pipe" stands for a line in the standard library, and
// "" for an unknown one.
func lineAt(label string) location {
	switch label {
	case "":
		return location{}
	case "pipe":
		return location{"pipe.go:86", "io/pipe.go"}
	}
	lines := strings.Split(tableSource, "\n")
	i := slices.IndexFunc(lines, func(line string) bool { return strings.HasSuffix(line, "// "+label) })
	if i < 0 {
		panic("no line has the label " + label)
	}
	return location{fmt.Sprint("a_test.go:", i+1), "/src/m/a_test.go"}
}

// tableSuite returns the suite of a call with the given flags and cases, and its output. It can start no run.
func tableSuite(t *testing.T, flags string, cases ...*savedCase) (*suite, *strings.Builder) {
	t.Helper()
	out := new(strings.Builder)
	c := command(out)
	o, err := c.parseFlags(strings.Fields(flags))
	must(t, err)
	return &suite{session: &session{Command: c, options: o}, out: newPrinter(out, "m", o), cases: cases,
		pkg:    build.Package{ImportPath: "m", Dir: "/nonexistent", TestGoFiles: []string{"a_test.go"}},
		binary: &build.Binary{Name: "m.test"}, sources: tableSources, day: node.EpochDate()}, out
}

// resultOf returns a finding of a seed in which TestA has run to its end.
func resultOf(result status) *finding {
	p := plan{test: &test{name: "TestA", run: "^TestA$"}, config: solo.Config{Tests: new(wire.TestSettings)}}
	run := &outcome{plan: p, Result: solo.Result{End: solo.Succeeded}, tests: readEvents(nil, "TestA")}
	return &finding{run: run, test: &subtest{name: "TestA", end: new(solo.Event)}, status: result}
}

// failureAt returns a failed check of TestA at the line with a label. The test has continued after it.
func failureAt(label string) *finding {
	f := resultOf(failed).of(assertion).saying("opened twice")
	f.location = lineAt(label)
	return f
}

func (f *finding) inTest(name string) *finding {
	f.test.name = name
	return f
}

func (f *finding) of(k kind) *finding {
	f.kind = k
	return f
}

func (f *finding) saying(message gist) *finding {
	f.message = message
	return f
}

func (f *finding) withStatus(result status) *finding {
	f.status = result
	return f
}

// knownAs makes f the known failure c.
func (f *finding) knownAs(c *savedCase) *finding {
	f.known = []*savedCase{c}
	return f.withStatus(known)
}

// stopping makes f a call of Fatal.
func (f *finding) stopping() *finding {
	f.test.stop = &solo.Event{TestEvent: wire.TestEvent{Text: f.location.place, File: f.location.file}}
	return f
}

// ending makes f the finding of a test that has not ended before its process.
func (f *finding) ending() *finding {
	f.blamed = true
	f.test.end = nil
	f.run.End = solo.Failed
	return f
}

// exiting makes f a call of log.Fatal.
func (f *finding) exiting() *finding {
	f.isExit = true
	return f.ending()
}

// knownCase returns the case that -save writes for f, with 10 variants.
func knownCase(f *finding) *savedCase {
	c := &caseFile{test: f.test.name, symptom: tableSources.symptomOf(f), date: node.EpochDate(), variants: 10}
	return &savedCase{caseFile: c, file: "a.txtar"}
}

// loadCase returns the case that most tables use.
func loadCase() *savedCase { return knownCase(failureAt("load")) }

func (c *savedCase) asFixed() *savedCase {
	c.fixed = true
	return c
}

func (c *savedCase) inSchema1() *savedCase {
	c.symptom.isCounted = true
	c.symptom.after = ""
	c.symptom.message = anyWords
	return c
}

// savedAt makes c a case that was saved when its line had another function or text.
func (c *savedCase) savedAt(function, statement string) *savedCase {
	c.symptom.site = site{Function: function, Statement: statement}
	return c
}

func (c *savedCase) savedWith(flags ...string) *savedCase {
	c.flags = flags
	return c
}

func (c *savedCase) needing(needs ...need) *savedCase {
	c.needs = needs
	return c
}

func (c *savedCase) with(e evidence) *savedCase {
	c.evidence = e
	return c
}

// foundAs returns the value of [evidence.found] for a finding.
func foundAs(f *finding) []*failure { return addFailure(nil, f, 1) }
