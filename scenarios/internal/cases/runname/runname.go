// Package runname names runs in messages and in the names of files. A reader takes "raft/kv/calm seed 5" for the
// arguments of a replay, so a run has that name only if this pair repeats it:
//
//	raft/kv/calm seed 5                              a run of the scenario itself
//	raft/kv/calm --servers 4 --faults … --seed 5     a run of an experiment
//	raft/kv/calm in TestSplit with seed 5            a run that needs its test, and SCHISM_SEED
//	raft/kv/calm in TestWalk with -rapid.seed=11     a run that rapid has drawn
//	a case of raft/kv/calm                           any other run: shrunk, edited, or read from a file
package runname

import (
	"fmt"
	"strings"
	"unicode"

	"schism/scenarios/internal/cases/experiment"
)

// OfSeed names the run that a scenario with the given changes draws from a seed. It leaves out the text of a script.
func OfSeed(scenario string, changes experiment.Changes, seed uint64) string {
	script := ""
	if changes.Script != nil {
		script = " --faults …"
		changes.Script = nil
	}
	if flags := changes.CommandSuffix() + script; flags != "" {
		return fmt.Sprintf("%s%s --seed %d", scenario, flags, seed)
	}
	return fmt.Sprintf("%s seed %d", scenario, seed)
}

// OfCase names a run that only its case repeats.
func OfCase(scenario string) string { return "a case of " + scenario }

// InTest identifies a run that its scenario does not draw without a Go test.
type InTest struct {
	Test, Scenario string
	// Seed is the value of SCHISM_SEED that repeats the run, unless IsDrawn is set.
	Seed uint64
	// IsDrawn is set if a library has drawn the run. RapidSeed then repeats it, unless it is 0.
	IsDrawn   bool
	RapidSeed uint64
	// NeedsSeed is set if RapidSeed repeats the run only together with Seed.
	NeedsSeed bool
}

// String returns the name of the run.
func (r InTest) String() string { return r.Scenario + " in " + r.shortTest() + r.With() }

// With returns the end of that name, such as " with seed 5", or "" if no seed is known to repeat the run.
func (r InTest) With() string {
	switch {
	case !r.IsDrawn:
		return fmt.Sprint(" with seed ", r.Seed)
	case r.RapidSeed != 0 && r.NeedsSeed:
		return fmt.Sprintf(" with seed %d and -rapid.seed=%d", r.Seed, r.RapidSeed)
	case r.RapidSeed != 0:
		return fmt.Sprint(" with -rapid.seed=", r.RapidSeed)
	}
	return ""
}

// Stem returns the beginning of the names of the run's files, such as "raft-kv-calm-TestSplit-5".
func (r InTest) Stem() string {
	const maxTest = 80
	isSpecial := func(c rune) bool { return c > unicode.MaxASCII || !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	test := strings.Join(strings.FieldsFunc(r.shortTest(), isSpecial), "-")
	stem := Stem(r.Scenario, test[:min(len(test), maxTest)])
	if r.IsDrawn {
		return stem
	}
	return fmt.Sprint(stem, "-", r.Seed)
}

// shortTest returns the name of the test without that of a subtest for the scenario.
func (r InTest) shortTest() string { return strings.TrimSuffix(r.Test, "/"+r.Scenario) }

// Stem returns the beginning of the name of a file for the given run of a scenario.
func Stem(scenario, run string) string { return strings.ReplaceAll(scenario, "/", "-") + "-" + run }
