package checklist

import (
	"slices"
	"strings"
)

// This file covers the checks that a test adds to a system that schism provides. The command and other tests have the
// same scenario without them, so a case needs them whatever its violation is.

const addedPrefix = "added:"

// Added returns the name of the check that a test has added through a field of its System, such as "Observers".
func Added(field string) string { return addedPrefix + "System." + field }

func isAdded(name string) bool { return strings.HasPrefix(name, addedPrefix) }

// splitAdded separates the added checks from the others.
func splitAdded(all []Check) (added, others []Check) {
	for _, c := range all {
		if isAdded(c.Name) {
			added = append(added, c)
		} else {
			others = append(others, c)
		}
	}
	return added, others
}

// OnlyAdded returns a log with the added checks and the waivers of l.
func (l Log) OnlyAdded() (added Log) {
	for _, c := range l.exercised(isAdded) {
		added.Declare(c.Name, 0)
	}
	added.AddWaivers(l)
	return added
}

// LacksAdded returns the reason why the run of l cannot pass a case with the given needs, or "".
func (l Log) LacksAdded(needs []Check) string {
	i := slices.IndexFunc(needs, func(c Check) bool { return isAdded(c.Name) && !l.meets(c) })
	if i < 0 {
		return ""
	}
	return "the case needs " + describe(needs[i].Name) + ", which this run lacks; replay it with the scenario of " +
		`that test, by SCHISM_CASE or a Table, or delete the line "needs check ` + needs[i].Name + `" to do without it`
}
