package gotest

import (
	"fmt"
	"slices"
	"strings"
)

// cause identifies the failures of different tests that have one report. One deadlock in a pool can fail each test that
// uses the pool, each at a line of its own.
type cause struct {
	kind kind
	// location is a line that does not depend on the test, and message is the whole message, with its numbers.
	location location
	message  string
	status   status
}

// causeOf returns the cause of a failure. Its location is unknown if the failure cannot be compared with others.
func causeOf(f *failure) cause {
	e := f.example
	c := cause{kind: e.kind, location: e.location, message: e.text, status: f.status}
	switch {
	case e.kind == deadlock || e.kind == hang:
		c.location = e.run.goroutines.blockedAt(e.test.goroutine)
	case e.kind == assertion && e.text == "": // the reason is in the log of each test
		c.location = location{}
	}
	return c
}

// blockedAt returns the line that keeps the test with the given goroutine from continuing. If the test waits in a test
// file, as for a WaitGroup, that is the line at which another goroutine waits for a lock, if there is one.
func (s goroutines) blockedAt(test int64) location {
	isInProgram := func(g *goroutine) bool { return g != nil && g.frames != nil && !g.frames[0].isInTestFile() }
	g := s.of(test)
	if !isInProgram(g) {
		waitsForLock := func(other *goroutine) bool {
			return isInProgram(other) && strings.Contains(other.state, "Mutex")
		}
		if i := slices.IndexFunc(s, waitsForLock); i >= 0 {
			g = s[i]
		}
	}
	if g == nil || g.frames == nil {
		return location{}
	}
	return g.location()
}

// causes holds the causes whose reports a package has printed, each with the tests that it has failed.
type causes []*affected

type affected struct {
	cause
	// tests begins with the one that has the report.
	tests []string
}

// add adds the failures of a test, of which the first is the one for its report. It returns true if the reports of
// other tests already show them all.
func (all *causes) add(test string, failures []*failure) (repeats bool) {
	var earlier []*affected
	for i, f := range failures {
		c := causeOf(f)
		j := slices.IndexFunc(*all, func(a *affected) bool { return a.cause == c })
		if j < 0 {
			if i == 0 && c.location.place != "" {
				*all = append(*all, &affected{c, []string{test}})
			}
			return false
		}
		earlier = append(earlier, (*all)[j])
	}
	for _, a := range earlier {
		if !slices.Contains(a.tests, test) {
			a.tests = append(a.tests, test)
		}
	}
	return true
}

// lines returns a line for each cause of more than one test.
func (all causes) lines() (lines []string) {
	for _, a := range all {
		if len(a.tests) > 1 {
			lines = append(lines, fmt.Sprintf("same cause: %s%s, as in the report of %s, also fails %s; -v prints each",
				a.kind, a.location.suffix(), a.tests[0], strings.Join(a.tests[1:], " ")))
		}
	}
	return lines
}
