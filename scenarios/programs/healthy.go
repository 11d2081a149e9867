package programs

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/internal/plans/deployment"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/stacks"
)

// healthyRuns makes the runs with which stalled servers are compared, each when a violation first needs it. Such a run
// depends only on the cluster and on its [variant], so it is the same for every scenario, worker and subcommand.
type healthyRuns struct {
	blueprint *blueprint
	system    harness.System
	// results maps the text of a variant to a func() *stacks.Healthy.
	results sync.Map
}

// variant holds the properties of a run that can give its servers other goroutines.
type variant struct {
	servers int
	// settings holds the user's own settings, and the time scale.
	settings  map[string]string
	isUpgrade bool
}

// of returns node.Run.Healthy for a run. h is nil in the runs that only prepare others.
func (h *healthyRuns) of(run *runSettings) func(isUpgrade bool) *stacks.Healthy {
	if h == nil {
		return nil
	}
	return func(isUpgrade bool) *stacks.Healthy {
		v := variant{servers: len(run.Servers), settings: maps.Clone(run.own), isUpgrade: isUpgrade}
		if scale := run.Setting(recorded.TimeScale); scale != "" {
			v.settings[recorded.TimeScale] = scale
		}
		result, _ := h.results.LoadOrStore(fmt.Sprintf("%#v", v), sync.OnceValue(func() *stacks.Healthy {
			return node.HealthyServers(h.caseOf(v))
		}))
		return result.(func() *stacks.Healthy)()
	}
}

// caseOf returns the case without faults for a variant.
func (h *healthyRuns) caseOf(v variant) *harness.Case {
	plain := *h.blueprint
	plain.healthy = nil
	plain.raft = nil // a broken rule would end the run
	if v.isUpgrade {
		plain.server = plain.upgrade
		plain.nodes = nil
	}
	y := h.system
	y.Setup = plain.setUp
	y.Protocol.Deployment.Proofs = nil // their keys do not tell the releases apart

	s := harness.Scenario(deployment.Calm(&y))
	s.Servers = v.servers
	if plain.clients != nil {
		s.Clients = 3
	}
	c := calibrate.CalmCase(s.WithSystem(y))
	for _, name := range slices.Sorted(maps.Keys(v.settings)) {
		c.Settings = slices.DeleteFunc(c.Settings, func(s harness.Setting) bool { return s.Name == name })
		c.Settings = append(c.Settings, harness.Setting{Name: name, Value: v.settings[name]})
	}
	return c
}
