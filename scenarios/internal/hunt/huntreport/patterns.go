package huntreport

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim/printable"
)

// unmatchedPattern returns the reason why the system has no verdict if a required pattern for the logs of its programs
// has never matched, or else "".
func (s *systemRuns) unmatchedPattern() string {
	if slices.ContainsFunc(s.tallies, (*Tally).hasFound) {
		return ""
	}

	for _, field := range programio.RequiredPatterns {
		isUnmatched := func(off string) bool { return strings.HasSuffix(off, field+programio.Unmatched) }
		if slices.ContainsFunc(s.sum.ChecksOff, isUnmatched) {
			return fmt.Sprintf("%s has matched no line in %s; correct the pattern, or remove it", field,
				printable.Count(s.sum.Runs, "run"))
		}
	}
	return ""
}
