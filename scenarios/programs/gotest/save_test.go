package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/programs/internal/solo"
)

// withKnownFailure returns a package whose only test has a known failure, which the call with the given flags has
// saved.
func withKnownFailure(t *testing.T, check, flags string) (*fakePackage, *fakeStep) {
	t.Helper()
	load := &fakeStep{method: "Load", check: check, errors: [slots]string{"opened twice"}}
	open := &fakeStep{method: "Open", check: check}
	p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{open, load}})
	p.mustCall(t, checker.Invalid, "-save "+flags, `^saved: .* is a known failure$`)
	p.editCases(t, "variants 100", "variants 10")
	return p, load
}

// withRegressionCase is withKnownFailure after the fix.
func withRegressionCase(t *testing.T, flags string) (*fakePackage, *fakeStep) {
	t.Helper()
	p, load := withKnownFailure(t, fatal, flags)
	load.errors[0] = ""
	p.mustCall(t, checker.Valid, "-save "+flags, `is now a regression case$`)
	return p, load
}

func TestRegressionCaseBringsItsFlags(t *testing.T) {
	p, load := withRegressionCase(t, "-timeout 60s -parallel 4 -tags a,b . -size 3")
	load.errors[0] = "opened twice"
	p.mustCall(t, checker.Invalid, "-seeds 7-7 -tags c,b,a -timeout 1h -failfast -shrink 0", `^regression: `)
	for _, want := range []string{"-test.timeout=1m0s", "-test.parallel=4", "-size", "3"} {
		if !slices.Contains(p.args, want) {
			t.Errorf("the variant has %q, without %s", p.args, want)
		}
	}
}

func TestCaseThatTheCallLeavesOutIsCounted(t *testing.T) {
	p, load := withRegressionCase(t, "")
	load.errors[0] = "opened twice"
	const counted = `\Aok .*1 case left out.*\n\z`
	for _, args := range []string{"-run Other", "-skip TestA", "-seed 7", "-shard 2/2"} {
		p.mustCall(t, checker.Valid, "-seeds 7-8 "+args, counted)
	}
	p.mustCall(t, checker.Invalid, "-seeds 7-7")
	p.tests[0].skips = true
	p.mustCall(t, checker.Valid, "-short -v", `^left out: .*, since TestA skips itself$`)
	p.mustCall(t, checker.Unknown, "", `^no verdict: .* TestA skips itself; let it run, or pass -skip \^TestA\$$`)
	p.mustCall(t, checker.Valid, "-skip ^TestA$", counted)
	p.tests[0].isTagged = true
	p.mustCall(t, checker.Valid, "", counted)
}

func TestRegressionCaseGetsTheBuildOfItsFlags(t *testing.T) {
	const flags = "-race -tags a -childpkg server=m/kv"
	p, load := withRegressionCase(t, flags)
	for _, tt := range []struct{ args, want string }{
		{flags, ""},
		{"-race -tags b,a -childpkg server=./kv", ""},
		{"-tags b,a", "true b,a m/kv"},
		{"-race -tags b", "true a m/kv"},
		{"", "true a m/kv"},
	} {
		p.mustCall(t, checker.Valid, tt.args, `\Aok .*1 regression case passed;`)
		got := ""
		for _, o := range p.builds {
			got += fmt.Sprint(o.race, " ", o.tags, " ", o.childPackages["server"])
		}
		if got != tt.want {
			t.Errorf("%q: got the further build %q, want %q", tt.args, got, tt.want)
		}
	}

	load.errors[0] = "opened twice"
	load.only = func(run plan) bool { return run.config.Binary.Race }
	p.mustCall(t, checker.Invalid, "", `seeds +0 of 6 failed`, `replay .* -race -tags=a `, `^regression: `)
	p.mustCall(t, checker.Invalid, "-case "+p.cases()[0])

	p.buildError = errors.New("no C compiler")
	p.mustCall(t, checker.Unknown, "", `\Awith -race .*: no C compiler\nno verdict: .*; repair the error above$`)
	p.editCases(t, "m/kv", "./gone")
	p.mustCall(t, checker.Unknown, "", `^no verdict: .* -childpkg=server=./gone: that path does not exist; correct`)
}

