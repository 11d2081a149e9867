package harness

import (
	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
)

// addedCheck leaves the run of a case without a verdict if it lacks a check that the test of the case has added to a
// system of schism's.
type addedCheck struct {
	checkBase
	reason string
}

func startAdded(h *host, _ *Options) check {
	declareAdded(h)
	reason := h.Run.checklist.LacksAdded(h.neededChecks)
	if reason == "" {
		return nil
	}
	return &addedCheck{checkBase{h}, reason}
}

func (c *addedCheck) judge(finished) []Judgement {
	return judgements(checker.NotTold("added-checks", c.reason))
}

// declareAdded declares the checks that a test has added to a system of schism's, in its fields or by wrapping its
// Setup.
func declareAdded(h *host) {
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

	// A field counts only if the check that reads it is on.
	if checkOf[*ownObservers](h) != nil {
		declare("Observers", y.Observers, original.Observers, parts.Observers)
	}
	if checkOf[*splitBrainCheck](h) != nil {
		declare("Replica", y.Replica, original.Replica, parts.Replica)
		declare("Replies", y.Replies, original.Replies, parts.Replies)
		declare("Members", y.Members, original.Members, parts.Members)
	}
	if checkOf[*agreementCheck](h) != nil {
		declare("Decisions", y.Decisions, original.Decisions, parts.Decisions)
	}
	if checkOf[*availabilityCheck](h) != nil {
		declare("Availability", deadlinesOf(y), deadlinesOf(original), deadlinesOf(parts))
	}
	if checkOf[*conformanceCheck](h) != nil {
		declare("Conformance", y.Conformance, original.Conformance, parts.Conformance)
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
