package corpus

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/raftrules"
)

// This file answers two questions about a saved failure: is it gone, and does anything else fail?
//
// The answer depends on how a further failure compares with the saved one:
//
//  1. If it needs other faults, it is another bug. The saved failure is gone if the shrunk run and at least half of its
//     variants are still judged.
//  2. If it differs, but could have the same cause, the saved failure is gone if only the original run and its variants
//     have it. The shrunk run's variants may have it too if the violations are unrelated, such as a panic and a stale
//     read.
//  3. If it has the same violation and needs the same faults, the saved failure is never gone. But an exit with another
//     message counts as another violation.
//
// If shrinking has ended early and left many faults, only the first of these lets the saved failure count as gone.
//
// If the saved failure is a rule of Raft, the list applies only to runs that break this rule. Any other run is free of
// it if the rule was on throughout, and the conclusion needs as many such runs as half of the variants.

// conclude refines r, the result of the own run of a saved failure. After an edit, that run often passes by chance. So
// conclude makes the same runs as Accept, on a copy of the case.
func (v *Review) conclude(ctx context.Context, r *Conclusion) (err error) {
	if r.stillFails() && len(r.Mismatches) == 0 && !r.isOfOtherSimulator() {
		r.Caveats = doubt.Each(doubt.UnreadSetting, r.Report.Unread)
		return nil
	}
	r.difference = difference{}
	r.setOutcome(NoVerdict)

	c, own := new(*r.Case), r.Report
	if addMissingRecovery(c) {
		own, err = c.Run(v.options())
	}
	switch {
	case err != nil:
	case r.isOfOtherSimulator():
		err = v.concludeAcrossSimulators(ctx, r, c, own)
	case own.Verdict == checker.Unknown:
		r.Report = own
	case regression.HasViolation(own, c.Expect) && (own.Known != nil || differenceOf(c, own) == difference{}):
		r.place = placeOfOwnRun(c, own)
		r.setOutcome(v.outcomeOfSavedViolation(own))
	default:
		err = v.concludeFromVariants(ctx, r, c, own)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", r.File, err)
	}
	return nil
}

// difference holds the signs that a run fails in another way than the saved one. It is zero if there are none.
type difference struct {
	id, savedID string
	// answer and savedAnswer are set if the violation is the same, but its wrong answer is not. So are message and
	// savedMessage for the words of an exit.
	answer, savedAnswer   string
	message, savedMessage string
}

// differenceOf compares the failing run r of c with the failure that c expects. A file of an older release lacks its
// wrong answer and its message, so only its violation counts.
func differenceOf(c *harness.Case, r *harness.Report) difference {
	if r.ID() != c.Expect {
		return difference{id: r.ID(), savedID: c.Expect}
	}
	if found := KindOf(r.Violations[0]); r.Digest != c.Digest && result.HasOtherMessage(savedKind(c), found) {
		return difference{id: c.Expect, savedID: c.Expect, message: found.Subkind, savedMessage: c.ExitMessage}
	}

	answer := harness.WrongAnswerOf(r)
	isComparable := r.Digest != c.Digest && promise.IsWrongAnswer(c.Expect) && answer != "" && c.WrongAnswer != ""
	if !isComparable || answer == c.WrongAnswer {
		return difference{}
	}
	return difference{id: c.Expect, savedID: c.Expect, answer: answer, savedAnswer: c.WrongAnswer}
}

// concludeFromVariants is conclude for a failure whose own run, with the report own, no longer fails in the saved way.
// It may change c, which must be a copy of the saved case.
func (v *Review) concludeFromVariants(ctx context.Context, r *Conclusion, c *harness.Case, own *harness.Report) error {
	guardOwnFailure(c)
	s := &failureSorter{review: v, ctx: ctx, saved: c, into: r}
	err := v.runVariants(ctx, r, c, own, s.isOtherBug)
	if err == nil && r.suspect == nil && r.variants.Cleared > 0 && len(s.postponed) > 0 && v.OnRuleKept != nil {
		v.OnRuleKept(r.keptRule(len(s.postponed)))
	}
	s.examinePostponed() // even if the runs were interrupted, since each of these is a violation

	switch {
	case err != nil:
		return err
	case r.suspect != nil:
		r.place = r.suspect.place
		r.difference = r.suspect.difference
		r.setOutcome(Differs)
		if r.difference == (difference{}) {
			r.setOutcome(Open)
		}
	case r.variants.Failed != nil:
		return v.showVariant(r, r.variants.Failed)
	default:
		v.concludeFromNeeds(r, c, own)
	}
	return nil
}

