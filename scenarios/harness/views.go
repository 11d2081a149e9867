package harness

import (
	"fmt"
	"reflect"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// watchDecisions adds the observer of System.Decisions to the run, if the system has that view.
func (h *host) watchDecisions(o *Options) {
	h.agreement = nil
	if h.y.Decisions.Of != nil && !o.Outside {
		h.agreement = checker.NewAgreement(h.y.Decisions, h.reply)
		h.ledger.Agreement = h.agreement
		h.watch = append(h.watch, h.agreement)
	}
}

// replicaReply is reply for the split-brain checks. It leaves out a position that refers to no visible log.
func (h *host) replicaReply(input, output any) (checker.Reply, bool) {
	reply, ok := h.reply(input, output)
	switch hasDecisions := h.y.Decisions.Of != nil; {
	case hasDecisions && (h.y.Replica == nil || !h.Run.showsLog):
		reply.Position = 0
	case ok && reply.Position > 0 && !h.Run.showsLog: // the checks would take a log that they cannot see for empty
		h.Run.CheckOff(positionsOff)
		return checker.Reply{}, false
	}
	return reply, ok
}

// hasLog reports whether r shows more than a role, unlike a result of [checker.Plain].
func hasLog(r checker.Replica) bool {
	return reflect.TypeOf(r) != reflect.TypeOf(checker.Plain(struct{ sim.Machine }{}))
}

// mustConverge reports whether the system has a view by which its servers are compared after the heal.
func (h *host) mustConverge() bool {
	return h.revives && (h.agreement != nil || h.y.Eventual.State != nil)
}

// stuckAfter is the multiple of an estimated bound after which a system is stuck, and not merely slow.
const stuckAfter = 5

// converging reports whether the run must continue because its servers still differ. Unless the system sets a
// strict bound, they get all the time that the scenario has. In a busy scenario an estimate of the system's own ends
// the wait, too, at the multiple after which the other checks call a system stuck.
func (h *host) converging(v sim.View) bool {
	switch estimate := h.y.Bounds.Converge; {
	case !h.mustConverge(), h.bounds.Converge > 0 && h.bounds.Baseline == 0 && h.overdue(v):
		return false
	case h.stage.busyUntil > 0 && estimate > 0 && v.Now() > h.idleSince(v).Add(stuckAfter*estimate):
		return false
	}
	return slices.ContainsFunc(h.compareServers(v), func(r checker.Report) bool { return r.Verdict != checker.Valid })
}

// idleSince returns the time by which the system must have recovered from the last fault, or the end of the last
// operation if that is later.
func (h *host) idleSince(v sim.View) sim.Time {
	since := h.healed.Add(h.bounds.Leader)
	for _, op := range v.History() {
		if op.Return != sim.Never {
			since = max(since, op.Return)
		}
	}
	return since
}

// overdue reports whether the servers have had the time of Bounds.Converge to become equal.
func (h *host) overdue(v sim.View) bool { return v.Now() > h.idleSince(v).Add(h.bounds.Converge) }

// remaining returns the running servers that have neither failed for good nor left the membership.
func (h *host) remaining(v sim.View) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(v.Servers()), func(n sim.NodeID) bool {
		removed := h.y.Members != nil && h.membership().Members()>>(n.Number()-1)&1 == 0
		if m, ok := v.Machine(n).(classify.Removable); ok { // a whole program
			removed = removed || m.IsRemoved()
		}
		return !v.Up(n) || h.without(n) || removed
	})
}

// compareServers returns the reports on convergence that would apply if the servers never changed again.
func (h *host) compareServers(v sim.View) []checker.Report {
	servers := h.remaining(v)
	var reports []checker.Report
	if h.agreement != nil {
		reports = append(reports, h.agreement.Converged(servers, h.idleSince(v)))
	}
	if h.y.Eventual.State != nil && len(servers) > 0 {
		reports = append(reports, h.eventualJudge(v.History()).states(v, servers)...)
	}
	return reports
}

// judgesAnswers reports whether any judge receives the answers of the system.
func (h *host) judgesAnswers() bool {
	return h.clients.hasJudge() || h.y.Judge != nil || h.y.Eventual.hasSessions() || len(h.scenario.properties) > 0
}

// checksStates reports whether any check of safety looks into the servers of the run with the report r.
func (h *host) checksStates(r *Report) bool {
	y := &h.y
	hasOwnChecks := y.Observers != nil || y.Conformance != nil
	hasViews := h.Run.showsLog || y.Replica != nil || y.Decisions.Of != nil || y.Eventual.State != nil
	hasRules := !r.Leaderless || h.Run.lease != nil || RaftResultOf(r) != nil
	return hasOwnChecks || hasViews || hasRules
}

// ChecksNoSafety reports whether the service of the seeded run r has no judge, and its system no other check of safety.
// Any answer then passes. A run of a case is exempt, since a test in steps asserts its own results. ChecksNoSafety is
// exported for schism's own packages only.
func ChecksNoSafety(r *Report) bool { return r.Seeded && r.checksNoSafety }

// judgeViews returns the reports on System.Decisions and System.Eventual for a finished run.
func (h *host) judgeViews(v sim.View, r *sim.Result) []checker.Report {
	var reports []checker.Report
	if h.agreement != nil {
		reports = append(reports, h.judgeAgreement(r.History))
	}
	if h.y.Eventual.hasSessions() {
		reports = append(reports, h.eventualJudge(r.History).sessions()...)
	}
	if !h.mustConverge() || h.Run.live != checker.Valid {
		return reports // if the system has not recovered, the run fails already
	}
	for _, report := range h.compareServers(v) {
		switch {
		case report.Verdict != checker.Invalid:
		case r.Stop == sim.StopQuiet || h.overdue(v):
			report.Seen = r.Events
			report.SeenAt = r.End
		default:
			report = checker.NotTold(report.Check, fmt.Sprintf(
				"the run ended before the servers had %v to converge: %s", h.bounds.Converge, report.Reason))
		}
		reports = append(reports, report)
	}
	return reports
}

// judgeAgreement returns the report on agreement. It has no verdict if the view is evidently not connected.
func (h *host) judgeAgreement(history []sim.Op) checker.Report {
	r := h.agreement.Report()
	acknowledged := func(op sim.Op) bool { return op.Outcome == sim.OK && h.clients.isWrite(op.Input) }
	if r.Effort.Operations == 0 && !h.y.Decisions.Partial && slices.ContainsFunc(history, acknowledged) {
		return checker.NotTold(r.Check, "writes were acknowledged, but no server has reported a decision")
	}
	return r
}
