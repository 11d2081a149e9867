package corpus

import (
	"context"
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/unclaimed"
)

// This file saves a case again, with the result that it has now.

// SetGuard makes the case guard against the violation id, for the next Accept.
func (v *Review) SetGuard(id string) (err error) {
	v.hasNewGuard = true
	v.formerChecks, err = harness.SetGuard(v.saved.Case, id)
	return err
}

// Accept is [CorpusCase.Accept].
func (v *Review) Accept(ctx context.Context) (*Conclusion, error) {
	c := v.saved.Case
	if harness.IsOfOtherSimulator(c) && !v.hasNewGuard {
		return v.refresh(ctx)
	}
	if err := v.checkPoint(ctx); err != nil {
		return nil, err
	}

	if awaited := harness.Awaited(c); c.Guard != nil && len(awaited.Waits) == len(c.Waits) { // see Review.run
		*c = *awaited
	}
	failed := ExpectsViolation(c)
	lost, gained := v.prepareSettings()
	if failed {
		addMissingRecovery(c)
	}
	before := *c
	unclaimed, err := v.settleWithinClaim(ctx)
	if err != nil {
		return nil, err
	}
	if before.Guard != nil && isOtherKnownBug(&before, c.Settled) {
		c.Expect = harness.Clean
		c.Guard = before.Guard
		c.Places = before.Places
	}
	if gained != nil && !ExpectsViolation(c) { // its operations may do nothing, and then pass with any bug
		*c = before
		return nil, v.refusal(gained[0])
	}

	r, err := v.Begin(ctx)
	if err != nil {
		return nil, err
	}
	r.Dropped = slices.Concat(lost, unclaimed)
	switch runs := r.variants; {
	case failed && ExpectsViolation(c):
		r.difference = differenceOf(&before, c.Settled)
	case !c.Regression() || runs.Failed != nil || r.fitted != nil: // other faults have other needs
	case failed:
		guard, unmet := runs.Attainable(c)
		c.Guard = guard
		r.Dropped = slices.Concat(r.Dropped, unmet, doubt.Each(doubt.UnreadSetting, runs.DropLostSettings(c, r.Report)))
		r.Doubts = runs.Weaknesses(c)
		v.decide(r)
	case c.Guard.Checks == nil:
		c.Guard = runs.WithLevel(c)
	}

	for _, check := range v.formerChecks {
		if !slices.Contains(c.Guard.Checks, check) { // the new violation may need it too
			r.Dropped = append(r.Dropped, doubt.Doubt{Kind: doubt.FormerCheck, Subject: check.String()})
		}
	}
	return r, nil
}

// checkPoint returns an error if saving a regression case could hide that it has lost its point. Settling records
// today's constants, fields and claim, and so erases the evidence.
func (v *Review) checkPoint(ctx context.Context) error {
	c := v.saved.Case
	if !c.Regression() {
		return nil
	}
	if v.hasNewGuard && unclaimed.IsTooLarge(c) { // see editsOfClaim
		c = unclaimed.FitSize(c)
	}

	check := *v
	check.saved = &CorpusCase{File: v.saved.File, Case: c}
	r, err := check.runWithinClaim(ctx)
	if err != nil {
		return err
	}
	// The runs may need the former value of a constant.
	if reasons := slices.Concat(r.Doubts, r.lostConstants); len(reasons) > 0 {
		return v.refusal(reasons[0])
	}
	// A new record of such a run would either lack its later faults, or have them where they are unsafe.
	if !r.isUnexpected() && len(harness.Awaited(c).Waits) < len(c.Waits) {
		return v.refusal(doubt.Doubt{Kind: doubt.OtherWait})
	}
	return nil
}

// refusal returns the error for a case that Accept leaves as it is. It names the edit that is the user's consent.
func (v *Review) refusal(reason doubt.Doubt) error {
	return fmt.Errorf("%s: not saved, since %s; %s", v.saved.File, reason, reason.Edit())
}

// prepareSettings completes the settings of a case that is about to be settled. It returns the evidence that settling
// erases: the constants that the test has lost, and the fields that its operations have gained.
func (v *Review) prepareSettings() (lost, gained []doubt.Doubt) {
	c := v.saved.Case
	if c.Guard == nil && !ExpectsViolation(c) {
		return nil, nil
	}
	own, err := c.Run(harness.Options{})
	if err != nil { // Settle reports it
		return nil, nil
	}
	if own.Digest != c.Digest {
		completeSettings(c, own)
	}
	return lostConstants(own), harness.GainedFields(c, own)
}

// isOtherKnownBug reports whether r, a run of c, has only known findings, and not the violation that c expects.
func isOtherKnownBug(c *harness.Case, r *harness.Report) bool {
	return r.Known != nil && !regression.HasViolation(r, c.Expect)
}
