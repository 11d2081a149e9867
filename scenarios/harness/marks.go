package harness

import (
	"slices"

	"schism/nemesis"
)

// markKind says whether a regression case can need a mark.
type markKind int

const (
	// situation is a circumstance that the faults, operations and settings of a run bring about, such as a snapshot. If
	// it vanishes, the run may no longer reach the code that had the bug.
	situation markKind = iota
	// symptom is a way in which a system copes with trouble, or shows it: a refusal, a resignation or an open outcome.
	// A correct change can remove it, as when a server answers 200 instead of 202.
	symptom
)

// ownMarks lists the marks of schism's own code by kind. In a situation, * stands for any text. All other marks are
// those of users, and count as situations.
var ownMarks = [...][]string{
	situation: {
		// Any system:
		"leader-elected", "majority-acked", "closing-turn", "closing-turn-over", "change-met-cut", "change-met-crash",
		"promoted-while-cut", "simtest-crash",
		// Programs:
		"upgraded", "rolled-back", "replaced", "*-succeeded", "lease-taken", "holder-acted", "holder-request",
		"holder-overtaken", "write-accepted", "item-due", "item-done",
		// Raft and its store:
		"log-truncated", "snapshot-installed", "snapshot-resumed", "disk-failed", "read-by-lease", "transfer-begun",
		"transfer-campaign", "config-proposed", "config-applied", "joint-entered", "joint-left", "learner-promoted",
		"member-*", "removed-leader-stepped-down", "lease-expired", "lease-checkpoint", "watch-behind",
		"watch-compacted", "watch-lost", "pinned-watch-moved",
		// ZAB and its store:
		"sync-*", "observer-*", "history-truncated", "learner-serves", "reconfig-proposed", "reconfig-activated",
		"ensemble-adopted", "designated-leader", "reconfigured-leader-leaves", "session-expired", "session-moved",
		"session-reopened",
	},
	symptom: {
		// Any system:
		"noncommittal-answer", "two-leaders", "leader-stepped-down", "minority-refused", "few-copies", "write-fenced",
		"write-late",
		// Raft, ZAB and their stores:
		"check-quorum-failed", "pre-vote-refused", "transfer-aborted", "start-refused", "quorum-lost",
		"follower-ahead", "client-ahead", "client-lost-session",
	},
}

// neededMarks removes the symptoms from marks, except those for which a fault of c waits. Without its mark, such a
// fault would never happen.
func (c *Case) neededMarks(marks []string) (needed []string) {
	for _, mark := range marks {
		isAwaited := slices.ContainsFunc(c.Schedule, func(e nemesis.Entry) bool { return e.When.Mark == mark })
		if isAwaited || !slices.Contains(ownMarks[symptom], mark) {
			needed = append(needed, mark)
		}
	}
	return needed
}
