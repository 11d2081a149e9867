package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/overlap"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// This file words the result of the checks for split-brain. They are observers, so they have no Judgement.

// splitBrainIDs lists the violations in which two leaders, or a side without a quorum, have acted.
var splitBrainIDs = []string{"one-leader-per-reign", "dual-commit", "dual-serve", "commit-without-quorum",
	"ack-without-quorum", "minority-ack", overlap.ID, raftrules.OneLeader, raftrules.Elected, raftrules.CommitMajority}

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

// splitBrainResult returns the value of r.SplitBrain.
func (h *host) splitBrainResult(r *Report) string {
	for _, v := range r.Violations {
		if slices.Contains(splitBrainIDs, v.ID) {
			return "invalid: see the violation " + v.ID
		}
	}
	if len(r.Judgements) == 0 {
		return ""
	}

	var facts []string
	isWatched := slices.Contains(h.watch, sim.Observer(h.split))
	seesLogs := isWatched && (h.y.Replica != nil || h.tale.sight.hasLog)
	if seesLogs || (isWatched && h.tale.sight.hasReign) {
		facts = append(facts, "no "+h.tale.reign+" had two leaders")
	}
	if h.overlap.Bound > 0 && r.Leaders > 0 && !h.overlap.IsUndecided() {
		facts = append(facts, fmt.Sprintf("leaders kept to the allowed overlap of %v", h.overlap.Bound))
	}

	switch {
	case facts == nil:
		return ""
	case seesLogs:
		return "valid: " + strings.Join(facts, ", ") + ", each commit had a quorum, and no commits conflict"
	}
	return "valid: " + inWords(facts) + "; this check sees only the roles, not the commits"
}
