package harness

import (
	"errors"
	"fmt"
	"slices"

	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/doubt"
)

// This file compares a run with a case that another simulator has saved. Such a case promises its inputs and its
// result, but not its digest. All names in it are exported for schism's own packages only.

// IsOfOtherSimulator reports whether c records a run that another simulator has made. A handwritten case records none.
func IsOfOtherSimulator(c *Case) bool { return c.Digest != 0 && c.Simulator != Simulator }

// SimulatorDoubt returns a doubt if r differs from the run that another simulator has saved in c. The tested code may
// have changed too, so that is no certain cause.
func SimulatorDoubt(c *Case, r *Report) []doubt.Doubt {
	if !IsOfOtherSimulator(c) || len(c.Drift(r)) == 0 {
		return nil
	}
	release := "an earlier"
	if c.Simulator > Simulator {
		release = "a later"
	}
	return []doubt.Doubt{{Kind: doubt.OtherSimulator, Subject: release}}
}

// Mismatches returns those differences of [Case.Drift] that count against c. Across simulators, only the result does.
func Mismatches(c *Case, r *Report) []string {
	switch {
	case !IsOfOtherSimulator(c):
		return c.Drift(r)
	case hasResultOf(c, r):
		return nil
	}
	return []string{fmt.Sprintf("its result is %s, not %s", r.ID(), c.Expect)}
}

// hasResultOf reports whether r has the result that c expects. A known finding does not count against a regression
// case.
func hasResultOf(c *Case, r *Report) bool {
	return r.ID() == c.Expect || c.Regression() && r.Known != nil || r.lacksOnlyAssertions && c.Expect == Clean
}

// ErrOtherResult is wrapped by the error for a case of another simulator that cannot be refreshed.
var ErrOtherResult = errors.New("its result has changed")

// Refresh records today's run in c, and keeps all that says what c tests: the expected result, the guard, and the
// statements, constants and fields that it needs. If the run has another result, c stays as it is.
func Refresh(c *Case) error {
	fresh := *c
	if err := fresh.Settle(); err != nil {
		return err
	}
	if !hasResultOf(c, fresh.Settled) {
		return fmt.Errorf("%w: it is %s, not %s", ErrOtherResult, fresh.Expect, c.Expect)
	}

	guard := c.Guard
	if guard != nil && c.Expect == guard.Violation { // today's run is the failure that the guard describes
		guard = new(*guard)
		guard.Story = fresh.Guard.Story
		guard.Elections = fresh.Guard.Elections
	} else {
		fresh.Places = c.Places
	}
	isNoted := func(today constants.Constant) bool {
		return slices.ContainsFunc(c.constants, func(saved constants.Constant) bool { return saved.Name == today.Name })
	}
	fresh.Guard = guard
	fresh.Expect = c.Expect
	fresh.constants = slices.Concat(c.constants, slices.DeleteFunc(slices.Clone(fresh.constants), isNoted))
	if c.fields != nil {
		fresh.fields = c.fields
	}
	*c = fresh
	return nil
}
