package harness

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// answersCheck gives the history to the judge of the service.
type answersCheck struct{ checkBase }

// startAnswers never returns nil, since a service also reports operations that its clients could not make.
func startAnswers(h *host, _ *Options) check { return &answersCheck{checkBase{h}} }

func (c *answersCheck) judge(f finished) []Judgement {
	reports := c.judgeAnswers(f.result.History, f.budget)
	return judgements(c.host.stage.withOutage(reports, f.result.History, c.host.clients.isWrite)...)
}

func (c *answersCheck) examines(*Report) subject {
	return subject{answers: c.host.clients.hasJudge()}
}

func (c *answersCheck) declare(log *checklist.Log, r *Report) {
	if h := c.host; h.clients.hasJudge() {
		log.Declare(checklist.ServiceJudge, 0)
		log.DeclareIf(h.Run.isReady() && h.Run.promises.IsWrapped, checklist.WrappedJudge)
	}
	declareLevel(log, r.ready)
}

// declareLevel declares the level by which a built-in workload has judged the run, which may be nil. It also declares
// the levels that this one implies, so a case keeps its evidence if the test later promises more.
func declareLevel(log *checklist.Log, run *ReadyRun) {
	if run == nil || run.Check == "" {
		return
	}
	promised := run.Enforced()
	log.Declare(checklist.Level(promised.Level), promised.MayLose)

	// Each level implies the later ones, except that gaps allows positions which those may reject.
	if i := slices.Index(run.Workload.Levels, promised.Level); i >= 0 && promised.Level != "gaps" {
		for _, level := range run.Workload.Levels[i+1:] {
			log.Declare(checklist.Level(level), promised.MayLose)
		}
	}
}

// judgeAnswers returns the reports of the service on the history of a run. If the meaning of some replies is in doubt,
// it judges the history both ways; see [attempts.Doubt].
func (c *answersCheck) judgeAnswers(recorded []sim.Op, budget checker.Budget) []checker.Report {
	c.withdrawGuesses(recorded, budget)
	history := outputs(recorded)
	doubts := attempts.DoubtsOf(recorded)
	if doubts == nil || !c.host.clients.hasJudge() {
		return c.host.clients.judge(history, budget)
	}
	own, isOnlyJudge := c.ownJudge(history)
	var reports []checker.Report
	question := doubts.Refuted()
	// Most histories are valid with the probable meanings, which also leave far fewer unknown outcomes to search.
	resolved := own(doubts.Resolve(history), budget)
	switch {
	case !hasVerdict(resolved, checker.Invalid) && !hasVerdict(resolved, checker.Unknown) && isOnlyJudge:
		reports = resolved
	case !hasVerdict(resolved, checker.Invalid):
		reports = c.host.clients.judge(history, budget)
		if question == "" && doubts.MayExcuse() && hasVerdict(resolved, checker.Unknown) &&
			!hasVerdict(reports, checker.Unknown) {
			question = "some replies are in doubt, and the history has no verdict with their probable meanings"
		}
	default:
		question = doubts.Question(history, func(other []sim.Op) bool {
			return hasVerdict(own(other, budget), checker.Invalid)
		})
		reports = c.host.clients.judge(history, budget)
	}
	if question == "" || hasVerdict(reports, checker.Invalid) {
		return reports
	}
	return append(reports, checker.NotTold(attempts.QuestionCheck, question))
}

// withdrawGuesses changes the history of a run if it is invalid. Each reply with a guessed meaning then becomes a
// doubt, so that the violation stands only if it needs none of them; see promise.Run.Guesses.
func (c *answersCheck) withdrawGuesses(recorded []sim.Op, budget checker.Budget) {
	if !c.host.Run.isReady() || len(c.host.Run.promises.Guesses) == 0 {
		return
	}
	history := outputs(recorded)
	if !c.mayBeRefuted(history, budget) {
		return
	}

	// An unknown outcome retires its process, so each such operation gets one of its own.
	process := slices.MaxFunc(recorded, func(a, b sim.Op) int { return a.Process - b.Process }).Process
	for i := range recorded {
		op := &recorded[i]
		question := c.host.Run.promises.Guesses[op.ReturnSeq]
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
func (c *answersCheck) mayBeRefuted(history []sim.Op, budget checker.Budget) bool {
	if run := c.host.Run.promises; run.IsSurvey && run.Imposed == nil {
		run.Imposed = &promise.Promise{UpTo: promise.DiskErrors, Level: run.Workload.Levels[0]}
		defer func() { run.Imposed = nil }()
	}
	own, _ := c.ownJudge(history)
	return hasVerdict(own(history, budget), checker.Invalid)
}

// ownJudge returns a judge for histories that have not happened, which a judge of the user's must not get. It also
// reports whether that is the judge of the service.
func (c *answersCheck) ownJudge(history []sim.Op) (_ promise.Judge, isOnlyJudge bool) {
	if run := c.host.Run.promises; c.host.Run.isReady() {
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
