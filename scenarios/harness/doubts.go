package harness

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// judgeAnswers returns the reports of the service on the history of a run. If the meaning of some replies is in doubt,
// it judges the history both ways; see [attempts.Doubt].
func (h *host) judgeAnswers(recorded []sim.Op, budget checker.Budget) []checker.Report {
	h.withdrawGuesses(recorded, budget)
	history := outputs(recorded)
	doubts := attempts.DoubtsOf(recorded)
	if doubts == nil || !h.clients.hasJudge() {
		return h.clients.judge(history, budget)
	}
	own, isOnlyJudge := h.ownJudge(history)
	var reports []checker.Report
	question := doubts.Refuted()
	// Most histories are valid with the probable meanings, which also leave far fewer unknown outcomes to search.
	resolved := own(doubts.Resolve(history), budget)
	switch {
	case !hasVerdict(resolved, checker.Invalid) && !hasVerdict(resolved, checker.Unknown) && isOnlyJudge:
		reports = resolved
	case !hasVerdict(resolved, checker.Invalid):
		reports = h.clients.judge(history, budget)
		if question == "" && doubts.MayExcuse() && hasVerdict(resolved, checker.Unknown) &&
			!hasVerdict(reports, checker.Unknown) {
			question = "some replies are in doubt, and the history has no verdict with their probable meanings"
		}
	default:
		question = doubts.Question(history, func(other []sim.Op) bool {
			return hasVerdict(own(other, budget), checker.Invalid)
		})
		reports = h.clients.judge(history, budget)
	}
	if question == "" || hasVerdict(reports, checker.Invalid) {
		return reports
	}
	return append(reports, checker.NotTold(attempts.QuestionCheck, question))
}

// withdrawGuesses changes the history of a run if it is invalid. Each reply with a guessed meaning then becomes a
// doubt, so that the violation stands only if it needs none of them; see promise.Run.Guesses.
func (h *host) withdrawGuesses(recorded []sim.Op, budget checker.Budget) {
	if !h.Run.isReady() || len(h.Run.promises.Guesses) == 0 {
		return
	}
	history := outputs(recorded)
	if !h.mayBeRefuted(history, budget) {
		return
	}

	// An unknown outcome retires its process, so each such operation gets one of its own.
	process := slices.MaxFunc(recorded, func(a, b sim.Op) int { return a.Process - b.Process }).Process
	for i := range recorded {
		op := &recorded[i]
		question := h.Run.promises.Guesses[op.ReturnSeq]
		if question == "" || op.Outcome != sim.OK {
			continue
		}
		doubt := &attempts.Doubt{Outcome: sim.OK, Output: history[i].Output, Seq: op.ReturnSeq, Question: question}
		op.Output = &attempts.Unknown{Reply: "no value, or an error", Doubt: doubt}
		op.Outcome = sim.Unknown
		op.ReturnSeq = sim.StillOpen
		process++
		op.Process = process
	}
}

// mayBeRefuted reports whether a history breaks the promise of its run. A survey tries all promises, so the strongest
// one decides for it.
func (h *host) mayBeRefuted(history []sim.Op, budget checker.Budget) bool {
	if run := h.Run.promises; run.IsSurvey && run.Imposed == nil {
		run.Imposed = &promise.Promise{UpTo: promise.DiskErrors, Level: run.Workload.Levels[0]}
		defer func() { run.Imposed = nil }()
	}
	own, _ := h.ownJudge(history)
	return hasVerdict(own(history, budget), checker.Invalid)
}

// ownJudge returns a judge for histories that have not happened, which a judge of the user's must not get. It also
// reports whether that is the judge of the service.
func (h *host) ownJudge(history []sim.Op) (_ promise.Judge, isOnlyJudge bool) {
	if run := h.Run.promises; h.Run.isReady() {
		return func(other []sim.Op, budget checker.Budget) []checker.Report {
			defer func(was bool) { run.IsTrying = was }(run.IsTrying)
			run.IsTrying = true
			return run.OwnJudge(other, budget)
		}, !run.IsWrapped
	}
	if _, isKV := history[0].Input.(KVOp); isKV {
		return KV(1).Judge, false
	}
	return func([]sim.Op, checker.Budget) []checker.Report { return nil }, false
}

func hasVerdict(reports []checker.Report, v checker.Verdict) bool {
	return slices.ContainsFunc(reports, func(r checker.Report) bool { return r.Verdict == v })
}
