package harness

import (
	"fmt"
	"strconv"
	"time"

	"schism/checker"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/timescale"
	"schism/scenarios/internal/observe/isolation"
	"schism/sim"
)

// This file applies System.TimeScale. A scenario in a table has the times of scale 1, and its scale may not have been
// measured yet. Runners and cases hold a copy whose HealAt and Settle are stretched, so the code that reads these
// fields need not know of the scale. A case takes its scale from its settings, and so never needs a measurement.

// scaled returns s at the time scale of its system, which the first call may measure.
func (s *Scenario) scaled() *Scenario {
	if s.scale != 0 || s.tools.Scale == nil {
		return s
	}
	return s.atScale(s.tools.Scale().Factor)
}

// atScale returns s at the given time scale: s itself if it has those times, or else a copy.
func (s *Scenario) atScale(factor int) *Scenario {
	old := s.factor()
	if factor == old {
		return s
	}
	c := *s
	c.scale = factor
	c.Settle = s.Settle / time.Duration(old) * time.Duration(factor)
	c.HealAt = s.HealAt / time.Duration(s.planFactor()) * time.Duration(c.planFactor())
	return &c
}

// factor returns the time scale of the deadlines of s, and of the timeouts of its clients.
func (s *Scenario) factor() int { return max(1, s.scale) }

// planFactor returns the time scale of the faults of s, and of the pauses of its clients.
func (s *Scenario) planFactor() int {
	if s.tools.HasFixedTimes {
		return 1
	}
	return s.factor()
}

// timeScale returns the time scale that c records. It is 1 if there is an error.
func (c *Case) timeScale() (int, error) {
	value, isScaled := valueOf(c.Settings, recorded.TimeScale)
	if !isScaled {
		return 1, nil
	}
	factor, err := timescale.Parse(value)
	if err != nil {
		return 1, fmt.Errorf("setting %s: %w", recorded.TimeScale, err)
	}
	return factor, nil
}

// recordScale adds a time scale above 1 to the settings of the run. The setting has no other value that the shrinker
// could try, and leaves the random numbers of all other settings in place.
func (h *host) recordScale() {
	if factor := h.scenario.factor(); factor > 1 {
		value := strconv.Itoa(factor)
		h.Run.record(Setting{Name: recorded.TimeScale, Value: value, usual: value})
	}
}

// longIsolation is the length of the shortest plain partition of the default scenarios, at the time scale 1.
const longIsolation = 3 * time.Second

// watchIsolations adds the observer that counts isolations of the leader, if the scenario has a time scale.
func (h *host) watchIsolations() {
	h.isolations = isolation.Counter{}
	if h.scenario.tools.Scale != nil {
		h.isolations.Leader = h.knownLeader
		h.isolations.Declared, _ = h.y.Members.(checker.Electing)
		h.isolations.Chances = h.chancesToSeeLeader
		h.isolations.Least = longIsolation * time.Duration(h.scenario.factor())
		h.watch = append(h.watch, &h.isolations)
	}
}

// knownLeader returns the latest leader that still claims to lead, or else the one that the written values show, or 0.
func (h *host) knownLeader(sim.View) sim.NodeID {
	switch latest := h.tale.leader; {
	case latest != 0 && h.tale.roles[latest.Number()-1].Leads:
		return latest
	case latest == 0 && h.infersLeader && h.stage.copies.IsVisible():
		return h.stage.copies.Leader()
	}
	return 0
}

// chancesToSeeLeader counts the moments at which knownLeader could have shown a new leader: every event if the servers
// report their leader, and otherwise the writes that would have revealed it.
func (h *host) chancesToSeeLeader(v sim.View) uint64 {
	if h.tale.leader != 0 || !h.infersLeader {
		return v.Seq()
	}
	return uint64(h.stage.copies.RevealingWrites())
}
