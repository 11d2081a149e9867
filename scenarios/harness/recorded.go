package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/recorded"
)

// This file applies the list of package recorded to a run.

// Record returns the value of a setting that holds a fact about the run r: that of its case, or else the given one.
// Every new case has the setting, also a handwritten one. Record is exported for schism's own packages only.
func Record(r *Run, name, value string) string {
	addOffer(r, name, value, nil)
	if given, isGiven := valueOf(r.given, name); isGiven {
		value = given
	}
	r.record(Setting{Name: name, Value: value, usual: value})
	return value
}

// isTurnedOff reports whether the case of the run r has the value false for a setting.
func (r *Run) isTurnedOff(name string) bool {
	value, _ := valueOf(r.given, name)
	return value == "false"
}

// checkRecorded returns an error if the case of r gives a setting of schism a value that this release does not have.
// It must follow the setup, since a test may use such a name for a setting of its own, with other values.
func (r *Run) checkRecorded() error {
	for _, s := range r.given {
		allowed, _ := recorded.Find(s.Name)
		isAllowed := allowed == nil || slices.Contains(allowed, s.Value)
		if isAllowed || slices.Contains(r.offers[s.Name].values, s.Value) {
			continue
		}

		last := len(allowed) - 1
		return fmt.Errorf("setting %s: want %s or %s, not %q", s.Name, strings.Join(allowed[:last], ", "),
			allowed[last], s.Value)
	}
	return nil
}
