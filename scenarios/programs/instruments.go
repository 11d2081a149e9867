package programs

import (
	"fmt"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
)

// raceSetting selects the runs whose servers have the race detector.
const raceSetting, raceOff, raceOn = "go.race", "off", "on"

// raceSlowdown multiplies Limits.Step under the race detector.
const raceSlowdown = 10

// instruments are the additions to the binaries of the servers in one run.
type instruments struct{ race, cover bool }

func checkRace(values ...string) error {
	for _, value := range values {
		if value != raceOff && value != raceOn {
			return fmt.Errorf("want %s or %s, not %q", raceOff, raceOn, value)
		}
	}
	return nil
}

// drawInstruments draws whether a run has the race detector, and builds the binaries that the run or its hunt needs.
// Only a case, or a hunt with coverage, can need one that [Cluster.Build] has not built.
func (b *blueprint) drawInstruments(r *harness.Run) (race bool) {
	value := harness.Opt(r, raceSetting, raceOff, b.settings.race)
	if err := checkRace(value); err != nil {
		harness.Refuse(fmt.Errorf("setting %s: %w", raceSetting, err))
	}
	values := append([]string{value}, b.settings.race...)
	if err := b.buildInstruments(values, harness.Profile(r) != nil); err != nil {
		harness.Refuse(err)
	}
	return value == raceOn
}

// buildInstruments builds the servers for the given values of raceSetting.
func (b *blueprint) buildInstruments(race []string, cover bool) error {
	for _, value := range race {
		for _, p := range b.all {
			if p == b.client {
				continue
			}
			if _, err := p.buildWith(instruments{value == raceOn, cover}); err != nil {
				return fmt.Errorf("programs: building %s: %w", p.Package, err)
			}
		}
	}
	return nil
}

// instrument gives p, a server that runs c, the binary for the run.
func (c *compiled) instrument(p *node.Program, r *harness.Run, race bool) *node.Program {
	var err error
	p.Cover = harness.Profile(r)
	if p.Binary, err = c.buildWith(instruments{race, p.Cover != nil}); err != nil {
		panic(fmt.Sprintf("programs: building %s: %v", c.Package, err))
	}
	if race {
		p.StepTime *= raceSlowdown
	}
	return p
}
