package harness

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
)

// This file alone sets the fields Verdict, Violations, Known and Judgements of a report; cmd/tidy enforces that. Other
// code adds a violation or withholds the verdict, in any order, and decide derives the rest by three rules:
//
//  1. New violations come first, with Raft's rules at their head. After a broken invariant, those of liveness are the
//     last of the new ones.
//  2. A run is known only if none of its violations is new.
//  3. A known exit or rule has ended no run, so it hides neither another violation nor the lack of a verdict.

// Answer is the conclusion that a reader of a report draws. It is exported for schism's own packages only.
type Answer uint8

// The answers.
const (
	NoVerdict Answer = iota
	Passed
	NewViolation
	// KnownViolation is the answer of a run whose violations all match Scenario.Known.
	KnownViolation
)

// AnswerOf returns the answer of a run. It is exported for schism's own packages only.
func AnswerOf(r *Report) Answer {
	switch {
	case r.Verdict == checker.Valid:
		return Passed
	case r.Verdict != checker.Invalid:
		return NoVerdict
	case r.Known != nil:
		return KnownViolation
	}
	return NewViolation
}

// source is the way in which a run has met a violation.
type source uint8

const (
	ofRun      source = iota // it has ended the run, or a judge or an examination has found it
	ofFirstRun               // the run has continued past it; see past.go
	ofExit                   // it is a known exit, after which the server has started again
	ofRule                   // it is a broken rule of Raft, which ends no run
)

// metViolation is a violation that a run has met, whether or not its report lists it.
type metViolation struct {
	*sim.Violation
	source source
	// known is nil if the violation is new.
	known *KnownFinding
	// secondOpinionOn is that of the judgement which has found the violation.
	secondOpinionOn string
}

// add adds a violation.
func (r *Report) add(m metViolation) {
	r.met = append(r.met, m)
	r.decide()
}

// withhold records that a check could not decide.
func (r *Report) withhold(check, reason string) { r.withholdAt(len(r.Judgements), check, reason) }

// withholdAt is withhold with the index that the reason gets among the judgements.
func (r *Report) withholdAt(index int, check, reason string) {
	r.Judgements = slices.Insert(r.Judgements, index, Judgement{check, checker.NotTold(check, reason)})
	r.decide()
}

// dropJudgement removes the judgements with a name, which must have found no violation.
func (r *Report) dropJudgement(name string) {
	r.Judgements = slices.DeleteFunc(r.Judgements, func(j Judgement) bool { return j.Name == name })
	r.decide()
}

// conclude begins the verdict anew, with the violation that has ended the run, or else with the judgements. A
// violation stops the run halfway, so nothing else is judged.
func (r *Report) conclude(all []Judgement) {
	if r.Violation != nil {
		r.beginAnew(nil)
		r.add(r.ownViolation(r.Violation))
		return
	}
	r.beginAnew(all)
	for i, j := range all {
		if v := j.Violation(); v != nil {
			m := r.ownViolation(v)
			m.secondOpinionOn = j.SecondOpinionOn
			all[i].Reason = v.Detail
			r.add(m)
		}
	}
}

// beginAnew forgets all violations, and replaces the judgements.
func (r *Report) beginAnew(all []Judgement) {
	r.met = nil
	r.Judgements = all
	r.decide()
}

// Dismiss takes the violation that has ended a run for no finding, so that the run has no verdict. It is exported for
// schism's own packages only.
func Dismiss(r *Report) {
	r.Violation = nil
	r.beginAnew(nil)
}

// matchKnown matches the violations so far with Scenario.Known. settings are all settings of the run.
//
// A second opinion on a known violation only shows its consequences. A finding for its own ID, such as
// "linearizability", would also hide unrelated bugs.
func (r *Report) matchKnown(settings []Setting) {
	for i := range r.met {
		m := &r.met[i]
		m.known = r.findingFor(m.Violation, settings)
		for _, cause := range r.met[:i] {
			if m.known == nil && cause.ID == m.secondOpinionOn {
				m.known = cause.known
			}
		}
	}
	r.decide()
}

// verdictOfJudgements returns the verdict that the judgements alone would give.
func (r *Report) verdictOfJudgements() checker.Verdict {
	if len(r.Judgements) == 0 {
		return checker.Unknown
	}
	verdict := checker.Valid
	for _, j := range r.Judgements {
		verdict = verdict.And(j.Verdict)
	}
	return verdict
}

// decide derives the verdict from the violations and the judgements.
func (r *Report) decide() {
	r.Verdict = r.verdictOfJudgements()
	failsAnyway := slices.ContainsFunc(r.met, func(m metViolation) bool {
		return m.source == ofRun || m.source == ofFirstRun || m.source == ofRule && m.known == nil
	})
	isHidden := func(m metViolation) bool {
		if failsAnyway {
			return m.source == ofExit
		}
		return r.Verdict == checker.Unknown
	}
	listed := slices.DeleteFunc(slices.Clone(r.met), isHidden)
	slices.SortStableFunc(listed, func(a, b metViolation) int { return r.rank(a) - r.rank(b) })

	r.Violations = nil
	r.Known = nil
	for _, m := range listed {
		r.Violations = append(r.Violations, m.Violation)
	}
	if len(listed) > 0 {
		r.Verdict = checker.Invalid
		r.Known = listed[0].known
	}
}

// rank orders the violations of a report, the lowest first.
func (r *Report) rank(m metViolation) int {
	const rule, others, progress, known = 0, 1, 4, 5 // others and known leave room for the sources
	switch {
	case m.known != nil:
		return known + int(m.source)
	case m.source == ofRule: // it is the likely cause of the others
		return rule
	case r.kept != nil && strings.HasPrefix(m.ID, checker.LivenessCheck): // it is only the last consequence
		return progress
	}
	return others + int(m.source)
}

// withOneViolation returns a copy of r without its further violations, and without the evidence of the failed checks.
// The copy is only for printing.
func (r *Report) withOneViolation() *Report {
	short := *r
	short.Violations = r.Violations[:1]
	short.Judgements = slices.DeleteFunc(slices.Clone(r.Judgements), func(j Judgement) bool {
		return j.Verdict == checker.Invalid
	})
	return &short
}
