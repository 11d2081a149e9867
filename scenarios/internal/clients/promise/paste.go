package promise

import (
	"fmt"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
)

// This file writes every line of Go that schism suggests for a test, and with which a store that loses writes could
// pass. Each line ends with a comment that says so; see words.go. TestAllAdviceIsListed in cmd/schism/command fails if
// another file has such a line, and TestPastedAdviceHidesNoLoss pastes them all.

// commented returns a line of Go with those of the comments that are not "".
func commented(line string, comments ...string) string {
	comments = slices.DeleteFunc(comments, func(comment string) bool { return comment == "" })
	if len(comments) == 0 {
		return line
	}
	return line + " // " + strings.Join(comments, "; ")
}

// AssumeLine returns the statement that leaves out the faults which violate the assumptions t.
func AssumeLine(t nemesis.Takes) string {
	return commented("system.Assumes |= "+classify.TakesSource(t), FaultCaveat(t))
}

// SafetyOnlyLine is the statement that turns off the checks of recovery.
const SafetyOnlyLine = "system.SafetyOnly = true // " + SafetyCaveat

// SettingsLine returns the field of a programs.Cluster that gives each of the named settings one value.
func SettingsLine(names, values []string) string {
	var entries []string
	for i, name := range names {
		entries = append(entries, fmt.Sprintf("%q: {%q}", name, values[i]))
	}
	return commented("Settings: map[string][]string{"+strings.Join(entries, ", ")+"},", SettingsCaveat(names))
}

// SuccessesField returns the field that lists the replies which report success, given as a string of Go. It may stand
// in the middle of a sentence.
func SuccessesField(replies string) string {
	return "Replies: programs.Replies{Successes: " + replies + "} /* " + SuccessesCaveat + " */"
}

// ErrorsField is SuccessesField for the replies that are errors.
func ErrorsField(replies string) string {
	return "Replies: programs.Replies{Errors: " + replies + "} /* " + ErrorsCaveat + " */"
}

// KnownLines returns the statement that lists known findings, which are given as literals of Go.
func KnownLines(findings []string) []string {
	lines := []string{commented("table = scenarios.Table(table).WithKnown(", KnownCaveat)}
	for _, finding := range findings {
		lines = append(lines, "  "+finding+",")
	}
	return append(lines, ")")
}

// LevelLine returns the field that gives the services.Workload which w describes another level.
func (w *Workload) LevelLine(level string) string {
	return commented(fmt.Sprintf("Level: %q,", level), w.Allows(Promise{Level: level}, NoFaults))
}

// PromiseLine is PromisesLines for a single promise that covers all faults.
func (w *Workload) PromiseLine(p Promise) string {
	return commented("Promises: []services.Promise{"+p.Source()+"},", w.Allows(p, NoFaults))
}

// PromisesLines returns the field that gives the services.Workload which w describes other promises.
func (w *Workload) PromisesLines(promises []Promise) []string {
	lines := []string{"Promises: []services.Promise{"}
	first := NoFaults
	for i, p := range promises {
		untested := ""
		if i == len(promises)-1 {
			untested = FaultCaveat(p.UpTo.Above())
		}
		lines = append(lines, "  "+commented(p.Source()+",", w.Allows(p, first), untested))
		first = p.UpTo + 1
	}
	return append(lines, "},")
}
