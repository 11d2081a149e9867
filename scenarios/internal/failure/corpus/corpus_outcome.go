package corpus

import (
	"schism/checker"
	"schism/scenarios/harness"
)

// Outcome is the conclusion on a saved case. A [Review] alone decides it, and the table effects alone gives its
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

// The effects. All but Pass and Warn fail a Go test.
const (
	Undecided Effect = iota
	Pass
	Warn
	Fail
	Refuse
	Outdated
)

// ExitCode returns the exit code of a subcommand with the effect e.
func (e Effect) ExitCode() int {
	return [...]int{Undecided: 3, Pass: 0, Warn: 0, Fail: 1, Refuse: 2, Outdated: 4}[e]
}

// Warns reports whether the entrance passes, but must print the outcome.
func (e Effect) Warns() bool { return e == Warn }

// Effects holds the effect of an outcome at each entrance.
type Effects struct {
	// Replay is that of the subcommand and of the function with this name.
	Replay Effect
	// Corpus is that of ci for a saved case, and Earlier for a failure among its artifacts.
	Corpus, Earlier Effect
	// Save is that of save, for the case as it was written. If its own run has no verdict, there is no result to
	// record, so save ends with an error before it reaches this table.
	Save Effect
	// Guard is that of a Go test which has not asked for the case, and only shares its scenario.
	Guard Effect
}

var effects = [...]Effects{
	NoVerdict: {Undecided, Undecided, Undecided, Warn, Warn},
	Unusable:  {Refuse, Outdated, Undecided, Refuse, Warn},
	Passed:    {Pass, Pass, Pass, Pass, Pass},
	Weakened:  {Warn, Warn, Undecided, Warn, Warn},
	Regressed: {Fail, Fail, Fail, Warn, Fail},
	Stale:     {Outdated, Outdated, Undecided, Warn, Warn},
	Open:      {Fail, Fail, Fail, Pass, Warn},
	Differs:   {Fail, Fail, Fail, Warn, Warn},
	Known:     {Fail, Fail, Pass, Pass, Warn},
	Planted:   {Fail, Pass, Pass, Pass, Pass},
	Gone:      {Outdated, Outdated, Pass, Pass, Warn},
	Excluded:  {Outdated, Outdated, Pass, Warn, Warn},
}

// EffectsOf returns the effects of an outcome.
func EffectsOf(o Outcome) Effects { return effects[o] }

// Effects returns the effects of v.Outcome. A replay promises the saved run, so there a case that has lost its run is
// outdated, whatever else has been concluded.
func (v *Review) Effects() Effects {
	e := effects[v.Outcome]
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
