package scenarios

import (
	"fmt"

	"schism/scenarios/internal/cases/pagename"
	"schism/scenarios/lesson"
)

// findSaved is Find for the scenario of a saved case. It also has the scenarios of the teaching page, which belong to
// every table although none lists them.
func (t Table) findSaved(name string) (*Scenario, error) {
	s, err := t.Find(name)
	page, isOfPage := pagename.Parse(name)
	if err == nil || !isOfPage {
		return s, err
	}

	const usualServers = 5 // for a case without its own number
	x := lesson.Experiment{Protocol: page.Protocol, Servers: usualServers, Work: make([][]string, page.Clients),
		Seconds: page.Seconds, Switches: page.Switches, Classroom: page.Classroom}
	c, err := x.Case()
	if err != nil {
		return nil, fmt.Errorf("the scenario %s: %w", name, err)
	}

	tools := allTools
	tools.WayPast = nil // its advice is about a scenario in the user's table
	c.Scenario.Equip(tools, false)
	return c.Scenario, nil
}
