package hashicorpraft

import (
	"regexp"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

const (
	unreported   = "a bug of the libraries with no public report that we know of"
	snapshotLoop = "https://github.com/hashicorp/raft/issues/697"
	deadPipeline = "https://github.com/hashicorp/raft/issues/612"
	racingTerms  = "https://github.com/hashicorp/raft/issues/695"
)

// known lists the violations that the libraries in go.mod cause with any state machine.
var known = []scenarios.KnownFinding{
	{ID: "liveness-leader", Subkind: checker.Stuck, Marks: []string{markReconfigures}, If: abstainerBlocks,
		Reason: unreported},
	{ID: "liveness-leader", Subkind: checker.Stuck, Marks: []string{markReconfigures}, If: candidateIsIgnored,
		Reason: unreported},
	{ID: "liveness-leader", Subkind: checker.Stuck, Marks: []string{markReconfigures}, If: lastLeaderAbstains,
		Reason: unreported},
	// If TrailingLogs is small, a follower can panic after it receives a snapshot that is older than its state.
	{ID: "panic:raft.(*Raft).processLogs", NodeMarks: []string{markRegresses}, Reason: unreported},
	// A follower that fails to store entries just after a truncation still counts the removed ones, and leaves a gap.
	{ID: "panic:raft.NewRaft", Detail: "log not found", NodeMarks: []string{markTruncated, markAppendFails},
		Reason: unreported},
	{ID: "liveness-answer", Subkind: checker.Stuck, If: loopsOnSnapshot, Reason: snapshotLoop},
	{ID: "liveness-write", If: loopsOnSnapshot, Reason: snapshotLoop},
	{ID: checker.ConvergenceCheck, If: loopsOnSnapshot, Reason: snapshotLoop},
	{ID: "liveness-answer", Subkind: checker.Stuck, If: rejectsCompactedEntries, Reason: unreported},
	{ID: "liveness-answer", Subkind: checker.Stuck, Marks: []string{markDiscards}, Reason: unreported},
	{ID: "liveness-write", Marks: []string{markDiscards}, Reason: unreported},
	{ID: checker.ConvergenceCheck, Marks: []string{markDiscards}, Reason: unreported},
	{ID: "liveness-answer", Subkind: checker.Stuck, If: keepsFailedPipeline, Reason: deadPipeline},
	{ID: checker.ConvergenceCheck, If: keepsFailedPipeline, Reason: deadPipeline},
	// The next heartbeat of the newer leader restores the term, so a race explains no later violation.
	{ID: "raft:older-term", Subkind: "no-restart", NodeMarks: []string{markTermsRace}, Within: time.Second,
		Reason: racingTerms},
}

// repetitions is the number of equal steps since the last election that counts as a loop.
const repetitions = 5

// sinceElection returns the marks after the last election.
func sinceElection(r *scenarios.Report) []sim.Reached {
	for i, m := range slices.Backward(r.Reached) {
		if m.Mark == sim.MarkLeaderElected {
			return r.Reached[i+1:]
		}
	}
	return r.Reached
}

// candidateIsIgnored reports whether a server keeps refusing its vote because of its own membership.
func candidateIsIgnored(r *scenarios.Report, _ *sim.Violation) bool {
	refusals := map[sim.NodeID]int{}
	for _, m := range sinceElection(r) {
		if m.Mark == markIgnores {
			if refusals[m.Node]++; refusals[m.Node] == repetitions {
				return true
			}
		}
	}
	return false
}

// loopsOnSnapshot reports whether a server keeps installing a snapshot, and then rejects the next entry because of the
// old entries that it has kept: the one at the snapshot's index has another term, or only those after it are left.
func loopsOnSnapshot(r *scenarios.Report, _ *sim.Violation) bool {
	installed, loops := map[sim.NodeID]bool{}, map[sim.NodeID]int{}
	for _, m := range sinceElection(r) {
		switch {
		case m.Mark == markInstalled:
			installed[m.Node] = true
		case installed[m.Node] && (m.Mark == markMismatch || m.Mark == markCompacted):
			installed[m.Node] = false
			if loops[m.Node]++; loops[m.Node] == repetitions {
				return true
			}
		}
	}
	return false
}

// rejectsCompactedEntries reports whether a follower keeps rejecting entries that its snapshot covers, and gets no
// snapshot. If its log differs from the leader's just after that snapshot, the leader steps back to the first entry.
// The follower looks for each entry only in its log, and a leader that has never compacted its own sends no snapshot.
func rejectsCompactedEntries(r *scenarios.Report, _ *sim.Violation) bool {
	since := sinceElection(r)
	if len(since) == len(r.Reached) {
		return false
	}
	leader := r.Reached[len(r.Reached)-len(since)-1].Node

	rejections := map[sim.NodeID]int{}
	most := 0
	for _, m := range since {
		switch {
		case m.Mark == markInstalled, m.Mark == markCompacted && m.Node == leader:
			return false
		case m.Mark == markCompacted:
			rejections[m.Node]++
			most = max(most, rejections[m.Node])
		}
	}
	return most >= 2*repetitions
}

// discardWatcher records markDiscards if a follower keeps losing the snapshot that it has just received, and still does
// so after the last fault. If the follower's own snapshots are newer than the leader's, the library deletes the
// received one as the oldest, and then fails to restore it.
//
// The mark of an observer, unlike one of Log.Marks, leaves the digest of a run as it is.
type discardWatcher struct {
	run *scenarios.Run
	// replies counts the replies of each server that report such a loss.
	replies map[sim.NodeID]int
}

var discarded = regexp.MustCompile(`failed to open snapshot \S+ open \S+ no such file or directory`)

// Observe implements [sim.Observer].
func (w *discardWatcher) Observe(_ sim.View, step *sim.StepInfo) error {
	if w.loops(step) {
		w.run.Mark(step, markDiscards)
	}
	return nil
}

// loops counts the replies in a step, and reports whether one of them shows the loop.
func (w *discardWatcher) loops(step *sim.StepInfo) bool {
	for i := range step.Effects {
		if message, ok := step.Effects[i].Msg.(interface{ Bytes() []byte }); ok && discarded.Match(message.Bytes()) {
			w.replies[step.Node]++
			return w.replies[step.Node] >= repetitions && step.At >= w.run.Healed
		}
	}
	return false
}

// abstainerBlocks reports whether, since the last election, a server that does not campaign has refused its vote for a
// shorter log. The library logs the abstention only once, so that may be older than the election.
func abstainerBlocks(r *scenarios.Report, _ *sim.Violation) (blocks bool) {
	abstains := map[sim.NodeID]bool{}
	for _, m := range r.Reached {
		switch m.Mark {
		case sim.MarkLeaderElected:
			blocks = false
			delete(abstains, m.Node)
		case markAbstains:
			abstains[m.Node] = true
		case markRejects:
			blocks = blocks || abstains[m.Node]
		}
	}
	return blocks
}

// lastLeaderAbstains reports whether the last leader has stopped being a voter. For example, the only voter adds a
// second voter, and demotes itself before that server has learned of either change. The library lets a server campaign
// only if its latest membership makes it a voter, so neither of the two ever campaigns.
func lastLeaderAbstains(r *scenarios.Report, _ *sim.Violation) (abstains bool) {
	var leader sim.NodeID
	for _, m := range r.Reached {
		switch m.Mark {
		case sim.MarkLeaderElected:
			leader = m.Node
			abstains = false
		case markAbstains:
			abstains = abstains || m.Node == leader
		}
	}
	return abstains
}

// keepsFailedPipeline reports whether a follower has failed to store entries, and the leader has not ended that
// pipeline. The mark for an end does not name the follower, so it counts for the one that has waited longest.
func keepsFailedPipeline(r *scenarios.Report, _ *sim.Violation) bool {
	var failed []sim.NodeID
	for _, m := range sinceElection(r) {
		switch {
		case m.Mark == markAppendFails && !slices.Contains(failed, m.Node):
			failed = append(failed, m.Node)
		case m.Mark == markAborts && len(failed) > 0:
			failed = failed[1:]
		}
	}
	return len(failed) > 0
}
