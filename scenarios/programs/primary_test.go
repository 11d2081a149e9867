//go:build expensive && linux

package programs_test

import (
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// primary returns a cluster of testdata/hangs/primary. It has no lags, whose steps would name lines by chance.
func primary(bug string) programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{Package: "./testdata/hangs", Args: []string{"{name}"}, Env: []string{"BUG=" + bug}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}", Workload: services.Workload{
			Level: "linearizable", ValueSize: []int{16}, Promises: []services.Promise{{UpTo: services.Pauses}},
		}},
		Settings: map[string][]string{"lag": {"0s"}, "yield": {"0"}},
		Sizes:    []int{3},
	}
}

// isolatedBackup returns a scenario in which the primary must repeat a write, which sets most of its bugs off.
func isolatedBackup(t *testing.T, bug string) *scenarios.Scenario {
	system := primary(bug).System(t)
	system.TimeScale = 1
	s := scenarios.Table(scenarios.Usual("example", system)).Must("example/calm")
	s.Plan = scenarios.Scripted("1s call write x 7.1\n2s call write y 8.1\n3s isolate n2\n" +
		"3100ms call write x 9.1\n6s heal")
	return s
}

func TestCorrectPrimarySurvivesAnIsolatedBackup(t *testing.T) {
	if r := isolatedBackup(t, "none").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Errorf("the run is %v: %v", r.Verdict, r.Violations)
	}
}
