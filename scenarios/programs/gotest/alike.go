package gotest

import (
	"fmt"
	"slices"
	"strings"
)

// appearance identifies the failures of different tests whose output and stacks are printed only once. One deadlock in
// a pool can fail each test that uses the pool, each at a line of its own. An equal appearance does not prove an equal
// cause, since unrelated bugs can fail one check in a helper. So each test keeps its own seeds, switches and command.
type appearance struct {
	kind kind
	// location is a line that does not depend on the test, and message is the whole message, with its numbers.
	location location
	message  string
	status   status
}

// appearanceOf returns the appearance of a failure. Its location is unknown if it cannot be compared with others.
func appearanceOf(f *failure) appearance {
	e := f.example
	c := appearance{kind: e.kind, location: e.location, message: e.text, status: f.status}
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

// appearances holds those of the reports of a package, each with the tests whose failures have it.
type appearances []*affected

type affected struct {
	appearance
	// tests begins with the one that has the whole report.
	tests []string
}

// add adds the failures of a test, of which the first is the one for its report. It returns true if each of them
// appears like one in the report of another test.
func (all *appearances) add(test string, failures []*failure) (repeats bool) {
	var earlier []*affected
	for i, f := range failures {
		c := appearanceOf(f)
		j := slices.IndexFunc(*all, func(a *affected) bool { return a.appearance == c })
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

// lines returns a line for each appearance of more than one test.
func (all appearances) lines() (lines []string) {
	for _, a := range all {
		if len(a.tests) > 1 {
			lines = append(lines, fmt.Sprintf("same line: %s%s, as in the report of %s, also occurs in %s; "+
				"the causes may differ, and -v prints the output of each",
				a.kind, a.location.suffix(), a.tests[0], strings.Join(a.tests[1:], " ")))
		}
	}
	return lines
}
