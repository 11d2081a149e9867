package gotest

import (
	"testing"

	"schism/checker"
)

func isLaterVariant(run plan) bool { return run.test.saved != nil && run.seed > 1 }

func TestFailureOfAVariantIsSavedWithItsCase(t *testing.T) {
	for _, check := range []string{continues, fatal, exits} {
		count := &fakeStep{method: "Count", check: continues, errors: [slots]string{"too few"}}
		sum := &fakeStep{method: "Sum", check: check, errors: [slots]string{"wrong sum"}, only: isLaterVariant}
		p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{count, sum}})
		p.mustCall(t, checker.Invalid, "-save", `^also: TestA has .*:7 in variant 2 of .*wrong sum.*\nsaved: `)
		p.mustCall(t, checker.Valid, "")

		count.only = isLaterVariant // a harmless edit gives the seeds other runs
		p.mustCall(t, checker.Valid, "")

		sum.errors[0] = "data lost"
		p.mustCall(t, checker.Invalid, "", `data lost`)
	}
}

// inVariantsOfSeed3 makes step fail only in the later variants of a case that seed 3 has found.
func inVariantsOfSeed3(step *fakeStep, message string) {
	step.errors = [slots]string{1: message}
	step.only = func(run plan) bool { return isLaterVariant(run) && run.test.saved.seed == 3 }
}

func TestFailureOfARenewedCasesVariantFailsOnlyTheSavingCall(t *testing.T) {
	p, load := withKnownFailure(t, fatal, "")
	load.errors = [slots]string{1: "opened twice"}
	load.only = func(run plan) bool { return run.test.saved == nil }
	inVariantsOfSeed3(p.tests[0].steps[0], "data lost")
	p.mustCall(t, checker.Valid, "-seeds 3-3")
	p.mustCall(t, checker.Invalid, "-seeds 3-3 -save", `is renewed.*\nalso: .*data lost`, `1 further failure`)
	p.mustCall(t, checker.Valid, "-seeds 3-3")
}

func TestVariantOfANewCaseIsEvidenceForTheOtherCases(t *testing.T) {
	for state, want := range map[string]checker.Verdict{"known": checker.Valid, "fixed": checker.Invalid} {
		p, load := withKnownFailure(t, fatal, "")
		p.editCases(t, "state known", "state "+state)
		inVariantsOfSeed3(load, "opened twice")
		flush := &fakeStep{method: "Flush", check: fatal, errors: [slots]string{1: "data lost"},
			only: func(run plan) bool { return run.test.saved == nil }}
		p.tests[0].steps = append(p.tests[0].steps, flush)
		p.mustCall(t, checker.Invalid, "-seeds 3-3 -save")
		p.mustCall(t, want, "-seeds 3-3")
		if got := len(p.cases()); got != 2 {
			t.Errorf("%s: got %d cases, want 2", state, got)
		}
	}
}
