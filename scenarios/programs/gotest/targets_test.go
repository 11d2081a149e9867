package gotest

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// helperSource has the statement "s.taken.Store(true)" of take no more. Its lines 5 and 6 may yield.
const helperSource = `package m
func TestA(t *testing.T) { take() }
func take() { claim() }
func claim() {
	flag.Load()
	flag.Store(true)
}
`

func TestCaseWithoutItsLineAimsBelowItsFunction(t *testing.T) {
	const (
		needs = "needs switch pass 1 in take at s.taken.Store(true)"
		hold  = "hold goroutine 1 pass 1 in take at s.taken.Store(true)"
		flaky = "passed 9 of 10 seeds\n" + hold
		clean = `\Aok .*1 regression case passed`
		lost  = `^no verdict: .*, since no variant has paused a goroutine in or below take; write`
	)
	for _, tt := range []struct {
		name, lines, flags string
		// reached is the only line with a scheduling point. If isBack is set, a pause there fails the test.
		reached string
		isBack  bool
		want    checker.Verdict
		out     string
	}{
		{"the fix is in a helper", needs, "", "a_test.go:6", false, checker.Valid, clean},
		{"the bug is in a helper", needs, "", "a_test.go:6", true, checker.Invalid, "^regression: "},
		{"it is there in other words", needs, "", "a_test.go:5", true, checker.Invalid, "^regression: "},
		{"nothing is reached", needs, "", "", false, checker.Unknown, lost},
		{"-save does not repair that", needs, "-save", "", false, checker.Unknown, lost},
		{"nor does -case", needs, "-case FILE", "", false, checker.Unknown, lost},
		{"the line is there, but dead", "needs switch pass 1 in take at func take() { claim() }", "", "", false,
			checker.Unknown, lost},
		{"a hold finds the fix", flaky, "", "a_test.go:6", false, checker.Valid, clean},
		{"a hold finds the bug", flaky, "", "a_test.go:6", true, checker.Invalid, "^regression: "},
		{"a hold finds nothing", flaky, "", "", false, checker.Unknown, lost},
		{"the failure needed no hold", hold, "", "", false, checker.Valid, clean},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file := writeCase(t, "state fixed\n"+tt.lines)
			got, out := callWithPoint(t, file, strings.ReplaceAll(tt.flags, "FILE", file), tt.reached, tt.isBack)
			if got != tt.want {
				t.Errorf("got %v, want %v:\n%s", got, tt.want, out)
			}
			mustMatch(t, out, tt.out)
		})
	}

	for _, lines := range []string{needs, flaky, needs + "\n" + flaky} {
		for _, reached := range []string{"", "a_test.go:6"} {
			file := writeCase(t, "state known\n"+lines)
			callWithPoint(t, file, "-save", reached, false)
			_, out := callWithPoint(t, file, "", reached, false)
			mustMatch(t, out, clean)

			text, err := os.ReadFile(file)
			must(t, err)
			if keeps := strings.Contains(string(text), "in take at"); keeps != (reached != "") {
				t.Errorf("with a point at %q, the first -save after the fix has written:\n%s", reached, text)
			}
		}
	}
}

func TestSurveyNarrowsTheLinesBelowATarget(t *testing.T) {
	c := loadCase().needing(need{pass: 1, site: site{Function: "take", Statement: "s.taken.Store(true)"}})
	s, _ := tableSuite(t, "", c)
	s.sources = sourcesWith(helperSource)
	s.start = func(context.Context, plan) (solo.Result, error) {
		return solo.Result{End: solo.Succeeded, Holds: []wire.Hold{{At: "a_test.go:5"}, {At: "a_test.go:2"}}}, nil
	}
	variantsOf(t, s, c)
	got := c.targets[0]
	if len(got.below) != 1 || got.below[0].Place != "a_test.go:5" || len(got.alike) != 1 ||
		got.alike[0].Place != "a_test.go:6" {
		t.Errorf("got %+v", got)
	}
}

// writeCase writes a case of TestA with further lines, and returns its path.
func writeCase(t *testing.T, lines string) string {
	file := t.TempDir() + "/a.txtar"
	writeFile(t, file, []byte("-- case --\nschema 3\ntest TestA\nsymptom a failure\nseed 1\nvariants 40\n"+lines))
	return file
}

// callWithPoint calls the command with one case for helperSource. A stall pauses a goroutine only at the line reached.
func callWithPoint(t *testing.T, file, flags, reached string, isBack bool) (checker.Verdict, string) {
	c, err := readCase(file)
	must(t, err)
	s, out := tableSuite(t, "-p 1 -shrink 0 -plain=false "+flags, &savedCase{caseFile: c, file: file})
	s.sources = sourcesWith(helperSource)
	s.start = func(_ context.Context, p plan) (solo.Result, error) {
		r := &script{solo.Result{End: solo.Succeeded}}
		r.start(1, 0, "TestA")
		isHit := func(stall wire.GoroutineStall) bool { return reached != "" && stall.At == reached }
		if slices.ContainsFunc(p.config.Stalls, isHit) {
			r.Interruptions = []interruptions.Interruption{{Delay: interruptions.Overtake, Place: "at " + reached}}
		}
		if isBack && r.Interruptions != nil {
			r.add(wire.TestFailing, 1, "a_test.go:2")
			r.add(wire.TestFailed, 1, "")
			r.End = solo.Failed
		} else {
			r.add(wire.TestPassed, 1, "")
		}
		return r.Result, nil
	}
	verdict, err := s.testBinary(t.Context(), 0)
	must(t, err)
	return verdict, out.String()
}
