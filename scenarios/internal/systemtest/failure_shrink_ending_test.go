//go:build expensive

package systemtest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/services"
	"schism/sim"
)

// expensiveStore returns a scenario with the given faults, whose runs count as expensive. Its clients are busy, and so
// drop the operations that come after the heal.
func expensiveStore(t *testing.T, mistake, faults string) *scenarios.Scenario {
	t.Helper()
	schedule, err := nemesis.ParseSchedule(faults)
	if err != nil {
		t.Fatal(err)
	}
	y := quorumSystem(mistake)
	y.Cost = 10
	y.Service = services.Workload{PerClient: []int{5}, Operations: []string{"write"}}.Service()
	return scenarios.Hosting(scenarios.Scenario{Name: "store/ending", Servers: 3, Clients: 2, Busy: true,
		HealAt: 5 * time.Second, Plan: nemesis.Script(schedule)}, y)
}

func shrinkFirstSeed(ctx context.Context, t *testing.T, s *scenarios.Scenario) *scenarios.Case {
	t.Helper()
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	shrunk, err := scenarios.Shrink(ctx, c, scenarios.ShrinkOptions{Runs: 150, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return shrunk.Case
}

const blackout = "4.9s crash all\n5s recover"

func TestShrunkCaseKeepsOnlyTheFinalReadThatItNeeds(t *testing.T) {
	for _, faults := range []string{blackout, "0s after closing-turn crash {n1 n2}\n0s after closing-turn#2 crash n3"} {
		c := shrinkFirstSeed(t.Context(), t, expensiveStore(t, "forgets", faults))
		if len(c.Settled.History) != 2 || c.Workload.Ops() != 2 {
			t.Errorf("want a write and a read, not %d operations:\n%s", len(c.Settled.History), c.Text())
		}
		c.Scenario = expensiveStore(t, "", faults)
		if r, err := c.Run(scenarios.Options{}); err != nil || r.ID() != harness.Clean {
			t.Errorf("the case does not pass after the fix: %v\n%s", err, c.Text())
		}
	}
}

func TestInterruptedSearchRemovesTheFinalReads(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	c := shrinkFirstSeed(ctx, t, expensiveStore(t, "forgets", blackout))
	if c.Settled.FinalReads != 0 {
		t.Errorf("%d final reads are left", c.Settled.FinalReads)
	}
}

// After a change of the timings, the listed read may miss the bug. The test has the same effect by deleting it.
func TestVariantsOfAShrunkCaseHaveFinalReads(t *testing.T) {
	c := shrinkFirstSeed(t.Context(), t, expensiveStore(t, "forgets", blackout))
	c.Workload[0] = slices.DeleteFunc(c.Workload[0], func(line string) bool { return strings.Contains(line, "read") })
	if err := c.Settle(); err != nil || c.Expect != harness.Clean {
		t.Fatalf("%s, %v", c.Expect, err)
	}
	c.Guard.Original = nil
	result, err := regression.Run(t.Context(), c, c.Settled, regression.Options{})
	if err != nil || result.Failed == nil {
		t.Errorf("no variant shows the lost write: %v", err)
	}
}

// A case with such a setting would count as weakened, so no fix of its bug could be confirmed.
func TestShortSearchLeavesNoSettingThatTheSystemLacks(t *testing.T) {
	c := scenarios.DrawCase(expensiveStore(t, "forgets", blackout), 1, sim.NewSeeded(1))
	c.SnapshotEvery = 2 // as after a random step of the search
	shrunk := must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 2, Workers: 1}))
	if lost := shrunk.Case.Settled.Unread; len(lost) > 0 {
		t.Errorf("the shrunk case has %v", lost)
	}
}
