package harness

import (
	"strings"

	"schism/nemesis"
	"schism/sim/lazyregexp"
)

// This file spells the microseconds in a case as "us". Go prints them with the only character outside ASCII that an
// ordinary case would have, and an editor or a console with another encoding would damage that.
//
// The user's own data must stay as it is: in "c1 5µs put k 7µs", the second duration is a value.

var (
	microseconds = lazyregexp.New(`([0-9])µs\b`)
	// pauseInMicro matches the start of a line of a workload whose pause is in µs.
	pauseInMicro = lazyregexp.New(`(?m)^(c[0-9]+ [0-9.]+)µs\b`)
)

// unitsInASCII respells all durations in a text that has no input of the user's.
func unitsInASCII(text string) string {
	if !strings.Contains(text, "µs") {
		return text
	}
	return microseconds.ReplaceAllString(text, "${1}us")
}

// workloadInASCII returns the text of w, with its pauses respelled. [withMicroSign] undoes that.
func workloadInASCII(w Workload) string { return pauseInMicro.ReplaceAllString(w.String(), "${1}us") }

// withMicroSign returns the pause before an operation with the unit that Go prints.
func withMicroSign(pause string) string {
	if number, isMicro := strings.CutSuffix(pause, "us"); isMicro {
		return number + "µs"
	}
	return pause
}

// scheduleInASCII returns the text of s, with each duration respelled whose fault stays the same.
func scheduleInASCII(s nemesis.Schedule) string {
	var text strings.Builder
	for line := range strings.Lines(s.String()) {
		respelled := unitsInASCII(line)
		if respelled != line && !isSameFault(line, respelled) {
			when, fault, _ := strings.Cut(line, " ")
			respelled = unitsInASCII(when) + " " + fault
		}
		text.WriteString(respelled)
	}
	return text.String()
}

// isSameFault reports whether two lines of a schedule can be read, and mean the same.
func isSameFault(a, b string) bool {
	first, firstErr := nemesis.ParseSchedule(a)
	second, secondErr := nemesis.ParseSchedule(b)
	return firstErr == nil && secondErr == nil && first.String() == second.String()
}
