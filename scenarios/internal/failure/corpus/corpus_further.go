package corpus

import (
	"context"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// This file sends the failing runs of a saved case through the triage, and tells them from the saved one.

// MaxFurther is the number of such failures that one check shrinks.
const MaxFurther = 4

// FurtherFailure is a failing run of a saved case, after its triage.
type FurtherFailure struct {
	*result.Failure
	run      *harness.Case
	contrast result.Contrast
	// place is that of the run, and difference compares its failure with the saved one.
	place      place
	difference difference
}

// isOfOwnRun reports whether the run is that of the saved case itself.
func (f *FurtherFailure) isOfOwnRun() bool { return f.place < variantRun }

// IsAlike reports whether f looks like the saved failure.
func IsAlike(f *FurtherFailure) bool { return f.contrast.Likeness == result.Alike }

// Keep returns the further failures of r. If r shows another run than the case's own, and that has a violation, Keep
// first shrinks and saves it.
func (v *Review) Keep(ctx context.Context, r *Conclusion) (failures []*result.Failure) {
	if r.Run != r.Case && len(r.Report.Violations) > 0 {
		failures = []*result.Failure{failureOfRun(r.Run, r.Report)}
		v.triage(ctx, r.Run, failures[0])
	}
	for _, f := range r.Further {
		failures = append(failures, f.Failure)
	}
	return failures
}

// failureOfRun returns the failure of r, the run of c, before its triage.
func failureOfRun(c *harness.Case, r *harness.Report) *result.Failure {
	f := &result.Failure{Status: result.Failed, Kind: KindOf(r.Violations[0]), HasSeed: true, Runs: 1}
	f.Seed = c.Seed
	f.Account = harness.BriefOf(r, nil) // it stays if the run does not repeat
	f.Headline = f.Account.Headline
	return f
}

// triage shrinks and saves the run c, whose failure is f.
func (v *Review) triage(ctx context.Context, c *harness.Case, f *result.Failure) {
	check := &result.Check{File: v.saved.File, Scenario: c.Scenario.Name, Failures: []*result.Failure{f}}

	run := caseedit.Inputs(c) // the new case must not inherit the guard of the saved one
	t := &triage.Triage{Budget: v.Triage, Result: &result.Result{Checks: []*result.Check{check}}, Watcher: v.Watcher,
		Keeper:    failureKeeper{replay: v.Replay, name: runname.Stem(c.Scenario.Name, "variant")},
		Scenario:  func(string) *harness.Scenario { return c.Scenario },
		Regressed: map[*result.Check]*harness.Case{check: run}}
	v.Triage.Shrinks--
	t.First(ctx, result.Located{Check: check, Failure: f})
}

// failureSorter decides for each failing run whether it may show the saved bug. Shrinking is expensive, so it first
// tries to assign the run to a failure that it has shrunk before.
type failureSorter struct {
	review *Review
	ctx    context.Context
	saved  *harness.Case
	// into gets the further failures, and the suspect, which ends the runs.
	into *Conclusion
	// postponed lists the failures that wait for their triage until all runs are over.
	postponed []*FurtherFailure
}

// isOtherBug is that of [regression.Options].
func (s *failureSorter) isOtherBug(c *harness.Case, r *harness.Report, isOriginal bool) bool {
	// A saved rule of Raft is judged by itself, so no other failure can be a sign of its bug.
	if raftrules.IsRule(s.saved.Expect) && !regression.HasViolation(r, s.saved.Expect) {
		s.postpone(c, r, isOriginal)
		return true
	}

	// The nearer a run is to the saved one, the more its failure must differ. But if the saved failure is no rule
	// of Raft, a run that only breaks such a rule has passed the check that matters.
	isRuleOnly := harness.VerdictWithoutRules(r) == checker.Valid
	tolerated := result.SameFaults
	switch {
	case isOriginal || isRuleOnly && !raftrules.IsRule(s.saved.Expect):
		tolerated = result.Related
	case c == s.saved && !isRuleOnly:
		tolerated = result.Distinct
	}

	isHidden := s.followsOtherViolation(r, isOriginal)
	explains := func(f *FurtherFailure) bool { return f.contrast.Likeness <= tolerated && s.belongsTo(f, c, r) }
	if !isHidden && slices.ContainsFunc(s.into.Further, explains) {
		return true
	}

	f := s.examine(s.newFurther(c, r, isOriginal))
	isExcusable := f.contrast.Likeness <= tolerated
	switch {
	case isHidden:
		f.contrast = result.Contrast{Likeness: result.Alike}
		f.difference = difference{}
	case isExcusable && !isOriginal && !s.belongsTo(f, c, r):
		// Shrinking keeps only the violation, so it can slip from the saved bug to one that is easier to reach.
		s.add(f)
		s.review.Triage.Shrinks = 0
		f = s.examine(s.newFurther(c, r, isOriginal))
	case f.isOfOwnRun() && result.ShowsSymptom(savedKind(s.saved), KindOf(r.Violations[0])):
	case isExcusable && len(s.into.Further) < triage.MaxFindings:
		s.add(f)
		return true
	}

	s.into.suspect = f
	s.into.Further = append(s.into.Further, f)
	return false
}

// newFurther returns the failure of r, the run of c, before its triage.
func (s *failureSorter) newFurther(c *harness.Case, r *harness.Report, isOriginal bool) *FurtherFailure {
	f := &FurtherFailure{Failure: failureOfRun(c, r), run: c, place: variantRun}
	if c == s.saved {
		f.place = placeOfOwnRun(c, r)
	} else if isOriginal {
		f.place = originalRun
	}
	if f.isOfOwnRun() || r.ID() != s.saved.Expect || result.HasOtherMessage(savedKind(s.saved), f.Kind) {
		f.difference = differenceOf(s.saved, r)
	}
	return f
}

// examine sends f through the triage, compares the result with the saved failure, and returns f.
func (s *failureSorter) examine(f *FurtherFailure) *FurtherFailure {
	s.review.triage(s.ctx, f.run, f.Failure)
	f.contrast = result.ContrastOf(savedKind(s.saved), savedNeeds(s.saved), f.Failure)
	return f
}

// postpone leaves the triage of r, the run of c, to examinePostponed. Of the runs with one symptom it keeps the first.
func (s *failureSorter) postpone(c *harness.Case, r *harness.Report, isOriginal bool) {
	isRepeated := func(p *FurtherFailure) bool { return result.IsSameSymptom(p.ID, r.ID()) }
	if !slices.ContainsFunc(s.postponed, isRepeated) && len(s.postponed) < triage.MaxFindings {
		s.postponed = append(s.postponed, s.newFurther(c, r, isOriginal))
	}
}

// examinePostponed makes further failures of the postponed ones. After an interrupt, it saves them without a search.
func (s *failureSorter) examinePostponed() {
	for _, p := range s.postponed {
		s.add(s.examine(p))
	}
}

// add lists f as a further failure, unless it repeats one.
func (s *failureSorter) add(f *FurtherFailure) {
	isRepeated := func(other *FurtherFailure) bool { return other.Kind == f.Kind && other.contrast == f.contrast }
	if !slices.ContainsFunc(s.into.Further, isRepeated) {
		s.into.Further = append(s.into.Further, f)
	}
}

// followsOtherViolation reports whether r has the saved violation after an unlike one. Shrinking keeps only the first
// violation, so it cannot clear such a run. In the large original run, however, almost any bug leads to a wrong answer.
func (s *failureSorter) followsOtherViolation(r *harness.Report, isOriginal bool) bool {
	id := s.saved.Expect
	if isOriginal && promise.IsWrongAnswer(id) {
		return false
	}
	return indexOfSymptom(r, id) > 0
}

// indexOfSymptom returns the index of the first violation of r that does the same harm as id, or -1.
func indexOfSymptom(r *harness.Report, id string) int {
	return slices.IndexFunc(r.Violations, func(v *sim.Violation) bool { return result.IsSameSymptom(id, v.ID) })
}

// belongsTo reports whether the failure f explains r, the run of c. If the saved bug could give the same violation,
// that takes a run without the faults that only one of the two needs.
func (s *failureSorter) belongsTo(f *FurtherFailure, c *harness.Case, r *harness.Report) bool {
	saved, found := savedKind(s.saved), KindOf(r.Violations[0])
	switch {
	case !result.IsSameSymptom(f.ID, r.ID()):
		return false
	case !result.ShowsSymptom(saved, found):
		return true
	case result.HasOtherMessage(saved, f.Kind):
		return false
	}

	control := caseedit.Inputs(c)
	control.Schedule = (f.contrast.Added | f.contrast.Spared).RemoveFrom(c.Schedule)
	again, err := control.Run(harness.Options{NoDigest: true})
	if err != nil || again.Verdict == checker.Unknown {
		return false
	}
	fails := indexOfSymptom(again, f.ID) >= 0
	if f.contrast.Spared != 0 {
		return fails
	}
	return !fails
}

// savedKind returns the kind of a saved failure, as far as its file shows that.
func savedKind(c *harness.Case) result.Kind { return result.Kind{ID: c.Expect, Subkind: c.ExitMessage} }

// savedNeeds returns the needs of a saved failure, as far as its file shows them. Older files do not record whether
// shrinking was complete, so only a case that has become small counts as needing all its faults.
func savedNeeds(c *harness.Case) *result.Shrunk {
	const smallCase = 20
	original := c.Guard.Original
	isSmall := original != nil && c.Things() <= min(smallCase, original.Things()/2)

	needs := &result.Shrunk{IsAborted: !isSmall, NeedsLoss: len(c.Pins) > 0}
	for _, e := range c.Schedule {
		if kinds := result.FaultsOf(e.Do.Takes()); kinds != 0 {
			needs.Needs |= kinds.MostSpecific()
			needs.Faults++
			needs.HasRestart = needs.HasRestart || kinds&result.Crash != 0
		}
	}
	if c.Guard.Aborted && needs.Faults > 1 {
		needs.IsAborted = true
	}
	if needs.Needs == 0 && len(c.Interruptions) > 0 {
		needs.Needs = result.Interruption
	}
	return needs
}
