package gotest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios/programs/internal/solo"
)

// standing is what the user may expect of the saved cases for a bug.
type standing int

const (
	unsaved standing = iota
	isKnown
	isGuarded
	// isOpenToDoubt is the standing after a call of -save that another bug may have kept from seeing this one.
	isOpenToDoubt
)

// plantedBug is a bug that a sequence can add and fix.
type plantedBug struct {
	test     *fakeTest
	step     *fakeStep
	slot     int
	message  string
	standing standing
}

func (b *plantedBug) isPresent() bool { return b.step.errors[b.slot] != "" }

// project is the state of a sequence of edits and calls.
type project struct {
	*fakePackage
	bugs  []*plantedBug
	flags string
	added int
}

// newProject returns a project without bugs. Its possible bugs come in pairs that are hard to tell apart: at one line
// with other messages, and at equal lines with the same message.
func newProject(t *rapid.T, dir string) *project {
	step := func(method, check string) *fakeStep {
		return &fakeStep{method: method, check: check, logs: rapid.IntRange(0, 1).Draw(t, "logs")}
	}
	a := &fakeTest{name: "TestStore", steps: []*fakeStep{step("Open", fatal), step("Load", fatal)}}
	b := &fakeTest{name: "TestCluster",
		steps: []*fakeStep{step("Elect", exits), step("Apply", exits), step("Stop", leaks)}}
	const twice = solo.TempDir + "/TestStore%d/%s was opened twice by %s at 0xc000%d"
	const noLeader = "no leader in term %d"
	return &project{fakePackage: newFakePackage(t, dir, a, b), bugs: []*plantedBug{
		{test: a, step: a.steps[1], slot: 0, message: twice},
		{test: a, step: a.steps[1], slot: 1, message: "data lost after %dms"},
		{test: a, step: a.steps[0], slot: 2, message: twice},
		{test: b, step: b.steps[0], slot: 0, message: noLeader},
		{test: b, step: b.steps[1], slot: 1, message: noLeader},
		{test: b, step: b.steps[2], slot: 2, message: "a leak has no message"},
	}}
}

// addOrFixBug adds a bug if it is absent, and fixes it otherwise.
func (p *project) addOrFixBug(t *rapid.T) {
	b := p.bugs[rapid.IntRange(0, len(p.bugs)-1).Draw(t, "bug")]
	if b.isPresent() {
		b.step.errors[b.slot] = ""
	} else {
		b.step.errors[b.slot] = b.message
	}
}

func (p *project) editHarmlessly(t *rapid.T) {
	test := p.tests[rapid.IntRange(0, 1).Draw(t, "test")]
	i := rapid.IntRange(0, len(test.steps)-1).Draw(t, "step")
	switch rapid.SampledFrom([]string{"check before", "check after", "log", "move"}).Draw(t, "edit") {
	case "check before":
		p.addStep(test, i, test.steps[i])
	case "check after":
		p.addStep(test, i+1, test.steps[i])
	case "log":
		test.steps[i].logs = min(test.steps[i].logs+1, 3)
	case "move":
		p.margin++
		p.file = fmt.Sprintf("a%d_test.go", p.margin)
	}
}

// addStep inserts a step that never fails, with the same check as another one.
func (p *project) addStep(test *fakeTest, at int, like *fakeStep) {
	p.added++
	added := &fakeStep{method: fmt.Sprint("Added", p.added), check: like.check, logs: like.logs}
	test.steps = slices.Insert(test.steps, at, added)
}

func (p *project) changeFlags(t *rapid.T) {
	p.flags = rapid.SampledFrom([]string{"", "-timeout 60s", "-timeout 1m", "-leaks none", "-leaks all", "-delay 0",
		"-parallel 4"}).Draw(t, "flags")
}

// isVisible reports whether the seeds can find b with the current flags.
func (p *project) isVisible(b *plantedBug) bool {
	return b.step.check != leaks || p.flags != "-leaks none"
}

func (p *project) save(t *rapid.T) {
	_, out := p.call(t, p.flags+" -save")
	t.Log(out)
	p.noteSaved(t)
}

