package harness

import (
	"fmt"
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestOptionalSettingExistsOnlyInACaseThatNamesIt(t *testing.T) {
	for _, tt := range []struct {
		name           string
		state          runState
		predates, want bool
	}{
		{"the run of a seed", runState{}, false, false},
		{"an older case", runState{replays: true}, true, false},
		{"a case with it", runState{replays: true, given: []Setting{{Name: "hard", Value: "true"}}}, false, true},
	} {
		r := &Run{runState: tt.state}
		rigWant(t, tt.name+": predates it", r.predates("hard"), tt.predates)
		rigWant(t, tt.name+": the value", r.optional("hard", false), tt.want)
		rigWant(t, tt.name+": is recorded", r.Setting("hard") != "", tt.want)
	}
}

func TestValueOfASettingMustPrintAsItIsWritten(t *testing.T) {
	for value, want := range map[string]string{"7": "", "7 days": "want a value", "seven": "want a value"} {
		rigRefuses(t, value, want, func() { settingOf[int](Setting{Name: "n", Value: value}, nil) })
	}
	for text, want := range map[string]string{"n 7": "", "n": "a name and a value", "": "a name and a value"} {
		_, err := parseSetting(text)
		rigFails(t, text, err, want)
	}
}

func TestServerReturnsUnlessACoreExcludesIt(t *testing.T) {
	for core, want := range map[checker.ServerSet]bool{0: true, 0b011: true, 0b110: false} {
		rigWant(t, fmt.Sprint(core), (&Run{Core: core}).Returns(sim.Server(1)), want)
	}
}

func TestCaseOmitsASettingThatCanOnlyHaveItsUsualValue(t *testing.T) {
	r := &Run{runState: runState{chooser: sim.NewSeeded(1), given: []Setting{{Name: "edited", Value: "2"}}}}
	Pick(r, "fixed", 1)
	Pick(r, "edited", 1)
	Pick(r, "drawn", 1, 1)
	rigWant(t, "settings", fmt.Sprint(r.drawn()), "[edited 2 drawn 1]")
}
