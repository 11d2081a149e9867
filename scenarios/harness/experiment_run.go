package harness

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// This file has the parts of a run that follow the script of [Scenario.WithFaults].

// recordSpan sets the time that the workload must cover. It follows from the script, so no case stores it. The built-in
// systems also take it as the sign that the faults are a user's. of is the case of the run, or nil.
func (h *host) recordSpan(of *Case) {
	script := h.scenario.changes.Script
	if script == nil && h.hasReplacedFaults(of) {
		script = experiment.Script(of.Schedule)
	}
	if script != nil || !h.scenario.changes.IsZero() {
		value := script.Span().String()
		h.Run.record(Setting{Name: recorded.Span, Value: value, usual: value, single: true})
	}
}

// hasReplacedFaults reports whether c has written faults in the place of those that its built-in scenario draws.
func (h *host) hasReplacedFaults(c *Case) bool {
	s := h.scenario
	if c == nil || !h.system.Protocol.Deployment.IsBuiltIn || s.Plan == nil || len(c.Schedule) == 0 {
		return false
	}
	return h.runsAsWritten(c.Schedule) && !s.isWritten(c.Scenario.Schedule(c.Seed))
}

// stretchWorkload makes the operations that were just drawn last until after the script.
func (h *host) stretchWorkload() {
	script := h.scenario.changes.Script
	if script == nil {
		return
	}

	if work := h.clients.workload(); script.Stretch(work) {
		if err := h.clients.play(work); err != nil {
			panic(fmt.Sprintf("harness: the clients of %s cannot read their own operations: %v", h.scenario.Name, err))
		}
	}
}

// imitator is a Run.Reuse whose system is a model of a real server.
type imitator interface {
	// NewDifferences returns an observer for one run, which calls Run.Notice where the real server would act
	// differently. It finds no violations.
	NewDifferences() sim.Observer
}

// differences holds that observer. It is no check, so it continues after a forced member list.
type differences struct{ sim.Observer }

// watchDifferences adds that observer to a user's own experiment, whose result may be carried over to production.
func (h *host) watchDifferences() {
	isExperiment := h.scenario.changes.Script != nil || h.hasCalls
	if m, ok := h.Run.Reuse.(imitator); ok && isExperiment {
		h.watch = append(h.watch, &differences{m.NewDifferences()})
	}
}

// addScriptNotices adds the notices that keep the result of a script from being misread.
func (h *host) addScriptNotices(r *Report) {
	if h.runsAsWritten(r.Schedule) {
		r.noticeReplacedFaults(r.Hits)
	}
	if h.scenario.changes.Script == nil {
		return
	}

	h.Run.noticePaths(r)
	if text := r.unclaimedFaults(); text != "" && len(r.Violations) == 0 { // a failure has it in its report
		r.notice(text)
	}
	if r.Violation == nil && len(r.Violations) == 0 && len(r.History) > 0 && !h.hasCalls && r.endsIdle(h.healed) {
		r.notice("no operation was in flight between the last fault and the recovery")
	}
	if r.Violation == nil && !h.Run.replays { // the story of a case lists them among its results
		r.notice(r.idleFaults()...)
	}
	if len(r.Violations) > 0 && h.system.Protocol.Deployment.IsBuiltIn {
		r.warnings = slices.Concat(r.warnings, h.adviceOnLostData(r))
	}

	crash := h.scenario.changes.Script.ClientCrash()
	if crash != nil && r.Verdict != checker.Valid && !h.system.Protocol.Deployment.IsBuiltIn {
		r.notice(quoted(crash.String()) + " crashes a client; a default client that restarts " +
			"repeats its operations, which can mislead the checks, so pause it instead")
	}
}

// noticePaths adds the notices of a system with paths on the calls of a script.
func (run *Run) noticePaths(r *Report) {
	system, hasPaths := run.Reuse.(interface{ PathNotice(operation string) string })
	for _, e := range r.Schedule {
		call := classify.CallOf(e.Do)
		if !hasPaths || call == nil {
			continue
		}
		operation, _, _ := call.Call()
		if text := system.PathNotice(operation); text != "" {
			r.notice(text)
		}
	}
}

// memberRemoval matches the calls with which the built-in systems remove a member.
var memberRemoval = regexp.MustCompile(`(?i)\bcall (member-remove|member-replace|reconfig\b.* (leaving|members)) `)

