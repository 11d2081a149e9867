package steps_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

func wipeRunningServer(c *steps.Cluster) { c.Fault("wipe n1") }

func TestCallWithoutAnyEffectFailsItsTest(t *testing.T) {
	wipes := func(_ *testing.T, c *steps.Cluster) { wipeRunningServer(c) }
	const idleWipe = `has no verdict: the fault at idle_test.go:\d+ had no effect in 20 of its 20 steps; ` +
		`in the first, "wipe n1", n1 was running`

	for _, tt := range []struct {
		name string
		test func(*testing.T)
		want string
	}{
		{"20 seeds", func(t *testing.T) { steps.Run(t, store, wipes, firstSeeds(20)) }, idleWipe},
		{"3 seeds", func(t *testing.T) { steps.Run(t, store, wipes, firstSeeds(3)) }, idleWipe},
		{"Check", func(t *testing.T) {
			steps.Check(t, store, func(_ *rapid.T, c *steps.Cluster) { wipeRunningServer(c) })
		}, `no effect in 100 of its 100 steps`},
		{"another text each time", func(t *testing.T) {
			steps.Run(t, store, func(_ *testing.T, c *steps.Cluster) {
				for i := range 20 {
					c.Fault("%dms after no-such-mark crash n1", i+1)
				}
			}, firstSeeds(1))
		}, `20 of its 20 steps.* waited in vain`},
		{"the same text hits in another call", func(t *testing.T) {
			steps.Run(t, store, func(_ *testing.T, c *steps.Cluster) {
				wipeRunningServer(c)
				c.Fault("crash n1")
				c.Fault("wipe n1")
			}, fewSeeds)
		}, idleWipe},
		{"another kind hits in the same call", func(t *testing.T) {
			steps.Run(t, store, func(_ *testing.T, c *steps.Cluster) {
				for _, fault := range []string{"pause n1", "heal", "wipe n1"} {
					c.Fault(fault)
				}
			}, fewSeeds)
		}, idleWipe},
		{"a provocation that the leader ignores", func(t *testing.T) {
			steps.Run(t, raft.WithServers(3), func(_ *testing.T, c *steps.Cluster) {
				for _, what := range []string{"snapshot", "timeout-now"} {
					c.Fault("provoke leader %s", what)
				}
			}, fewSeeds)
		}, `has no verdict: .* 20 of its 20 steps; in the first, "provoke leader timeout-now", n\d ignored it`},
		{"beside the scenario's faults", func(t *testing.T) {
			steps.Run(t, store.WithFaults("1s pause n1; 2s resume n1"), func(_ *testing.T, c *steps.Cluster) {
				c.StartFaults()
				wipeRunningServer(c)
				c.Sleep(3 * time.Second)
				c.Fault("pause n1")
			}, fewSeeds)
		}, idleWipe},
	} {
		t.Run(tt.name, func(t *testing.T) {
			output, _ := failing(t, func() { tt.test(t) })
			expect(t, output, tt.want)
		})
	}
}

func firstSeeds(n uint64) scenarios.Option {
	return scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: n})
}

func TestCallThatMayMissPasses(t *testing.T) {
	crashIn := func(seed int, t *testing.T, c *steps.Cluster) {
		if strings.HasSuffix(t.Name(), fmt.Sprint("=", seed)) {
			c.Fault("crash n1")
		}
	}

	for _, tt := range []struct {
		name  string
		seeds uint64
		test  func(*testing.T, *steps.Cluster)
		want  string
	}{
		{"it hits in one seed", 30, func(t *testing.T, c *steps.Cluster) {
			crashIn(30, t, c)
			c.Fault("wipe n1")
		}, `29 of its 30 steps`},
		{"it hits in a further seed", 3, func(t *testing.T, c *steps.Cluster) {
			crashIn(12, t, c)
			c.Fault("wipe n1")
		}, `12 valid runs`},
		{"it hits in a skipped run", 30, func(t *testing.T, c *steps.Cluster) {
			crashIn(30, t, c)
			c.Fault("wipe n1")
			if strings.HasSuffix(t.Name(), "=30") {
				t.Skip()
			}
		}, `29 of its 29 steps`},
		{"a helper with two callers", 20, func(_ *testing.T, c *steps.Cluster) {
			wipeRunningServer(c)
			c.Fault("crash n1")
			wipeRunningServer(c)
		}, `20 of its 40 steps`},
		{"a loop", 20, func(_ *testing.T, c *steps.Cluster) {
			for _, target := range []string{"n1", "all"} {
				c.Fault("crash %s", target)
			}
		}, `20 of its 40 steps; in the first, "crash all"`},
		{"19 steps with one seed", 1, func(_ *testing.T, c *steps.Cluster) {
			for range 19 {
				c.Fault("wipe n1")
			}
		}, `(?s)19 of its 19 steps.* 1 valid run`},
		{"repairs", 20, func(_ *testing.T, c *steps.Cluster) {
			c.Fault("heal")
			c.Fault("restart n1")
		}, `20 of its 20 steps; in the first, "restart n1"`},
		{"a rule", 20, func(_ *testing.T, c *steps.Cluster) {
			c.Fault("rule drop Request from * to * for 1s")
			c.Sleep(2 * time.Second)
		}, `20 of its 20 steps.* no Request passed`},
		{"a hold that guards against a message", 20, func(t *testing.T, c *steps.Cluster) {
			votes := c.Hold(func(_, _ sim.NodeID, m sim.Message) bool { return m.Kind() == "RequestVote" })
			c.Must(c.Put("x", "1"))
			if held := votes.Messages(); len(held) > 0 {
				t.Errorf("the server has sent %v", held)
			}
		}, `20 of its 20 steps.* no message matched it`},
		{"a cut", 20, func(_ *testing.T, c *steps.Cluster) {
			c.Fault("cut n1 -> c1 for 1s")
			c.Sleep(2 * time.Second)
		}, `20 of its 20 steps`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newChild(t, func() { steps.Run(t, store, tt.test, firstSeeds(tt.seeds)) })
			expect(t, c.passes("-test.v"), tt.want)
		})
	}
}

func TestDrawnFaultsMayMiss(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, store, func(t *rapid.T, c *steps.Cluster) {
			c.Fault("crash n1")
			c.Fault("restart n1")
			for range 3 { // only the first step ever has an effect
				c.Fault("crash %v", rapid.SampledFrom(c.Servers()).Draw(t, "server"))
			}
		})
	})
	output := c.passes("-test.v")
	expect(t, output, "100 valid runs")
	reject(t, output, "no effect")
}

// A repeated seed has the same leader each time, so its misses say nothing about other seeds.
func TestCheckCountsTheMissesOfARepeatedSeedOnce(t *testing.T) {
	steps.Check(t, raft.WithServers(3), func(_ *rapid.T, c *steps.Cluster) {
		c.Leader()
		c.Fault("provoke n1 timeout-now")
		c.Fault("provoke n2 timeout-now")
		c.Fault("provoke n3 timeout-now")
	}, firstSeeds(1))
}
