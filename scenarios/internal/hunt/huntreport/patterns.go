package huntreport

import (
	"fmt"
	"slices"

	"schism/scenarios/internal/cases/remark"
	"schism/sim/printable"
)

// requiredPatterns lists the fields whose patterns must match in some run of a hunt. Each cluster that serves has a
// leader and applies entries, whereas a short hunt may see no snapshot or change of the members.
var requiredPatterns = []string{"Log.Leads", "Log.Applied"}

// checksOff returns the checks that were off in all runs of the system. It blames no pattern if each run has failed or
// has had no verdict, since such a run may have ended before its first leader.
func (s *systemRuns) checksOff() []remark.Remark {
	others := s.sum.Runs
	for _, g := range s.sum.Groups {
		if !g.Best.Known {
			others -= g.Runs
		}
	}
	isUnproven := func(check remark.Remark) bool { return check.Kind == remark.Unmatched && others == 0 }
	return slices.DeleteFunc(slices.Clone(s.sum.off()), isUnproven)
}

// unmatchedPattern returns the reason why the system has no verdict if a required pattern for the logs of its programs
// has never matched, or else "".
func (s *systemRuns) unmatchedPattern() string {
	if s.hasFound() {
		return ""
	}

	for _, check := range s.checksOff() {
		if check.Kind == remark.Unmatched && slices.Contains(requiredPatterns, check.Field) {
			return fmt.Sprintf("%s has matched no line in %s; correct the pattern, or remove it", check.Field,
				printable.Count(s.sum.Runs, "run"))
		}
	}
	return ""
}
