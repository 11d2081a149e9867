//go:build expensive && linux

package programs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// periodicStore returns the default scenarios of testdata/periodic in one of its modes.
func periodicStore(t *testing.T, mode string) scenarios.Table {
	c := programs.Cluster{Sizes: []int{1},
		Server: programs.Program{Package: "./testdata/periodic", Args: []string{mode}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}",
			Workload: services.Workload{ValueSize: []int{16}, Promises: []services.Promise{
				{UpTo: services.Crashes}, {UpTo: services.DiskErrors, MayLose: 2 * time.Second}}}}}
	return scenarios.Usual("example", c.System(t))
}

func TestSlowDiskExcusesOnlyTheTimeOfItsSyncs(t *testing.T) {
	const oldWrite = "0.2s disk n1 sync 1ms..1s; 1s call put x 1; 5m crash all losing 100%"
	for _, tt := range []struct {
		mode, faults string
		want         checker.Verdict
	}{
		{"never-syncs", oldWrite, checker.Invalid},
		{"other-file", oldWrite, checker.Invalid},
		{"ticks", oldWrite, checker.Valid},
		{"ticks", "0.2s disk n1 sync 4s; 12s crash all losing 100%", checker.Valid},
		{"ticks", "0.2s disk n1 sync 20s; 1s call put x 1; 3s recover; 12s crash all losing 100%", checker.Valid},
	} {
		t.Run(tt.mode, func(t *testing.T) {
			r := periodicStore(t, tt.mode).Must("example/calm").WithFaults(tt.faults).Run(1, scenarios.Options{})
			if r.Verdict != tt.want || r.Verdict == checker.Invalid && r.ID() != checker.Linearizability {
				t.Errorf("%s: got %v, want %v: %v", tt.faults, r.Verdict, tt.want, r.Violations)
			}
		})
	}
}

func TestDiskThatIsAlwaysBusyGivesNoticeOfItsExcuse(t *testing.T) {
	const faults = "0.2s disk n1 sync 3s; 8s call put x 1; 5m crash all losing 100%"
	for mode, want := range map[string]bool{"other-file": true, "ticks": false} {
		r := periodicStore(t, mode).Must("example/calm").WithFaults(faults).Run(1, scenarios.Options{})
		if r.Verdict != checker.Valid || strings.Contains(fmt.Sprint(r.Notices), "lost after more than 20s") != want {
			t.Errorf("%s: got %v with the notices %q", mode, r.Verdict, r.Notices)
		}
	}
}

func TestLateCrashFindsBrokenFlushersOnASlowDisk(t *testing.T) {
	for _, mode := range []string{"never-syncs", "gives-up", "clears-late"} {
		t.Run(mode, func(t *testing.T) {
			s := periodicStore(t, mode).Must("example/late-crash")
			losesWrite := func(seed uint64) bool {
				return s.Run(seed, scenarios.Options{}).ID() == checker.Linearizability
			}
			if !slices.ContainsFunc(seedsWith(t, s, extreme.SlowDisk, 30), losesWrite) {
				t.Error("no run has lost a write")
			}
		})
	}
}

func TestCorrectFlushersPassOnASlowDisk(t *testing.T) {
	for _, mode := range []string{"ticks", "sleeps", "three-syncs"} {
		t.Run(mode, func(t *testing.T) {
			table := periodicStore(t, mode)
			for _, title := range []string{"one-crash", "late-crash"} {
				s := table.Must("example/" + title)
				for _, seed := range seedsWith(t, s, extreme.SlowDisk, 4) {
					if r := s.Run(seed, scenarios.Options{}); r.Verdict != checker.Valid {
						t.Errorf("seed %d of %s is %v: %v", seed, title, r.Verdict, r.Violations)
					}
				}
			}
		})
	}
}
