package corpus

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim/printable"
)

// This file is the printer of a conclusion, for replay, save, ci and Go tests.

// Style holds the differences between the entrances that print a conclusion.
type Style struct {
	// Replay and Save are the commands that check the case, and that save it again.
	Replay, Save string
	// IsGoTest is set if these commands are those of go test.
	IsGoTest bool
	// IsBrief is set if the case is one of many. Its advice then follows on the same line.
	IsBrief bool
	// ShowsMismatches adds a line for each difference from the saved run.
	ShowsMismatches bool
}

// Summary returns one line about the result, such as "regression: linearizability is back".
func (r *Conclusion) Summary() string {
	word, reason := Style{}.sentence(r)
	return joined(word, reason)
}

// Lines returns the whole conclusion. Scripts read the outcome from the last line, so the advice comes before it.
func (s Style) Lines(r *Conclusion) string {
	text := s.Notes(r)
	word, reason := s.Line(r)
	if command, condition := s.advice(r); command != "" && !s.IsBrief {
		word, reason = s.sentence(r)
		if r.Outcome == Gone {
			condition = "this saves a regression case; " + halfFix
		} else {
			condition = "only " + condition
		}
		text += "save     " + command + "\nnote     " + condition + "\n"
	}
	return text + r.File + ": " + joined(word, reason) + "\n"
}

const halfFix = "an incomplete fix can pass it, so also test with new seeds"

// Line returns the documented word of the outcome, and the reason with the advice.
func (s Style) Line(r *Conclusion) (word, reason string) {
	word, reason = s.sentence(r)
	if command, condition := s.advice(r); command != "" {
		reason += "; " + condition + ", run " + command
		if r.Outcome == Gone && s.IsBrief {
			reason += "; " + halfFix
		}
	}
	return word, reason
}

// Notes returns the lines before the conclusion: the mismatches, and the weaknesses after the first.
func (s Style) Notes(r *Conclusion) (text string) {
	for i, mismatch := range r.Mismatches {
		isInReason := i == 0 && r.Outcome == Stale && len(r.Doubts) == 0
		if s.ShowsMismatches && (r.hasLostRun || r.isAligned) && !isInReason {
			text += "mismatch " + mismatch + "\n"
		}
	}
	for i, d := range r.Doubts {
		if i == 0 || !r.Case.Regression() {
			continue
		}
		text += r.File + ": weakened: " + d.String()
		if !slices.ContainsFunc(r.Doubts[:i], func(before doubt.Doubt) bool { return before.Edit() == d.Edit() }) {
			text += "; " + d.Edit()
		}
		text += "\n"
	}
	return text
}

// Warnings returns the lines that follow a save of the case, whose result is r.
func (s Style) Warnings(r *Conclusion) (lines []string) {
	for _, need := range r.Dropped {
		lines = append(lines, "drops a need: "+need.String())
	}
	if r.stillFails() && r.difference != (difference{}) {
		lines = append(lines, "records another failure, and is no regression case: "+r.difference.String())
	}
	for _, caveat := range r.Caveats {
		if caveat.Kind == doubt.MovedLines || caveat.Kind == doubt.Roles { // the user should undo the fix once
			lines = append(lines, caveat.String())
		}
	}
	return lines
}

// NotSaved returns the message about a case of another simulator whose result has changed. err and r are the results of
// Accept. It names the command that records the new result, unless the case guards against a bug that is back.
func (s Style) NotSaved(r *Conclusion, err error) string {
	text := "is not saved, since " + err.Error()
	id := r.Report.ID()
	switch {
	case id == harness.UnknownID, r.Case.Regression() && r.isUnexpected():
		return text
	case r.Case.Regression():
		id = r.Case.Guard.Violation
	case id == harness.Clean:
		id = r.Case.Expect
	}
	return text + "; to record the result of its own run, run " + s.saveGuarding(id)
}

