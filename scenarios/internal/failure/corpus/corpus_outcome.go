package corpus

import (
	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/regression"
)

// Conclusion is the result of checking a saved case. A [Review] alone decides it, [EffectsOf] alone gives its
// consequences, and [Style] alone words it. An entrance, such as a subcommand or a Go test, only chooses the cases and
// the effort.
type Conclusion struct {
	// Status summarizes the result. Outcome is finer, and is exported for schism's own packages only.
	Status  CaseStatus
	Outcome Outcome
	// File and Case are those of the checked case.
	File string
	Case *harness.Case
	// Run is the run to show: the case itself, or a variant that is not valid. Report is its report, with a story. Runs
	// is the number of all runs that were checked.
	Run    *harness.Case
	Report *harness.Report
	Runs   int
	// Mismatches lists the differences between the case's own run and the saved one; see [harness.Case.Drift].
	Mismatches []string
	// Doubts lists the reasons why the passing runs prove nothing, and the first of them has decided the outcome.
	// Caveats lists the limits that do not change it. Dropped lists the needs that Accept has removed from the case.
	Doubts, Caveats, Dropped []doubt.Doubt
	// Further lists the failures that the runs of a saved failure have met, each with its own case. It is exported for
	// schism's own packages only.
	Further []*FurtherFailure

	// place is the run on which the outcome rests, and difference compares its failure with the saved one.
	place      place
	difference difference
	// suspect is the element of Further that may have the cause of the saved failure, or nil.
	suspect *FurtherFailure
	// variants is the result of the variants. It is empty if there were none.
	variants *regression.Result
	// hasLostRun is set if the case must repeat its saved run, and has not. isAligned is set instead if Review.Aligned
	// has accepted the new run.
	hasLostRun, isAligned bool
	// formerName is that of a [TestCase].
	formerName string
	// isEarlier is set for a failure among the artifacts of ci.
	isEarlier bool
	// excusesPlanted is set if the violations in Scenario.Finds do not count; see Review.IsShared.
	excusesPlanted bool
	// fitted is the case without its unclaimed faults, or nil if it has run as saved. lostFaults names them.
	fitted     *harness.Case
	lostFaults string
	// lostConstants holds those of the case's own run.
	lostConstants []doubt.Doubt
	// unrepeatable is set if Report has a violation although the system is not deterministic.
	unrepeatable *harness.Unrepeatable
}

// place identifies one of the runs of a case.
type place uint8

const (
	savedRun place = iota
	changedRun
	variantRun
	originalRun
)

// placeOfOwnRun returns the place of r, the run of the saved case c.
func placeOfOwnRun(c *harness.Case, r *harness.Report) place {
	if r.Digest == c.Digest {
		return savedRun
	}
	return changedRun
}

// Outcome is the kind of a conclusion.
type Outcome uint8

// The outcomes. docs/reference/results.md gives their meanings.
const (
	// NoVerdict is the zero value, so a check that ends in an unforeseen way is no pass.
	NoVerdict Outcome = iota
	Unusable
	Passed
	Weakened
	Regressed
	Stale
	Open
	Differs
	Known
	Planted
	Gone
	Excluded
)

// Effect is the consequence of an outcome at one entrance.
type Effect uint8

// The effects. All but Pass fail a Go test.
const (
	Undecided Effect = iota
	Pass
	Fail
	Refuse
	Outdated
)

// ExitCode returns the exit code of a subcommand with the effect e.
func (e Effect) ExitCode() int {
	return [...]int{Undecided: 3, Pass: 0, Fail: 1, Refuse: 2, Outdated: 4}[e]
}

// Effects holds the effect of an outcome at each entrance.
type Effects struct {
	// Replay is that of the subcommand and of the function with this name.
	Replay Effect
	// Corpus is that of ci for a saved case, and Earlier for a failure among its artifacts.
	Corpus, Earlier Effect
	// Guard is that of a Go test which has not asked for the case, and only shares its scenario.
	Guard Effect
}

// EffectsOf returns the effects of an outcome. At every entrance, a case is checked and fine, has failed, or is not
// checked, and only the first of these passes. The entrances differ only in the saved failures that they accept.
func EffectsOf(o Outcome) Effects {
	switch o {
	case Passed:
		return Effects{Pass, Pass, Pass, Pass}
	case Regressed, Open, Differs:
		return Effects{Fail, Fail, Fail, Fail}
	case Planted: // a replay reports the verdict of the run
		return Effects{Replay: Fail, Corpus: Pass, Earlier: Pass, Guard: Pass}
	case Known:
		return Effects{Replay: Fail, Corpus: Fail, Earlier: Pass, Guard: Pass}
	case Gone, Excluded: // an earlier failure is no guard, so it need not be saved again
		return Effects{Replay: Outdated, Corpus: Outdated, Earlier: Pass, Guard: Outdated}
	case Stale:
		return Effects{Replay: Outdated, Corpus: Outdated, Earlier: Undecided, Guard: Outdated}
	case Unusable:
		return Effects{Replay: Refuse, Corpus: Undecided, Earlier: Undecided, Guard: Undecided}
	}
	return Effects{Undecided, Undecided, Undecided, Undecided}
}

