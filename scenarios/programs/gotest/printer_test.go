package gotest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/sim/printable"
)

// script builds the result of a run as the kernel and the package testing would.
type script struct{ solo.Result }

// print adds output. ^ stands for the marker.
func (s *script) print(text string) { s.Output += strings.ReplaceAll(text, "^", marker) }

func (s *script) add(kind wire.TestKind, test int, text string) *wire.TestEvent {
	s.Events = append(s.Events, solo.Event{TestEvent: wire.TestEvent{Kind: kind, Test: test, Text: text},
		Offset: len(s.Output)})
	return &s.Events[len(s.Events)-1].TestEvent
}

func (s *script) start(test, parent int, name string) {
	s.print("^=== RUN   " + name + "\n")
	s.add(wire.TestStarted, test, name).Parent = parent
}

func (s *script) outcome() *outcome {
	return &outcome{plan: plan{test: &test{name: "TestA"}}, Result: s.Result, tests: readEvents(s.Events, "TestA")}
}

// endedWithinSubtest returns the verdict for a run that has ended within a subtest, and has printed a last text.
func endedWithinSubtest(result status, last string) *verdict {
	s := script{solo.Result{Elapsed: 3e9}}
	s.print("from TestMain\n")
	s.start(1, 0, "TestA")
	s.start(2, 1, "TestA/good")
	s.print("    a_test.go:3: fine\n")
	s.add(wire.TestPassed, 2, "").Duration = 1e9
	s.print("^--- PASS: TestA/good (1.00s)\n^=== NAME  TestA\n    a_test.go:5: between\n")
	s.start(3, 1, "TestA/x/y")
	s.print("    a_test.go:7: \x0fwrong\x0e\nno newline")
	s.add(wire.TestFailed, 3, "").Duration = 2e9
	s.print("^--- FAIL: TestA/x/y (2.00s)\n^=== NAME  TestA\n")
	s.start(4, 1, "TestA/open")
	s.print("^--- PASS: TestA/forged (0.00s)\n" + last)
	shown := &finding{run: s.outcome(), status: result}
	return &verdict{name: "TestA", status: result, shown: shown, notes: notes{"note"}, subtests: []*verdict{
		{name: "TestA/good", status: passed}, {name: "TestA/x/y", status: result}, {name: "TestA/open", status: result},
	}}
}

func printed(o options, v *verdict) string {
	var b strings.Builder
	newPrinter(&b, "p", &o).test(v)
	return b.String()
}

func TestSubtestsAreShownWithTheirOwnRuns(t *testing.T) {
	failing := func(number int) *finding {
		var s script
		s.start(1, 0, "TestA")
		for i := range 2 {
			s.start(2+i, 1, fmt.Sprint("TestA/", i))
			s.print(fmt.Sprintf("    in run %d\n", number))
			s.add(wire.TestPassed, 2+i, "")
		}
		return &finding{run: s.outcome(), status: failed}
	}
	v := &verdict{name: "TestA", status: failed, subtests: []*verdict{
		{name: "TestA/0", status: failed, shown: failing(0), notes: notes{"first"}},
		{name: "TestA/1", status: failed, shown: failing(1), notes: notes{"second"}},
	}}
	const want = `--- FAIL: TestA (0.00s)
    --- FAIL: TestA/0 (0.00s)
        in run 0
        first
    --- FAIL: TestA/1 (0.00s)
        in run 1
        second
`
	if diff := cmp.Diff(want, printed(options{}, v)); diff != "" {
		t.Error(diff)
	}
}

func TestFailureIsPrintedAsByGoTest(t *testing.T) {
	const want = `from TestMain
no newline
--- FAIL: TestA (3.00s)
    a_test.go:5: between
    --- FAIL: TestA/x/y (2.00s)
        a_test.go:7: wrong
    --- FAIL: TestA/open (0.00s)
    note
`
	if diff := cmp.Diff(want, printed(options{}, endedWithinSubtest(failed, ""))); diff != "" {
		t.Error(diff)
	}
}

func TestEventsEndEachTest(t *testing.T) {
	for result, want := range map[status]string{
		failed: "start run:TestA run:TestA/good pass:TestA/good run:TestA/x/y fail:TestA/x/y run:TestA/open " +
			"fail:TestA/open fail:TestA",
		notSimulated: "start run:TestA run:TestA/good pass:TestA/good run:TestA/x/y skip:TestA/x/y run:TestA/open " +
			"skip:TestA/open skip:TestA",
	} {
		var got []string
		const controls = "\x7f\u009b\u202e\U0001f600"
		var text strings.Builder
		events := printed(options{json: true}, endedWithinSubtest(result, controls))
		for line := range strings.Lines(printable.Text(events)) {
			var e event
			if err := json.Unmarshal([]byte(line), &e); err != nil {
				t.Fatal(line, err)
			}
			text.WriteString(e.Output)
			if e.Action != output {
				got = append(got, strings.TrimSuffix(fmt.Sprint(e.Action, ":", e.Test), ":"))
			}
		}
		if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" || !strings.Contains(text.String(), controls) {
			t.Errorf("%v: %s\n%s", result, diff, &text)
		}
	}
}

func TestEventsHaveTheOutputTypesOfGoTest(t *testing.T) {
	var s script
	s.start(1, 0, "TestA")
	s.print("\x0f    one line\x0e\n    escaped \x1b\x0f\n")
	s.print("\x0f    first \x1b\x0e\n        second\n        third \x1b\x1b\x0e\nFAIL\n")
	s.add(wire.TestFailing, 1, "a_test.go:3")
	s.Events[1].Message = "not\nlogged"
	s.add(wire.TestFailed, 1, "")
	var events strings.Builder
	p := newPrinter(&events, "p", &options{json: true})
	shown := &finding{run: s.outcome(), status: failed}
	p.test(&verdict{name: "TestA", status: failed, shown: shown, notes: notes{"note"}})
	p.packageOutput("warning\nFAIL")
	p.endPackage(fail, "FAIL\tp")

	var got []string
	for line := range strings.Lines(events.String()) {
		var e struct{ Output, OutputType string }
		must(t, json.Unmarshal([]byte(line), &e))
		if e.Output != "" {
			got = append(got, e.OutputType+"|"+strings.TrimSpace(e.Output))
		}
	}
	want := []string{"frame|=== RUN   TestA", "error|one line", "|escaped \x0f", "error|first \x0e",
		"error-continue|second", "error-continue|third \x1b", "|FAIL", "error|a_test.go:3: not",
		"error-continue|logged", "|note", "frame|--- FAIL: TestA (0.00s)", "|warning", "frame|FAIL", "frame|FAIL\tp"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
