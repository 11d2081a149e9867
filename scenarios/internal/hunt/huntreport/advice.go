package huntreport

import (
	"regexp"
	"slices"
	"strconv"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
)

// This file decides whether a piece of advice applies to a system, and whether its test has already followed it.

// applicableNotices returns the notices of runs of s, without the advice that its user has no reason to follow.
func applicableNotices(s *harness.Scenario, notices []remark.Remark) []string {
	return remark.Texts(slices.DeleteFunc(slices.Clone(notices), func(notice remark.Remark) bool {
		switch notice.Kind {
		case remark.ReliesOnJournal:
			return (s.System.Assumes|harness.WorkloadOf(&s.System).Assumes())&nemesis.TakesUnsynced != 0
		case remark.GuessedLeader: // in an experiment, the user may have aimed at the leader
			return s.System.Protocol.Goroutines && isEventual(s) && harness.ChangesOf(s).Script == nil
		}
		return false
	}))
}

// isEventual reports whether s claims so little that its system needs no leader.
func isEventual(s *harness.Scenario) bool { return harness.WorkloadOf(&s.System).IsEventual() }

// mayMissSnapshots reports whether the servers of s have snapshots, and the test does nothing to cause them in a run
// with the given number of updates. The default limits of real servers are thousands of entries.
func mayMissSnapshots(s *harness.Scenario, updates int) bool {
	d := &s.System.Protocol.Deployment
	for _, request := range d.Operator {
		if limitName.MatchString(request.Name) {
			return false
		}
	}
	return d.HasSnapshots && !drawsLimits(s, updates)
}

// limitName matches the usual names of a setting or an operator's request that bounds the log of a server.
var limitName = regexp.MustCompile(`(?i)snap|compact|checkpoint`)

// drawsLimits reports whether the test seems to draw several limits for snapshots. The name of a setting may show that,
// or else numbers on both sides of the updates in a run.
func drawsLimits(s *harness.Scenario, updates int) bool {
	for name, values := range s.System.Protocol.Deployment.Settings { // order: any match decides
		var hasLow, hasHigh bool
		for _, value := range values {
			if n, err := strconv.Atoi(value); err == nil {
				hasLow = hasLow || n < updates
				hasHigh = hasHigh || n >= updates
			}
		}
		if hasLow && hasHigh || len(values) > 1 && limitName.MatchString(name) {
			return true
		}
	}
	return false
}
