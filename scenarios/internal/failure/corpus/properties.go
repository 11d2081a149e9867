package corpus

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/unclaimed"
)

// This file gives a test the regression cases of its scenario that have other properties. The name of a case includes
// its property, so the test would otherwise lose its cases whenever a property is added, renamed or removed.

// ErrOtherScenario is the error of a case that does not belong to a test.
var ErrOtherScenario = errors.New("this test does not run that scenario")

// IsOfScenario reports whether a name is that of s, apart from the IDs of their properties.
func IsOfScenario(name string, s *harness.Scenario) bool {
	base, _, _ := strings.Cut(name, "+")
	own, _, _ := strings.Cut(s.Name, "+")
	return base == own
}

// TestCase is a case as a test of one scenario runs it.
type TestCase struct {
	CorpusCase
	// FormerName is the name of the case's own scenario if the test lacks one of its properties, and otherwise "". Such
	// a case is a regression case, and has the properties of the test.
	FormerName string
}

// ReadFor reads the case in a file for a test of s. The error wraps [ErrOtherScenario] if the test must not run it.
//
// A case whose properties s has too runs with only these. A damaged file is an error whatever its properties are.
func ReadFor(file string, s *harness.Scenario) (k *TestCase, err error) {
	k = &TestCase{CorpusCase: CorpusCase{File: file}}
	name := ""
	k.Case, err = ReadCase(file, func(found string) (*harness.Scenario, error) {
		name = found
		switch {
		case name == s.Name:
			return s, nil
		case !IsOfScenario(name, s):
			return nil, ErrOtherScenario
		}
		if part := harness.WithPropertiesOf(s, name); part.Name == name {
			return part, nil
		}
		k.FormerName = name
		return s, nil
	})
	if errors.Is(err, ErrOtherScenario) || err == nil && k.FormerName != "" && !k.Case.Regression() {
		return nil, fmt.Errorf("the case is of %s: %w", name, ErrOtherScenario)
	}
	if err != nil {
		return nil, err
	}
	return k, nil
}

// WithCommonProperties returns a copy of a case with a FormerName. It has only the properties that both the case and
// the test have, so each violation in its runs counts.
func (k *TestCase) WithCommonProperties() *CorpusCase {
	c := *k.Case
	c.Scenario = harness.WithPropertiesOf(c.Scenario, k.FormerName)
	return &CorpusCase{File: k.File, Case: &c}
}

// NeedsOtherProperty reports whether a case with a FormerName guards against a property that the test lacks.
func (k *TestCase) NeedsOtherProperty() bool {
	isIn := func(name string) bool { return slices.Contains(strings.Split(name, "+")[1:], k.Case.Guard.Violation) }
	return isIn(k.FormerName) && !isIn(k.Case.Scenario.Name)
}

// HasFaultsOf reports whether the case has been found with the servers, faults and settings of the test of s. A
// property of that test may rely on them.
func (k *TestCase) HasFaultsOf(s *harness.Scenario) bool {
	saved, own := harness.ChangesOf(k.Case.Scenario), harness.ChangesOf(s)
	return fmt.Sprint(saved.Flags()) == fmt.Sprint(own.Flags())
}

// CheckOriginal runs a case with a FormerName under the properties of the test. It returns nil unless that run has a
// new violation.
//
// Only the original run counts. A correct property may fail on a shrunk run or a variant, which may lack all writes,
// for example.
func (k *TestCase) CheckOriginal() *Conclusion {
	fitted, _ := unclaimed.Fit(k.Case)
	original := regression.OriginalOf(fitted)
	report, err := original.Run(harness.Options{Story: true})
	if err != nil || !isNewViolation(report) || original.Scenario.Found(report) {
		return nil
	}

	r := &Conclusion{File: k.File, Case: k.Case, Run: original, Report: report, Runs: 1, place: originalRun,
		formerName: k.FormerName, variants: new(regression.Result)}
	r.setOutcome(Regressed)
	return r
}
