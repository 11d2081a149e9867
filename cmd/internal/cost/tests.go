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

// transcript prints events as go test does without -v: it leaves out the logs of tests that pass. Only go test
// decides the exit code of a stage, so a mistake here cannot hide a failure.
type transcript struct {
	out io.Writer
	// times gets a line "SECONDS PACKAGE TEST" for each test that has ended, except for subtests.
	times io.Writer
	// held maps each running package to its output so far, without the logs of the tests that have passed.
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

// endTest records the time of a test, and drops its log unless it has failed. A test that panics or times out has no
// such event, so its log stays too.
func (t *transcript) endTest(end event) {
	top, _, isSubtest := strings.Cut(end.Test, "/")
	key := end.Package + " " + top
	switch {
	case !isSubtest:
		fmt.Fprintf(t.times, "%.2f %s\n", end.Elapsed+t.inParallel[key], key)
	case t.isOutsideOfItsTest(end):
		t.inParallel[key] += end.Elapsed
	}
	if end.Action == "fail" {
		return
	}

	// Package testing indents a log. Other lines were printed directly, perhaps by a parallel test that will fail.
	t.held[end.Package] = slices.DeleteFunc(t.held[end.Package], func(e event) bool {
		return e.Test == end.Test && (strings.HasPrefix(e.Output, "    ") || isResult(e.Output))
	})
}

// isOutsideOfItsTest reports whether the time of a subtest is missing from that of its top-level test. A serial subtest
// waits for all that lie below it, so this one and all in between must be parallel.
func (t *transcript) isOutsideOfItsTest(subtest event) bool {
	for name := subtest.Test; strings.Contains(name, "/"); name = name[:strings.LastIndex(name, "/")] {
		if !t.isParallel[subtest.Package+" "+name] {
			return false
		}
	}
	return true
}

// release prints the output that is held for a package, test by test. The line "--- FAIL" comes before the log of its
// test, as it does without -v, since .ci/run repeats the lines after it at the end of a run.
func (t *transcript) release(name string) {
	held := t.held[name]
	delete(t.held, name)

	first := map[string]int{"": len(held)} // the lines of the package itself come last
	for i, e := range held {
		if _, ok := first[e.Test]; !ok {
			first[e.Test] = i
		}
	}
	rank := func(e event) int {
		if isResult(e.Output) {
			return 2 * first[e.Test]
		}
		return 2*first[e.Test] + 1
	}

	slices.SortStableFunc(held, func(a, b event) int { return rank(a) - rank(b) })
	for _, e := range held {
		fmt.Fprint(t.out, e.Output)
	}
}

// isResult reports whether a line of output is the result of a test, such as "--- FAIL: TestSplit (0.01s)".
func isResult(line string) bool { return strings.HasPrefix(line, "--- ") }

// isProgress reports whether a line of output only announces that a test starts, pauses or continues.
func isProgress(line string) bool {
	return slices.ContainsFunc([]string{"=== RUN ", "=== PAUSE ", "=== CONT ", "=== NAME "}, func(prefix string) bool {
		return strings.HasPrefix(line, prefix)
	})
}
