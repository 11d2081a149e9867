package promise

import (
	"testing"

	"schism/sim"
)

// In each run, an update is acknowledged at 1 s, and all servers crash at 9 s.
func TestFaultStopsTheCountdownOnlyByItsEffect(t *testing.T) {
	const sync = "; 3s provoke n1 sync"
	for _, tt := range []struct{ name, faults, age string }{
		{"idle slow disk", "2s disk n1 sync 2s", "8s"},
		{"slow sync", "2s disk n1 sync 2s" + sync, "6s"},
		{"no event during the sync", "2s disk n1 sync 500ms; 3200ms provoke n1 sync", "7.5s"},
		{"no event before the crash", "2s disk n1 sync 2s; 8200ms provoke n1 sync", "7.2s"},
		{"queued syncs", "2s disk n1 sync 2s" + sync + sync, "4s"},
		{"two disks at once", "2s disk all sync 2s" + sync + "; 4s provoke n2 sync", "5s"},
		{"unfinished sync", "2s disk n1 sync 1m" + sync, "2s"},
		{"sync outlasts the fault", "2s disk n1 sync 4s" + sync + "; 4s recover", "4s"},
		{"idle stalled disk", "2s stall disk n1", "8s"},
		{"stalled sync", "2s stall disk n1" + sync + "; 6s recover", "5s"},
		{"slow read", "2s disk n1 read 3s; 3s provoke n1 read", "5s"},
		{"idle failing disk", "2s disk n1 sync-error 100%", "8s"},
		{"failed sync", "2s disk n1 sync-error 100%" + sync + "; 6s recover", "4s"},
		{"failed slow sync", "2s disk n1 sync 1s sync-error 100%" + sync + "; 6s recover", "4s"},
		{"slow after an error", "2s disk n1 sync-error 100%" + sync + "; 4s disk n1 sync 1s", "6s"},
		{"lie", "2s disk n1 lying" + sync, "1s"},
		{"enough room", "2s disk n1 capacity 100; 3s provoke n1 write", "8s"},
		{"full disk", "2s disk n1 capacity 1; 3s provoke n1 write", "1s"},
		{"filling disk", "2s fill disk n1 40000 in 60s", "1s"},
		{"error after the crash", "2s disk n1 sync-error 100%; 2500ms crash n2" + sync, "1.5s"},
		{"prepared crash", "2s crash n1 midway", "8s"},
		{"drift", "2s drift n1 -100000ppm", "7.3s"},
		{"drift and pause", "2s drift n1 -100000ppm; 4s pause n2; 6s recover", "5.8s"},
		{"frozen clock", "2s freeze n1", "1s"},
		{"dependency", "2s pause d1", "1s"},
		{"cut", "2s cut n1 -> n2; 5s heal", "5s"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			o := Outages{IsTimed: true}
			observe(t, &o, 2, 1, tt.faults+"; 9s crash all")

			if got := Round(o.age(&sim.Op{Outcome: sim.OK, Return: at("1").at})); got.String() != tt.age {
				t.Errorf("the age is %v, want %s", got, tt.age)
			}
		})
	}
}
