package recorded

// Level is a level of rules. A case names one in the setting [RulesLevel], as go.mod names a version of Go, and then
// has all corrections up to that level. A released level never changes, so a release with new corrections adds one.
// The cases that were saved before there were levels have the level 0.
type Level int

// Latest is the level of new cases.
const Latest Level = 1

// hostDefaults holds the levels of the corrected defaults of the simulated host. They have no row in [Table], since a
// test may choose their values.
var hostDefaults = map[string]Level{"client.replies": 1, "clock.offsets": 1, "disk.power-loss": 1, "go.draws": 1}

// LevelOf returns the first level that has the correction with the given name, or 0 if no level implies the setting.
func LevelOf(name string) Level {
	if row, isListed := Find(name); isListed {
		return row.Since
	}
	return hostDefaults[name]
}

// OfOlderScripts lists the corrections that a file of level 0 has by default if it records neither a run nor a failure.
// A file with only the line "expect clean" needs them to keep its run. The list never grows.
var OfOlderScripts = []string{AsWritten, LikelyLeader, NextFollower, LargeReplies, ClosingReplies, ReadsAfterCalls,
	ExactCalls, RoutedCalls, FollowingChecks, AwaitedWatches, LivingClients}
