//go:build expensive && linux

package programs_test

import (
	"path"
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func seedsUpTo(last uint64) (seeds []uint64) {
	for seed := range last {
		seeds = append(seeds, seed+1)
	}
	return seeds
}

// recordedFirst returns the seeds up to last, beginning with the one that has found a bug before, unless that is 0.
// After a change of the runs, a search therefore only takes longer, until its new seed is recorded.
func recordedFirst(recorded, last uint64) []uint64 {
	seeds := seedsUpTo(last)
	if recorded > 0 {
		slices.Reverse(seeds[:recorded])
	}
	return seeds
}

// failureOf returns a failing run among the first 100 seeds, and logs its seed. recorded is as for recordedFirst.
func failureOf(t *testing.T, s *scenarios.Scenario, recorded uint64) *scenarios.Report {
	t.Helper()
	const last = 100
	for _, seed := range recordedFirst(recorded, last) {
		if r := s.Run(seed, scenarios.Options{}); r.Verdict == checker.Invalid {
			t.Logf("seed %d: %s", seed, r.ID())
			return r
		}
	}
	t.Fatalf("%s: no violation in %d seeds", s.Name, last)
	return nil
}

// isNightly is set in the nightly tier.
var isNightly bool

// skipByDay leaves a subtest to the nightly tier if its name is listed. Such a subtest shows the behaviour of a daily
// one with another subject.
func skipByDay(t *testing.T, names ...string) {
	t.Helper()
	if !isNightly && slices.Contains(names, path.Base(t.Name())) {
		t.Skip("the nightly tier runs this")
	}
}
