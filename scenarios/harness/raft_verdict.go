package harness

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// This file adds Raft's rules to the verdict of a run. They come after all other checks and their excuses, so that
// neither side can change the result of the other.

// raftReport is the part of a [Report] about Raft's rules.
type raftReport struct {
	raftrules.Result
	// violations has an element for each alarm, in the same order.
	violations []*sim.Violation
	// otherVerdict is the verdict of the other checks, and harm describes their result.
	otherVerdict checker.Verdict
	harm         string
}

// RaftResultOf returns the result of Raft's rules, or nil if the run has not checked them. It is exported for schism's
// own packages only.
func RaftResultOf(r *Report) *raftrules.Result {
	if r.raft == nil {
		return nil
	}
	return &r.raft.Result
}

// BrokenRuleOf returns the alarm that is the first violation of r, or nil if that is no rule of Raft. It is exported
// for schism's own packages only.
func BrokenRuleOf(r *Report) *raftrules.Alarm {
	if len(r.Violations) == 0 {
		return nil
	}
	return r.alarmOf(r.Violations[0])
}

// VerdictWithoutRules returns the verdict that r would have without Raft's rules. Any measurement that shapes later
// runs must use it, since the rules must not change their events. It is exported for schism's own packages only.
func VerdictWithoutRules(r *Report) checker.Verdict {
	if r.raft == nil {
		return r.Verdict
	}
	return r.raft.otherVerdict
}

// alarmOf returns the alarm behind a violation of r, or nil.
func (r *Report) alarmOf(v *sim.Violation) *raftrules.Alarm {
	if r.raft == nil {
		return nil
	}
	if i := slices.Index(r.raft.violations, v); i >= 0 {
		return &r.raft.Alarms[i]
	}
	return nil
}

// addRaftRules checks the transcript of a run that has the verdict of its other checks.
func (h *host) addRaftRules(r *Report) {
	if !h.Run.checksRaft {
		return
	}
	r.raft = &raftReport{Result: h.Run.raft.Check(), otherVerdict: r.Verdict, harm: r.describeHarm()}
	h.Run.declareRules(&r.raft.Result)
	for i := range r.raft.Alarms {
		r.raft.violations = append(r.raft.violations, violationOf(&r.raft.Alarms[i]))
	}
	h.Run.addHiddenAlarms(r)
	r.addBrokenRules(h.Run.settings)

	if r.verdictOfJudgements() == checker.Valid && AnswerOf(r) != NewViolation && h.lacksRaftMessages(r) {
		const reason = "writes have succeeded, but no message between the servers was recognized as one of Raft"
		r.withhold(rulesLabel, reason)
	}
}

// addHiddenAlarms adds, for each known alarm, the first of its later alarms that is not known. A narrow known finding
// would hide that one otherwise.
func (run *Run) addHiddenAlarms(r *Report) {
	raft := r.raft
	isKnown := func(i int) bool { return r.findingFor(raft.violations[i], run.settings) != nil }
	for i, first := range raft.Alarms {
		if len(first.Later) == 0 || !isKnown(i) {
			continue
		}
		n := len(raft.Alarms)
		for _, later := range first.Later {
			// A known finding looks the alarm up in the report, so the alarm must be added first.
			raft.Alarms = append(raft.Alarms, later)
			raft.violations = append(raft.violations, violationOf(&later))
			if !isKnown(n) {
				break
			}
			raft.Alarms = raft.Alarms[:n]
			raft.violations = raft.violations[:n]
		}
	}
}

// lacksRaftMessages reports whether the rules have judged nothing in a run that must have had messages. In any other
// run that may be chance, so only a whole hunt without messages has no verdict.
func (h *host) lacksRaftMessages(r *Report) bool {
	isOff := lostPremises(&r.raft.Result)&raftrules.FaultModel != 0
	return r.raft.Judged == 0 && len(h.Run.Servers) > 1 && r.UpdatesSucceeded > 0 && !isOff && !h.roles
}

// lostPremises returns the premises that have not held for the whole run.
func lostPremises(result *raftrules.Result) (lost raftrules.Premise) {
	for _, gap := range result.Gaps {
		lost |= gap.Premise
	}
	return lost
}

// declareRules adds the rules to the checklist that were broken, or were on for the whole run.
func (r *Run) declareRules(result *raftrules.Result) {
	lost := lostPremises(result)
	for _, rule := range raftrules.Rules {
		r.checklist.DeclareIf(result.Judged > 0 && rule.Needs&lost == 0, rule.ID)
	}
	for _, a := range result.Alarms {
		r.checklist.Declare(a.Rule.ID, 0)
	}
}

// violationOf returns the violation for an alarm.
func violationOf(a *raftrules.Alarm) *sim.Violation {
	last := a.Messages[len(a.Messages)-1].Sent
	v := &sim.Violation{ID: a.Rule.ID, Subkind: a.Subkind, Node: a.Server, At: last.At, Seq: last.Seq,
		Detail: fmt.Sprintf("%s (Raft %s)%s", a.Text, a.Rule.Section, evidenceLines(a))}
	v.Involve(a.Server)
	for _, m := range a.Messages {
		v.Involve(m.From, m.To)
	}
	return v
}

// addBrokenRules adds the violations of the rules, in the order of their events.
func (r *Report) addBrokenRules(settings []Setting) {
	bySeq := func(a, b *sim.Violation) int { return cmp.Compare(a.Seq, b.Seq) }
	for _, v := range slices.SortedStableFunc(slices.Values(r.raft.violations), bySeq) {
		r.add(metViolation{Violation: v, source: ofRule, known: r.findingFor(v, settings)})
	}
}
