package harness

import (
	"fmt"
	"testing"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// runWithSetting runs a case of s with two servers and the given settings, such as "mode fast".
func runWithSetting(t *testing.T, s *Scenario, settings ...string) (*Report, error) {
	t.Helper()
	c := &Case{Scenario: s, Seed: 1, Servers: 2, Workload: Workload{nil}}
	for _, text := range settings {
		setting, err := parseSetting(text)
		if err != nil {
			t.Fatal(err)
		}
		c.Settings = append(c.Settings, setting)
	}
	return c.Run(Options{})
}

// scenarioThatAsks returns the scenario of the rig with a Setup that calls ask.
func scenarioThatAsks(ask func(*Run)) *Scenario {
	s := rigScenario()
	s.System.Setup = func(r *Run) System {
		ask(r)
		return System{}
	}
	return s
}

func TestCorrectionIsInNewRunsAndInTheCasesThatRecordIt(t *testing.T) {
	ofCase := func(value string) runState {
		return runState{replays: true, given: []Setting{{Name: recorded.RestartBackoff, Value: value}}}
	}
	for _, tt := range []struct {
		name  string
		state runState
		want  string
	}{
		{"a new run", runState{chooser: sim.NewSeeded(1)}, "true [host.restarts backoff]"},
		{"an older case", runState{replays: true}, "false []"},
		{"a new case", ofCase("backoff"), "true [host.restarts backoff]"},
		{"an edited case", ofCase("steady"), "false [host.restarts steady]"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := &Run{runState: tt.state}
			has := Has(r, recorded.RestartBackoff)
			rigWant(t, "result and settings", fmt.Sprint(has, r.drawn()), tt.want)
			rigWant(t, "number of the next draw", len(r.settings)-r.revised, 0)
		})
	}
	rigRefuses(t, "a drawn setting", "lists no correction", func() { Has(new(Run), recorded.BusyClients) })
}

func TestCaseIsRefusedForAValueThatTheListLacks(t *testing.T) {
	s := scenarioThatAsks(func(r *Run) {
		Version(r, recorded.HostVersion, recorded.LatestHost)
		Pick(r, "redis.version", 6, 7) // a test's own setting
	})
	for _, tt := range []struct{ setting, want string }{
		{"host.version 1", ""},
		{"host.version 3", `setting host.version: want 2 or 1, not "3"`},
		{"host.stops never", `setting host.stops: want bounded, awaited or ignored, not "never"`},
		{"clients.insist yes", `setting clients.insist: want true or false, not "yes"`},
		{"workload.keys 17", ""},
		{"redis.version 7", ""},
	} {
		t.Run(tt.setting, func(t *testing.T) {
			_, err := runWithSetting(t, s, tt.setting)
			rigFails(t, "run", err, tt.want)
		})
	}
}
