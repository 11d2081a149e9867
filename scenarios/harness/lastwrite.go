package harness

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// This file has the rule that a cluster that never writes again fails, whatever excuses its single writes.

// liveAgain is the name of the judgement on liveness.
const liveAgain = "live again"

// retryLastWrite sets host.lastWrite if the run with the given result is over. It precedes the other judgements, since
// its rerun needs the meter, and may be aborted.
func (r *Runner) retryLastWrite(result *sim.Result, o *Options) {
	h := r.Host
	isCutShort := result.Violation != nil || result.Stop == sim.StopEvents || r.meter.Reason() != ""
	if o.NoChecks || !h.revives || isCutShort || h.stage.turns.failure != nil || h.forced.Doubt() != "" {
		return
	}

	report := h.live.RetryLastWrite(r.world.View())
	if report.Verdict != checker.Invalid || !h.forced.Excuses() {
		h.lastWrite = report
	}
}

// withLastWrite returns the judgements on a run whose rerun has never written again. That violation comes last, since
// one that the run itself shows is easier to examine.
func (h *host) withLastWrite(all []Judgement) []Judgement {
	all = slices.DeleteFunc(all, func(j Judgement) bool { return j.Name == liveAgain && j.Verdict != checker.Invalid })
	isReported := func(j Judgement) bool {
		return j.Verdict == checker.Invalid && (j.Name == liveAgain || j.Check == h.lastWrite.Check)
	}
	if slices.ContainsFunc(all, isReported) {
		return all
	}
	return append(all, Judgement{liveAgain, h.lastWrite})
}
