package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

// event is a line of go test -json; see go doc cmd/test2json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// transcript prints events as go test does without -v: it leaves out the output of tests that pass. Only go test
// decides the exit code of a stage, so a mistake here cannot hide a failure.
type transcript struct {
	out io.Writer
	// times gets a line "SECONDS PACKAGE TEST" for each test that has ended, except for subtests.
	times io.Writer
	// held maps each running package to its output so far, without that of the tests that have passed.
	held map[string][]event
	// isParallel holds the tests that have called t.Parallel. The time of a test leaves out its parallel subtests,
	// so inParallel sums them. Both have keys of the form "PACKAGE TEST".
	isParallel map[string]bool
	inParallel map[string]float64
}

func newTranscript(out, times io.Writer) *transcript {
	return &transcript{out: out, times: times, held: map[string][]event{}, isParallel: map[string]bool{},
		inParallel: map[string]float64{}}
}

// timeTests copies the events of in to out as text, and appends the times of the tests to a file.
func timeTests(in io.Reader, out io.Writer, file string) error {
	times, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return err
	}
	return errors.Join(newTranscript(out, times).copy(in), times.Close())
}

// copy handles all lines of in. A line that is no event is printed as it is.
func (t *transcript) copy(in io.Reader) error {
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) == nil && e.Action != "" {
			t.handle(e)
		} else {
			fmt.Fprintf(t.out, "%s", line)
		}
		if err == nil {
			continue
		}

		for name := range t.held { // go test was killed while these packages ran
			t.release(name)
		}
		if err == io.EOF {
			return nil
		}
		return err
	}
}

func (t *transcript) handle(e event) {
	isEnd := e.Action == "pass" || e.Action == "fail" || e.Action == "skip"
	switch {
	case e.Action == "build-output":
		fmt.Fprint(t.out, e.Output)
	case e.Action == "output":
		if !isProgress(e.Output) {
			t.held[e.Package] = append(t.held[e.Package], e)
		}
	case e.Action == "pause":
		t.isParallel[e.Package+" "+e.Test] = true
	case isEnd && e.Test != "":
		t.endTest(e)
	case isEnd && e.Action == "fail":
		t.release(e.Package)
	case isEnd:
		// Of a package that has passed, go test prints only the last line, such as "ok  schism/sim  1.2s".
		held := t.held[e.Package]
		t.held[e.Package] = held[max(len(held)-1, 0):]
		t.release(e.Package)
	}
}

// endTest records the time of a test, and drops its output unless it has failed. A test that panics or times out has no
// such event, so its output stays too.
func (t *transcript) endTest(end event) {
	top, _, isSubtest := strings.Cut(end.Test, "/")
	key := end.Package + " " + top
	switch {
	case !isSubtest:
		fmt.Fprintf(t.times, "%.2f %s\n", end.Elapsed+t.inParallel[key], key)
	case t.isParallel[end.Package+" "+end.Test]:
		t.inParallel[key] += end.Elapsed
	}

	if end.Action != "fail" {
		t.held[end.Package] = slices.DeleteFunc(t.held[end.Package], func(e event) bool { return e.Test == end.Test })
	}
}

// release prints the output that is held for a package. Parallel tests write in turn, so their lines are grouped first.
// The log of a test comes before its line "--- FAIL", as under -v.
func (t *transcript) release(name string) {
	held := t.held[name]
	delete(t.held, name)

	rank := map[string]int{"": len(held)} // the lines of the package itself come last
	for i, e := range held {
		if _, ok := rank[e.Test]; !ok {
			rank[e.Test] = i
		}
	}
	slices.SortStableFunc(held, func(a, b event) int { return rank[a.Test] - rank[b.Test] })
	for _, e := range held {
		fmt.Fprint(t.out, e.Output)
	}
}

// isProgress reports whether a line of output only announces that a test starts, pauses or continues.
func isProgress(line string) bool {
	return slices.ContainsFunc([]string{"=== RUN ", "=== PAUSE ", "=== CONT ", "=== NAME "}, func(prefix string) bool {
		return strings.HasPrefix(line, prefix)
	})
}
