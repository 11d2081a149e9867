package harness

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/observe/overlap"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file collects and words the evidence of a split-brain.

// brokenCommitIDs lists the violations of a commit that lacks a quorum, or conflicts with another one. splitBrainIDs
// adds the others in which two leaders, or a side without a quorum, have acted.
var (
	brokenCommitIDs = []string{"dual-commit", "commit-without-quorum", "raft-commit-quorum", "zab-commit-quorum",
		"raft-state-machine-safety", "zab-total-order", raftrules.CommitMajority}
	splitBrainIDs = append([]string{"one-leader-per-reign", "dual-serve", "ack-without-quorum", "minority-ack",
		"raft-election-safety", "zab-one-leader-per-epoch", overlap.ID, raftrules.OneLeader, raftrules.Elected},
		brokenCommitIDs...)
)

// unbackedWrites describes the first writes that were acknowledged without a quorum.
type unbackedWrites struct {
	// cutOff is the first one whose servers could reach no quorum, and early the first that was in the logs of no
	// quorum. The entry of an early write may arrive at a quorum a moment later, so the other one shows a split-brain
	// better.
	cutOff, early string
	// steadySince is the last event that may have changed which servers reach each other.
	steadySince uint64
}

// noteMinorityAck records a write that a server acknowledges in the step s, while it reaches only the servers in side.
// That is right for a write from before the cut, and for one that another server has passed on.
func (c *narrator) noteMinorityAck(v sim.View, s *sim.StepInfo, o *openOp, side checker.ServerSet) {
	hasLog := c.ops.replica(s.Machine) != nil
	if o == nil || c.unbacked.cutOff != "" || !hasLog || o.called <= c.unbacked.steadySince || !isClosed(v, side) {
		return
	}
	c.unbacked.cutOff = fmt.Sprintf("%s acknowledged %s at %v without a quorum: it reached only %s", s.Node,
		quoted(o.text), s.At, c.shareOf(side))
}

// noteAcknowledged records a write that has just succeeded, if the logs of no quorum have it.
func (c *narrator) noteAcknowledged(v sim.View, s *sim.StepInfo, o *openOp) {
	if o.holders == 0 || c.unbacked.cutOff != "" || c.isQuorum(o.holders) {
		return
	}

	text := fmt.Sprintf("%s was acknowledged at %v without a quorum: only %s had it", quoted(o.text), s.At,
		c.shareOf(o.holders))
	c.unbacked.early = cmp.Or(c.unbacked.early, text)

	var reached checker.ServerSet
	for _, n := range sides.Nodes(o.holders) {
		reached |= sides.Reach(v, n)
	}
	if !c.isQuorum(reached) {
		c.unbacked.cutOff = text
	}
}

// describeSplitBrain returns the best evidence of a split-brain in a run, or "" if it has none.
func (c *narrator) describeSplitBrain(r *Report) string {
	i := slices.IndexFunc(r.Violations, func(v *sim.Violation) bool { return slices.Contains(splitBrainIDs, v.ID) })
	// The narrator finds entries by their texts, and may miss a copy. So its counts only illustrate a violation.
	switch {
	case c.unbacked.cutOff != "" && (i >= 0 || r.kept != nil):
		return c.unbacked.cutOff
	case i < 0:
		return ""
	case c.unbacked.early != "":
		return c.unbacked.early
	}

	v := r.Violations[i]
	if !slices.Contains(brokenCommitIDs, v.ID) {
		return "see the violation " + v.ID
	}
	return fmt.Sprintf("the first broken commit is that of %v at %v; see the violation %s", v.Node, v.At, v.ID)
}

// leaderSight records how much the leaders of a run have shown to the checks.
type leaderSight struct {
	hasLog, hasReign bool
}

// noteSight records how much a new leader shows. Reigns that only count announcements can never be equal.
func (c *narrator) noteSight(m sim.Machine) {
	counted, mayBeOrdinal := m.(interface{ ReignIsOrdinal() bool })
	c.sight.hasReign = !mayBeOrdinal || !counted.ReignIsOrdinal()
	c.sight.hasLog = c.ops.replica != nil && c.ops.replica(m) != nil
}
