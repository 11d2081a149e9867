package steps_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/steps"
)

// This file tests which runs keep the full wait after their recovery.

// hasFullWait reports whether a run of raft/kv/calm has lasted for ten election timeouts after its recovery.
func hasFullWait(r *scenarios.Report) bool {
	return r.End.Sub(harness.LastInstant(r.Schedule)) >= 6*time.Second
}

// recordingWaits returns s, and a list with an element for each of its runs that is true if it had the full wait.
func recordingWaits(s *scenarios.Scenario) (*scenarios.Scenario, *[]bool) {
	var areFull []bool
	return s.WithProperty("wait", func(r *scenarios.Report) error {
		areFull = append(areFull, hasFullWait(r))
		return nil
	}), &areFull
}

func isolateTheLeader(c *steps.Cluster) {
	c.Must(c.Put("x", "1"))
	c.Fault("isolate leader")
	c.Sleep(time.Second)
}

// waitsOfRun returns the list of recordingWaits for a test of Run with the given seeds.
func waitsOfRun(t *testing.T, s *scenarios.Scenario, seeds scenarios.Seeds) []bool {
	s, areFull := recordingWaits(s)
	steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
		if strings.HasSuffix(t.Name(), fmt.Sprint("seed=", seeds.First)) {
			*areFull = nil // the scenario was tried before its first seed
		}
		isolateTheLeader(c)
	}, scenarios.WithSeeds(seeds))
	return *areFull
}

func TestOneSeedInEightKeepsTheFullWait(t *testing.T) {
	areFull := waitsOfRun(t, scenarios.Must("raft/kv/calm"), scenarios.Seeds{First: 7, Last: 39})
	if len(areFull) != 33 || !areFull[0] {
		t.Fatalf("got %v, want one judgement for each seed, and the full wait for the first", areFull)
	}
	for block := range slices.Chunk(areFull[1:], 8) {
		if i := slices.Index(block, true); i < 0 || slices.Contains(block[i+1:], true) {
			t.Errorf("got %v, want the full wait for one of eight seeds", block)
		}
	}
}

func TestASingleRunKeepsTheFullWait(t *testing.T) {
	for seed := uint64(1); seed <= 3; seed++ {
		s, areFull := recordingWaits(scenarios.Must("raft/kv/calm"))
		t.Run("Start", func(t *testing.T) {
			isolateTheLeader(steps.Start(t, s, scenarios.WithSeeds(scenarios.Seeds{First: seed, Last: seed})))
			*areFull = nil
		})
		if !slices.Equal(*areFull, []bool{true}) {
			t.Errorf("seed %d: got %v", seed, *areFull)
		}
	}
}

func TestAScriptKeepsTheFullWait(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithFaults("1s crash n1")
	if areFull := waitsOfRun(t, s, scenarios.Seeds{First: 1, Last: 4}); len(areFull) != 4 ||
		slices.Contains(areFull, false) {
		t.Errorf("got %v", areFull)
	}
}

func TestCheckBeginsWithTheFullWait(t *testing.T) {
	t.Setenv("SCHISM_RUNS", "24") // one in eight has the full wait

	// Check makes at least that many runs, but would repeat their seeds up to rapid's number of checks.
	checks := flag.Lookup("rapid.checks").Value
	defer checks.Set(checks.String())
	checks.Set("1")

	s, areFull := recordingWaits(scenarios.Must("raft/kv/calm"))
	isFirst := true
	steps.Check(t, s, func(_ *rapid.T, c *steps.Cluster) {
		if isFirst {
			*areFull = nil
		}
		isFirst = false
		isolateTheLeader(c)
	}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1000}))
	if !(*areFull)[0] || !slices.Contains(*areFull, false) {
		t.Errorf("got %v", *areFull)
	}
}

// The first seed has the full wait, so it takes no steps here.
func TestInvariantFailsAtItsStepWhateverTheWait(t *testing.T) {
	c := newChild(t, func() {
		steps.Run(t, scenarios.Must("raft/kv/canary"), func(t *testing.T, c *steps.Cluster) {
			if strings.HasSuffix(t.Name(), "seed=1") {
				return
			}
			mixedSteps(c, 10)
			c.Fault("split leader+1 | rest")
			c.Put("x", "lost")
			c.Sleep(5 * time.Second)
			t.Error("a later assertion")
		}, scenarios.WithShrinking(0))
	})
	output := c.fails()
	expect(t, output, `(?s)seed=2 .*a violation has ended the run at this step`, "VIOLATION")
	reject(t, output, "a later assertion")
}

func TestParallelSeedsKeepTheFullWait(t *testing.T) {
	var short atomic.Int32
	s := scenarios.Must("raft/kv/calm").WithProperty("wait", func(r *scenarios.Report) error {
		if len(r.Schedule) > 2 && !hasFullWait(r) { // the trial of the scenario has no steps
			short.Add(1)
		}
		return nil
	})
	steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
		if !strings.HasSuffix(t.Name(), "seed=1") {
			t.Parallel()
		}
		isolateTheLeader(c)
	}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 6}))
	if got := short.Load(); got != 1 {
		t.Errorf("%d runs have the short wait, want only the second, which overlaps no earlier one", got)
	}
}

// A single run has the full wait, so the seed of such a violation passes alone.
func TestAViolationOfTheShortWaitSaysThatItsSeedPasses(t *testing.T) {
	c := newChild(t, func() {
		s := scenarios.Must("raft/kv/calm").WithProperty("wait", func(r *scenarios.Report) error {
			isWanted := !hasFullWait(r) || os.Getenv("FAILS_ALWAYS") != "" && r.Seed == 2
			if len(r.Schedule) > 2 && isWanted { // the trial of the scenario has no steps
				return errors.New("the wait is wrong")
			}
			return nil
		})
		steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) { isolateTheLeader(c) }, scenarios.WithShrinking(0))
	})
	const notice = "its seed alone gets the full wait"
	expect(t, c.fails(), "with seed 2 fails", notice, "SCHISM_CASE=")
	c.passes("SCHISM_SEED=2")
	reject(t, c.fails("FAILS_ALWAYS=1"), notice)
}
