package steps_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/steps"
)

var (
	store     = memoryStore(scenarios.KV(1), false)
	fourSeeds = scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 4})
	unshrunk  = scenarios.WithShrinking(0)
)

func TestSkipActsOnOneSeed(t *testing.T) {
	c := newChild(t, func() {
		runs := 0
		steps.Run(t, store, func(t *testing.T, c *steps.Cluster) {
			runs++
			if runs == 1 {
				c.Fault("crash n1 forever") // a skipped run needs no verdict
				t.Skip()
			}
			if runs == 3 {
				t.Error("the third run fails")
			}
		}, fourSeeds)
	})
	expect(t, c.fails(), `FAIL: .*/memory/calm/seed=3 `, "repeat   SCHISM_SEED=3 ")
	expect(t, c.passes("SCHISM_RUNS=2", "-test.v"), "1 valid run of memory/calm, and 1 that the test has skipped")
	expect(t, c.passes("SCHISM_RUNS=1", "-test.v"), `SKIP: \w+/memory/calm `, "every run was skipped")
}

func TestCommandOfRunRepeatsItsSeed(t *testing.T) {
	c := newChild(t, func() {
		steps.Run(t, raft, func(t *testing.T, c *steps.Cluster) { t.Errorf("elected at %d", c.Now()) })
	})
	output := c.fails("SCHISM_SEEDS=100-120", "SCHISM_SHARD=2/3")
	want := electionIn(t, output)
	expect(t, c.fails(c.repeatArguments(output)...), want)
	expect(t, c.fails("SCHISM_SEED=101", "-test.run="+t.Name()+"/raft/kv/calm"), want)
	expect(t, c.fails("SCHISM_RUNS=200", "-test.run="+t.Name()+"/raft/kv/calm/seed=101$"), want)
}

// cleaner is the part of a test that cleanups need.
type cleaner interface {
	Cleanup(func())
	Error(...any)
}

func TestCleanupTakesSteps(t *testing.T) {
	started, cleanups := 0, 0
	isolate := func(t cleaner, c *steps.Cluster) {
		started++
		c.Fault("isolate leader")
		t.Cleanup(func() {
			c.Fault("heal")
			c.Go(func() {
				c.Sleep(time.Second)
				c.Must(c.Put("x", "1"))
				cleanups++
			})
		})
	}

	t.Run("Start", func(t *testing.T) { isolate(t, steps.Start(t, raft)) })
	steps.Run(t, raft, func(t *testing.T, c *steps.Cluster) { isolate(t, c) }, fewSeeds)
	checkWalks(t, raft, 5, func(t *rapid.T, c *steps.Cluster) { isolate(t, c) })
	if started == 0 || cleanups != started {
		t.Errorf("%d of %d cleanups have written", cleanups, started)
	}
}

func TestViolationInACleanupIsReported(t *testing.T) {
	breakCanary := func(t cleaner, c *steps.Cluster) {
		t.Cleanup(func() {
			for range 5 {
				mixedSteps(c, 10)
			}
			t.Error("the cleanup has reached its end")
		})
	}
	output, _ := failing(t, func() {
		canary := scenarios.Must("raft/kv/canary")
		steps.Run(t, canary, func(t *testing.T, c *steps.Cluster) { breakCanary(t, c) }, unshrunk)
		steps.Check(t, canary, func(t *rapid.T, c *steps.Cluster) { breakCanary(t, c) }, unshrunk)
	})
	expect(t, output, "(?s)(seed[ =][0-9]+ fails.*VIOLATION.*){2}")
	reject(t, output, `\[rapid\]`, "reached its end", "panic")
}

func TestSeedsRunInParallel(t *testing.T) {
	c := newChild(t, func() {
		steps.Run(t, store, func(t *testing.T, c *steps.Cluster) {
			t.Parallel()
			c.Must(c.Put("x", "1"))
			if t.Name() > "TestSeedsRunInParallel/memory/calm/seed=4" {
				t.Error("a late seed")
			}
		}, fourSeeds)
	})
	expect(t, c.passes("-test.v"), "4 valid runs")
	expect(t, c.fails("SCHISM_RUNS=8"), "repeat   SCHISM_SEED=5 ")
}

func TestFaultWithoutEffectGetsANotice(t *testing.T) {
	for _, tt := range []struct{ fault, want string }{
		{"wipe all", `"wipe all" had no effect: n1 was running`},
		{"restart leader", `"restart leader" had no effect: n\d was running`},
		{"after leader-elected crash leader", `"after leader-elected crash leader" had no effect: it waited in vain`},
		{"rule drop InstallSnapshot from * to *", "had no effect: no InstallSnapshot passed"},
		{"crash leader", `^1 valid run`},
	} {
		t.Run(tt.fault, func(t *testing.T) {
			r := record(t, raft, func(_ testing.TB, c *steps.Cluster) {
				c.Sleep(time.Second)
				c.Fault("%s", tt.fault)
			})
			expect(t, r.log, tt.want, "1 valid run")
			reject(t, r.log, "does not claim to tolerate")
		})
	}
}

func TestPassingTestPrintsItsNoticesOnlyInTheLog(t *testing.T) {
	c := newChild(t, func() {
		s := memoryStore(scenarios.KV(1), false)
		s.System.SafetyOnly = true
		s.System.Trial = func(*scenarios.Scenario) ([]string, error) { return []string{"a doubt of the trial"}, nil }
		steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) { c.Must(c.Put("x", "1")) }, fewSeeds)
		steps.Run(t, store, func(_ *testing.T, c *steps.Cluster) {
			for range 2 {
				c.Fault("crash n1")
			}
		}, fewSeeds)
		steps.Check(t, store.WithFaults("1s pause n1"), func(_ *rapid.T, c *steps.Cluster) {
			c.Fault("resume n1")
			for range 2 {
				c.Fault("crash all")
			}
		})
	})
	expect(t, c.passes("-rapid.checks=3"), `^PASS\n`)

	output := c.passes("-rapid.checks=3", "-test.v")
	expect(t, output, `steps_test.go:\d+ had no effect in 2 of its 4 steps; in the first, "crash n1", n1 was down`,
		`no effect in 3 of its 3 steps; in the first, "resume n1"`, "the steps replace the faults of WithFaults",
		"a lost write can pass: System.SafetyOnly", "a doubt of the trial")
	reject(t, output, "crash all")
}

func TestFailedAssertionNamesItsIdleFaults(t *testing.T) {
	r := record(t, store, func(_ testing.TB, c *steps.Cluster) {
		c.Put("x", "1")
		c.Fault("wipe n1")
		c.Want("x", "")
	})
	expect(t, r.log, `notice   "wipe n1" had no effect`)
}
