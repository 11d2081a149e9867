package corpus

import (
	"cmp"
	"fmt"

	"schism/checker"
	"schism/scenarios/harness"
)

// Replay runs the case. It returns the report, and the differences between this run and the result that the case
// expects; nil if there are none. If there are some, and a repetition of the run differs as well, the system is not
// deterministic, and Replay returns a [harness.Unrepeatable] error. [CorpusCase.Check] also runs the variants of a
// regression case. A saved failure that lacks a setting gets a value with which it still fails, if the test has one.
// If another simulator has saved the case, only another result is a difference.
//
// If whole programs have got new log statements since the case was saved, Replay keeps these from changing the run, and
// adds their output to its timeline. It does not do so for a regression case, or if the run would still differ.
func (k *CorpusCase) Replay() (*harness.Report, []string, error) {
	r, drift, err := k.replay(harness.Hushed(k.Case), harness.Options{Story: true})
	if err != nil {
		return nil, nil, err
	}
	return r, drift, nil
}

// replay is Replay with the given options. shown is the result of [harness.Hushed]. Beside an error of the type
// [harness.Unrepeatable], it returns the results of one of the runs, and prefers a run with a new violation.
func (k *CorpusCase) replay(shown *harness.Case, o harness.Options) (*harness.Report, []string, error) {
	c := k.Case
	r, err := shown.Run(o)
	if err == nil && len(c.Drift(r)) > 0 && completeSettings(c, r) {
		r, err = c.Run(o)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", k.File, err)
	}
	if len(c.Drift(r)) == 0 {
		return r, nil, nil
	}

	again, err := c.Run(o)
	switch {
	case err != nil:
		return nil, nil, err
	case again.Digest == r.Digest:
		return r, harness.Mismatches(c, r), nil
	}
	divergence, failed := harness.Diverge(c, o)
	for _, other := range []*harness.Report{again, failed} {
		if !isNewViolation(r) && isNewViolation(other) {
			r = other
		}
	}
	return r, harness.Mismatches(c, r), &harness.Unrepeatable{Run: c.Name(), Text: divergence}
}

// isNewViolation reports whether r, which may be nil, has a violation that is no known finding.
func isNewViolation(r *harness.Report) bool {
	return r != nil && harness.AnswerOf(r) == harness.NewViolation
}

// showVariant makes r show the story of a variant that is not valid. A violation counts for a regression case even if
// it does not repeat.
func (v *Review) showVariant(r *Conclusion, variant *harness.Case) (err error) {
	report, err := variant.Run(v.options())
	if err != nil {
		return err
	}
	r.Run = variant
	r.Report = report
	r.place = variantRun

	keepsViolation := r.variants.Violating != nil && r.Case.Regression()
	if isNewViolation(report) || !keepsViolation && report.Verdict != checker.Valid {
		return nil
	}
	divergence, failed := harness.Diverge(variant, v.options())
	if keepsViolation {
		r.Report = cmp.Or(failed, r.variants.Violating)
	}
	return &harness.Unrepeatable{Run: variant.Name(), Text: divergence}
}
