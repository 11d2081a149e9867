//go:build expensive && linux

package programs_test

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
)

// plantedCluster returns one server with a variant of testdata/planted.
func plantedCluster(mode string) programs.Cluster {
	return programs.Cluster{Server: programs.Program{Package: "./testdata/planted", Args: []string{mode}},
		Clients: raft("").Clients, Sizes: []int{1}}
}

// planted returns the runs of a variant of testdata/planted in four default scenarios, for some seeds.
func planted(t *testing.T, mode string, seeds []uint64, settings map[string][]string) iter.Seq[*scenarios.Report] {
	c := plantedCluster(mode)
	c.Settings = settings
	if mode == "reader-per-message" || mode == "session-by-address" {
		c.Sizes = []int{2}
	}
	y := c.System(t)
	y.SafetyOnly = c.Sizes[0] > 1 // only n1 answers
	table := scenarios.Table(scenarios.Usual("planted", y))
	return func(yield func(*scenarios.Report) bool) {
		for _, seed := range seeds {
			for _, name := range []string{"dense", "aimed", "crash-storm", "swarm"} {
				if !yield(table.Must("planted/"+name).Run(seed, scenarios.Options{})) {
					return
				}
			}
		}
	}
}

// Each bug is one that Linux shows. The default settings must find it, and the report must name the behaviour that it
// needs. With the mildest value of that setting, the same run must pass, so the finding is no other bug.
func TestBugsThatLinuxShowsAreFound(t *testing.T) {
	recordedSeeds := map[string]uint64{"fdatasync-for-rename": 4, "failed-sync-refused": 25, "reader-per-message": 2}
	for _, tt := range []struct{ mode, detail, needs, report string }{
		{"fdatasync-for-rename", "linearizability", "disk.names any-sync", `"disk.names ext4": as on ext4`},
		{"failed-sync-refused", "linearizability", "disk.failed-sync dropped", `"disk.failed-sync cached": as on`},
		{"zero-tail", "panic:main.apply", "disk.lost-append short", `zeros at the end of wal`},
		{"directory-order", "linearizability", "disk.listing sorted", `"disk.listing hashed": as on ext4`},
		{"reader-per-message", "a message is missing", "net.reads separate", `"net.reads merged": as on Linux`},
		{"no-sync", "linearizability", "", "the power loss: undid the write"},
		{"mmap-unsynced", "linearizability", "", `undid the write of \d bytes to slots`},
		{"order-20", "entries came first", "", ""},
		{"order-60", "entries came first", "", ""},
		{"double-close", "close of closed channel", "", ""},
		{"sync-map", "two owners", "", ""},
		{"locked-map", "two owners", "", ""},
		{"copy-after-unlock", "the message of another goroutine", "", ""},
		{"atomic-id", "an ID was given twice", "", "the HTTP server has recovered it"},
	} {
		t.Run(tt.mode, func(t *testing.T) {
			runs := 0
			for r := range planted(t, tt.mode, recordedFirst(recordedSeeds[tt.mode], 40), nil) {
				runs++
				if r.Verdict != checker.Invalid {
					continue
				}
				t.Logf("run %d: %s seed %d", runs, r.Scenario.Name, r.Seed)
				contains(t, fmt.Sprint(r.Violations), tt.detail)
				contains(t, r.Scenario.Run(r.Seed, scenarios.Options{Story: true}).Story(), tt.report)
				if name, value, ok := strings.Cut(tt.needs, " "); ok {
					for mild := range planted(t, tt.mode, []uint64{r.Seed}, map[string][]string{name: {value}}) {
						if mild.Verdict != checker.Valid {
							t.Errorf("with %s: %s seed %d: %v", value, mild.Scenario.Name, mild.Seed, mild.Violations)
						}
					}
				}
				return
			}
			t.Errorf("no violation in %d runs", runs)
		})
	}
}

func TestProgramsThatAreCorrectOnLinuxPass(t *testing.T) {
	for _, mode := range []string{"log", "files", "mmap-synced", "throughput", "session-by-address", "copy-under-lock",
		"atomic-add"} {
		t.Run(mode, func(t *testing.T) {
			for r := range planted(t, mode, seedsUpTo(max(1, *seeds/6)), nil) {
				if r.Verdict != checker.Valid {
					t.Errorf("%s seed %d: %v %v", r.Scenario.Name, r.Seed, r.Verdict, r.Violations)
				}
			}
		})
	}
}

// Without lags, switches and stalls, only the policy can let a chain of 60 goroutines overtake another one.
func TestPoliciesLetLongChainsOvertake(t *testing.T) {
	for policy, want := range map[string]bool{"uniform": false, "newest": true, "pct": true} {
		settings := map[string][]string{"yield": {"0"}, "lag": {"0s"}, "go.scheduler": {policy}}
		found := false
		for r := range planted(t, "order-60", seedsUpTo(2), settings) {
			if found = r.Verdict == checker.Invalid && len(r.Stalls) == 0; found {
				break
			}
		}
		if found != want {
			t.Errorf("%s: found is %v", policy, found)
		}
	}
}

func TestHuntNamesAPollingLoopOnce(t *testing.T) {
	c := pair(probe("poll-lock"))
	c.Settings = map[string][]string{"client.replies": {"strict"}}
	y := c.System(t)
	y.TimeScale = 1
	s := scenarios.Table(scenarios.Usual("example", y)).Must("example/calm")
	s.System.SafetyOnly = true
	s.System.Trial = nil // it would end the hunt, since the probe serves no client
	r := scenarios.HuntAll(context.Background(), scenarios.Table{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}, Workers: 1})
	if len(r.Notices) != 1 || len(r.Findings) > 0 {
		t.Fatalf("notices %q, findings %v", r.Notices, r.Findings)
	}
	contains(t, r.Notices[0], `^probe polls without a pause at scheduling.go:\d+`)
}
