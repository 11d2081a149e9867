package command

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim/printable"
)

// This file makes the rows of a hunt: one for each combination of a scenario and the values of its flags.

// maxRows is the greatest number of rows that a hunt compares.
const maxRows = 64

// row holds one value of each flag. servers and faults are nil if their flag is not given.
type row struct {
	servers  *string
	faults   *faultsValue
	settings []string
}

// rows returns all combinations of the values of the flags. Only a hunt has more than one.
func (e *experiment) rows() ([]row, error) {
	rows := combined([]row{{}}, e.faults, func(r *row, faults *faultsValue) { r.faults = faults })
	rows = combined(rows, e.sizes(), func(r *row, size string) { r.servers = &size })
	for _, values := range e.settingsByName() {
		rows = combined(rows, values, func(r *row, set string) { r.settings = append(slices.Clip(r.settings), set) })
	}
	if len(rows) > maxRows {
		return nil, errTooManyRows
	}
	return rows, nil
}

// combined returns a copy of each row for each value of a flag. It leaves the rows as they are if the flag has no
// value, or if they are too many already.
func combined[T any](rows []row, values []T, set func(*row, T)) (longer []row) {
	if len(values) == 0 || len(rows) > maxRows {
		return rows
	}
	for _, r := range rows {
		for _, value := range values {
			longer = append(longer, r)
			set(&longer[len(longer)-1], value)
		}
	}
	return longer
}

var errTooManyRows = fmt.Errorf("a hunt compares at most %d rows, one for each combination of a scenario and the "+
	"values of --%s, --%s and --%s; give fewer", maxRows, serversFlag, setFlag, faultsFlag)

// sizes returns the value of --servers for each row. Outside of a hunt, each run draws one number of a list.
func (e *experiment) sizes() []string {
	switch {
	case e.servers == nil:
		return nil
	case e.isCompared:
		return distinct(strings.Split(*e.servers, ","))
	}
	return []string{*e.servers}
}

// distinct returns the first occurrence of each text.
func distinct(texts []string) (firsts []string) {
	for _, text := range texts {
		if !slices.Contains(firsts, text) {
			firsts = append(firsts, text)
		}
	}
	return firsts
}

// applyToAll returns the rows of the scenarios that patterns have selected. It skips those that a scenario cannot run,
// with a warning, unless the user has named that scenario or no row is left. A setting applies to the scenarios that
// have it.
func (e *experiment) applyToAll(chosen scenarios.Table, patterns []string, warn io.Writer) (scenarios.Table, error) {
	all, err := e.rowsOf(chosen, patterns, warn)
	if err != nil {
		return nil, err
	}
	return all, checkLacking(all, e.lacking, warn)
}

// rowsOf is applyToAll, but also accepts a setting that none of the scenarios has.
func (e *experiment) rowsOf(chosen scenarios.Table, patterns []string, warn io.Writer) (scenarios.Table, error) {
	if !e.isSet() {
		return chosen, nil
	}
	e.lacking = nil
	rows, err := e.rows()
	if err != nil {
		return nil, err
	}

	var all scenarios.Table
	var refusals []error
	for _, s := range chosen {
		var copies scenarios.Table
		for _, r := range rows {
			changed, err := e.applyRow(s, r)
			switch {
			case err == nil:
				copies = append(copies, changed)
			case slices.Contains(patterns, s.Name):
				return nil, err
			default:
				refusals = append(refusals, err)
			}
		}
		all = append(all, harness.AsRows(copies)...)
		if len(rows) > 1 && len(all) > maxRows {
			return nil, errTooManyRows
		}
	}

	if len(all) == 0 && len(refusals) > 0 {
		return nil, refusals[0]
	}
	for _, err := range refusals {
		fmt.Fprintf(warn, "skipped: %v\n", err)
	}
	e.changed = append(e.changed, all...)
	return all, nil
}

// findRow returns the row of a hunt that has the key; see [harness.KeyOf].
func (e *experiment) findRow(table scenarios.Table, key string) (*scenarios.Scenario, error) {
	if s := e.applied(key); s != nil {
		return s, nil
	}
	s, err := table.Find(harness.NameInKey(key))
	if err != nil {
		return nil, err
	}
	rows, err := e.rowsOf(scenarios.Table{s}, nil, io.Discard)
	if err != nil {
		return nil, err
	}
	if s, err = rows.Find(key); err != nil {
		return nil, fmt.Errorf("the flags make no row %s", printable.Excerpt(key))
	}
	return s, nil
}
