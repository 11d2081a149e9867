package cluster

import (
	"time"

	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/stacks"
)

// HealthyNodes describes the nodes in a short run without faults, or returns nil. That run adds no logs and no figures.
func (t *Test) HealthyNodes() *stacks.Healthy {
	calm := *t
	calm.Limit = min(t.Limit, 5*time.Second)
	calm.Nemeses = nil
	calm.Recovery = true
	calm.RaftNames = nil
	calm.Logs = nil
	calm.Record = nil
	calm.Healthy = nil

	s, y := calm.Scenario()
	return node.HealthyServers(calibrate.CalmCase(s.WithSystem(y)))
}
