package corpus

import (
	"fmt"

	"schism/scenarios/harness"
)

// Replay runs the case. It returns the report, and the differences between this run and the result that the case
// expects; nil if there are none. If there are some, and a repetition of the run differs as well, the system is not
// deterministic, and Replay returns a [harness.Unrepeatable] error. [CorpusCase.Check] also runs the variants of a
// regression case. A saved failure that lacks a setting gets a value with which it still fails, if the test has one.
//
// If whole programs have got new log statements since the case was saved, Replay keeps these from changing the run, and
// adds their output to its timeline. It does not do so for a regression case, or if the run would still differ.
func (k *CorpusCase) Replay() (*harness.Report, []string, error) {
	return k.replay(harness.Hushed(k.Case), harness.Options{Story: true})
}

// replay is Replay with the given options. shown is the result of [harness.Hushed].
func (k *CorpusCase) replay(shown *harness.Case, o harness.Options) (*harness.Report, []string, error) {
	r, err := shown.Run(o)
	if err == nil && len(k.Case.Drift(r)) > 0 && completeSettings(k.Case, r) {
		r, err = k.Case.Run(o)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", k.File, err)
	}
	drift := k.Case.Drift(r)
	if len(drift) > 0 {
		if err := k.Case.Repeats(r); err != nil {
			return nil, nil, err
		}
	}
	return r, drift, nil
}
