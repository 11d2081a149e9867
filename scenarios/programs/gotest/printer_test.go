package gotest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/programs/internal/solo"
	"schism/sim/printable"
)

// transcript is the output of a run that has ended within a subtest. ^ stands for the marker.
const transcript = `from TestMain
^=== RUN   TestA
^=== RUN   TestA/good
    a_test.go:3: fine
^--- PASS: TestA/good (1.00s)
^=== NAME  TestA
    a_test.go:5: between
^=== RUN   TestA/x/y
    a_test.go:7: ` + "\x0f" + `wrong` + "\x0e" + `
no newline^--- FAIL: TestA/x/y (2.00s)
^=== NAME  TestA
^=== RUN   TestA/open
`

func printed(o options, result status, output string) string {
	var b strings.Builder
	run := &outcome{Result: solo.Result{Output: strings.ReplaceAll(output, "^", marker), Elapsed: 3e9}}
	newPrinter(&b, "p", &o).test("TestA", result, run, notes{"note"})
	return b.String()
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
	if diff := cmp.Diff(want, printed(options{}, failed, transcript)); diff != "" {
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
		for line := range strings.Lines(printable.Text(printed(options{json: true}, result, transcript+controls))) {
			var e event
			if err := json.Unmarshal([]byte(line), &e); err != nil {
				t.Fatal(line, err)
			}
			if text.WriteString(e.Output); e.Action != output {
				got = append(got, strings.TrimSuffix(fmt.Sprint(e.Action, ":", e.Test), ":"))
			}
		}
		if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" || !strings.Contains(text.String(), controls) {
			t.Errorf("%v: %s\n%s", result, diff, &text)
		}
	}
}
