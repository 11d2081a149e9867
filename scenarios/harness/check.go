package harness

import (
	"cmp"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// This file has the table of the checks of a run, and the loops over them. Each check has a file check_*.go.

// check is one check of one run. A check that is off has no value in that run. So it cannot observe or judge the run,
// and it cannot declare that it has, which would let a regression case pass with its bug back.
type check interface {
	// observers returns the observers that see each event of the run.
	observers() []sim.Observer
	// pending returns the reason why a run that is otherwise complete must go on, or "".
	pending(v sim.View) string
	// measure adds the figures of the check to the report of a run that has ended, before any judge reads it.
	measure(r *Report)
	// judge returns the judgements on a run that no violation has ended.
	judge(f finished) []Judgement
	// declare enters the names by which hunts and cases know the check. r has its verdict.
	declare(log *checklist.Log, r *Report)
	// examines returns the parts of the run whose safety the check has examined.
	examines(r *Report) subject
}

// subject names the parts of a run that a check of safety examines. A service gets no verdict if no check has any.
type subject struct{ answers, states bool }

// examined returns the parts of the run r that any check has examined. Properties and Raft's rules have no row.
func (h *host) examined(r *Report) subject {
	all := subject{answers: len(h.scenario.properties) > 0, states: RaftResultOf(r) != nil}
	for _, c := range h.checks {
		s := c.examines(r)
		all.answers = all.answers || s.answers
		all.states = all.states || s.states
	}
	return all
}

// checkRow describes one kind of check.
type checkRow struct {
	name string
	// start returns the check of a run, or nil if it is off. The rows before it have been started.
	start func(h *host, o *Options) check
	// watchRank orders the observers, the lowest first. The first violation ends a run, and cases expect that one.
	watchRank int
}

// storyRank is the watchRank of the narrator, which does not see the event in which an earlier observer fails.
const storyRank = 50

// checkTable lists all checks in the order of their judgements, the most important first.
var checkTable = []checkRow{
	{name: "recovery", start: startRecovery, watchRank: 30},
	{name: "all done", start: startAllDone},
	{name: "availability", start: startAvailability, watchRank: 40},
	{name: "answers", start: startAnswers},
	{name: "final reads", start: startFinalReads},
	{name: "reads after calls", start: startReads},
	{name: "stops", start: startStops},
	{name: "agreement", start: startAgreement, watchRank: 12},
	{name: "sessions", start: startSessions},
	{name: "convergence", start: startConvergence},
	{name: "turns", start: startTurns},
	{name: "lease", start: startLease, watchRank: 11},
	{name: "overlap", start: startOverlap, watchRank: 60},
	{name: "split-brain", start: startSplitBrain, watchRank: 20},
	{name: "conformance", start: startConformance, watchRank: 21},
	{name: "own observers", start: startOwnObservers, watchRank: 10},
	{name: "own judge", start: startOwnJudge},
	{name: "panics", start: startPanics},
	{name: "added", start: startAdded},
}

// checkBase gives a check its host, and leaves out each duty that the check does not implement.
type checkBase struct{ host *host }

func (checkBase) observers() []sim.Observer       { return nil }
func (checkBase) pending(sim.View) string         { return "" }
func (checkBase) measure(*Report)                 {}
func (checkBase) judge(finished) []Judgement      { return nil }
func (checkBase) declare(*checklist.Log, *Report) {}
func (checkBase) examines(*Report) subject        { return subject{} }

// finished is a run that no violation has ended.
type finished struct {
	view   sim.View
	result *sim.Result
	// history holds the operations as judges get them, and budget bounds their searches.
	history []sim.Op
	budget  checker.Budget
}

// startChecks starts the checks of a run, and lists their observers with those that only follow the run.
func (h *host) startChecks(o *Options) {
	type ranked struct {
		rank      int
		observers []sim.Observer
	}
	var all []ranked
	h.checks = h.checks[:0]
	for _, row := range checkTable {
		if c := row.start(h, o); c != nil {
			h.checks = append(h.checks, c)
			all = append(all, ranked{row.watchRank, c.observers()})
		}
	}
	all = append(all, ranked{0, h.mutedObservers(o)}, ranked{storyRank, []sim.Observer{&h.tale}})
	slices.SortStableFunc(all, func(a, b ranked) int { return a.rank - b.rank })

	h.watch = h.watch[:0]
	for _, each := range all {
		h.watch = append(h.watch, each.observers...)
	}
	h.watchRecovery()
	h.watchIsolations()
	h.watchDifferences()
}

// checkOf returns the check of the type C in the run of h, or nil if it is off.
func checkOf[C check](h *host) (none C) {
	for _, c := range h.checks {
		if found, ok := c.(C); ok {
			return found
		}
	}
	return none
}

// pending returns why a run that is otherwise complete must go on, "" if it can end.
func (h *host) pending(v sim.View) string {
	for _, c := range h.checks {
		if reason := c.pending(v); reason != "" {
			return reason
		}
	}
	return ""
}

// judge returns the judgements on a finished run, the most important first.
func (h *host) judge(v sim.View, r *sim.Result) []Judgement {
	if h.stage.turns.failure != nil {
		return checkOf[*turnsCheck](h).judgeFailure(r.History)
	}

	var list []Judgement
	for _, report := range h.forced.Reports() {
		list = append(list, Judgement{report.Check, report})
	}
	h.Run.view = v
	h.Run.live = checker.Valid
	history := h.Run.survivors.WithWrites(outputs(r.History), len(h.Run.Clients))
	run := finished{v, r, history, h.budgetOfJudges()}
	for _, c := range h.checks {
		list = append(list, c.judge(run)...)
	}
	return list
}

// judgements names reports by their titles.
func judgements(reports ...checker.Report) (list []Judgement) {
	for _, report := range reports {
		list = append(list, Judgement{cmp.Or(report.Title, report.Check), report})
	}
	return list
}
