package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/sim/printable"
)

// addSetting records one value of --set.
func (e *experiment) addSetting(text string) error {
	name, _, hasValue := strings.Cut(text, "=")
	isGiven := slices.ContainsFunc(e.settings, func(other string) bool { return settingName(other) == name })
	switch {
	case !hasValue || name == "":
		return errors.New("want NAME=VALUE, such as no-pre-vote=true")
	case isGiven && !e.isCompared:
		return fmt.Errorf("the setting %s is given twice; only hunt compares several values", printable.Excerpt(name))
	}

	// The values of one setting keep their order, which is that of the rows.
	e.settings = distinct(append(e.settings, text))
	slices.SortStableFunc(e.settings, func(a, b string) int { return cmp.Compare(settingName(a), settingName(b)) })
	return nil
}

// settingName returns the name in a value of --set.
func settingName(text string) string {
	name, _, _ := strings.Cut(text, "=")
	return name
}

// settingsByName returns the values of --set for each setting.
func (e *experiment) settingsByName() (all [][]string) {
	for i, text := range e.settings {
		if i == 0 || settingName(text) != settingName(e.settings[i-1]) {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], text)
	}
	return all
}

// withSettings applies the values of --set to s. One setting may depend on another, so those that s refuses are tried
// again after the others.
func withSettings(s *scenarios.Scenario, settings []string) (*scenarios.Scenario, error) {
	for len(settings) > 0 {
		var refused []string
		var refusal error
		for _, text := range settings {
			if changed, err := withSetting(s, text); err == nil {
				s = changed
			} else {
				refused = append(refused, text)
				refusal = cmp.Or(refusal, err)
			}
		}
		if len(refused) == len(settings) {
			return nil, refusal
		}
		settings = refused
	}
	return s, nil
}

// withSetting calls WithSetting with one value of the flag.
func withSetting(s *scenarios.Scenario, text string) (_ *scenarios.Scenario, err error) {
	defer recoverAsError(&err)
	name, value, _ := strings.Cut(text, "=")
	return s.WithSetting(name, value), nil
}
