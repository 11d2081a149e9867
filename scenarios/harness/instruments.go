package harness

import (
	"errors"
	"slices"

	"schism/scenarios/internal/observe/cover"
)

// This file connects hunts with the instruments of whole programs. Its names are exported for schism's own packages
// only.

// Opt is [Pick] for a setting that a run has only on request: if values is not empty, or if its case names the setting.
// Otherwise Opt returns usual, and the later settings keep their random numbers. A case always names a drawn value, and
// the shrinker tries usual even if values lacks it.
func Opt(r *Run, name, usual string, values []string) string {
	switch {
	case r.predates(name) && len(values) > 0 && r.isOfNewFile: // a handwritten file has the values of its test
		r.defaults = append(r.defaults, name)
	case !r.replays && len(values) == 0 && r.isGiven(name):
		values = []string{usual}
		r.undrawn++ // the later settings keep the random numbers that they have without WithSetting
	case r.predates(name), !r.replays && len(values) == 0:
		addOffer(r, name, usual, nil)
		return usual
	case r.replays:
		values = []string{usual}
	}
	value := Pick(r, name, values[0], values[1:]...)
	s := &r.settings[len(r.settings)-1]
	s.usual, s.single = usual, false
	return value
}

// Refuse ends a call of System.Setup, since this machine cannot make the run. A case reports err as its error.
func Refuse(err error) { panic(badSetting(err.Error())) }

// Profile returns the profile to which the programs of a run add their counters, or nil; see Options.CodeCoverage.
func Profile(r *Run) *cover.Profile { return r.profile }

// ProfileOf returns the [Profile] of a finished run.
func ProfileOf(r *Report) *cover.Profile { return r.profile }

// ErrNoPrograms is the error of [PrepareCodeCoverage] for scenarios without whole programs.
var ErrNoPrograms = errors.New("only whole programs have counters; for machines, use go test -coverprofile")

// PrepareCodeCoverage sets up each scenario once with a [Profile], so that it builds its programs with counters.
func PrepareCodeCoverage(all ...*Scenario) error {
	all = slices.DeleteFunc(slices.Clone(all), func(s *Scenario) bool { return !s.System.isWholeProgram() })
	if len(all) == 0 {
		return ErrNoPrograms
	}
	for _, s := range all {
		r := NewRunner(s)
		r.Host.Run.profile = new(cover.Profile)
		if err := r.Host.setUpCase(r.chooser, runConditions{}, new(Case)); err != nil {
			return err
		}
	}
	return nil
}
