package harness

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// waitsForReply reports whether recorded.ClosingReplies can change a run with the given schedule.
func waitsForReply(schedule nemesis.Schedule) bool {
	return slices.ContainsFunc(schedule, func(e nemesis.Entry) bool { return e.When.State == sim.StateReplied })
}

// chooseReplyRule applies recorded.ClosingReplies to the current run.
func (h *host) chooseReplyRule() {
	// The built-in servers keep a connection open after an ordinary reply, so their plans lose no aim. The seeds of
	// their known bugs rely on the former rule.
	isBuiltInPlan := h.system.Protocol.Deployment.IsBuiltIn && !h.runsAsWritten(h.schedule) &&
		!h.Run.isGiven(recorded.ClosingReplies)
	h.seesClosingReplies = waitsForReply(h.schedule) && !isBuiltInPlan && Has(&h.Run, recorded.ClosingReplies)
}