// adviceOnLostData returns the next steps for a failed experiment in which a disk has lost synced data.
func (h *host) adviceOnLostData(r *Report) (advice []string) {
	var hasRemoved, wipesAfterRemoval, losesData bool
	for _, e := range r.Schedule {
		if sim.Time(e.When.After) > r.End {
			continue
		}
		fault, _ := classify.Fault(e.Do)
		_, isWipe := fault.(nemesis.Wipe)
		hasRemoved = hasRemoved || memberRemoval.MatchString(fault.String())
		wipesAfterRemoval = wipesAfterRemoval || isWipe && hasRemoved
		losesData = losesData || fault.Takes()&nemesis.TakesDurable != 0
	}

	if wipesAfterRemoval {
		advice = append(advice, `a wiped server keeps its identity; to let a removed member return as a new one, `+
			`write "replace" in place of "wipe"`)
	}
	canContinue := r.Violation != nil && h.kept == nil && !strings.HasPrefix(r.Violation.ID, "panic")
	if losesData && canContinue {
		advice = append(advice, "the run has ended at its first violation; to see what clients would notice, "+
			"pass --past-violations to the subcommand run")
	}
	return advice
}

// idleFaults returns a sentence for each fault that has not happened, or has had no effect, up to maxMissed of them.
// The title lists these faults too, so a reader would believe that the system has survived them.
func (r *Report) idleFaults() (sentences []string) {
	for _, line := range r.inVain() {
		sentences = append(sentences, fmt.Sprintf("a run waited in vain for %q", line))
	}
	for _, h := range r.Hits {
		if h.Missed != "" && h.index < len(r.Schedule) {
			sentences = append(sentences, fmt.Sprintf("%q had no effect in a run: %s", h.entry, h.Missed))
		}
	}
	return sentences[:min(len(sentences), maxMissed)]
}

// noticeReplacedFaults adds a notice for each of the hits that has ended an earlier fault as a side effect, up to
// maxMissed.
func (r *Report) noticeReplacedFaults(hits []Hit) {
	replacing := slices.DeleteFunc(slices.Clone(hits), func(h Hit) bool { return h.ends == "" })
	for _, h := range replacing[:min(len(replacing), maxMissed)] {
		AddNotice(r, remark.ReplacedFault, fmt.Sprintf("%q replaces %q where both apply, since a link or disk keeps "+
			"only the properties in its latest line", h.entry, h.ends))
	}
}

// endsIdle reports whether no operation was in flight between the last fault and the recovery. That happens to recipes
// and to operations without pauses, which cannot be stretched.
func (r *Report) endsIdle(recovery sim.Time) bool {
	var last sim.Time
	for _, e := range r.Schedule {
		if !e.When.Waits() && e.Do.Takes() != 0 {
			last = max(last, sim.Time(e.When.After))
		}
	}
	return last > 0 && last < recovery && !slices.ContainsFunc(r.History, func(op sim.Op) bool {
		return op.Call < recovery && (op.Return >= last || op.ReturnSeq == sim.StillOpen)
	})
}

// maxUnclaimed is the number of faults that unclaimedFaults names.
const maxUnclaimed = 5

// unclaimedFaults returns a sentence with the faults of a script that the system does not claim to tolerate, or "".
func (r *Report) unclaimedFaults() string {
	if r.Scenario.changes.Script == nil {
		return ""
	}

	var faults []string
	missed := r.missedLines()
	for i, e := range r.Schedule {
		if missed[i] != "" && len(r.Violations) == 0 { // the sentence would suggest that the system has survived it
			continue
		}
		fault, _ := classify.Fault(e.Do)
		text := quoted(nemesis.Happened(sim.Trigger{}, fault))
		if !r.Scenario.tolerates(fault) && !slices.Contains(faults, text) {
			faults = append(faults, text)
		}
	}
	if len(faults) == 0 {
		return ""
	}
	if more := len(faults) - maxUnclaimed; more > 0 {
		faults = append(faults[:maxUnclaimed], fmt.Sprintf("%d more", more))
	}
	return "the system does not claim to tolerate " + printable.List(faults) + ", so a violation need not be a bug"
}

// tolerates reports whether the system of s claims to keep its guarantees under a fault. No system does so for every
// loss of synced data: a server that survives unreadable sectors still forgets its votes if its disk is wiped.
func (s *Scenario) tolerates(fault nemesis.Fault) bool {
	switch f := fault.(type) {
	case nemesis.Drift:
		return max(f.PPM, -f.PPM) <= s.toleratedDrift()
	case nemesis.BreakSectors:
		return s.System.Protocol.Deployment.IsBuiltIn || s.Budget.Takes&nemesis.TakesDurable != 0
	}

	if s.System.Protocol.Deployment.FromFlags { // Maelstrom never restarts a node, and never duplicates a message
		const claimed = nemesis.TakesDelivery | nemesis.TakesLatency | nemesis.TakesOrder | nemesis.TakesSpeed
		return fault.Takes()&^claimed == 0
	}
	return fault.Takes()&(s.System.Assumes|nemesis.TakesDurable) == 0
}
