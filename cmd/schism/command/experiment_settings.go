package command

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/harness"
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
// again after the others. It also returns the settings that s lacks, with their errors.
func withSettings(s *scenarios.Scenario, settings []string) (*scenarios.Scenario, []lackingSetting, error) {
	for len(settings) > 0 {
		var refused []string
		var lacking []lackingSetting
		var refusal error
		for _, text := range settings {
			changed, err := withSetting(s, text)
			if err == nil {
				s = changed
				continue
			}
			refused = append(refused, text)
			if _, isLacking := errors.AsType[harness.NoSetting](err); isLacking {
				lacking = append(lacking, lackingSetting{s.Name, settingName(text), err})
			} else {
				refusal = cmp.Or(refusal, err)
			}
		}
		if len(refused) == len(settings) {
			return s, lacking, refusal
		}
		settings = refused
	}
	return s, nil, nil
}

// lackingSetting is a name of --set that a scenario does not have.
type lackingSetting struct {
	scenario, name string
	err            error
}

// checkLacking returns an error if none of the rows has one of the settings. Otherwise it names the scenarios that run
// without it.
func checkLacking(rows scenarios.Table, lacking []lackingSetting, warn io.Writer) error {
	without := map[string][]string{}
	for _, l := range lacking {
		hasSetting := func(s *scenarios.Scenario) bool { return harness.ChangesOf(s).Settings.Has(l.name) }
		if !slices.ContainsFunc(rows, hasSetting) {
			return fmt.Errorf("--%s for %s: %w", setFlag, l.scenario, l.err)
		}
		without[l.name] = distinct(append(without[l.name], l.scenario))
	}

	const mostNames = 3
	for _, name := range slices.Sorted(maps.Keys(without)) {
		who := printable.List(without[name])
		if len(without[name]) > mostNames {
			who = printable.Count(len(without[name]), "scenario")
		}
		fmt.Fprintf(warn, "the setting %s does not exist in %s, and applies only to the others\n", name, who)
	}
	return nil
}

// withSetting calls WithSetting with one value of the flag.
func withSetting(s *scenarios.Scenario, text string) (_ *scenarios.Scenario, err error) {
	defer recoverAsError(&err)
	name, value, _ := strings.Cut(text, "=")
	return s.WithSetting(name, value), nil
}
