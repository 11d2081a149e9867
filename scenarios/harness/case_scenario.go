package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/internal/cases/constants"
	"schism/sim/printable"
)

// This file has the lines of a case that describe its test: the clients, a longer Settle, the Startup, and the
// constants. Each gives the parsed case a copy of its scenario, which the original run and all variants then share.

// scenarioLines returns these lines.
func (c *Case) scenarioLines() (text string) {
	s := c.Scenario
	if s.Clients > 0 {
		text += fmt.Sprintln("clients", s.Clients)
	}
	if s.ownSettle() > s.hostedSettle {
		text += fmt.Sprintln("settle", s.ownSettle())
	}
	text += s.startupLine()
	for _, constant := range c.constants {
		text += fmt.Sprintln("constant", constant)
	}
	if len(c.open) > 0 {
		text += fmt.Sprintln("open", strings.Join(c.open, " "))
	}
	return text
}

// ownSettle returns s.Settle without the effects of a time scale and of a script.
func (s *Scenario) ownSettle() time.Duration { return s.atScale(1).Settle - s.addedSettle() }

func headClients(c *Case, value string) error {
	n, err := strconv.Atoi(value)
	switch {
	case err == nil && n == c.Scenario.Clients:
		return nil
	case err != nil || n < 1 || n > maxWorkloadClients:
		return fmt.Errorf("clients: want 1 to %d, not %s", maxWorkloadClients, printable.Excerpt(value))
	case c.Scenario.Clients == 0:
		return fmt.Errorf("clients: the scenario %s has none", c.Scenario.Name)
	}
	c.Scenario = c.Scenario.clone()
	c.Scenario.Clients = n
	return nil
}

// headSettle never shortens a run, since the system may have become slower, and its test more patient.
func headSettle(c *Case, value string) error {
	most := max(24*time.Hour, c.Scenario.ownSettle())
	settle, err := time.ParseDuration(value)
	if err != nil || settle < 0 || settle > most {
		return fmt.Errorf("settle: want a duration of at most %v, not %s", most, printable.Excerpt(value))
	}
	if more := settle - c.Scenario.ownSettle(); more > 0 {
		c.Scenario = c.Scenario.clone()
		c.Scenario.Settle += more * time.Duration(c.Scenario.factor())
	}
	return nil
}

func headConstant(c *Case, text string) error {
	name, value := cutWord(text)
	if value == "" {
		return fmt.Errorf("constant: want a name and a value, not %s", printable.Excerpt(text))
	}
	c.constants = append(c.constants, constants.Constant{Name: name, Value: value})
	c.Scenario = new(*c.Scenario)
	c.Scenario.constants = c.constants
	return nil
}

// applyConstant lets package constants decide on a user's setting that the case of the run r does not fix.
func applyConstant[T Settable](r *Run, name string, usual T, others []T) {
	if !r.predates(name) || r.deployment.IsBuiltIn || isListed(name) || !isID(name) {
		return
	}

	listed := []string{fmt.Sprint(usual)}
	for _, other := range others {
		listed = append(listed, fmt.Sprint(other))
	}
	if value, isDecided := r.constants.Read(name, listed); isDecided && len(others) > 0 && r.constants.Notes(name) {
		r.given = append(r.given, Setting{Name: name, Value: value})
	}
}

// isHostDefault reports whether schism has chosen the values of a setting of whole programs, now and for the case of r.
func (r *Run) isHostDefault(name string) bool {
	return r.deployment.Settings != nil && !slices.Contains(r.deployment.Stated, name) && !r.constants.Notes(name)
}

// ConstantsOf returns the settings of the run r that its case does not fix. It is exported for schism's own packages
// only.
func ConstantsOf(r *Report) *constants.Log { return &r.constants }
