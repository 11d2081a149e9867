// Package rapidcheck adapts rapid.Check for the packages steps and rapidtest. All knowledge of rapid's messages, of its
// private state, and of the order in which it calls a property lies here.
package rapidcheck

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/sim"
)

// Search is rapid.Check for a caller that has its own report. It also works in a test that has already failed, it can
// be stopped without a failure, and it never ends the test.
//
// Rapid calls the property in up to four phases:
//
//  1. The replay of its files in testdata/rapid.
//  2. The checks, until one fails.
//  3. The shrinking of that failure. A call that fails here is at once repeated, and rapid gives up if the result
//     differs.
//  4. A last call with the log turned on, after Report.
type Search struct {
	// Report gets rapid's message about a failure, in place of the test.
	Report func(*Failure)
	// LeastChecks raises the number of checks above -rapid.checks. It includes the discarded ones.
	LeastChecks int

	// Checks counts the calls of phase 2, including the current one.
	Checks int
	// Failure is nil before phase 4.
	Failure *Failure

	// checker is the one test that rapid uses for all calls of phase 2. Each other call has a new one.
	checker *rapid.T
	// rounds counts the calls of rapid.Check.
	rounds    int
	isStopped bool
}

// Run checks a property. Rapid takes the number of checks only from its flag, which all tests share, so Run calls it
// again until there are LeastChecks. With -rapid.seed, each such round has the same draws.
func (s *Search) Run(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	defer s.recoverStop()
	for {
		s.rounds++
		s.checker = nil
		rapid.Check(test{t, s}, func(t *rapid.T) {
			t.Helper()
			if s.admit(t) {
				property(t)
			}
		})
		if s.Failure != nil || s.Checks >= s.LeastChecks || s.checker == nil { // the flags may allow no check at all
			return
		}
	}
}

// admit counts a call from rapid, and reports whether the property must get it.
func (s *Search) admit(t *rapid.T) bool {
	if s.checker == nil && !Replays(t) {
		s.checker = t
	}
	if s.IsCheck(t) {
		if s.rounds > 1 && s.Checks == s.LeastChecks {
			s.Stop()
		}
		s.Checks++
	}
	return !s.isStopped
}

// IsCheck reports whether the property has got t in phase 2.
func (s *Search) IsCheck(t *rapid.T) bool { return t == s.checker }

// stopped is the value of the panics that end a search.
type stopped struct{}

// Stop ends the search without a failure. The property calls it, and it does not return.
//
// Rapid has no way to do that, and to pass each of the remaining checks at once would still take seconds for each
// million. It takes the panic of Stop for a failure, which it cannot repeat, and so does not shrink. Before it reports
// that or writes a file, it asks its test for the name. A second panic at that point reaches Run.
func (s *Search) Stop() {
	s.isStopped = true
	panic(stopped{})
}

func (s *Search) recoverStop() {
	if !s.isStopped {
		return
	}
	if value := recover(); value != nil && value != (stopped{}) {
		panic(value)
	}
}

// Failure is rapid's message about a failed call, or about too many discarded ones.
type Failure struct {
	Text string
	// Flags repeat the failure: by a file, and by a seed where that file is missing, as after a failure in CI.
	Flags []string
	// File is the quoted name of that file, or "".
	File string
}

// These patterns match the advice in rapid's message.
var (
	advice      = regexp.MustCompile(`(reproduce, specify )(-run=.*)`)
	advisedFlag = regexp.MustCompile(`-rapid\.(?:failfile=("[^"]+")|seed=\d+)`)
)

// failureOf parses rapid's message. The last advice in it is rapid's, since the text of the property comes first.
func failureOf(text string) *Failure {
	f := &Failure{Text: text}
	if all := advice.FindAllString(text, -1); all != nil {
		for _, match := range advisedFlag.FindAllStringSubmatch(all[len(all)-1], -1) {
			f.Flags = append(f.Flags, match[0])
			f.File += match[1]
		}
	}
	return f
}

// TextWith returns the text with an environment variable, such as "SCHISM_SEED=7", in its advice.
func (f *Failure) TextWith(variable string) string {
	return advice.ReplaceAllString(f.Text, "${1}"+variable+" and ${2}")
}

// test is the test as rapid sees it. It has all methods of the test, since rapid looks for some that its own interface
// lacks, such as Output.
type test struct {
	*testing.T
	search *Search
}

// Name is the point at which a stopped search ends.
func (t test) Name() string {
	if t.search.isStopped {
		panic(stopped{})
	}
	return t.T.Name()
}

// Failed hides an earlier failure, such as that of a regression case, after which rapid would panic. It also keeps
// rapid from ending the test before the caller's report.
func (test) Failed() bool { return false }

// Logf holds back rapid's count of passed checks if that is only the count of a round. It prints drawn nodes by their
// names.
func (t test) Logf(format string, args ...any) {
	t.Helper()
	hasRounds := t.search.rounds > 1 || t.search.Checks < t.search.LeastChecks
	if hasRounds && strings.HasPrefix(format, "[rapid] OK") {
		return
	}
	if format == "[rapid] draw %v: %#v" {
		switch args[1].(type) {
		case sim.NodeID, []sim.NodeID, [][]sim.NodeID:
			format = "[rapid] draw %v: %v"
		}
	}
	t.T.Logf(format, args...)
}

// Errorf passes rapid's message to Search.Report.
func (t test) Errorf(format string, args ...any) {
	t.Helper()
	t.search.Failure = failureOf(fmt.Sprintf(format, args...))
	t.search.Report(t.search.Failure)
}
