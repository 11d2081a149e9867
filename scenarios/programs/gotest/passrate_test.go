package gotest

import (
	"testing"

	"schism/checker"
)

func TestPassRateRulesOutOnlyAnUnlikelySeries(t *testing.T) {
	for _, c := range []struct {
		rate     passRate
		failures int
		want     bool
	}{
		{passRate{9, 10}, 10, true},
		{passRate{9, 10}, 5, false},
		{passRate{9, 20}, 20, true},
		{passRate{8, 20}, 20, false},
		{passRate{0, 20}, 1000, false},
		{passRate{99_999, 100_000}, 1, false},
		{passRate{}, 1000, false},
	} {
		if got := c.rate.rulesOut(c.failures); got != c.want {
			t.Errorf("passed %v, then %d failures: got %v, want %v", c.rate, c.failures, got, c.want)
		}
	}
}

func TestFlakyKnownFailureDoesNotCoverOneInEverySeed(t *testing.T) {
	const seeds = "-seeds 11-40 "
	for _, check := range []string{fatal, exits, leaks} {
		step := &fakeStep{method: "Count", check: check, errors: [slots]string{"got 0, want 1"}}
		p := newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{step}})
		p.mustCall(t, checker.Invalid, seeds+"-save")
		step.errors[1] = "got 3, want 1"
		p.mustCall(t, checker.Valid, seeds)

		step.errors[2] = "got 3, want 1"
		p.mustCall(t, checker.Invalid, seeds, `^--- FAIL: TestA`, `seeds +30 of 30 failed$`, `replay .*-case `,
			`^worse: TestA has .* in all 30 seeds, but passed \d+ of 30 seeds when \S+ was saved`)
		p.mustCall(t, checker.Valid, seeds+"-timeout 1s")

		p.mustCall(t, checker.Invalid, seeds+"-save", `^worse: .*\nsaved: .* is renewed.*\nFAIL$`)
		p.mustCall(t, checker.Valid, seeds, `\Aknown: .* in 30 seeds`)
	}
}
