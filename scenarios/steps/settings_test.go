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
		})
	}
}
