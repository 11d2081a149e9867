package corpus

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim/printable"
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
//  3. If it has the same violation and needs the same faults, the saved failure is never gone.
//
// If shrinking has ended early and left many faults, only the first of these lets the saved failure count as gone.
//
// If the saved failure is a rule of Raft, the list applies only to runs that break this rule. Any other run is free of
// it if the rule was on throughout, and the conclusion needs as many such runs as half of the variants.

// conclude sets the conclusion about a saved failure, whose own run has the result own. After an edit, that run often
// passes by chance. So conclude makes the same runs as Accept, on a copy of the case.
func (v *Review) conclude(ctx context.Context, own *CaseResult) (err error) {
	v.Outcome = NoVerdict
	if own.Status == CaseReproduced && own.simulatorRemark == "" {
		v.Outcome = v.outcomeOfSavedViolation(own.Report)
		v.Conclusion = "still fails: " + own.Report.ID() + ", exactly as saved"
		for _, s := range own.Report.Unread {
			v.Conclusion += "; " + regression.LostSetting(s)
		}
		return nil
	}

	c := *v.saved.Case
	r := &CaseResult{Run: &c, Report: own.Report}
	if addMissingRecovery(&c) {
		if r.Report, err = c.Run(v.options()); err != nil {
			return err
		}
	}

	where := placeOfOwnRun(&c, r.Report)
	switch {
	case own.simulatorRemark != "":
		return v.concludeAcrossSimulators(ctx, own, r)
	case r.Report.Verdict == checker.Unknown:
		v.Conclusion = fmt.Sprintf("no verdict: %s: %s", where, r.Report.Reasons())
	case regression.HasViolation(r.Report, c.Expect) && (r.Report.Known != nil || difference(&c, r.Report) == ""):
		v.Outcome = v.outcomeOfSavedViolation(r.Report)
		v.Conclusion = fmt.Sprintf("still fails: %s, %s", c.Expect, where)
	default:
		return v.concludeFromVariants(ctx, r)
	}
	return nil
}

// placeOfOwnRun names r, the run of the saved case c, in a conclusion.
func placeOfOwnRun(c *harness.Case, r *harness.Report) string {
	if r.Digest == c.Digest {
		return "in the saved run"
	}
	return "in a run that differs from the saved one"
}

// difference describes how the failing run r of c differs from the failure that c expects. It returns "" if there is no
// sign of a difference.
func difference(c *harness.Case, r *harness.Report) string {
	if r.ID() != c.Expect {
		return r.ID() + " instead of " + c.Expect
	}
	if r.Digest == c.Digest || !promise.IsWrongAnswer(c.Expect) {
		return ""
	}

	saved := wrongAnswerIn(c.Story)
	now := wrongAnswerIn(harness.BriefOf(r, nil).String())
	if saved == "" || now == "" || withoutSpaces(saved) == withoutSpaces(now) {
		return ""
	}
	return fmt.Sprintf("%s at %s instead of %s", c.Expect, now, saved)
}

// withoutSpaces makes an answer independent of its line breaks, which may lie within a long word.
func withoutSpaces(answer string) string { return strings.ReplaceAll(answer, " ", "") }

// wrongAnswer matches the operation at the start of the detail of a violation: `read x -> "1.1" by c1`.
var wrongAnswer = regexp.MustCompile(`^\S+ (?:key ".*?": )?(.*? by c\d+)`)

// wrongAnswerIn returns the operation that the first violation of a story names, or "". The story is the only part of
// a case that has it.
func wrongAnswerIn(story string) string {
	_, violation, _ := strings.Cut("\n"+brief.Unwrap(story), "\nVIOLATION ")
	if match := wrongAnswer.FindStringSubmatch(violation); match != nil {
		return printable.Text(match[1])
	}
	return ""
}

// concludeFromVariants is conclude for a failure whose own run, with the result r, no longer fails in the saved way. It
// may change r.Run, which must be a copy of the saved case.
func (v *Review) concludeFromVariants(ctx context.Context, r *CaseResult) error {
	c := r.Run
	guardOwnFailure(c)
	s := &failureSorter{review: v, ctx: ctx, saved: c}
	runs, err := v.addVariants(ctx, r, regression.Options{IsOtherBug: s.isOtherBug})
	if err == nil && s.suspect == nil && runs.Cleared > 0 && len(s.postponed) > 0 && v.OnRuleKept != nil {
		v.OnRuleKept(clearedRuns(c, runs) + "; examining " + printable.Count(len(s.postponed), "other failure"))
	}
	s.examinePostponed() // even if the runs were interrupted, since each of these is a violation

	switch {
	case err != nil:
		return err
	case s.suspect != nil:
		v.Outcome = Differs
		if s.suspect.difference == "" {
			v.Outcome = Open
		}
		v.Conclusion = s.suspect.conclusion(c, runs)
		return nil
	case runs.Failed != nil:
		v.Variant = r
		v.Conclusion = "no verdict: in a variant of the case: " + r.Report.Reasons() + FurtherClauses(v)
		return nil
	}

	v.concludeFromNeeds(r, runs)
	return nil
}

