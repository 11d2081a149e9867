package harness

import (
	"fmt"
	"strconv"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// This file lets a run of the scenario every-line repeat the run that has listed its lines. The seed of the run draws
// the faults. The seed of that other run, the base seed, decides everything else: the number of servers, the settings,
// the operations, and the choices of the world.

// baseSeedOf returns the base seed of the run with the given seed. In most scenarios that is the seed itself.
func (s *Scenario) baseSeedOf(seed uint64) uint64 {
	if s.tools.Lines == nil {
		return seed
	}
	return s.tools.Lines().Origin(seed)
}

// planChooser returns the chooser for the faults of the run with the given seed. c is that of its base seed.
func planChooser(c *sim.Seeded, seed uint64) *sim.Seeded {
	if c.Seed() == seed {
		return c
	}
	return sim.NewSeeded(seed)
}

// shiftTo returns the setting with which a case of the given seed has the base seed.
func shiftTo(base, seed uint64) Setting {
	value := strconv.FormatInt(int64(base-seed), 10)
	return Setting{Name: recorded.SeedShift, Value: value, usual: value}
}

// baseSeed returns the base seed of the run of c.
func (c *Case) baseSeed() (uint64, error) {
	value, isShifted := valueOf(c.Settings, recorded.SeedShift)
	if !isShifted {
		return c.Seed, nil
	}
	shift, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("setting %s: want a whole number, not %q", recorded.SeedShift, value)
	}
	return c.Seed + uint64(shift), nil
}
