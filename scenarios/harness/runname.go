package harness

import (
	"fmt"

	"schism/scenarios/internal/cases/runname"
)

// provenance holds the name under which the run of a case can be repeated without that case. Anyone may copy a case
// and edit its fields, so the name counts only while the case has the same inputs.
type provenance struct {
	name, inputs string
	// stem is the beginning of the names of its files, or "" for the scenario and the seed.
	stem string
}

// Name returns the scenario and the seed, such as "raft/kv/canary seed 7", if the case was drawn from that pair, and
// has not changed since. A case that was shrunk, edited or read from a file is "a case of raft/kv/canary".
func (c *Case) Name() string {
	if !c.hasProvenance() {
		return runname.OfCase(c.Scenario.Name)
	}
	return c.provenance.name
}

// RunName returns FileName without the extension, such as "raft-kv-canary-7". It is exported for schism's own packages
// only.
func (c *Case) RunName() string {
	if c.provenance.stem != "" {
		return c.provenance.stem
	}
	return runname.Stem(c.Scenario.Name, fmt.Sprint(c.Seed))
}

// NameAfterTest returns a copy of c with the name of a test's run. It is exported for schism's own packages only.
func NameAfterTest(c *Case, run runname.InTest) *Case {
	named := *c
	named.provenance = provenance{name: run.String(), stem: run.Stem(), inputs: c.inputText()}
	return &named
}

// NameOfSeed names the run that s draws from a seed. It is exported for schism's own packages only.
func NameOfSeed(s *Scenario, seed uint64) string { return runname.OfSeed(s.Name, s.changes, seed) }

// IsNamesake reports whether s is a copy that has kept the name of its scenario, so that the name may stand for other
// runs than those of s. It is exported for schism's own packages only.
func IsNamesake(s *Scenario) bool {
	return s.changes.Flags() != nil || s.equipped != nil && s.equipped != s && s.equipped.Name == s.Name
}

func (c *Case) hasProvenance() bool {
	return c.provenance.name != "" && c.provenance.inputs == c.inputText()
}

// inputText returns all that determines the run of c.
func (c *Case) inputText() string {
	return fmt.Sprintln(c.Scenario.Name, changeLines(c.Scenario.changes), c.parameters(nil), c.Workload.String(),
		c.Schedule.String(), c.Pins, c.Interruptions == nil, c.Interruptions)
}

// heading names the run in the first line of its story. That of a case becomes part of its file, and so does not depend
// on the provenance.
func (r *Report) heading() string {
	s := r.Scenario
	switch {
	case r.of != nil:
		return runname.OfCase(s.Name)
	case !r.Seeded:
		return "a run of " + s.Name
	case s.changes.Flags() != nil:
		return NameOfSeed(s, r.Seed)
	}
	return fmt.Sprintf("%s, seed %d", s.Name, r.Seed)
}