// guardOwnFailure gives a saved failure the guard that its variants need. A case of schema 1 has none.
func guardOwnFailure(c *harness.Case) {
	_, _ = harness.SetGuard(c, c.Expect) // the parser has accepted that ID
}

// doubtsAbout returns the reasons why the runs of the case r.Run may have passed with its bug. isBlind is set if the
// first of them lies in the test, and not in a fault that has missed.
func (v *Review) doubtsAbout(r *CaseResult, runs *regression.Result) (doubts []string, isBlind bool) {
	c := r.Run
	blindness := runs.Blindness(c)
	if unchecked := runs.Unchecked(c); unchecked != "" && len(blindness) == 0 {
		blindness = []string{unchecked}
	}
	c.Guard, _ = runs.Attainable(c)
	doubts = slices.Concat(blindness, runs.Weaknesses(c))
	if changed := v.changedArguments(); changed != "" {
		doubts = slices.Insert(doubts, 0, changed)
	}
	// A bug that needs exact timing may show in no run but the saved one.
	isRule := raftrules.IsRule(c.Expect)
	isOwnJudged := harness.VerdictWithoutRules(r.Report) == checker.Valid
	if isRule {
		isOwnJudged = regression.KeepsRule(r.Report, c.Expect)
	}
	if v.hasOwnFurther() && !isOwnJudged {
		doubts = append(doubts, "another failure hides the result of its own run")
	}
	if !isRule && mayShowOnlyFurther(c, v.Further) {
		doubts = append(doubts, "it was not shrunk to the end, and another failure may have the same cause")
	}
	return doubts, len(blindness) > 0
}

// concludeFromNeeds sets the conclusion if no run has shown the saved failure. That proves nothing unless the runs have
// met the needs of the case r.Run.
func (v *Review) concludeFromNeeds(r *CaseResult, runs *regression.Result) {
	c := r.Run
	doubts, isBlind := v.doubtsAbout(r, runs)
	excluded := v.excluded
	// A lost constant may be unrelated to the failure, so it excuses no doubt. Another simulator is one too, but an
	// earlier failure that was excluded before an upgrade must not fail ci after it.
	if len(excluded)+len(doubts) == 0 && (r.simulatorRemark == "" || v.isEarlier) {
		excluded = lostConstants(r.Report)
	}
	changed := v.changedArguments()
	isRule := raftrules.IsRule(c.Expect)

	switch {
	case v.doubt != "":
		v.Conclusion = "no verdict: " + v.doubt + FurtherClauses(v)
	case len(excluded) > 0: // without these inputs, the runs say nothing about a fix
		v.Outcome = Excluded
		v.Conclusion = "excluded: the test no longer has " + excluded[0] + FurtherClauses(v)
	case len(v.Further) == 0 && runs.IsKnown():
		v.Outcome = Known
		v.Conclusion = "known: a known finding matches " + c.Expect + " in a variant of the case"
	case r.simulatorRemark != "":
		v.HasVanished = true
		v.Conclusion = "no verdict: not reproduced since schism changed; that does not show a fix; " + r.validRuns()
	case len(v.Further) > 0 && len(doubts) > 0:
		v.Outcome = Differs
		v.Conclusion = "fails differently: it is open whether the saved bug is fixed, since " + doubts[0] +
			FurtherClauses(v)
	case len(v.Further) > 0:
		v.Outcome = Gone
		others := printable.Count(runs.Others, "run") + " in all had other failures"
		if !isRule {
			others += ", which could hide it"
		}
		v.Conclusion = "the saved failure is gone: " + clearedRuns(c, runs) + ", and " + others + MovedLinesSuffix(c) +
			chanceSuffix(c) + FurtherClauses(v)
	case changed != "":
		v.Conclusion = "no verdict: " + r.validRuns() + ", but " + changed +
			"; if the new arguments cannot hide the bug, save the case again"
	case isBlind:
		v.Conclusion = "no verdict: no run has a new violation, but " + doubts[0]
	case len(doubts) > 0:
		v.Conclusion = "missed its fault: " + r.validRuns() + ", but " + doubts[0] + MovedLinesSuffix(c)
	default:
		v.Outcome = Gone
		evidence := r.validRuns()
		if r.Runs == 0 { // each run breaks a known rule of Raft
			evidence = clearedRuns(c, runs) + ", and have only known findings"
		} else if isRule {
			evidence += ", and " + clearedRuns(c, runs)
		}
		v.Conclusion = "no longer fails: " + evidence + MovedLinesSuffix(c) + chanceSuffix(c)
	}

	v.IsGone = v.Outcome == Gone
	v.IsFixed = v.IsGone && len(v.Further) == 0
}

