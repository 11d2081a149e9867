package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// stage holds the facts about a run that the default client needs beside its script.
type stage struct {
	// probeCalls lists the events at which the default client has called probes. listsProbes is set if the run has that
	// client.
	probeCalls  []uint64
	listsProbes bool
	// world is that of the run, and view its view.
	world *sim.World
	view  sim.View
	// board is that of the host. described lists the operations of a built-in workload that calls may use.
	board     *calls.Board
	described []string
	// text is Deployment.Text.
	text func(input any) string
	// proberIndex is that of the host.
	proberIndex int
	// begin is the time at which clients begin, and healed that of the last fault.
	begin, healed sim.Time
	// busyUntil is the time of the heal if Scenario.Busy is set.
	busyUntil sim.Time
	// recovered is the time by which the system must have recovered. isProven is set if it has done so earlier, and
	// recovered is then that time.
	recovered sim.Time
	isProven  bool
	// recovery is the time that the system may take to recover.
	recovery time.Duration
	// extraTime extends the time limit of a run with long timeouts, distant sites, or faults that delay work.
	extraTime time.Duration
	// returns is Run.Returns.
	returns func(sim.NodeID) bool
	// window is the time for which final reads are repeated, or 0 if the run has none. They begin at recovered or
	// later.
	window time.Duration
	// mayExtend is set if the window may grow to maxFinalWindow. usualWindow is its length before that.
	mayExtend   bool
	usualWindow time.Duration
	comparison  comparisonWindow
	// proveLasting is nil in a rerun, and unless the run has waitsInRerun; see client_lasting.go.
	proveLasting func(answers string) bool
	lastRound    roundResult
	// lastingFrom is the event in which that proof has succeeded, or 0. A rerun takes it from its run.
	lastingFrom uint64
	// notice is Run.Notice.
	notice func(text string)
	// readable returns the servers that must have the final state.
	readable func(sim.View) []sim.NodeID
	// final is the result of the last round, nil before the first has ended.
	final *checker.Report
	// silent lists the servers without an answer in that round, if the reader has given up and reads may be stale.
	silent []string
	// isFinalOver is set if that round has ended after the window.
	isFinalOver bool
	run         *Run
	// timeouts is that of the Run.
	timeouts time.Duration
	// promises is that of the Run.
	promises *promise.Run
	// withLargeValues is that of the Run.
	withLargeValues *promise.Workload
	// isImpatient is set under Options.Patience.
	isImpatient bool
	// finalReads counts the final reads that have been called.
	finalReads int
	// records has an element for each server once a reply has left the outcome of an update open. servesSince is the
	// first time after that, and after the heal, at which an update has succeeded, or 0.
	records     []serverRecord
	servesSince sim.Time
	// writes counts the results of nextProbeValue.
	writes int
	late   lateRestarts
	back   readBacks

	clientHabits
	turns turnRules
	stops stopRules
	// answer is the result of [AnswerBoundOf].
	answer time.Duration
	// finder is nil unless written faults may need an inferred leader.
	finder *copies.LeaderFinder
	// copies is nil unless faults aim by it, or the run has turns.
	copies *copies.Tracker
	// marksFewCopies is set if a fault waits for nemesis.MarkFewCopies. nextSuspicion is the earliest time for it.
	marksFewCopies bool
	nextSuspicion  sim.Time
}

// prepareStage sets the stage for a run, all but its world.
func (h *host) prepareStage() {
	h.stage = stage{begin: sim.Time(h.system.Startup), healed: h.healed, recovered: h.healed.Add(h.bounds.Leader),
		returns: h.Run.Returns, readable: h.remaining, turns: h.turnRules(), copies: h.newTracker(),
		marksFewCopies: h.aims.fewCopies, clientHabits: h.habits, timeouts: h.Run.timeouts,
		recovery: h.bounds.Leader, stops: h.stopRules(), withLargeValues: h.Run.withLargeValues,
		promises: h.Run.promises, run: &h.Run,
		extraTime: h.extraTime() + h.timeForDelayedWork() + h.timeForSites(), proberIndex: h.proberIndex}
	h.stage.text = h.system.Protocol.Deployment.Text
	if h.revives {
		h.stage.answer = h.bounds.Answer
	}
	h.stageCalls()
	h.stageReads()
	if h.isBusy() {
		h.stage.busyUntil = sim.Time(h.scenario.HealTime())
	}
	window := min(max(finalWindow, h.bounds.Converge), maxFinalWindow)
	isPromised := h.bounds.Converge > 0 && h.bounds.Baseline == 0
	if isPromised {
		window = h.bounds.Converge
	}
	h.prepareComparison(window, isPromised)
	if !h.Run.hasFinalReads || !h.habits.readsFinally || !h.revives || h.scenario.Whole {
		return
	}

	h.stage.window = window
	h.stage.usualWindow = window
	// At a level with ordinary reads, answers that differ are wrong already.
	h.stage.mayExtend = h.habits.isPersistent && !isPromised && !h.Run.hasOrdinaryReads
	h.stage.notice = h.Run.Notice
}

// attach connects the stage with the world of its run.
func (s *stage) attach(w *sim.World) {
	s.view = w.View()
	s.world = w
}

// shortenWindow applies Options.Hasty to the final reads and to the comparison.
func (s *stage) shortenWindow() {
	s.window = min(s.window, hastyWindow*s.timeouts)
	s.mayExtend = false
	s.comparison.longest = s.comparison.usual
}

// mayGrow reports whether the time limit can grow during the run.
func (s *stage) mayGrow() bool { return s.mayExtend || s.comparison.longest > 0 }

// greatestGrowth returns the most that the time limit can grow.
func (s *stage) greatestGrowth() time.Duration {
	if !s.mayExtend {
		return s.comparison.longest
	}
	return s.comparison.longest + 2*(maxFinalWindow-s.window)
}

// limit returns the time limit of a run of a scenario. It grows if the window does.
func (s *stage) limit(of *Scenario) sim.Time {
	limit := sim.Time(of.Length() + 2*s.window + s.turns.length() + s.epilogue + s.stops.length + s.extraTime)
	// The test has not asked for so much time, so the limit of the world is no mistake of it.
	if of.factor() > 1 || s.stops.length > 0 || s.extraTime > 0 {
		return min(limit, sim.MaxTime)
	}
	return limit
}

// isOverdue reports whether a run whose window may grow has passed its time limit. The limit of a world cannot change,
// so it allows for the longest window, and this condition ends the runs that have not needed that one.
func (s *stage) isOverdue(of *Scenario, now sim.Time) bool { return s.mayGrow() && now > s.limit(of) }

// othersDone reports whether all clients but the prober have finished their operations.
func (s *stage) othersDone() bool {
	isBusy := func(id sim.NodeID) bool { return id != s.prober() && hasWork(s.view, id) }
	return !slices.ContainsFunc(s.view.Clients(), isBusy)
}

// hasDelayedWork reports whether a server or a dependency is still in work that a fault has delayed.
func (s *stage) hasDelayedWork() bool {
	v := s.view
	return max(v.DelayedUntil(v.Servers()...), v.DelayedUntil(v.Dependencies()...)) > v.Now()
}
