//go:build expensive

package systemtest

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
)

// The backup is complete only because it follows the catch-up, so it must do so in every variant.
func TestVariantsKeepABackupBehindItsWait(t *testing.T) {
	for _, pause := range []time.Duration{0, 200 * time.Millisecond} {
		t.Run(pause.String(), func(t *testing.T) {
			t.Parallel()
			c := caseOfSteps(t, scenarios.Must("raft/kv/calm").WithServers(3), func(c *steps.Cluster) {
				c.Must(c.Put("x", "1"))
				s := c.Others(c.Leader())[0]
				c.CatchUp(s)
				c.Sleep(pause)
				backup := c.Now()
				c.Sleep(200 * time.Millisecond)
				c.Fault("crash %v", s)
				c.Fault("restore %v disk as of %v", s, backup)
				c.Fault("restart %v", s)
				c.Want("x", "1")
			})
			c = guarding(t, c, "raft-leader-completeness")
			c.Scenario.System.Cost = 0 // few variants stretch the times enough, so it takes all of them
			wantPassingVariants(t, c)
		})
	}
}
