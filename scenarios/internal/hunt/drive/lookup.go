package drive

import (
	"fmt"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/pagename"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/tool/lesson"
)

// Lookup finds the scenarios of saved cases. Besides those of a table, it has the default scenarios that the table
// leaves out, those to which it has added a property, and those of the teaching page, which belong to every table.
type Lookup struct {
	// Finder is the table, and All lists its scenarios.
	corpus.Finder
	All []*harness.Scenario
}

// Find returns the scenario with the name that a case has.
func (l Lookup) Find(name string) (*harness.Scenario, error) {
	s, err := l.Finder.Find(name)
	if err == nil {
		return s, nil
	}
	if s := usual.LeftOut(name, l.All); s != nil {
		return s, nil
	}
	for _, s := range l.All {
		if harness.HasProperty(s) && harness.WithPropertiesOf(s, name).Name == name {
			return harness.WithPropertiesOf(s, name), nil
		}
	}
	page, isOfPage := pagename.Parse(name)
	if !isOfPage {
		return nil, err
	}

	const usualServers = 5 // for a case without its own number
	x := lesson.Experiment{Protocol: page.Protocol, Servers: usualServers, Work: make([][]string, page.Clients),
		Seconds: page.Seconds, Switches: page.Switches, Classroom: page.Classroom}
	c, err := x.Case()
	if err != nil {
		return nil, fmt.Errorf("the scenario %s: %w", name, err)
	}

	tools := usual.Tools
	tools.WayPast = nil // its advice is about a scenario in the user's table
	c.Scenario.Equip(tools, false)
	return c.Scenario, nil
}

// Must is Find for a name that is known to exist.
func (l Lookup) Must(name string) *harness.Scenario {
	if s, err := l.Find(name); err == nil {
		return s
	}
	return l.Finder.Must(name)
}

// Has reports whether Find has a scenario with the name.
func (l Lookup) Has(name string) bool {
	_, err := l.Find(name)
	return err == nil
}
