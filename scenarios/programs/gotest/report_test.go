package gotest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/internal/faults/interruptions"
)

func TestNeedsClaimsNothingIfOtherSeedsPass(t *testing.T) {
	step := &fakeStep{method: "Load", check: fatal, errors: [slots]string{"no route"}}
	p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{step}})
	for _, args := range []string{"", "-seed 1"} {
		p.mustCall(t, checker.Invalid, args, `needs +no delay or preemption, but perhaps .* order of ready goroutines`)
	}
	step.errors = [slots]string{"no route", "no route", "no route"}
	p.mustCall(t, checker.Invalid, "", `needs +no delay, and no switch except where a goroutine blocks$`)
}

func TestShrinkingNamesTheLimitThatHasEndedIt(t *testing.T) {
	for budget, want := range []string{`a larger -shrink$`, `the real time of -cputime`} {
		k := &shrinker{best: failureAt("load"), original: make([]interruptions.Interruption, 1), hasRepeated: true,
			budget: budget, deadline: time.Now().Add(-time.Second)}
		k.Try(nil)
		var n notes
		n.addShrinking(k, false, nil)
		mustMatch(t, strings.Join(n, "\n"), want)
	}
}

func TestNeedsShowsTheLastSwitchesOnceEach(t *testing.T) {
	var before []interruptions.Interruption
	for second, line := range []int{1, 1, 2, 3, 4, 9, 5, 6, 9, 7, 9, 8} {
		before = append(before, interruptions.Interruption{At: time.Duration(second) * time.Second,
			Point: int64(second), Goroutine: 2, Place: fmt.Sprint("at a.go:", line)})
	}
	const want = `4 earlier switches or delays, and then:
         t=4.000000s goroutine 2 is preempted at a.go:4
         t=6.000000s goroutine 2 is preempted at a.go:5
         t=7.000000s goroutine 2 is preempted at a.go:6
         t=9.000000s goroutine 2 is preempted at a.go:7
         t=10.000000s goroutine 2 is preempted at a.go:9 (the last of 3 times)
         t=11.000000s goroutine 2 is preempted at a.go:8`
	for _, label := range []string{"needs    ", "last     "} {
		k := &shrinker{best: failureAt("load"), hasRepeated: true, cutShort: label == "last     "}
		k.best.run.Interruptions = before
		var n notes
		n.addShrinking(k, false, before)
		if diff := cmp.Diff(label+want, strings.Join(n, "\n")); diff != "" {
			t.Error(diff)
		}
	}
}

func TestOutputLosesOnlyItsColoursAndOddSpaces(t *testing.T) {
	const logged = "-\u00a0want \x1b[1;33mwarn\x1b[0m \x1b[2J"
	step := &fakeStep{method: "Load", check: fatal, errors: [slots]string{logged}}
	p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{step}})
	p.mustCall(t, checker.Invalid, "", `: - want warn \x1b\[2J$`) // the command escapes the rest
	p.mustCall(t, checker.Invalid, "-json", `: -\\u00a0want \\u001b\[1;33mwarn`)
	mustMatch(t, asStory(logged), `^ +- want warn \\u001b\[2J$`)
	mustMatch(t, asStory("got 1\u00a0000"), `got 1\\u00a0000`)
}

func TestLeaksNoneSilencesTheWarningsOfLeaks(t *testing.T) {
	step := &fakeStep{method: "Load", check: leaks, errors: [slots]string{"stuck"}}
	p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{step}})
	p.mustCall(t, checker.Invalid, "", `leak +a goroutine stays blocked .*; -leaks none ignores that$`)
	p.mustCall(t, checker.Valid, "-leaks none", `\Aok .* of virtual time\n\z`)
}
