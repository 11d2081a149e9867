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

// prepareInstruments builds the binaries that a run or its hunt needs. Only a case, or a hunt with coverage, can need
// one that [Cluster.Build] has not built.
func (b *blueprint) prepareInstruments(r *harness.Run, race bool) {
	values := []string{raceOff}
	if race {
		values = []string{raceOn}
	}
	values = append(values, b.settings.host[raceSetting]...)
	if err := b.buildInstruments(values, harness.Profile(r) != nil); err != nil {
		harness.Refuse(err)
	}
}

// buildInstruments builds the servers for the given values of raceSetting.
func (b *blueprint) buildInstruments(race []string, cover bool) error {
	for _, value := range race {
		for _, p := range b.serverPrograms() {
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
