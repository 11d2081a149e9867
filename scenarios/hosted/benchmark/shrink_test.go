//go:build expensive && nightly && linux

package shrink_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

var (
	flagShrink  = flag.Bool("schism.shrink", false, "shrink failures of whole programs, which takes minutes")
	flagWithout = flag.String("schism.without", "", "leave out these steps of the shrinker, separated by spaces")
)

// programFailure is the first run of a scenario in which the bug of an example program causes a violation. violation is
// the beginning of its ID.
type programFailure struct{ example, bug, scenario, violation string }

var programFailures = []programFailure{
	{"kv", "no-directory-sync", "blackout", "linearizability"},
	{"raft", "early-answer", "blackout", "linearizability"},
	{"raft", "local-reads", "new-leaders", "linearizability"},
	{"raft", "short-batch", "far-behind", "linearizability"},
	{"raft", "unsaved-entries", "new-leaders", "linearizability"},
	{"raft", "any-log-wins", "new-leaders", "liveness-"},
	{"raft", "longest-log-wins", "new-leaders", "liveness-"},
	{"raft", "no-backtracking", "new-leaders", "liveness-"},
}

// TestFailuresOfProgramsShrink prints the size to which each failure shrinks within the default budget, and then the
// table of the steps. All but one must keep at most 5 faults.
func TestFailuresOfProgramsShrink(t *testing.T) {
	const fewFaults = 5
	if !*flagShrink {
		t.Skip("ask for it by -schism.shrink")
	}
	table := &shrink.Table{Without: strings.Fields(*flagWithout)}
	var large []string
	for _, f := range programFailures {
		t.Run(f.bug, func(t *testing.T) {
			c := f.find(t)
			s, err := table.Shrink(t.Context(), c, shrink.Budget(c.Scenario))
			if err != nil {
				t.Fatal(err)
			}
			fmt.Printf("%s (%s seed %d %s): %v\n", f.bug, c.Scenario.Name, c.Seed, s.Case.Expect, s)
			if s.To.Faults > fewFaults {
				large = append(large, f.bug)
			}
		})
	}
	fmt.Print(table)
	if len(large) > 1 {
		t.Errorf("%q keep more than %d faults", large, fewFaults)
	}
}

// find returns the case of f.
func (f programFailure) find(t *testing.T) *scenarios.Case {
	const seeds = 100
	s := scenarios.Table(scenarios.Usual(f.example, f.system(t))).Must(f.example + "/" + f.scenario)
	for seed := uint64(1); seed <= seeds; seed++ {
		if strings.HasPrefix(s.Run(seed, scenarios.Options{}).ID(), f.violation) {
			return scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		}
	}
	t.Fatalf("no run among %d has the violation", seeds)
	return nil
}

// system returns the example with its bug, set up as in the test that init writes.
func (f programFailure) system(t *testing.T) scenarios.System {
	cluster := programs.Cluster{
		Server: programs.Program{Package: "schism/scenarios/programs/examples/" + f.example,
			Args: []string{"-bug", f.bug}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Refused: []int{503},
			Workload: services.Workload{Level: "linearizable", ValueSize: []int{16}}},
		Sizes: []int{1},
	}
	if f.example == "raft" {
		cluster.Server.Args = append(cluster.Server.Args, "-name={name}", "-peers={peers}")
		cluster.Sizes = []int{3}
		cluster.AllReplicate = true
	}
	system := cluster.System(t)
	system.Availability.MayBeDown = cluster.Sizes[0] / 2
	return system
}
