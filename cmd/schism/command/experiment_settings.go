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
	switch {
	case !hasValue || name == "":
		return errors.New("want NAME=VALUE, such as no-pre-vote=true")
	case slices.ContainsFunc(e.settings, func(other string) bool { return strings.HasPrefix(other, name+"=") }):
		return fmt.Errorf("the setting %s is given twice", printable.Excerpt(name))
	}
	e.settings = append(e.settings, text)
	slices.Sort(e.settings) // shards are compared by them
	return nil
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
