// Package recorded lists the settings that schism itself writes into cases, and reads from them.
//
// A saved case must keep its run for ever. So each change that alters runs gets a setting, and a case of an earlier
// [Level] runs as it did before. This package holds only the data; package harness draws and records the values.
//
// Two other tables name settings: that of package edition, and that of the simulated host in package programs, whose
// rows set fields of a run.
package recorded

import "slices"

// Row describes one setting. Its name and its values stand in saved cases, so they never change, and no row is removed.
type Row struct {
	Name string
	// Values lists the values that a case may have. If it is nil, the code that reads the setting checks its value.
	Values []string
	// Absent is the value in a case that has neither the setting nor its level, or "" if that is no fixed value.
	Absent string
	// Corrected is the value that has replaced Absent in new runs. It is "" unless the setting records a correction.
	Corrected string
	// Since is the first level that has the correction, or 0 if no level implies it.
	Since Level
	// Meaning describes the setting for the manual, in whole sentences.
	Meaning string
}

// Find returns the row of [Table] with the given name.
func Find(name string) (Row, bool) {
	at := slices.IndexFunc(Table, func(r Row) bool { return r.Name == name })
	if at < 0 {
		return Row{}, false
	}
	return Table[at], true
}
