// Package caseedit has the edits of cases that shrinking, explaining and regression cases share.
package caseedit

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// Inputs returns an independent copy of the parts of c that determine its run and its variants. The copy has no
// expected result and no guard.
func Inputs(c *harness.Case) *harness.Case {
	return &harness.Case{
		Scenario: c.Scenario, Seed: c.Seed, Servers: c.Servers, Network: c.Network, Disk: c.Disk, Probe: c.Probe,
		SnapshotEvery: c.SnapshotEvery, Settings: slices.Clone(c.Settings), Workload: c.Workload.Clone(),
		Schedule: slices.Clone(c.Schedule), Pins: slices.Clone(c.Pins), Interruptions: slices.Clone(c.Interruptions),
		Waits: c.Waits,
	}
}

// WithValues returns the Inputs of c with those of the given settings that c lacks.
func WithValues(c *harness.Case, values []constants.Constant) *harness.Case {
	c = Inputs(c)
	for _, v := range values {
		if !slices.ContainsFunc(c.Settings, func(s harness.Setting) bool { return s.Name == v.Name }) {
			c.Settings = append(c.Settings, harness.Setting{Name: v.Name, Value: v.Value})
		}
	}
	return c
}

// Observed returns a copy of c whose whole programs report to o. Its run is that of c, and needs a runner of its own.
func Observed(c *harness.Case, o *programio.Observation) *harness.Case {
	setUp := c.Scenario.System.Setup
	if setUp == nil {
		return c
	}
	scenario := *c.Scenario
	scenario.System.Setup = func(r *harness.Run) harness.System {
		y := setUp(r)
		newServer := y.Server
		if newServer == nil {
			return y
		}
		y.Server = func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			m := newServer(id, servers)
			if p, ok := m.(programio.Program); ok {
				p.Observe(o)
			}
			return m
		}
		return y
	}
	observed := *c
	observed.Scenario = &scenario
	return &observed
}

// Recovers reports whether the schedule of c is empty, or has a recovery after all its faults. Otherwise even a correct
// system may not pass the checks at the end of the run.
func Recovers(c *harness.Case) bool {
	var lastFault, recovery time.Duration = -1, -1
	for _, e := range c.Schedule {
		_, core := e.Do.(nemesis.Core)
		_, recovers := e.Do.(nemesis.Recover)
		switch {
		case core:
			return true
		case IsTurn(e):
		case e.When.Waits():
			lastFault = max(lastFault, c.Scenario.HealTime()-1)
		case recovers:
			recovery = max(recovery, e.When.After)
		case e.Do.Takes() != 0:
			lastFault = max(lastFault, e.When.After)
		}
	}
	return lastFault < 0 || recovery > lastFault
}

// RecoverLate adds a recovery to the schedule of c, unless it has one. The recovery comes well after all faults and
// after the time of the violation, so that a slower system still reaches the violation.
func RecoverLate(c *harness.Case, violation sim.Time) {
	if Recovers(c) {
		return
	}
	last := time.Duration(max(violation, harness.LastInstant(c.Schedule)))
	at := min((2*last + 2*time.Second).Truncate(time.Second), c.Scenario.HealTime())
	if Waits(c) {
		at = c.Scenario.HealTime()
	}
	at = max(at, last.Truncate(time.Millisecond)+time.Millisecond)
	c.Schedule = append(slices.Clip(c.Schedule), nemesis.Entry{When: sim.Trigger{After: at}, Do: nemesis.Recover{}})
}

// Waits reports whether a fault of c, other than one of a turn, waits for a mark or a state.
func Waits(c *harness.Case) bool {
	return slices.ContainsFunc(c.Schedule, func(e nemesis.Entry) bool { return e.When.Waits() && !IsTurn(e) })
}

// IsTurn reports whether e belongs to a turn. Such a fault follows the recovery of the run, and is undone by itself.
func IsTurn(e nemesis.Entry) bool { return e.When.Mark == nemesis.MarkTurn }