// saveGuarding returns the command that saves the case as one against the violation id.
func (s Style) saveGuarding(id string) string {
	if s.IsGoTest {
		return "SCHISM_GUARDS=" + printable.ShellWord(id) + " " + s.Save
	}
	return s.Save + " --guards " + printable.ShellWord(id)
}

// advice returns the next command, and the condition or the purpose of running it. The command is "" if the user must
// first edit the code or the case.
func (s Style) advice(r *Conclusion) (command, condition string) {
	c := r.Case
	save := s.Save
	if harness.IsOfOtherSimulator(c) {
		save = s.saveGuarding(c.Expect)
	}

	switch first := r.firstDoubt(); {
	case r.Outcome == Gone && len(r.Further) == 0:
		return save, "to keep it as a regression case"
	case r.Outcome == Gone && !r.hasOwnFurther(): // otherwise save would record that failure
		return save, "to keep the fixed one as a regression case"
	case r.Outcome == Excluded && first == doubt.LostConstant && len(r.Further) == 0:
		return save, "if that change is your fix"
	case first == doubt.OtherTest:
		return s.Replay, "if it is this test's"
	case first == doubt.NotReproduced:
		return save, "if you have fixed the bug"
	case first == doubt.ChangedArguments && r.Outcome == NoVerdict:
		return save, "if the new arguments cannot hide the bug"
	case first == doubt.LeftClaim && unclaimed.IsTooLarge(c):
		return s.saveGuarding(c.Guard.Violation), "if that size is gone for good"
	case r.Outcome != Stale || first != 0: // a save would not repair a weakened case
		return "", ""
	case NowPasses(r):
		return s.Replay, "to see whether the bug is fixed"
	}
	return s.Save, "if this change is intended"
}

// NowPasses reports whether r is that of a saved failure whose run passes, and whose variants have not been tried.
func NowPasses(r *Conclusion) bool {
	isOpen := ExpectsViolation(r.Case) && (&CorpusCase{Case: r.Case}).Open()
	return r.Outcome == Stale && len(r.Doubts) == 0 && isOpen && r.Report.Verdict == checker.Valid &&
		r.Case.ChangedArguments() == ""
}

// firstDoubt returns the kind of the doubt that has decided the outcome, or 0.
func (r *Conclusion) firstDoubt() doubt.Kind {
	if len(r.Doubts) == 0 {
		return 0
	}
	return r.Doubts[0].Kind
}

func joined(word, reason string) string {
	if reason == "" {
		return word
	}
	return word + ": " + reason
}

// sentence returns the word and the reason of the outcome, with its caveats and further failures.
func (s Style) sentence(r *Conclusion) (word, reason string) {
	word, reason = s.outcome(r)
	clauses := []string{reason}
	for _, caveat := range slices.SortedStableFunc(slices.Values(r.Caveats), byKind) {
		clauses = append(clauses, caveat.String())
	}

	if f := r.suspect; f != nil {
		if r.variants.Cleared > 0 {
			clauses = append(clauses, r.clearedRuns())
		}
		clauses = append(clauses, "this is "+LabelOf(f)+f.caseSuffix())
	} else {
		for _, f := range r.Further {
			clauses = append(clauses, fmt.Sprintf("%s: %s, %s%s", LabelOf(f), f.ID, f.place, f.caseSuffix()))
		}
	}
	return word, strings.TrimPrefix(strings.Join(clauses, "; "), "; ")
}

func byKind(a, b doubt.Doubt) int { return cmp.Compare(a.Kind, b.Kind) }

func (s Style) outcome(r *Conclusion) (word, reason string) {
	c := r.Case
	switch {
	case r.isUnexpected():
		return r.unexpected()
	case r.isAligned && (r.Outcome == Passed || r.stillFails()):
		return "another run with the same result", c.Expect
	case r.stillFails():
		return s.stillFailing(r)
	case r.Outcome == NoVerdict:
		return r.withoutVerdict()
	case r.Outcome == Excluded:
		return "excluded", r.Doubts[0].String()
	case r.Outcome == Gone:
		return r.gone()
	case r.Outcome == Differs && len(r.Doubts) > 0:
		return "fails differently", "it is open whether the saved bug is fixed, since " + r.Doubts[0].String()
	case r.Outcome == Differs:
		return "fails differently", r.difference.String() + r.placeSuffix()
	case len(r.Doubts) > 0: // also if it is stale
		return "weakened", r.Doubts[0].String() + "; " + r.Doubts[0].Edit()
	case r.Outcome == Stale:
		return "stale", r.Mismatches[0]
	case c.Regression():
		return "passed", r.validRuns() + "; the case guards against " + c.Guard.Violation
	}
	return "passed", ""
}