// Effects returns the effects of r.Outcome. A replay promises the saved run, so there a case that has lost its run is
// outdated, whatever else has been concluded. Effects is exported for schism's own packages only.
func (r *Conclusion) Effects() Effects {
	e := EffectsOf(r.Outcome)
	if r.hasLostRun {
		e.Replay = Outdated
	}
	return e
}

// CaseStatus is the outcome of checking a saved case.
type CaseStatus string

// The statuses. [schism/scenarios.CaseStatus] describes them.
const (
	CasePassed     CaseStatus = "passed"
	CaseWeakened   CaseStatus = "weakened"
	CaseReproduced CaseStatus = "reproduced"
	CaseRegressed  CaseStatus = "regression"
	CaseStale      CaseStatus = "stale"
	CaseUnknown    CaseStatus = "unknown"
)

// setOutcome sets the outcome, and the status that follows from it.
func (r *Conclusion) setOutcome(o Outcome) {
	r.Outcome = o
	switch {
	case r.isUnexpected():
		r.Status = CaseRegressed
	case r.hasLostRun, o == Differs:
		r.Status = CaseStale
	case r.stillFails():
		r.Status = CaseReproduced
	case o == Weakened:
		r.Status = CaseWeakened
	case o == Passed:
		r.Status = CasePassed
	default:
		r.Status = CaseUnknown
	}
}

// verdict returns the verdict of r.Report as far as it concerns the case. A known finding does not count against a
// regression case.
func (r *Conclusion) verdict() checker.Verdict {
	isExcused := r.Report.Known != nil || r.excusesPlanted && r.Case.Scenario.Found(r.Report)
	if r.Case.Regression() && isExcused {
		return checker.Valid
	}
	return r.Report.Verdict
}

// isUnexpected reports whether a run has a violation although the case expects none.
func (r *Conclusion) isUnexpected() bool {
	return r.verdict() == checker.Invalid && !ExpectsViolation(r.Case)
}

func (r *Conclusion) stillFails() bool {
	return r.Outcome == Open || r.Outcome == Known || r.Outcome == Planted
}

// isOfOtherSimulator reports whether the case's own run differs from one that another simulator has saved.
func (r *Conclusion) isOfOtherSimulator() bool { return doubt.Has(r.Caveats, doubt.OtherSimulator) }

// RestsOnRun reports whether the outcome rests on the violation or the missing verdict of r.Report.
func RestsOnRun(r *Conclusion) bool {
	return r.verdict() != checker.Valid && len(r.Doubts) == 0 && r.Outcome != Gone && r.Outcome != Stale
}

// IsOfVariant reports whether r rests on another run than the case's own.
func IsOfVariant(r *Conclusion) bool { return r.place >= variantRun }

// decide sets the outcome that follows from the first runs of a case. For a saved failure, Conclude may refine it.
func (v *Review) decide(r *Conclusion) {
	c, run, verdict := r.Case, r.Report, r.verdict()

	// A regression case promises only its result. Like a case of another simulator, it may also lack a verdict.
	mayLackVerdict := c.Regression() || r.isOfOtherSimulator()
	isChanged := len(r.Mismatches) > 0 && (v.Strict || !c.Regression()) && !r.isUnexpected() &&
		(verdict != checker.Unknown || !mayLackVerdict)
	r.isAligned = isChanged && v.Aligned && run.ID() == c.Expect
	r.hasLostRun = isChanged && !r.isAligned
	isOtherViolation := run.ID() != c.Expect && (run.Known == nil || c.Guard == nil)

	switch {
	case verdict == checker.Unknown:
		r.setOutcome(NoVerdict)
	case r.isUnexpected() && isNewBug(c, run):
		r.setOutcome(Regressed)
	case r.isUnexpected(), verdict == checker.Invalid && isOtherViolation:
		r.difference = difference{id: run.ID(), savedID: c.Expect}
		r.setOutcome(Differs)
	case r.hasLostRun:
		r.setOutcome(Stale)
	case verdict == checker.Invalid:
		r.setOutcome(v.outcomeOfSavedViolation(run))
	case len(r.Doubts) == 0:
		r.setOutcome(Passed)
	case c.Regression():
		r.setOutcome(Weakened)
	default:
		r.setOutcome(NoVerdict)
	}
}

// isNewBug reports whether r, a failing run of c, has a violation that neither the case nor its scenario expects.
//
// The ID does not matter, since it changes with the name of a function that panics. The saved run of a mutant that has
// never failed may have passed by chance.
func isNewBug(c *harness.Case, r *harness.Report) bool {
	return c.Expect == harness.Clean && r.Known == nil && (c.Guard != nil || !c.Scenario.Mutant())
}

// outcomeOfSavedViolation returns the outcome of a saved failure whose run r still has its violation.
func (v *Review) outcomeOfSavedViolation(r *harness.Report) Outcome {
	switch {
	case !v.saved.Open():
		return Planted
	case r.Known != nil:
		return Known
	}
	return Open
}
