package corpus

import (
	"schism/checker"
	"schism/scenarios/harness"
)

// Outcome is the conclusion on a saved case. A [Review] alone decides it, and [EffectsOf] alone gives its
// consequences. An entrance, such as a subcommand or a Go test, only chooses the cases and the effort, and prints.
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

// IsAsSaved reports whether the runs have the result that the case records, and have tested its point.
func (v *Review) IsAsSaved() bool {
	return v.Outcome == Passed || v.Outcome == Open || v.Outcome == Known || v.Outcome == Planted
}

// Effects returns the effects of v.Outcome. A replay promises the saved run, so there a case that has lost its run is
// outdated, whatever else has been concluded.
func (v *Review) Effects() Effects {
	e := EffectsOf(v.Outcome)
	if v.hasLostRun {
		e.Replay = Outdated
	}
	return e
}

// decide sets the outcome that follows from the result of [RunCase]. For a saved failure, conclude may refine it.
func (v *Review) decide(r *CaseResult) {
	c := v.saved.Case
	run := r.Report
	r.Status = r.status(c, v.Strict)
	isAccepted := v.Aligned && run.ID() == c.Expect
	v.hasLostRun = r.Status == CaseStale && !isAccepted
	isUnexpected := run.ID() != c.Expect && (run.Known == nil || c.Guard == nil)

	switch verdict := r.verdict(c); {
	case verdict == checker.Unknown:
		v.Outcome = NoVerdict
	case r.Status == CaseRegressed && isNewBug(c, run):
		v.Outcome = Regressed
	case r.Status == CaseRegressed, verdict == checker.Invalid && isUnexpected:
		v.Outcome = Differs
	case v.hasLostRun:
		v.Outcome = Stale
	case verdict == checker.Invalid:
		v.Outcome = v.outcomeOfSavedViolation(run)
	case len(r.Weaknesses) > 0:
		v.Outcome = Weakened
	case verdict == checker.Valid:
		v.Outcome = Passed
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
