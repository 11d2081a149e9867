package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/failure/unclaimed"
)

// This file gives a test the regression cases of its scenario that have other properties. The name of a case includes
// its property, so the test would otherwise lose its cases whenever a property is added, renamed or removed.

// withoutProperty returns the name of a scenario without the IDs of its properties.
func withoutProperty(name string) string {
	base, _, _ := strings.Cut(name, "+")
	return base
}

// caseFor reads the case in a file for a test of s. The error wraps errOtherScenario if the test must not run it.
//
// A case whose properties s has too runs with only these. If s lacks one of them, a regression case gets those of s
// instead, and formerName is the name of its own scenario. A damaged file is an error whatever its properties are.
func caseFor(file string, s *Scenario) (c *Case, formerName string, err error) {
	name := ""
	c, err = corpus.ReadCase(file, func(found string) (*Scenario, error) {
		name = found
		switch {
		case name == s.Name:
			return s, nil
		case withoutProperty(name) != withoutProperty(s.Name):
			return nil, errOtherScenario
		}
		if part := harness.WithPropertiesOf(s, name); part.Name == name {
			return part, nil
		}
		formerName = name
		return s, nil
	})
	switch {
	case errors.Is(err, errOtherScenario), err == nil && formerName != "" && !c.Regression():
		return nil, "", fmt.Errorf("the case is of %s: %w", name, errOtherScenario)
	case err != nil:
		return nil, "", err
	}
	return c, formerName, nil
}

// withCommonProperties returns a copy of a case for which caseFor has returned formerName. It has only the properties
// that both the case and the test have, so each violation in its runs counts.
func withCommonProperties(k *CorpusCase, formerName string) *CorpusCase {
	c := *k.Case
	c.Scenario = harness.WithPropertiesOf(c.Scenario, formerName)
	return &CorpusCase{File: k.File, Case: &c}
}

// needsOtherProperty reports whether a case for which caseFor has returned formerName guards against a property that
// the test lacks.
func needsOtherProperty(c *Case, formerName string) bool {
	isIn := func(name string) bool { return slices.Contains(strings.Split(name, "+")[1:], c.Guard.Violation) }
	return isIn(formerName) && !isIn(c.Scenario.Name)
}

// failureUnderProperty runs the case of another property, for which caseFor has returned formerName. It returns the
// report of a violation, or "".
//
// Only the original run counts. A correct property may fail on a shrunk run or a variant, which may lack all writes,
// for example.
func failureUnderProperty(k *CorpusCase, formerName, replay string) string {
	fitted, _ := unclaimed.Fit(k.Case)
	original := regression.OriginalOf(fitted)
	r, err := original.Run(Options{Story: true})
	if err != nil || r.Verdict != checker.Invalid || r.Known != nil || original.Scenario.Found(r) {
		return ""
	}
	r.Replay = replay
	return fmt.Sprintf("\n%s%s: violation: %s in the original run of the case, which was saved for %s\n%s",
		corpus.FailureOf(r), k.File, r.ID(), formerName, afterRename)
}

// afterRename is the advice for a case whose property a test lacks.
const afterRename = "if you have renamed that property, replace its ID throughout the file"

// hasFaultsOf reports whether a case has been found with the servers, faults and settings of the test of s. A property
// of that test may rely on them. A test in steps makes its own faults, and no case shows which test has saved it.
func (h *testHunt) hasFaultsOf(c *Case, s *Scenario) bool {
	saved, own := harness.ChangesOf(c.Scenario), harness.ChangesOf(s)
	return h.s != nil && fmt.Sprint(saved.Flags()) == fmt.Sprint(own.Flags())
}
