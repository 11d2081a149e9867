package usual_test

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/services"
	"schism/sim"
)

// The durations reach the limits that packages programs and services state.
func TestDefaultPlansSuitAllDurations(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct{ startup, lease, mayLose time.Duration }{
		{1, 0, ms}, {5 * ms, 0, 0}, {time.Second, 100 * ms, ms}, {1001 * ms, 101 * ms, 0},
		{3 * time.Second, 2 * time.Second, 0}, {5999 * ms, 0, 0}, {6 * time.Second, 0, 0}, {7 * time.Second, 0, 0},
		{12 * time.Second, time.Minute, time.Minute}, {30 * time.Minute, 5 * time.Minute, 10 * time.Minute},
	} {
		w := services.Workload{Promises: []services.Promise{{UpTo: services.Pauses},
			{UpTo: services.DiskErrors, MayLose: tt.mayLose}}}
		y := scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }, Service: w.Service(),
			Sizes: []int{3, 1}, Startup: tt.startup}
		y.Availability.MayBeDown = 1
		y.Protocol = harness.Protocol{Goroutines: true, Lease: tt.lease,
			Provocations: []harness.Provocation{{Name: "sigterm"}, {Name: "upgrade"}, {Name: "rollback"}}}
		y.Protocol.Deployment.Dependencies = []harness.Dependency{{Nodes: []sim.NodeID{sim.Dependency(1)},
			Faults: nemesis.TakesProcesses | nemesis.TakesSpeed}}
		table := scenarios.Table(scenarios.Usual("s", y))
		for _, s := range table {
			crashes := 0
			for seed := range uint64(8) {
				schedule := s.Schedule(seed)
				back, err := nemesis.ParseSchedule(schedule.String())
				if err != nil || back.String() != schedule.String() || sim.Time(s.Length()) > sim.MaxTime {
					t.Fatalf("%+v, %s seed %d, %v long: %v\n%s", tt, s.Name, seed, s.Length(), err, schedule)
				}
				crashes += strings.Count(schedule.String(), "s crash ")
			}
			if s.Name == "s/startup" && tt.startup >= time.Second && crashes == 0 {
				t.Errorf("with a Startup of %v, no server crashes meanwhile", tt.startup)
			}
		}
	}
}