// saveFromTwoShards saves in two copies of the cases, and merges them as a user would. Each side's changes are taken,
// and two new files with one name are both kept.
func (p *project) saveFromTwoShards(t *rapid.T) {
	before := p.takeCases(t)
	merged := map[string]string{}
	kept := map[string]int{}
	for shard := range 2 {
		p.putCases(t, before)
		_, out := p.call(t, fmt.Sprintf("%s -save -shard %d/2", p.flags, shard+1))
		t.Log(out)
		for name, text := range p.takeCases(t) {
			kept[name]++
			switch {
			case before[name] == "" && merged[name] != "":
				merged[strings.Replace(name, ".txtar", "-2.txtar", 1)] = text
			case merged[name] == "" || text != before[name]:
				merged[name] = text
			}
		}
	}
	for name := range before {
		if kept[name] < 2 {
			delete(merged, name)
		}
	}
	p.putCases(t, merged)
	p.noteSaved(t)
}

// takeCases removes the cases, and returns their texts by their paths.
func (p *project) takeCases(t *rapid.T) map[string]string {
	texts := map[string]string{}
	for _, file := range p.cases() {
		text, err := os.ReadFile(file)
		if err != nil || os.Remove(file) != nil {
			t.Fatal(file, err)
		}
		texts[file] = string(text)
	}
	return texts
}

func (p *project) putCases(t *rapid.T, texts map[string]string) {
	for file, text := range texts {
		if os.MkdirAll(filepath.Dir(file), 0o777) != nil || os.WriteFile(file, []byte(text), 0o666) != nil {
			t.Fatal("cannot write", file)
		}
	}
}

// noteSaved gives each bug the standing that -save promises.
func (p *project) noteSaved(t *rapid.T) {
	p.editCases(t, "variants 100", "variants 6")
	for _, b := range p.bugs {
		mayHide := func(other *plantedBug) bool { return other.test == b.test && other.isPresent() }
		switch {
		case b.standing == unsaved && b.isPresent() && p.isVisible(b):
			b.standing = isKnown
		case b.standing == unsaved || b.standing == isGuarded || b.isPresent():
		case slices.ContainsFunc(p.bugs, mayHide):
			b.standing = isOpenToDoubt
		default:
			b.standing = isGuarded
		}
	}
}

// check calls the command with seeds that find each bug, or with seeds that miss all.
func (p *project) check(t *rapid.T) {
	seeds := rapid.SampledFrom([]string{"1-6", "1-6", "7-8", "7-7"}).Draw(t, "seeds")
	mustFail, mayFail := false, false
	for _, b := range p.bugs {
		if b.isPresent() {
			isFound := seeds == "1-6" && p.isVisible(b)
			mustFail = mustFail || b.standing == isGuarded || b.standing == unsaved && isFound
			mayFail = mayFail || b.standing != isKnown
		}
	}
	verdict, out := p.call(t, p.flags+" -seeds "+seeds)
	if mustFail && verdict != checker.Invalid {
		t.Fatalf("a bug is new or back, but the call is %v:\n%s\n%s", verdict, out, p.source())
	}
	if !mayFail && verdict != checker.Valid {
		t.Fatalf("no bug is new or back, but the call is %v:\n%s\n%s", verdict, out, p.source())
	}
}

func TestCallFailsExactlyIfABugIsNewOrBack(t *testing.T) { checkSequences(t, 8) }

// checkSequences tries a number of sequences, unless -rapid.checks asks for another.
func checkSequences(t *testing.T, sequences int) {
	if checks := flag.Lookup("rapid.checks"); checks.Value.String() == checks.DefValue {
		flag.Set(checks.Name, fmt.Sprint(sequences))
		defer flag.Set(checks.Name, checks.DefValue)
	}
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		p := newProject(t, dir)
		actions := map[string]func(*rapid.T){"bug": p.addOrFixBug, "edit": p.editHarmlessly, "save": p.save,
			"shards": p.saveFromTwoShards, "flags": p.changeFlags}
		names := rapid.SampledFrom(strings.Fields("bug save edit bug save edit bug shards flags"))
		for _, name := range rapid.SliceOfN(names, 6, 20).Draw(t, "actions") {
			actions[name](t)
			p.check(t)
		}
	})
}
