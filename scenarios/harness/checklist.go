package harness

import (
	"slices"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// This file fills in Report.Checklist.

// ChecklistOf returns the log in which the parts of the run r record their optional checks. It is exported for schism's
// own packages only.
func ChecklistOf(r *Run) *checklist.Log { return &r.checklist }

// addChecklist sets r.Checklist for a run that has its verdict. The checks of the built-in systems belong to schism and
// not to a user's test, so their runs list only those that a test has added.
func (h *host) addChecklist(r *Report) {
	if h.system.Protocol.Deployment.IsBuiltIn {
		r.Checklist = h.Run.checklist.OnlyAdded()
		return
	}
	log := &h.Run.checklist
	h.declareSafety(log)
	h.declareProgress(log, r)
	declareLevel(log, r.ready)

	for _, j := range r.Judgements {
		if j.Verdict != checker.Unknown {
			log.Declare(j.Check, 0)
			log.Witness(j.Check)
			log.Witness(j.Name)
		}
	}
	for _, o := range r.Obligations {
		if o.Met+o.Missed > 0 {
			log.Witness(o.ID)
		}
	}
	for _, m := range r.Reached {
		log.Witness(m.Mark)
	}
	if r.Leaders > 1 || r.LeaderOverlap > 0 {
		log.Witness(checklist.LeaderOverlap)
	}
	if r.Violation != nil {
		log.EndedBy(r.Violation.ID)
	}
	r.Checklist = *log
}

// declareSafety declares the checks of the system's states and answers.
func (h *host) declareSafety(log *checklist.Log) {
	y := &h.y
	looksInside := !h.scenario.isOutside(&Options{})
	log.DeclareIf(looksInside && y.Observers != nil, checklist.Observers)
	log.DeclareIf(looksInside && y.Conformance != nil && !h.isHarmOnly(), checklist.Conformance)
	log.DeclareIf(y.Judge != nil, checklist.Judge)
	log.DeclareIf(h.clients.hasJudge(), checklist.ServiceJudge)
	log.DeclareIf(h.clients.hasJudge() && h.Run.isReady() && h.Run.promises.IsWrapped, checklist.WrappedJudge)

	log.DeclareIf(looksInside && y.Replica != nil, checklist.Replica)
	log.DeclareIf(y.Replica != nil, checklist.Leaders)
	log.DeclareIf(looksInside && y.Decisions.Of != nil, checklist.Decisions)
	log.DeclareIf(looksInside && y.Decisions.Of != nil && !y.Decisions.Partial, checklist.AllDecisions)
	log.DeclareIf(y.Eventual.ReadYourWrites != 0, checklist.ReadYourWrites)
	log.DeclareIf(y.Eventual.MonotonicReads != 0, checklist.MonotonicReads)
	if bound := h.system.Protocol.Deployment.LeaderOverlap; bound > 0 {
		log.Declare(checklist.LeaderOverlap, bound)
	}
}

// declareProgress declares the checks of the system's availability and recovery. Their bounds usually follow from the
// system's timeouts, which a fix may change, so they are not recorded as tolerances.
func (h *host) declareProgress(log *checklist.Log, r *Report) {
	log.DeclareIf(h.revives, checklist.Recovery)
	log.DeclareIf(h.revives && h.bounds.Reigns > 0, checklist.Reigns)
	log.DeclareIf(h.revives && h.y.Eventual.State != nil, checklist.EventualState)
	looksInside := !h.scenario.isOutside(&Options{})
	if m := h.Run.lease; m != nil && looksInside {
		log.DeclareIf(m.Acts != nil, checklist.LeaseActs)
		log.DeclareIf(m.Accepted != nil, checklist.LeaseAccepted)
		log.DeclareIf(m.Done != nil && !m.MayRepeat, checklist.LeaseDone)
		log.DeclareIf(m.Due != nil, checklist.LeaseDue)
		log.DeclareIf(m.Takeover > 0 && !h.y.SafetyOnly, checklist.LeaseTakeover)
	}

	var a checker.Availability
	if looksInside {
		a = h.y.Availability
	}
	log.DeclareIf(a.Leader != checker.Allowance{}, checklist.ServiceLeader)
	log.DeclareIf(a.Answer != checker.Allowance{}, checklist.ServiceAnswer)
	log.DeclareIf(a.Lag > 0, checklist.ServiceLag)
	log.DeclareIf(a.Promises() && !a.Moves, checklist.SteadyLeader)

	// The turns of a case are in its schedule, so they can happen without the promise.
	hasTurn := slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == nemesis.MarkTurn })
	log.DeclareIf(hasTurn || h.system.Availability.MayBeDown > 0, checklist.MayBeDown)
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
