//go:build unix

package zoo

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
)

var flagZoo = flag.Bool("schism.zoo", false, "hunt often for each mutant, which takes minutes, and write "+zooFile)

// Each mutant gets zooHunts hunts with different seeds, or as few as leastHunts if they take longer than zooTime.
const (
	zooHunts = 50
	zooTime  = 3 * time.Second
)

// TestZoo measures how soon hunts find each mutant. It writes the figures that docs/evidence/bugs.md shows.
func TestZoo(t *testing.T) {
	if !*flagZoo {
		t.Skip("ask for it by -schism.zoo")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(scenarios.HuntGCPercent))
	zoo := map[string]catch{}
	for _, m := range failingMutants() {
		t.Run(m.name(), func(t *testing.T) {
			c := m.hunted(t)
			t.Logf("%d hunts: %v runs, %v ms, mostly %s", c.Hunts, c.Runs, c.Milliseconds, c.Check)
			zoo[m.name()] = c
		})
	}
	text, err := json.MarshalIndent(zoo, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(zooFile, append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}

// hunted hunts for the mutant and returns what that took. A hunt without a find counts with all of its runs.
func (m *failingMutant) hunted(t *testing.T) catch {
	var runs []int
	var times []int64
	checks := map[string]int{}
	runner, start := harness.NewRunner(m.scenario), cpuTime(t)
	for i := 0; i < leastHunts || i < zooHunts && cpuTime(t)-start < zooTime; i++ {
		before, n := cpuTime(t), 1
		for ; n < zooRuns; n++ {
			if r := runner.Run(uint64(i*zooRuns+n), harness.Options{}); r.Verdict == checker.Invalid {
				checks[r.ID()]++
				break
			}
		}
		runs, times = append(runs, n), append(times, (cpuTime(t)-before).Milliseconds())
	}
	if len(checks) == 0 {
		t.Fatalf("%d hunts do not find it", len(runs))
	}
	usual := slices.MaxFunc(slices.Sorted(maps.Keys(checks)), func(a, b string) int { return checks[a] - checks[b] })
	return catch{Hunts: len(runs), Check: usual, Runs: quartiles(runs), Milliseconds: quartiles(times)}
}

// quartiles returns the quartiles of list, which it sorts.
func quartiles[T int | int64](list []T) (q [3]T) {
	slices.Sort(list)
	for i := range q {
		q[i] = list[len(list)*(i+1)/4]
	}
	return q
}

// cpuTime returns the CPU time that the process has used.
func cpuTime(t *testing.T) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
