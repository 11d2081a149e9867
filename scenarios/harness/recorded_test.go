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

func TestRecordedFactComesFromTheCaseIfItHasOne(t *testing.T) {
	for _, tt := range []struct {
		name  string
		state runState
		want  string
	}{
		{"a new run", runState{chooser: sim.NewSeeded(1)}, "now [client.shapes now]"},
		{"a case without it", runState{replays: true}, "now [client.shapes now]"},
		{"a case with it", runState{replays: true, given: []Setting{{Name: recorded.Shapes, Value: "then"}}},
			"then [client.shapes then]"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := &Run{runState: tt.state}
			value := Record(r, recorded.Shapes, "now")
			rigWant(t, "result and settings", fmt.Sprint(value, " ", r.drawn()), tt.want)
			rigWant(t, "number of the next draw", len(r.settings)-r.undrawn, 0)
		})
	}
}

func TestCaseIsRefusedForAValueThatTheListLacks(t *testing.T) {
	s := scenarioThatAsks(func(r *Run) {
		Pick(r, "clients.busy", 6, 7) // a test's own setting
	})
	for _, tt := range []struct{ setting, want string }{
		{"workload.dequeues some", ""},
		{"workload.dequeues all", `setting workload.dequeues: want none, some or many, not "all"`},
		{"faults.as-written yes", `setting faults.as-written: want true or false, not "yes"`},
		{"workload.keys 17", ""},
		{"clients.busy 7", ""},
	} {
		t.Run(tt.setting, func(t *testing.T) {
			_, err := runWithSetting(t, s, tt.setting)
			rigFails(t, "run", err, tt.want)
		})
	}
}
