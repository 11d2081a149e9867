package harness

import (
	"fmt"

	"schism/checker"
)

// This file names the fields of a System that a run has not used.

// noticeUnused records that a field has no effect under a condition.
func (r *Run) noticeUnused(field, condition string) {
	r.Notice("System." + field + " has no effect " + condition)
}

// noticeLateParts names the parts that Setup has returned although they are needed before it is called. A Setup may
// return a changed copy of its System, so equal values get no notice.
func (h *host) noticeLateParts(parts *System) {
	y := &h.system
	notice := func(field string, isLate bool) {
		if isLate {
			h.Run.Notice("System." + field + " is needed before a run begins, so Setup returns it too late; " +
				"set it in the System that has the Setup")
		}
	}
	// The scenario small narrows these two.
	isNarrowed := h.scenario.tools.Servers != nil
	notice("Sizes", !isNarrowed && isOther(parts.Sizes, y.Sizes))
	notice("Availability.MayBeDown", !isNarrowed && isOther(parts.Availability.MayBeDown, y.Availability.MayBeDown))
	notice("Availability.BareQuorum", parts.Availability.BareQuorum && !y.Availability.BareQuorum)
	notice("Assumes", parts.Assumes&^y.Assumes != 0)
	notice("Cost", isOther(parts.Cost, y.Cost))
	notice("Build", isOther(parts.Build, y.Build))
	notice("Startup", isOther(parts.Startup, y.Startup))
	notice("TimeScale", isOther(parts.TimeScale, y.TimeScale))
	notice("Trial", isOther(parts.Trial, y.Trial))
	notice("Outside", parts.Outside && !y.Outside)
	notice("Timeline", isOther(parts.Timeline, y.Timeline))

	late, early := &parts.Protocol, &y.Protocol
	notice("Protocol", isOther(late.States, early.States) || isOther(late.Provocations, early.Provocations) ||
		isOther(late.Messages, early.Messages) || isOther(late.Replication, early.Replication) ||
		isOther(late.MarkNames, early.MarkNames) || isOther(late.MessageKinds, early.MessageKinds) ||
		isOther(late.Lease, early.Lease))
	if !y.isWholeProgram() && isOther(parts.Setup, y.Setup) { // Usual wraps that of programs, so a copy would differ
		h.Run.noticeUnused("Setup", "if another Setup returns it; call it there")
	}
}

// noticeUnusedInPlan names the fields that the scenario does not follow when it draws a run. scenarios.Usual reads
// them, but a scenario of the user's own and a later change of a default one do not.
func (h *host) noticeUnusedInPlan() {
	s, y, original := h.scenario, &h.system, h.Run.provider.original()
	if len(y.Sizes) == 1 && y.Sizes[0] != s.Servers && !s.changes.FixesSizes() && isOther(y.Sizes, original.Sizes) {
		h.Run.noticeUnused("Sizes", fmt.Sprintf("with one size, where Scenario.Servers is %d; set that too", s.Servers))
	}
	if y.TimeScale != 0 && y.TimeScale != s.factor() && !h.Run.replays { // a case keeps its own scale
		h.Run.noticeUnused("TimeScale", "unless scenarios.Usual gets it")
	}

	assumes := y.Assumes
	if s.tools.IsDefault {
		assumes &^= s.hostedAssumes
	}
	if h.takes&assumes != 0 && !s.isWritten(h.schedule) {
		h.Run.noticeUnused("Assumes", "on the faults of a plan unless scenarios.Usual gets it")
	}
	owesFailover := y.Availability.MayBeDown > 0 || y.Availability.BareQuorum
	if owesFailover && y.Protocol.Deployment.IsBuiltIn && !s.tools.IsDefault { // other systems have a checklist
		h.Run.noticeUnused("Availability.MayBeDown or BareQuorum", "on the faults of a built-in scenario")
	}
}

// refuseUnusedClients refuses clients that the run would not build, since it would pass without them.
func (h *host) refuseUnusedClients() {
	const format = "the field System.%s cannot be used beside a Service, which makes the clients; delete one of them"
	switch y := &h.y; {
	case y.Service == nil:
	case y.Client != nil:
		h.Run.refuse(fmt.Errorf(format, "Client"))
	case y.Workload != nil:
		h.Run.refuse(fmt.Errorf(format, "Workload"))
	}
}

// noticeUnusedParts names the parts that another part, or the lack of one, has left unused in a finished run.
func (h *host) noticeUnusedParts() {
	user, y := &h.system, &h.y
	if p := &h.Run.provider; p.system != nil && !y.isWholeProgram() { // the user has not chosen these conditions
		if user.Conformance != nil && h.isHarmOnly() {
			h.Run.noticeUnused("Conformance", "in a run that only shows the harm of a bug; use Observers")
		}
		if (user.Observers != nil || user.Conformance != nil) && user.Outside {
			h.Run.noticeUnused("Observers or Conformance", "under System.Outside")
		}
		if user.Bounds != (checker.Bounds{}) && p.parts.SafetyOnly {
			h.Run.noticeUnused("Bounds", "on the verdict of a run whose recovery is not judged")
		}
		if (user.Observers != nil || user.Conformance != nil) && h.forced.HasBegun() {
			h.Run.noticeUnused("Observers or Conformance", "after a restart with a forced member list")
		}
	}

	if h.Run.showsLog || y.Replica != nil {
		return
	}
	const withoutLog = "unless the servers show a log; set System.Replica"
	if y.Entry != nil {
		h.Run.noticeUnused("Entry", withoutLog)
	}
	if y.Contents != nil && y.Decisions.Of == nil {
		h.Run.noticeUnused("Contents", withoutLog)
	}
	if y.Availability.Lag > 0 {
		h.Run.noticeUnused("Availability.Lag", withoutLog)
	}
	if y.Bounds.Log+y.Bounds.Growth > 0 {
		h.Run.noticeUnused("Bounds.Log or Growth", withoutLog)
	}
}