func TestRegressionCaseCannotPassWithoutItsVariables(t *testing.T) {
	p, load := withRegressionCase(t, "-env KEY=secret")
	const unchecked = `^no verdict: .*; pass -env KEY=VALUE$`
	p.mustCall(t, checker.Valid, "-env KEY=other", `1 regression case passed`)
	p.mustCall(t, checker.Unknown, "", unchecked, `1 regression case not checked`)
	p.mustCall(t, checker.Unknown, "-save", unchecked)
	p.mustCall(t, checker.Unknown, "-case "+p.cases()[0], unchecked)
	load.errors[0] = "opened twice"
	p.mustCall(t, checker.Invalid, "-seeds 7-8", `^regression: `)
}

func TestKnownFailureIsLeftOutWithoutItsFlags(t *testing.T) {
	p, load := withKnownFailure(t, fatal, "-race -env KEY=secret")
	load.errors[0] = ""
	p.mustCall(t, checker.Valid, "-save -v", `^left out: .*, since it needs -race -env KEY=VALUE$`)
}

func TestRegressionCaseThatCannotRunHasNoVerdict(t *testing.T) {
	const noVerdict = `^no verdict: .* was not checked, since `
	p, _ := withRegressionCase(t, "")
	file := p.cases()[0]
	for _, name := range []string{file + ".txt", filepath.Join(filepath.Dir(file), "old", "a.txtar")} {
		must(t, os.MkdirAll(filepath.Dir(name), 0o777))
		must(t, os.Rename(file, name))
		p.mustCall(t, checker.Unknown, "", noVerdict+"a case must lie directly in", `1 regression case not checked`)
		p.mustCall(t, checker.Valid, "-run Other")
		must(t, os.Rename(name, file))
	}

	// A known failure ends the test before the line of the case.
	open := p.tests[0].steps[0]
	open.errors = [slots]string{"no disk", "no disk", "no disk"}
	p.mustCall(t, checker.Invalid, "-save")
	p.mustCall(t, checker.Unknown, "", noVerdict+"TestA has passed in none")
	// Behind that line it does no harm.
	slices.Reverse(p.tests[0].steps)
	p.mustCall(t, checker.Valid, "", `1 known to fail, 1 regression case passed`)

	p.tests[0].end = solo.Unsupported
	p.mustCall(t, checker.Unknown, "-save", `records that TestA is not simulated`)
	p.mustCall(t, checker.Unknown, "", noVerdict)
}

func TestFilesOfEditorsAreIgnored(t *testing.T) {
	p, _ := withRegressionCase(t, "")
	file := p.cases()[0]
	text, err := os.ReadFile(file)
	must(t, err)
	dir, name := filepath.Split(file)
	for _, other := range []string{name + "~", name + ".orig", "#" + name + "#", ".#" + name} {
		must(t, os.WriteFile(dir+other, text, 0o666))
	}
	must(t, os.WriteFile(dir+"._"+name, []byte{0, 5, 22, 7}, 0o666))
	p.mustCall(t, checker.Valid, "", `\Aok .*1 regression case passed;`)
}

func TestEqualCasesAreMerged(t *testing.T) {
	p, _ := withKnownFailure(t, fatal, "")
	file := p.cases()[0]
	text, err := os.ReadFile(file)
	must(t, err)
	twin := strings.Replace(string(text), "seed 1", "# mine\nseed 2", 1)
	must(t, os.WriteFile(strings.Replace(file, ".txtar", "-2.txtar", 1), []byte(twin), 0o666))
	p.mustCall(t, checker.Valid, "", `\Aknown: .*\nok `)
	p.mustCall(t, checker.Valid, "-save", `^removed: .*-2.txtar, since .* has the same failure$`)
	text, err = os.ReadFile(file)
	must(t, err)
	mustMatch(t, string(text), `^# mine$`, `^state known$`)
}

func TestOnlyAFailureThatIsGoneIsPromoted(t *testing.T) {
	p, _ := withKnownFailure(t, leaks, "")
	p.mustCall(t, checker.Valid, "-save -leaks none", `\Aknown: .* in a variant.*\nok `)

	p, load := withKnownFailure(t, fatal, "")
	load.errors[0] = ""
	open := p.tests[0].steps[0]
	open.errors[0] = "no disk"
	p.mustCall(t, checker.Invalid, "-save", `other results may hide it`)
	p.mustCall(t, checker.Valid, "-save", `other results may hide it`)
	p.tests[0].skips = true
	p.mustCall(t, checker.Valid, "-save", `\Aok .*2 cases left out`)
	p.tests[0].skips = false
	open.errors[0] = ""
	p.mustCall(t, checker.Valid, "-save", `2 regression cases passed`)
}

