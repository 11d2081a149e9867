package gotest

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
)

// activity is the most that a call has done, in all its packages. One package may have no selected test, as under go
// test. But a whole call without one would keep CI green after a test is renamed, so it has no verdict.
type activity int

const (
	noTestSelected activity = iota
	// noRunInShard means that the other shards have all runs of the selected tests.
	noRunInShard
	onlyRecorded
	onlySkipped
	tested
)

// noSubtestMatches is the message of the package testing for a test whose subtests are all left out by the flags.
const noSubtestMatches = "testing: warning: no tests to run"

// activityOf returns the activity that has led to v. As for go test, a test with subtests has run only through those.
func activityOf(v *verdict) activity {
	if v.status >= known {
		return tested
	}
	if len(v.subtests) > 0 {
		var below []activity
		for _, sub := range v.subtests {
			below = append(below, activityOf(sub))
		}
		return slices.Max(below)
	}

	switch {
	case v.status == recorded:
		return onlyRecorded
	case v.status == skipped:
		return onlySkipped
	case v.shown != nil && v.shown.run.selectsNoSubtest():
		return noTestSelected
	}
	return tested
}

// selectsNoSubtest reports whether the flags have left out all subtests of the run. The message alone could come from
// a child process.
func (o *outcome) selectsNoSubtest() bool {
	return strings.Contains(o.test.run+o.test.skip, "/") && strings.Contains(o.Output, noSubtestMatches)
}

// finish returns the verdict of a call whose packages together have the given one.
func (s *session) finish(verdict checker.Verdict) checker.Verdict {
	if verdict != checker.Valid || s.listPattern != nil {
		return verdict
	}
	if s.activity == tested {
		if s.fewSeeds != "" {
			fmt.Fprintf(s.Stderr, "schism: %s\n", s.fewSeeds)
		}
		return checker.Valid
	}

	var advice string
	switch {
	case s.activity == onlySkipped:
		advice = "-v shows why tests have skipped themselves, and -env NAME=VALUE gives them a variable"
	case s.activity == onlyRecorded:
		advice = "select a test that is not recorded as not simulated"
	case s.activity == noRunInShard:
		advice = "this shard has no run, so use fewer shards or more seeds"
	case s.run != nil || s.skip != nil:
		advice = "correct -run or -skip, for which -list . prints the names of the tests"
	default:
		advice = "name a package that has tests, or pass the -tags that they need"
	}
	fmt.Fprintf(s.Stderr, "schism: no verdict: the call has tested nothing; %s\n", advice)
	return checker.Unknown
}
