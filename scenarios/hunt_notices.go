package scenarios

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// sometimesTally maps the message of each assertion Sometimes that a run has evaluated to whether it has ever held.
type sometimesTally map[string]bool

// add returns t with the evaluations of other runs. It keeps no reference to other.
func (t sometimesTally) add(other sometimesTally) sometimesTally {
	if t == nil && len(other) > 0 {
		t = sometimesTally{}
	}
	for message, hasHeld := range other { // order: fills a map
		t[message] = t[message] || hasHeld
	}
	return t
}

// weakSpots returns the notices about runs that have passed, but have tested less than their user is likely to assume.
// A hunt that has found a violation gets none, since it has ended early.
func weakSpots(systems []*systemRuns) (notices []string) {
	for _, s := range systems {
		if s.tallies[0].Scenario.InTable() || slices.ContainsFunc(s.tallies, (*Tally).hasFound) {
			continue
		}
		if starved := s.starvedScenarios(); len(starved) > 0 {
			notices = append(notices, fmt.Sprintf("%s: few operations succeeded, so these scenarios tested little: %s",
				s.name, strings.Join(starved, ", ")))
		}
		for _, message := range slices.Sorted(maps.Keys(s.sum.Sometimes)) {
			if !s.sum.Sometimes[message] {
				notices = append(notices, fmt.Sprintf("%s: the assertion Sometimes %q has not held in any run", s.name,
					message))
			}
		}
	}
	return notices
}

// A scenario is starved if less than fewPercent of its operations, or of its updates, have succeeded. Even under the
// densest default faults, most operations of a healthy system do. A share of less than leastCalls operations says
// nothing, since one outage can cover them all.
const (
	fewPercent = 25
	leastCalls = 40
)

// starvedScenarios returns the starved scenarios of the system, each with its share: "dense (9 % of the updates)".
func (s *systemRuns) starvedScenarios() (starved []string) {
	for _, t := range s.tallies {
		o := t.Operations
		name := path.Base(t.Scenario.Name)
		switch {
		case t.Vacuous(): // the hunt says more about it already
		case o.Updates >= leastCalls && 100*o.UpdatesSucceeded < fewPercent*o.Updates:
			starved = append(starved, fmt.Sprintf("%s (%d %% of the updates)", name, 100*o.UpdatesSucceeded/o.Updates))
		case o.Called >= leastCalls && 100*o.Succeeded < fewPercent*o.Called:
			starved = append(starved, fmt.Sprintf("%s (%d %% of all)", name, 100*o.Succeeded/o.Called))
		}
	}
	return starved
}
