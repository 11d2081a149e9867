package pool

import "schism/scenarios/harness"

// ScaledRuns returns the number of runs of s that cost as much as n typical runs, but no fewer than least.
func ScaledRuns(s *harness.Scenario, n, least int) int { return max(least, n/max(1, s.System.Cost)) }

// IsCostly reports whether runs of s are too expensive for searches that rely on many random tries.
func IsCostly(s *harness.Scenario) bool { return s.System.Cost >= 5 }
