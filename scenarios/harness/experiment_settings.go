package harness

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim/printable"
)

// WithSetting returns a copy of s in whose runs a setting of the system has the given value:
//
//	scenarios.Must("raft/kv/calm").WithSetting("no-check-quorum", "true").WithFaults("2s deafen leader; 12s heal")
//
// The name is one that the system passes to [Pick], one of Cluster.Settings, or one that docs/reference/experiments.md
// lists for the built-in Raft and ZAB. A seed draws the same servers and faults as before. Cases record the setting,
// and the shrinker keeps it. The copy has the name of s and no Want, and a hunt need not find its planted bug.
//
// WithSetting calls System.Setup, and panics with an error if the system has no such setting or refuses the value. If
// one setting depends on another, give the other one first.
func (s *Scenario) WithSetting(name, value string) *Scenario {
	value, err := s.checkSetting(name, value)
	if err != nil {
		panic(fmt.Errorf("WithSetting of the scenario %s: %w", s.Name, err))
	}
	return s.withSettings(s.changes.Settings.With(name, value))
}

// withSettings returns a copy of s that has exactly the given settings, which it does not check.
func (s *Scenario) withSettings(settings experiment.Settings) *Scenario {
	c := s.clone()
	c.changes.Settings = settings
	c.Want = nil
	c.retitle()
	return c
}

// chosenSettings returns the arguments of WithSetting.
func (s *Scenario) chosenSettings() (settings []Setting) {
	for _, chosen := range s.changes.Settings {
		settings = append(settings, Setting{Name: chosen.Name, Value: chosen.Value})
	}
	return settings
}

// checkSetting returns value in the form that cases have, or an error if s cannot have the setting. A system may ask
// for a setting, or list a value, only in some runs, so it takes many samples before it refuses one.
func (s *Scenario) checkSetting(name, value string) (string, error) {
	names := map[string]bool{}
	var refusal error
	for seed := range uint64(offerSamples) {
		offers, setupErr := s.sampleOffers(seed, nil)
		for other, o := range offers { // order: it fills a set
			if s.System.letsChoose(other, o) {
				names[other] = true
			}
		}

		o, isAsked := offers[name]
		if !isAsked || !names[name] {
			continue
		}
		value = o.spell(value)
		if refusal = s.System.checkValue(offers, Setting{Name: name, Value: value}); refusal != nil {
			continue
		}
		changed := s.withSettings(s.changes.Settings.With(name, value))
		_, err := changed.sampleOffers(seed, nil)
		if err != nil && (setupErr == nil || err.Error() != setupErr.Error()) {
			return "", err
		}
		return value, changed.checkSmallestSize()
	}

	// A system may explain why it does not offer the setting.
	if _, err := s.sampleOffers(0, nil); err == nil && refusal == nil {
		_, refusal = s.withSettings(s.changes.Settings.With(name, value)).sampleOffers(0, nil)
	}

	switch {
	case refusal != nil:
		return "", refusal
	case len(names) == 0:
		return "", NoSetting{errors.New("the system has no settings; scenarios.Pick defines one")}
	}
	return "", NoSetting{fmt.Errorf("there is no setting %s; the settings are %s", printable.Excerpt(name),
		printable.List(slices.Sorted(maps.Keys(names))))}
}

// NoSetting is the error for a name that a system does not have. It is exported for schism's own packages only.
type NoSetting struct{ error }

// checkSmallestSize returns an error if a built-in system refuses the settings of s in its runs with the fewest
// servers, as it does a member list that names another server.
func (s *Scenario) checkSmallestSize() error {
	if s.changes.Settings == nil || !s.System.Protocol.Deployment.IsBuiltIn {
		return nil
	}

	sizes := s.System.Sizes
	if s.changes.FixesSizes() || len(sizes) == 0 {
		sizes = s.chosenSizes()
	}
	r := NewRunner(s.withServers(slices.Min(sizes)))
	return refusalOf(func() { r.Host.setUp(r.chooser, runConditions{}, nil) })
}

// letsChoose reports whether a user may choose a setting for which a run of y has asked. Most of those that schism
// records are facts about a run. A test may use such a name for a setting of its own, with other values.
func (y *System) letsChoose(name string, o offer) bool {
	allowed, _ := recorded.Find(name)
	isOwn := y.Protocol.Deployment.Settings[name] != nil ||
		allowed != nil && !slices.Contains(allowed, o.values[0])
	isOfWorkload := name == recorded.Keys || name == recorded.PerClient || name == recorded.ValueSize
	return isOwn || isOfWorkload || !isListed(name)
}

// checkValue returns an error if the offers of a run of y show that the value of s is wrong.
func (y *System) checkValue(offers map[string]offer, s Setting) error {
	o := offers[s.Name]
	listed := slices.Compact(slices.Sorted(slices.Values(o.values)))
	isPlain := slices.ContainsFunc(listed, constants.IsAmount)
	isCount := s.Name == SnapshotEvery || isListed(s.Name) && o.isNumber
	n, _ := strconv.Atoi(s.Value)

	want := ""
	switch {
	case slices.Contains(listed, s.Value):
	case o.isBool && s.Value != "true" && s.Value != "false":
		want = "true or false"
	case s.Value == "" || s.Value != strings.TrimSpace(s.Value) || strings.ContainsAny(s.Value, "\r\n"):
		want = "a value such as " + cmp.Or(o.example, o.values[0])
	case isCount && n < 1:
		want = "a number from 1"
	case !y.reads(offers, s) && !o.isBool, o.hasAlternatives && !isPlain && constants.IsAmount(s.Value):
		want = "one of " + strings.Join(listed, ", ")
	}
	if want == "" {
		return nil
	}
	return fmt.Errorf("setting %s: want %s, not %s", s.Name, want, printable.Excerpt(s.Value))
}
