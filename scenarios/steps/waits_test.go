package steps_test

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/steps"
)

// checkWaitsWithOtherSeeds requires that each call of a test with the scenario's faults follows the answer to the last
// one, whatever the seed, and that the resulting case can be saved.
func checkWaitsWithOtherSeeds(t *testing.T, s *scenarios.Scenario) {
	var c *scenarios.Case
	keep := func(config *testconfig.Config) { config.OnPassed = func(passed *harness.Case) { c = passed } }
	steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) {
		c.StartFaults()
		for _, value := range []string{"1", "2", "3", "4", "5", "6"} {
			c.Sleep(time.Second)
			c.Put("x"+value, value)
			c.Get("x" + value)
		}
	}, keep, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}))

	for range 3 {
		c.Seed++
		v := harness.Awaited(c)
		if err := harness.SettleByOneRun(v); err != nil || v.Expect != harness.Clean || v.Waits == nil {
			t.Fatalf("%v\n%s", err, v.Text())
		}
		if _, err := harness.ParseCase(v.Text(), scenarios.Table{s}.Find); err != nil {
			t.Fatal(err)
		}

		// The waits of v have the times of its run, so none may end late again.
		isLate := false
		for i, w := range harness.Awaited(v).Waits {
			isLate = isLate || w.At != v.Waits[i].At
		}
		history := v.Settled.History
		for i := 1; i < len(history) && history[i].Call.Sub(0) < lastAnswer(v); i++ {
			isLate = isLate || history[i].Call < history[i-1].Return
		}
		if isLate {
			t.Fatalf("a line overtakes a wait:\n%s", v.Text())
		}
	}
}

func lastAnswer(c *scenarios.Case) (at time.Duration) {
	for _, w := range c.Waits {
		if w.For == experiment.Answer {
			at = w.At
		}
	}
	return at
}

func TestWaitsHoldWithOtherSeeds(t *testing.T) {
	for _, name := range []string{"raft/kv/crash-storm", "raft/kv/isolate-leader"} {
		checkWaitsWithOtherSeeds(t, scenarios.Must(name))
	}
}
