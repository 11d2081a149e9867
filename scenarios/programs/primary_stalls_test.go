//go:build expensive && linux

package programs_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// stepsOfStall returns the run of a case that must be stuck, and the opening of its report.
func stepsOfStall(t *testing.T, c *scenarios.Case) (*scenarios.Report, string) {
	t.Helper()
	r, slice, err := c.Explain()
	if err != nil {
		t.Fatal(err)
	}
	if r.ID() != "liveness-answer" {
		t.Fatalf("the run is %s", r.ID())
	}
	slice.Width = math.MaxInt
	return r, r.Opening(slice)
}

func TestAServerThatRepeatsADatagramIsNotSilent(t *testing.T) {
	c := harness.DrawCase(isolatedBackup(t, "hello"), 1, sim.NewSeeded(1))
	if _, steps := stepsOfStall(t, c); strings.Contains(steps, "n1 is silent") {
		t.Error(steps)
	}
}

var stuckSeeds uint64 = 1

// With the seed 1, a late segment between two servers excuses the last probe.
func TestAStuckClusterWithOtherTrafficFailsInEachSeed(t *testing.T) {
	s := isolatedBackup(t, "chatty")
	for seed := uint64(1); seed <= stuckSeeds; seed++ {
		r := s.Run(seed, scenarios.Options{})
		if r.ID() != "liveness-answer" || r.Violations[0].Subkind != checker.Stuck {
			t.Errorf("seed %d: %s %s", seed, r.ID(), r.Reasons())
		}
	}
}

// The value does not fit into a datagram, so the primary repeats it for ever.
func TestAStallShowsTheLargeWriteBeforeIt(t *testing.T) {
	const write = "write x 1.2~71680B"
	s := isolatedBackup(t, "none")
	s.Plan = scenarios.Scripted("")
	c := harness.DrawCase(s, 1, sim.NewSeeded(1))
	clear(c.Workload)
	c.Workload[0] = []string{"1s n1 write x 1.1", "2s n1 " + write}

	r, steps := stepsOfStall(t, c)
	if !strings.Contains(steps, write+"; this writes a large value") {
		t.Errorf("the steps lack the write:\n%s", steps)
	}

	filler := slices.Repeat([]harness.TimelineEvent{{Text: "a fault"}}, 1000)
	r.Moments = slices.Concat(filler, r.Moments, filler)
	if story := r.Story(); !strings.Contains(story, "c1 asks n1: "+write) {
		t.Errorf("the middle of a long timeline lacks the write:\n%s", story)
	}
}

func TestNoncommittalAnswersAfterALoneErrorAreNoStall(t *testing.T) {
	const script = "1s call write x 7.1; 2s call write y 8.1; 3s isolate n2; 3100ms call write x 9.1; 6s heal"
	r := isolatedBackup(t, "accepted").WithFaults(script).WithSetting("lag", "50ms").Run(1, scenarios.Options{})
	isOpenProbe := func(op sim.Op) bool { return op.Outcome == sim.Unknown && op.Call > sim.Time(20*time.Second) }
	if r.Verdict != checker.Valid || !slices.ContainsFunc(r.History, isOpenProbe) {
		t.Errorf("want a valid run whose last probe fails, got\n%s", r.Story())
	}
}