func TestInterruptedCallSavesItsFailures(t *testing.T) {
	p, load := withKnownFailure(t, fatal, "")
	load.errors = [slots]string{1: "data lost"}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	runs := 0
	p.beforeRun = func() {
		runs++
		if runs == 200 {
			cancel()
		}
	}
	_, out, err := p.callWithContext(ctx, "-save -seeds 1-1000000")
	if !errors.Is(err, context.Canceled) || strings.Contains(out, "regression") {
		t.Errorf("%v\n%s", err, out)
	}
	mustMatch(t, out, `^saved: .* is a known failure\n`, `\[interrupted\]$`)
	p.mustCall(t, checker.Valid, "")
}

func TestRecordExcusesOnlyATestThatIsNotSimulated(t *testing.T) {
	child := &fakeTest{name: "TestChild", end: solo.Unsupported}
	p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA"}, child)
	p.mustCall(t, checker.Unknown, "")
	p.mustCall(t, checker.Unknown, "-save", `^saved: .* records that TestChild is not simulated$`)
	p.mustCall(t, checker.Valid, "", `\Aok .*\t1 passed, 1 recorded as not simulated;.*\n\z`)
	child.end = solo.Crashed
	p.mustCall(t, checker.Invalid, "")
	child.end = solo.Exhausted
	p.mustCall(t, checker.Unknown, "-save")
	p.mustCall(t, checker.Unknown, "")
	child.end = 0
	p.mustCall(t, checker.Valid, "-save -run TestA", `\Aok `)
	p.mustCall(t, checker.Valid, "", `^warning: TestChild is simulated now`)
	p.mustCall(t, checker.Valid, "-save", `^removed: `)
}

func TestCaseOfSchema1MatchesAsBeforeUntilItIsUpgraded(t *testing.T) {
	for check, old := range map[string]string{fatal: "a failure in TestA #2 at t.Fatal(err)", exits: "a failure"} {
		p, load := withKnownFailure(t, check, "")
		text := "-- case --\n# mine\nschema 1\ntest TestA\nstate known\nsymptom " + old + "\nseed 1\nvariants 10\n"
		must(t, os.WriteFile(p.cases()[0], []byte(text), 0o666))
		load.errors[1] = "data lost"
		p.mustCall(t, checker.Valid, "")
		load.errors[1] = ""
		p.mustCall(t, checker.Valid, "-save", `is renewed, and still a known failure`)
		upgraded, err := os.ReadFile(p.cases()[0])
		must(t, err)
		mustMatch(t, string(upgraded), `^# mine\nschema 3$`, `^after if err = s.Load`, `^message opened twice$`)
		p.mustCall(t, checker.Valid, "-save", `\Aknown: .*\nok `)
		load.errors[1] = "data lost"
		p.mustCall(t, checker.Invalid, "")
	}
}

func TestKnownFailureSurvivesARenameAndAnEditOfItsLine(t *testing.T) {
	p, load := withKnownFailure(t, fatal, "")
	p.tests[0].name = "TestB"
	p.mustCall(t, checker.Valid, "", `^known: TestB `, `needs the test TestA, which is gone; -save renews it`)
	p.mustCall(t, checker.Valid, "-save", `is renewed`)
	for _, step := range p.tests[0].steps {
		step.check = continues
	}
	p.mustCall(t, checker.Valid, "", `\Aknown: TestB .*\nok `)
	p.tests[0].steps[0].errors[1] = load.errors[0]
	p.mustCall(t, checker.Invalid, "")
}

func TestKnownFailureOfADeletedTestCoversNoOtherTest(t *testing.T) {
	p, load := withKnownFailure(t, fatal, "")
	p.tests[0] = &fakeTest{name: "TestB", steps: []*fakeStep{{method: "Flush", check: fatal, errors: load.errors}}}
	p.mustCall(t, checker.Invalid, "", `needs the test TestA, which is gone; write`)
}

func TestRandomWordsOfASingleSeedAreNotSaved(t *testing.T) {
	for _, message := range []string{"got %s for the key", "%s"} {
		step := &fakeStep{method: "Get", check: fatal, errors: [slots]string{message, message, message}}
		p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{step}})
		p.mustCall(t, checker.Invalid, "-save -seed 1")
		p.mustCall(t, checker.Valid, "")
	}
}