// unexpected words a violation in a case that expects none.
//
// A violation "is back" only if the case itself has it. The variants are so many that almost any bug of the system
// fails one of them, often with the same ID. But after a change of the code, the bug of the case may fail only a
// variant, too.
func (r *Conclusion) unexpected() (word, reason string) {
	id, guard := r.Report.ID(), r.Case.Guard
	where := ""
	if IsOfVariant(r) {
		where = " " + r.place.String()
	}
	joint := ", with"
	var values []string
	for _, value := range r.variants.Values {
		values = append(values, value.String())
		where += joint + " the setting " + printable.Excerpt(value.String())
		joint = " and"
	}

	switch {
	case r.formerName != "":
		return "violation", id + " in the original run of the case, which was saved for " + r.formerName
	case guard == nil:
		return "violation", id + ", and the case expects none"
	case r.variants.HasFormerValues:
		return "violation", id + where + ", which the test no longer has; if that former configuration need not " +
			"work, " + doubt.DeleteConstants(values...)
	case IsOfVariant(r):
		return "violation", id + where + ", but not in the case itself; this may be another bug"
	case guard.Violation == id:
		return "regression", id + " is back"
	}
	return "regression", id + "; the case guards against " + guard.Violation
}

// stillFailing words a saved failure that has its violation.
func (s Style) stillFailing(r *Conclusion) (word, reason string) {
	id := r.Case.Expect
	switch known := r.Report.Known; {
	case r.Outcome == Known && r.isEarlier && known != nil:
		return "is a known finding now", known.Reason
	case r.Outcome == Known && r.variants.IsKnown():
		return "known", "a known finding matches " + id + " " + variantRun.String()
	case r.place != savedRun || len(r.Mismatches) > 0:
		return "still fails", id + r.placeSuffix()
	case s.IsBrief || s.IsGoTest:
		return "fails as saved", id
	}
	return "still fails", id + ", exactly as saved"
}

func (r *Conclusion) withoutVerdict() (word, reason string) {
	switch first := r.firstDoubt(); {
	case first == 0 && IsOfVariant(r):
		return "no verdict", r.place.String() + ": " + r.Report.Reasons()
	case first == 0:
		return "no verdict", r.Report.Reasons()
	case first == doubt.OtherTest:
		return "no verdict", r.Doubts[0].String()
	case first == doubt.UnclaimedRun:
		return "no verdict", r.Doubts[0].String() + "; " + r.Doubts[0].Edit()
	case first == doubt.NotReproduced:
		return "no verdict", r.Doubts[0].String() + "; " + r.validRuns()
	case first == doubt.ChangedArguments:
		return "no verdict", r.validRuns() + ", but " + r.Doubts[0].String()
	case first.IsMiss():
		return "missed its fault", r.validRuns() + ", but " + r.Doubts[0].String()
	case first == doubt.GainedFields: // a save refuses the case without this edit
		return "no verdict", "no run has a new violation, but " + r.Doubts[0].String() + "; " + r.Doubts[0].Edit()
	}
	return "no verdict", "no run has a new violation, but " + r.Doubts[0].String()
}

