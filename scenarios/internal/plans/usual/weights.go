package usual

import (
	"cmp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/plans/situations"
)

// The least weights of dense and aimed scenarios, and of swarms. Measured weights favour the scenarios that were
// written for a planted bug; a new bug has no such scenario, and depends on the random ones. denseWeight is about the
// mean of the measured weights of dense and aimed scenarios.
const (
	denseWeight = 7
	swarmWeight = 3
)

// windowWeight is the weight of one-crash and late-crash for a system that may lose its last seconds. The crashes of
// the other scenarios follow each other too quickly to show an older loss.
const windowWeight = 10

// mayLose reports whether a promise of the system y lets a crash lose recent updates.
func mayLose(y *harness.System) bool {
	w := harness.WorkloadOf(y)
	return w != nil && slices.ContainsFunc(w.Promises, promise.Promise.AllowsLoss)
}

// WeightOf returns the weight of a built-in scenario, or of one of [Usual] before it gets its full name.
func WeightOf(s *harness.Scenario) int {
	if isRare := s.Name == situations.OneCrash || s.Name == situations.LateCrash; isRare && mayLose(&s.System) {
		return windowWeight
	}
	if w, ok := programWeights[s.Name]; ok && s.System.Protocol.Goroutines {
		return w
	}
	least := 1
	switch {
	case s.Pace > 1:
		least = denseWeight
	case s.Swarm != nil:
		least = swarmWeight
	}
	return max(least, Weights[s.Name])
}

// The weight of every-line suits a program that changes files at sitesPerWeight sites. Its list is finite, and each
// site that it has not tried can hide a bug that no other scenario is likely to hit. So a longer list multiplies the
// weight, by up to MaxLinesFactor, until each site has had a run. The scenario then gets nearly half of a hunt.
//
// That holds for a single server. Most bugs of a cluster are in its protocol, where the other scenarios find them. So
// its factor is at most maxClusterLinesFactor, and ends with the first round, which crashes once at each site.
const (
	sitesPerWeight        = 6
	MaxLinesFactor        = 12
	maxClusterLinesFactor = 2
)

// WeightOfLines returns the hunt.Entry.WeightAfter of the scenario s, which is nil unless s is every-line.
func WeightOfLines(s *harness.Scenario) func(runs int) int {
	lines := harness.ToolsOf(s).Lines
	if lines == nil {
		return nil
	}
	return func(runs int) int { return max(1, s.Weight) * LinesFactor(lines(), s.Servers, runs) }
}

// LinesFactor returns the factor for the weight of every-line once it has made the given number of runs.
func LinesFactor(l *crashlines.List, servers, runs int) int {
	limit, lastRun := MaxLinesFactor, l.FirstRuns()
	if servers > 1 {
		limit, lastRun = maxClusterLinesFactor, l.FirstRound()
	}
	if runs >= lastRun {
		return 1
	}
	return min(max(1, l.Sites/sitesPerWeight), limit)
}

// HeaviestProgramsFirst sorts a table of whole programs by falling weight, and leaves any other as it is. Runs of
// programs are slow, so a test that stops at its first failure should begin where failures are likely.
func HeaviestProgramsFirst(table []*harness.Scenario) []*harness.Scenario {
	if slices.ContainsFunc(table, func(s *harness.Scenario) bool { return !s.System.Protocol.Goroutines }) {
		return table
	}
	return slices.SortedStableFunc(slices.Values(table), func(a, b *harness.Scenario) int {
		return cmp.Compare(max(1, b.Weight), max(1, a.Weight))
	})
}

// programWeights holds the weights above 1 of the scenarios of [Usual] for whole programs. They are rounded from the
// finds of bugs that were planted in three Raft libraries. A hunt of a program has few runs, and its checks see less
// than those of machines, so the scenarios that steer into a situation get most of the time.
var programWeights = map[string]int{
	"far-behind": 14, "new-leaders": 18, "late-votes": 9, "stalls": 7, "blackout": 10, "bare-quorum": 6,
	"small": 6, "few-copies": 3, "failover": 2, "dense": 2, "aimed": 3, "swarm": 2, "crash-storm": 2,
	"one-crash": 2, "late-crash": 2, "short-terms": 14, "every-line": 12, "rolling-restart": 3, "hung-disk": 3,
	"maintenance": 24, "full-disk": 3,
}

// Weights holds the weights above 1 that "make weights" has measured on the planted bugs that are hardest to find.
var Weights = map[string]int{
	"etcd/careful-lock-check": 3,
	"etcd/corners":            6,
	"etcd/crowd":              3,
	"etcd/dense":              2,
	"etcd/dense-leases":       7,
	"etcd/dense-members":      11,
	"etcd/entries-lost":       2,
	"etcd/joint-change":       3,
	"etcd/late-apply":         17,
	"etcd/late-messages":      11,
	"etcd/leader-removal":     3,
	"etcd/lease-checkpoint":   13,
	"etcd/lease-reads":        10,
	"etcd/lease-under-pause":  2,
	"etcd/member-add":         4,
	"etcd/member-corners":     8,
	"etcd/member-demote":      5,
	"etcd/member-promote":     2,
	"etcd/member-remove":      7,
	"etcd/member-replace":     8,
	"etcd/member-swarm":       2,
	"etcd/watch":              17,
	"outage/zalando-2015":     2,
	"raft/kv/aimed":           9,
	"raft/kv/bad-elections":   5,
	"raft/kv/bad-sectors":     3,
	"raft/kv/catalogue":       2,
	"raft/kv/crash-storm":     5,
	"raft/kv/dense":           2,
	"raft/kv/isolate-leader":  2,
	"raft/kv/lost-leaders":    2,
	"raft/kv/split-2-3":       5,
	"raft/kv/standard":        3,
	"zab/zk/aimed":            5,
	"zab/zk/clock-skew":       4,
	"zab/zk/core":             5,
	"zab/zk/crash-storm":      10,
	"zab/zk/dense":            7,
	"zab/zk/dense-reconfig":   15,
	"zab/zk/fuzzy-snapshots":  10,
	"zab/zk/power-cuts":       3,
	"zab/zk/rare":             2,
	"zab/zk/reconfig-corners": 12,
}
