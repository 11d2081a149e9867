package harness

import (
	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
)

// This file ties a case to the checks that its test has added to a system of schism's.

// declareAdded declares the checks that a test has added to a system of schism's, in its fields or by wrapping its
// Setup.
func (h *host) declareAdded() {
	if h.Run.provider.system == nil && !h.system.Protocol.Deployment.IsBuiltIn {
		return
	}

	y, original, parts := &h.y, h.Run.provider.original(), &h.Run.provider.parts
	declare := func(field string, ofRun, ofOriginal, ofParts any) {
		// A cluster is the user's own system, so its checks have their usual names, unless schism has such a part.
		isUsual := y.isWholeProgram() && !isSet(ofParts)
		if !isUsual && isOther(ofRun, ofParts) && !isSame(ofRun, ofOriginal) {
			h.Run.checklist.Declare(checklist.Added(field), 0)
		}
	}
	if !h.scenario.isOutside(&Options{}) {
		declare("Observers", y.Observers, original.Observers, parts.Observers)
		declare("Replica", y.Replica, original.Replica, parts.Replica)
		declare("Replies", y.Replies, original.Replies, parts.Replies)
		declare("Members", y.Members, original.Members, parts.Members)
		declare("Decisions", y.Decisions, original.Decisions, parts.Decisions)
		declare("Availability", deadlinesOf(y), deadlinesOf(original), deadlinesOf(parts))
		if !h.isHarmOnly() {
			declare("Conformance", y.Conformance, original.Conformance, parts.Conformance)
		}
	}
	if !y.SafetyOnly || parts.SafetyOnly {
		declare("Bounds", y.Bounds, original.Bounds, parts.Bounds)
	}
	declare("Judge", y.Judge, original.Judge, parts.Judge)
	declare("Pending", y.Pending, original.Pending, parts.Pending)
	declare("Eventual", y.Eventual, original.Eventual, parts.Eventual)
	if h.system.Protocol.Deployment.IsBuiltIn { // the command has other servers under the same name, which would pass
		declare("Server", y.Server, original.Server, parts.Server)
	}
	if !y.isWholeProgram() {
		declare("Service.Judge", judgeOf(y.Service), judgeOf(original.Service), judgeOf(parts.Service))
	}
}

// checkAdded compares the added checks with the needs of the case of the run, which may be nil.
func (h *host) checkAdded(of *Case) {
	if of != nil && of.Guard != nil {
		h.Run.lacksCheck = h.Run.checklist.LacksAdded(of.Guard.Checks)
	}
}

// deadlinesOf returns the deadlines of y during faults, without their exceptions.
func deadlinesOf(y *System) checker.Availability {
	a := &y.Availability
	return checker.Availability{Leader: a.Leader, Answer: a.Answer, Lag: a.Lag, Baseline: a.Baseline}
}

// judgeOf returns the field Judge of a service, or nil.
func judgeOf(service Service) any {
	if s, ok := service.(interface{ ownJudge() any }); ok {
		return s.ownJudge()
	}
	return nil
}

func (y ServiceOf[I, O]) ownJudge() any { return y.Judge }

func (y Clients[O, In, Out]) ownJudge() any { return y.Judge }

// judgeAdded leaves the run of a case without a verdict if it lacks a check that the test of the case has added.
func (h *host) judgeAdded() []checker.Report {
	if h.Run.lacksCheck == "" {
		return nil
	}
	return []checker.Report{checker.NotTold("added-checks", h.Run.lacksCheck)}
}