func (r *Conclusion) gone() (word, reason string) {
	isRule := raftrules.IsRule(r.Case.Expect)
	switch {
	case len(r.Further) > 0:
		reason = r.clearedRuns() + ", and " + printable.Count(r.variants.Others, "run") + " in all had other failures"
		if !isRule {
			reason += ", which could hide it"
		}
		return "the saved failure is gone", reason
	case r.Runs == 0: // each run breaks a known rule of Raft
		return "no longer fails", r.clearedRuns() + ", and have only known findings"
	case isRule:
		return "no longer fails", r.validRuns() + ", and " + r.clearedRuns()
	}
	return "no longer fails", r.validRuns()
}

// validRuns returns the clause on the runs of a case that has passed: "42 runs are valid".
func (r *Conclusion) validRuns() string {
	text := printable.Count(r.Runs, "run") + printable.Plural(r.Runs, " is valid", " are valid")
	if replaced := r.variants.Replaced; replaced > 0 {
		text += fmt.Sprintf(", and %d more had no verdict", replaced)
	}
	return text
}

// clearedRuns returns the clause on the evidence that the saved failure is gone.
func (r *Conclusion) clearedRuns() string {
	c, cleared := r.Case, r.variants.Cleared
	name := "the case"
	if c.Guard != nil && c.Guard.Original != nil {
		name = "the shrunk case"
	}
	evidence := printable.Plural(cleared, "is", "are") + " free of it"
	if raftrules.IsRule(c.Expect) {
		evidence = printable.Plural(cleared, "has", "have") + " checked and kept " + c.Expect
	}
	return fmt.Sprintf("%s of %s and its variants %s", printable.Count(cleared, "run"), name, evidence)
}

// keptRule returns the argument of Review.OnRuleKept.
func (r *Conclusion) keptRule(others int) string {
	return r.clearedRuns() + "; examining " + printable.Count(others, "other failure")
}

// placeSuffix names the run of a saved failure. The caveat on another simulator already says that its own run differs.
func (r *Conclusion) placeSuffix() string {
	if r.isOfOtherSimulator() && !IsOfVariant(r) {
		return ""
	}
	return ", " + r.place.String()
}

func (p place) String() string {
	return [...]string{savedRun: "in the saved run", changedRun: "in a run that differs from the saved one",
		variantRun: "in a variant of the case", originalRun: "in the original run or a variant of it"}[p]
}

func (d difference) String() string {
	if d.answer != "" {
		return fmt.Sprintf("%s at %s instead of %s", d.id, d.answer, printable.Text(d.savedAnswer))
	}
	if d.message != "" {
		return fmt.Sprintf("%s with %q instead of %q", d.id, d.message, d.savedMessage)
	}
	return d.id + " instead of " + d.savedID
}

// LabelOf says whether f is another bug or an incomplete fix.
func LabelOf(f *FurtherFailure) string {
	switch {
	case f.contrast.Likeness == result.Distinct:
		return "another bug"
	case f.contrast.Likeness == result.Alike && f.difference == difference{}:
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

// editsOfClaim returns the edits with which the case c gives up the faults or the size that have left the claim. The
// size takes a save, since an edit would have to change every fault that names one of the lost servers.
func editsOfClaim(c *harness.Case) string {
	var steps []string
	switch left := unclaimed.LeftClaim(c); {
	case left == 0:
	case c.Guard.Assumed != nil:
		steps = append(steps, fmt.Sprintf(`change its line "assumes" to "assumes %v"`, *c.Guard.Assumed|left))
	default: // beside "assumes", a missing line "startup" would mean 0, and move the faults
		steps = append(steps, fmt.Sprintf(`add the lines "assumes %v" and "startup %v" to the case`, left,
			c.Scenario.System.Startup))
	}
	if unclaimed.IsTooLarge(c) {
		steps = append(steps, `run "schism save FILE -o FILE" with --guards `+printable.ShellWord(c.Guard.Violation))
	}
	return strings.Join(steps, ", and then ")
}

// DivergenceOf returns the first difference between two runs of the failing case of r, with the usual causes, as whole
// lines. It returns "" unless such runs have differed.
func DivergenceOf(r *Conclusion) string {
	if r.unrepeatable == nil {
		return ""
	}
	return strings.TrimSuffix(r.unrepeatable.Text, "\n") + "\n"
}
