package steps_test

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
)

func TestDuringFailsIfItsSeedIsSkipped(t *testing.T) {
	child := newChild(t, func() {
		steps.Run(t, scenarios.Must("raft/kv/calm").WithServers(3), func(t *testing.T, c *steps.Cluster) {
			if strings.HasSuffix(t.Name(), "seed=1") {
				t.Skip()
			}
			c.During("isolate n1", func() { c.Put("x", "1") })
		}, twoSeeds)
	})
	expect(t, child.fails(), `nothing was swept, since seed 1 .* such as 2`)
	child.passes("SCHISM_SEED=2")
	child.passes("-test.run=^" + t.Name() + "$/raft/kv/calm/seed=2$")
}

func TestDuringLimitsOnlyTheRangeThatItSweeps(t *testing.T) {
	steps.Run(t, scenarios.Must("raft/kv/calm").WithServers(3), func(t *testing.T, c *steps.Cluster) {
		c.During("isolate n1", func() {
			if strings.Contains(t.Name(), "seed=1") {
				c.Sleep(time.Millisecond)
			}
		})
	}, twoSeeds)
}
