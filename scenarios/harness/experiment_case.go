package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
	"schism/sim/printable"
)

// These keywords in the head of a case hold the arguments of WithServers, WithFaults and WithSetting. The run itself
// has the servers, the schedule and the settings of the case, which may have been shrunk or edited since. The arguments
// give it the same time limit, and let the shrinker draw other runs of the same experiment.
const (
	wordWithServers = "with-servers"
	wordWithFaults  = "with-faults"
	wordWithSetting = "with-setting"
	// wordWithout holds the argument of [Without].
	wordWithout = "without"
	// wordPast has no value, and stands for [PastViolations].
	wordPast = "past-violations"
)

// changeLines returns the lines of a head that record the changes.
func changeLines(c experiment.Changes) string {
	text := ""
	if c.Sizes != nil {
		text += fmt.Sprintln(wordWithServers, c.Sizes)
	}
	if c.Script != nil {
		text += fmt.Sprintln(wordWithFaults, c.Script)
	}
	if c.Without != 0 {
		text += fmt.Sprintln(wordWithout, c.Without.Words())
	}
	if c.IsPast {
		text += fmt.Sprintln(wordPast)
	}
	for _, s := range c.Settings {
		text += fmt.Sprintln(wordWithSetting, s.Name, s.Value)
	}
	return text
}

// parseChanges reads the lines of changeLines, wherever they stand in a head.
func parseChanges(head string) (c experiment.Changes, err error) {
	for line := range strings.Lines(head) {
		_, value := cutWord(line)
		word := headWord(line)
		switch word {
		case wordWithServers:
			c.Sizes, err = experiment.ParseSizes(value)
		case wordWithSetting:
			var s Setting
			s, err = parseSetting(value)
			c.Settings = c.Settings.With(s.Name, s.Value)
		case wordWithout:
			c.Without, err = classify.ParseKinds(value)
		case wordPast:
			c.IsPast = true
			if value != "" {
				err = fmt.Errorf("want no value, not %s", printable.Excerpt(value))
			}
		case wordWithFaults:
			c.Script, err = experiment.Parse(value, nil)
		}
		if err != nil {
			return c, fmt.Errorf("its line %s: %w", word, err)
		}
	}
	return c, nil
}

// asRecorded returns s with exactly the changes that the head of a case records. So a case keeps its run if the test
// now gives other arguments to WithFaults.
func (s *Scenario) asRecorded(head string) (*Scenario, error) {
	changes, err := parseChanges(head)
	if err != nil {
		return nil, err
	}
	if changeLines(changes) == changeLines(s.changes) {
		return s, nil
	}

	s = s.withoutChanges().withSettings(changes.Settings)
	s = Without(s, changes.Without)
	s.changes.IsPast = changes.IsPast
	if changes.Script != nil {
		s = s.withScript(changes.Script)
	}
	if changes.Sizes != nil {
		if s, err = s.withSizes(changes.Sizes); err != nil {
			return nil, err
		}
	}
	if err := s.checkSmallestSize(); err != nil {
		return nil, fmt.Errorf("its line %s: %w", wordWithSetting, err)
	}
	return s, nil
}

// title returns the line that describes the run in its story. See also [Scenario.describing].
func (r *Report) title() string {
	isNeutral := r.of != nil && r.Scenario.Doc == r.of.neutralTitle()
	if kinds := r.Scenario.changes.Without; kinds != 0 && !isNeutral {
		return r.Scenario.Doc + " (this run leaves out " + kinds.InWords() + ")"
	}
	return r.Scenario.Doc
}

// neutralTitle returns a title that is true of any case.
func (c *Case) neutralTitle() string {
	return "The faults and operations of the case file, with " + printable.Count(c.Servers, "server")
}

// describing returns the scenario for the story of c, whose Doc every form of that story has as its title.
//
// The Doc of an experiment spells out its servers and faults, so it is replaced if the shrinker or a user has changed
// them in the case. Any other Doc, such as "Partition 2|3", is replaced only for a user's changes: a shrunk case names
// the run that it is from.
func (s *Scenario) describing(c *Case) *Scenario {
	script := s.changes.Script
	keepsFaults := script == nil || c.Schedule.String() == s.Postpone(script.Schedule()).String()
	leavesExperiment := s.changes.FixesSizes() && !(keepsFaults && c.Scenario.hasSize(c.Servers))
	isShrunk := c.Guard != nil && c.Guard.Original != nil
	if !leavesExperiment && (!c.isOfFile || isShrunk || !c.isEdited()) {
		return s
	}

	described := *s
	described.Doc = c.neutralTitle()
	return &described
}

// isEdited reports whether the servers or the faults of c are known to differ from those of its scenario. The plans of
// other systems than the built-in ones may need measurements, so their faults are drawn for the comparison only if
// those of c are handwritten.
func (c *Case) isEdited() bool {
	s := c.Scenario
	if s.System.Protocol.Deployment.IsBuiltIn {
		return c.Schedule.String() != s.Schedule(c.Seed).String() || !s.hasSize(c.Servers)
	}
	if c.Expect == "" || (s.tools.Servers == nil && !s.hasSize(c.Servers)) {
		return true
	}
	return HasWrittenFaults(c) && s.changes.Script == nil && c.Schedule.String() != s.Schedule(c.Seed).String()
}

// hasSize reports whether s lists n as a number of servers.
func (s *Scenario) hasSize(n int) bool {
	if s.changes.FixesSizes() {
		return slices.Contains(s.chosenSizes(), n)
	}
	return n == s.Servers || slices.Contains(s.System.Sizes, n)
}