// hasOwnFurther reports whether one of the further failures is that of the saved run itself.
func (v *Review) hasOwnFurther() bool {
	return slices.ContainsFunc(v.Further, func(f *FurtherFailure) bool { return f.isOfOwnRun })
}

// mayPassByChance reports whether a search has ended early, and has left many faults in c. Such a case often depends on
// exact timing, so that after any edit even its variants may pass with the bug present.
func mayPassByChance(c *harness.Case) bool { return c.Guard.Aborted && savedNeeds(c).HasManyFaults() }

// chanceSuffix returns the clause that limits a pass of such a case, or "".
func chanceSuffix(c *harness.Case) string {
	if !mayPassByChance(c) {
		return ""
	}
	return "; this may be chance, since the case was not shrunk to the end, so hunt again"
}

// mayShowOnlyFurther reports whether the bug of c may now show only in one of the further failures. The bug of a case
// that passes by chance can still give the original run another violation.
func mayShowOnlyFurther(c *harness.Case, further []*FurtherFailure) bool {
	mayBeSame := func(f *FurtherFailure) bool { return f.contrast.Likeness != result.Distinct }
	return mayPassByChance(c) && slices.ContainsFunc(further, mayBeSame)
}

// WithAdvice returns the conclusion. If the case can become a regression case, the command save follows.
func (v *Review) WithAdvice(save string) string {
	if c := v.saved.Case; harness.IsOfOtherSimulator(c) {
		save += " --guards " + printable.ShellWord(c.Expect)
	}
	switch {
	case v.HasVanished:
		return v.Conclusion + "; if you have fixed the bug, run " + save
	case v.IsFixed:
		return v.Conclusion + "; to keep it as a regression case, run " + save
	case v.IsGone && !v.hasOwnFurther(): // save would record that failure
		return v.Conclusion + "; to keep the fixed one as a regression case, run " + save
	case v.Outcome == Excluded && len(v.excluded)+len(v.Further) == 0:
		return v.Conclusion + "; if that change is your fix, run " + save
	}
	return v.Conclusion
}

// clearedRuns returns the clause on the evidence that the failure of c is gone.
func clearedRuns(c *harness.Case, runs *regression.Result) string {
	name := "the shrunk case"
	if c.Guard.Original == nil {
		name = "the case"
	}
	evidence := printable.Plural(runs.Cleared, "is", "are") + " free of it"
	if raftrules.IsRule(c.Expect) {
		evidence = printable.Plural(runs.Cleared, "has", "have") + " checked and kept " + c.Expect
	}
	return fmt.Sprintf("%s of %s and its variants %s", printable.Count(runs.Cleared, "run"), name, evidence)
}

// FurtherClauses returns a clause for each further failure.
func FurtherClauses(v *Review) (text string) {
	for _, f := range v.Further {
		text += fmt.Sprintf("; %s: %s, %s%s", LabelOf(f), f.ID, f.where, f.caseSuffix())
	}
	return text
}

// LabelOf says whether f is another bug or an incomplete fix.
func LabelOf(f *FurtherFailure) string {
	switch {
	case f.contrast.Likeness == result.Distinct:
		return "another bug"
	case f.contrast.Likeness == result.Alike && f.difference == "":
		return "an incomplete fix, or another bug that looks alike"
	}
	return "another bug or an incomplete fix"
}

func (f *FurtherFailure) caseSuffix() string {
	if f.Case == "" {
		return ""
	}
	return ", saved as " + f.Case
}

// conclusion returns the conclusion about the saved failure c if f may have the same cause.
func (f *FurtherFailure) conclusion(c *harness.Case, runs *regression.Result) string {
	text := fmt.Sprintf("still fails: %s, %s", c.Expect, f.where)
	if f.difference != "" {
		text = fmt.Sprintf("fails differently: %s, %s", f.difference, f.where)
	}
	if runs.Cleared > 0 {
		text += "; " + clearedRuns(c, runs)
	}
	return text + "; this is " + LabelOf(f) + f.caseSuffix()
}
