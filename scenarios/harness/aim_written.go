package harness

import (
	"cmp"
	"regexp"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// This file gives the roles in written faults their meaning while no server claims to lead, and reports each guess.

var leaderRole = regexp.MustCompile(`\b(leader|follower)s?\b`)

// aimWrittenRoles makes the roles of a written schedule follow the evidence. config.StandIn remains the last resort.
func (h *host) aimWrittenRoles(config *sim.Config, schedule nemesis.Schedule) {
	h.tale.guess = roleGuess{}
	h.tale.callGuesses = map[int]roleGuess{}
	if !config.AsWritten || h.Run.lease != nil || len(h.Run.Servers) == 1 {
		return
	}

	// A later step of a live run may name a role. The built-in systems show their leaders.
	hasRole := func(e nemesis.Entry) bool { return leaderRole.MatchString(e.String()) }
	needsLeader := h.Run.isLive || slices.ContainsFunc(schedule, hasRole)
	infers := needsLeader && !h.system.Protocol.Deployment.IsBuiltIn
	hasCalls := h.Run.Setting(recorded.Calls) != "" // also those of an operator, beside steady writes
	if infers {
		h.stage.finder = copies.NewLeaderFinder(len(h.Run.Servers))
		config.LikelyLeader = h.Run.likelyLeader
	} else if !hasCalls || config.StandIn != nil { // the story lists such faults, but a test in steps has none
		return
	}

	if operate := config.Operate; h.board != nil {
		config.Operate = func(v sim.View, n sim.NodeID, line string) (sim.Order, bool) {
			order, ok := operate(v, n, line)
			if order.IsCall { // it has no step of a fault, which would take the guess
				h.tale.keepCallGuess(len(h.board.Orders))
			}
			return order, ok
		}
	}

	lastResort := config.StandIn
	config.StandIn = func(v sim.View) sim.NodeID {
		leader := h.Run.likelyLeader(v)
		h.tale.guess = roleGuess{isSet: true, at: v.Now(), inferred: leader}
		if leader != 0 {
			return leader
		}

		if lastResort != nil {
			return lastResort(v)
		}
		if infers {
			Notify(&h.Run, remark.UnknownLeader, experiment.UnknownLeader)
		}
		return 0
	}
}

// likelyLeader returns the leader by the evidence, or 0, and records a notice if there is one.
func (r *Run) likelyLeader(v sim.View) sim.NodeID {
	if r.stage.finder == nil {
		return 0
	}
	leader := r.stage.finder.Leader(v)
	if leader != 0 {
		Notify(r, remark.GuessedLeader, cmp.Or(r.drawsLeaders, experiment.InferredLeader))
	}
	return leader
}
