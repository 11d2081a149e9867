package experiment

import (
	"cmp"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/cases/quorums"
)

// Setting is a setting of the system whose value a user has chosen.
type Setting struct {
	Name, Value string
}

// String returns "NAME=VALUE".
func (s Setting) String() string { return s.Name + "=" + s.Value }

// Settings lists settings in the order of their names.
type Settings []Setting

// With returns a copy of list in which the named setting has the given value.
func (list Settings) With(name, value string) Settings {
	list = slices.DeleteFunc(slices.Clone(list), func(s Setting) bool { return s.Name == name })
	list = append(list, Setting{name, value})
	slices.SortFunc(list, func(a, b Setting) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// Has reports whether the list has the named setting.
func (list Settings) Has(name string) bool {
	return slices.ContainsFunc(list, func(s Setting) bool { return s.Name == name })
}

// Quorums returns the quorums that s declares for a number of servers, or nil.
func (s Settings) Quorums(servers int) checker.Electing {
	q, _ := quorums.Parse(servers, func(name string) string { // the system refuses a wrong value
		for _, chosen := range s {
			if chosen.Name == name {
				return chosen.Value
			}
		}
		return quorums.Majority
	})
	if q == nil {
		return nil
	}
	return quorums.Membership{Quorums: q}
}
