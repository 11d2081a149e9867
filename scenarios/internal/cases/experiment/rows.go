package experiment

import (
	"slices"
	"strings"
)

// RowsOf returns the [Changes.Row] of each of several experiments with one scenario, which must all differ. It names
// only what varies among them: "servers=3, election-timeout=1s, 10s crash leader for 10s".
func RowsOf(all []Changes) []string {
	scripts := make([][]string, len(all))
	for i, c := range all {
		for _, e := range c.Script {
			scripts[i] = append(scripts[i], e.String())
		}
	}
	varies := func(of func(Changes) string) bool {
		return slices.ContainsFunc(all, func(c Changes) bool { return of(c) != of(all[0]) })
	}
	trimCommonLines(scripts)

	rows := make([]string, len(all))
	for i, c := range all {
		var parts []string
		if varies(func(c Changes) string { return c.Sizes.String() }) {
			parts = append(parts, "servers="+c.Sizes.String())
		}
		for _, s := range c.Settings {
			if slices.ContainsFunc(all, func(other Changes) bool { return !slices.Contains(other.Settings, s) }) {
				parts = append(parts, s.String())
			}
		}
		if len(scripts[i]) > 0 {
			parts = append(parts, strings.Join(scripts[i], "; "))
		} else if varies(func(c Changes) string { return c.Script.String() }) {
			parts = append(parts, "no further fault")
		}
		rows[i] = strings.Join(parts, ", ")
	}
	return rows
}

// trimCommonLines removes the lines with which all scripts begin or end, such as those of their sites.
func trimCommonLines(scripts [][]string) {
	isCommon := func(line func([]string) string) bool {
		differs := func(s []string) bool { return len(s) == 0 || line(s) != line(scripts[0]) }
		return !slices.ContainsFunc(scripts, differs)
	}
	for isCommon(func(s []string) string { return s[0] }) {
		for i, s := range scripts {
			scripts[i] = s[1:]
		}
	}
	for isCommon(func(s []string) string { return s[len(s)-1] }) {
		for i, s := range scripts {
			scripts[i] = s[:len(s)-1]
		}
	}
}