// guardOwnFailure gives a saved failure the guard that its variants need. A case of schema 1 has none.
func guardOwnFailure(c *harness.Case) {
	_, _ = harness.SetGuard(c, c.Expect) // the parser has accepted that ID
}

// doubtsAbout returns the reasons why the runs of the saved failure c may have passed with its bug. own is the report
// of its own run.
func (v *Review) doubtsAbout(r *Conclusion, c *harness.Case, own *harness.Report) []doubt.Doubt {
	runs := r.variants
	doubts := slices.Concat(runs.Blindness(c), runs.Unchecked(c))
	c.Guard, _ = runs.Attainable(c)
	if len(doubts) == 0 {
		doubts = runs.Weaknesses(c)
	}
	if changed := c.ChangedArguments(); changed != "" && (v.Earlier == nil || !v.Earlier.WasFixed) {
		doubts = slices.Insert(doubts, 0, doubt.Doubt{Kind: doubt.ChangedArguments, Subject: changed})
	}

	// A bug that needs exact timing may show in no run but the saved one.
	isRule := raftrules.IsRule(c.Expect)
	isOwnJudged := harness.VerdictWithoutRules(own) == checker.Valid
	if isRule {
		isOwnJudged = regression.KeepsRule(own, c.Expect)
	}
	if r.hasOwnFurther() && !isOwnJudged {
		doubts = append(doubts, doubt.Doubt{Kind: doubt.OwnRunHidden})
	}
	if !isRule && mayShowOnlyFurther(c, r.Further) {
		doubts = append(doubts, doubt.Doubt{Kind: doubt.NotShrunk})
	}
	return doubts
}

// concludeFromNeeds sets the outcome if no run has shown the saved failure c. That proves nothing unless the runs have
// met its needs. own is the report of its own run.
func (v *Review) concludeFromNeeds(r *Conclusion, c *harness.Case, own *harness.Report) {
	r.Doubts = v.doubtsAbout(r, c, own)
	var excluded []doubt.Doubt
	if v.Earlier != nil {
		excluded = v.Earlier.Doubts
	}
	// A lost constant may be unrelated to the failure, so it excuses no doubt. Another simulator is one too, but an
	// earlier failure that was excluded before an upgrade must not fail ci after it.
	if len(excluded)+len(r.Doubts) == 0 && (!r.isOfOtherSimulator() || v.Earlier != nil) {
		excluded = r.lostConstants
	}

	switch {
	case doubt.Has(excluded, doubt.OtherTest):
		r.Doubts = excluded
		r.setOutcome(NoVerdict)
	case len(excluded) > 0: // without these inputs, the runs say nothing about a fix
		r.Doubts = excluded
		r.setOutcome(Excluded)
	case len(r.Further) == 0 && r.variants.IsKnown():
		r.setOutcome(Known)
	case r.isOfOtherSimulator():
		r.Doubts = []doubt.Doubt{{Kind: doubt.NotReproduced}}
		r.setOutcome(NoVerdict)
	case len(r.Doubts) > 0 && len(r.Further) > 0:
		r.setOutcome(Differs)
	case len(r.Doubts) > 0:
		r.setOutcome(NoVerdict)
	default:
		if mayPassByChance(c) {
			r.Caveats = append(r.Caveats, doubt.Doubt{Kind: doubt.Chance})
		}
		r.setOutcome(Gone)
	}
}

// hasOwnFurther reports whether one of the further failures is that of the saved run itself.
func (r *Conclusion) hasOwnFurther() bool {
	return slices.ContainsFunc(r.Further, (*FurtherFailure).isOfOwnRun)
}

// mayPassByChance reports whether a search has ended early, and has left many faults in c. Such a case often depends on
// exact timing, so that after any edit even its variants may pass with the bug present.
func mayPassByChance(c *harness.Case) bool { return c.Guard.Aborted && savedNeeds(c).HasManyFaults() }

// mayShowOnlyFurther reports whether the bug of c may now show only in one of the further failures. The bug of a case
// that passes by chance can still give the original run another violation.
func mayShowOnlyFurther(c *harness.Case, further []*FurtherFailure) bool {
	mayBeSame := func(f *FurtherFailure) bool { return f.contrast.Likeness != result.Distinct }
	return mayPassByChance(c) && slices.ContainsFunc(further, mayBeSame)
}
