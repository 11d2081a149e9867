//go:build expensive && linux

package main

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/shrink"
	"schism/sim"
)

var (
	flagShrink  = flag.Bool("schism.shrink", false, "shrink failures of whole programs, which takes minutes")
	flagWithout = flag.String("schism.without", "", "leave out these steps of the shrinker, or these guesses")
)

// programFailure is the first run of a scenario in which a mistake causes a violation, in the setup init. violation is
// the beginning of its ID.
type programFailure struct{ mistake, scenario, violation string }

var programFailures = []programFailure{
	{"kv/no-directory-sync", "blackout", "linearizability"},
	{"raft/early-answer", "blackout", "linearizability"},
	{"raft/local-reads", "new-leaders", "linearizability"},
	{"raft/short-batch", "far-behind", "linearizability"},
	{"raft/unsaved-entries", "new-leaders", "linearizability"},
	{"raft/any-log-wins", "new-leaders", "liveness-"},
	{"raft/longest-log-wins", "new-leaders", "liveness-"},
	{"raft/no-backtracking", "new-leaders", "liveness-"},
	{"hashicorp/match-from-own-log", "new-leaders", "linearizability"},
	{"hashicorp/unchecked-previous-term", "short-terms", "linearizability"},
	{"hashicorp/read-before-commit", "new-leaders", "linearizability"},
	{"hashicorp/truncated-snapshot", "far-behind", "linearizability"},
	{"hashicorp/compaction-before-snapshot", "late-votes", "panic:"},
	{"hashicorp/snapshot-loop", "short-terms", "liveness-"},
	{"hashicorp/failed-snapshot-not-retried", "far-behind", "liveness-"},
	{"hashicorp/members-not-restored", "new-leaders", "liveness-"},
}

// TestFailuresOfProgramsShrink prints the size to which each failure shrinks within the default budget, and then the
// table of the steps. At most one in eight may keep more than 5 faults.
func TestFailuresOfProgramsShrink(t *testing.T) {
	const fewFaults = 5
	if !*flagShrink {
		t.Skip("ask for it by -schism.shrink")
	}
	table := &shrink.Table{Without: strings.Fields(*flagWithout)}
	var large []string
	for _, f := range programFailures {
		t.Run(f.mistake, func(t *testing.T) {
			c := f.find(t)
			s, err := table.Shrink(t.Context(), c, shrink.Budget(c.Scenario))
			if err != nil {
				t.Fatal(err)
			}
			fmt.Printf("%s (%s seed %d %s): %v\n", f.mistake, c.Scenario.Name, c.Seed, s.Case.Expect, s)
			if s.To.Faults > fewFaults {
				large = append(large, f.mistake)
			}
		})
	}
	fmt.Print(table)
	if len(large) > len(programFailures)/8 {
		t.Errorf("%q keep more than %d faults", large, fewFaults)
	}
}

// find returns the case of f.
func (f programFailure) find(t *testing.T) *scenarios.Case {
	const seeds = 100
	planted, err := findTarget(f.mistake)
	if err != nil {
		t.Fatal(err)
	}
	s := mustTable(t, planted).Must(initAlone + "/" + f.scenario)
	for seed := uint64(1); seed <= seeds; seed++ {
		if strings.HasPrefix(s.Run(seed, scenarios.Options{}).ID(), f.violation) {
			return scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		}
	}
	t.Fatalf("no run among %d has the violation", seeds)
	return nil
}
