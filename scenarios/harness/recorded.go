package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/recorded"
)

// This file applies the list of package recorded to a run.

// Has reports whether the run r has the correction with the given name, which package recorded must list. A new run
// has it and records it, and a case without the setting keeps the old behaviour. Has leaves the random numbers of all
// other settings in place. Call it while the run is set up. It is exported for schism's own packages only.
func Has(r *Run, correction string) bool {
	row, _ := recorded.Find(correction)
	if row.Corrected == "" {
		panic(fmt.Sprintf("harness: package recorded lists no correction %q", correction))
	}
	return Revise(r, row.Name, row.Absent, row.Corrected) == row.Corrected
}

// checkRecorded returns an error if the case of r gives a setting of schism a value that this release does not have.
// It must follow the setup, since a test may use such a name for a setting of its own, with other values.
func (r *Run) checkRecorded() error {
	for _, s := range r.given {
		row, _ := recorded.Find(s.Name)
		isAllowed := row.Values == nil || slices.Contains(row.Values, s.Value)
		if isAllowed || slices.Contains(r.offers[s.Name].values, s.Value) {
			continue
		}

		last := len(row.Values) - 1
		return fmt.Errorf("setting %s: want %s or %s, not %q", s.Name, strings.Join(row.Values[:last], ", "),
			row.Values[last], s.Value)
	}
	return nil
}
