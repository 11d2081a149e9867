package programs

import (
	"slices"

	"schism/scenarios/internal/cases/recorded"
)

// Corrections returns the corrections of package recorded, and those in the table of the host.
func Corrections() []recorded.Row {
	all := slices.DeleteFunc(slices.Clone(recorded.Table), func(r recorded.Row) bool { return r.Corrected == "" })
	for _, h := range hostSettings {
		if _, isListed := recorded.Find(h.name); h.draw == revised && !isListed {
			all = append(all, recorded.Row{Name: h.name, Absent: h.values[1], Corrected: h.values[0]})
		}
	}
	return all
}
