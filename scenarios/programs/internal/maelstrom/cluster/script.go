package cluster

import (
	"fmt"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
)

// MaxOperations bounds the mean number of requests in the workload of a run.
const MaxOperations = 90_000

// followingScript returns the test for a run. If the run has the faults of Scenario.WithFaults, its requests continue
// until after them, even beyond Limit.
func (t *Test) followingScript(h *harness.Run) *Test {
	span, _ := time.ParseDuration(h.Setting(recorded.Span)) // other runs lack the setting
	if span == 0 {
		return t
	}

	c := *t
	c.hasScript = true
	if span <= t.Limit {
		return &c
	}

	c.Limit = span
	growth := (span + t.Limit - 1) / t.Limit
	c.ExpectedCPU *= growth
	c.CPULimit *= growth
	if least := span / MaxOperations; t.Pause > 0 && t.Pause < least {
		c.Pause = least
		h.Notice(fmt.Sprintf("the faults last so long that the rate is lowered to %d requests a second",
			time.Second/least))
	}
	return &c
}
