package steps_test

import (
	"strconv"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
)

func TestClusterHasTheSettingsOfItsScenario(t *testing.T) {
	for _, lingers := range []bool{false, true} {
		s := scenarios.Must("raft/kv/calm").WithSetting("no-check-quorum", strconv.FormatBool(lingers))
		steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
			c.Must(c.Put("color", "blue"))
			c.Fault("deafen leader")
			c.Sleep(3 * time.Second)
			if err := c.Put("color", "green"); (err != nil) != lingers {
				t.Errorf("with no-check-quorum=%v, the write returns %v", lingers, err)
			}
		}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 5}))
	}
}

func TestStepsWaitForLongTimeouts(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("election-timeout", "10s")
	steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
		c.Must(c.Put("color", "blue"))
		c.Fault("isolate all for 35s")
		if c.Leader() == 0 {
			t.Error("the step has given up before the election")
		}
		c.Want("color", "blue")
	})
}
