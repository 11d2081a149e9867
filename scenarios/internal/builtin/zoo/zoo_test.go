//go:build expensive && unix

package zoo

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

var flagZoo = flag.Bool("schism.zoo", false, "hunt often for each mutant, which takes minutes, and write "+zooFile)

// Each mutant gets zooHunts hunts with different seeds, or as few as leastHunts if they take longer than zooTime.
const (
	zooHunts = 50
	zooTime  = 3 * time.Second
)

// TestZoo measures how soon hunts find each mutant. It writes the figures that README.md shows.
func TestZoo(t *testing.T) {
	if !*flagZoo {
		t.Skip("ask for it by -schism.zoo")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(tool.HuntGCPercent))
	earlier, zoo := readZoo(t), map[string]catch{}
	measure := func(name string, hunter func(*testing.T) hunt) {
		zoo[name] = earlier[name] // -run may leave it out
		t.Run(name, func(t *testing.T) {
			c := hunted(t, hunter(t))
			t.Logf("%d hunts: %v runs, %v ms, mostly %s", c.Hunts, c.Runs, c.Milliseconds, c.Check)
			zoo[name] = c
		})
	}
	for _, m := range failingMutants() {
		measure(m.name(), m.hunter)
	}
	dir, binary := t.TempDir(), ""
	for i, s := range slips {
		measure(s.bug, func(t *testing.T) hunt {
			if binary == "" {
				binary = buildPlanted(t, dir)
			}
			return slipHunter(t, binary, i)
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

// hunt runs the zooRuns seeds after the given one, up to the first violation. Without one, id is "".
type hunt func(after uint64) (id string, runs int, cpu time.Duration)

func (m *failingMutant) hunter(t *testing.T) hunt {
	runner := harness.NewRunner(m.scenario)
	return func(after uint64) (string, int, time.Duration) {
		before := cpuTime(t)
		for n := 1; n <= zooRuns; n++ {
			if r := runner.Run(after+uint64(n), harness.Options{}); r.Verdict == checker.Invalid {
				return r.ID(), n, cpuTime(t) - before
			}
		}
		return "", zooRuns, cpuTime(t) - before
	}
}

// slipHunter returns the hunt for slips[i] by the program in binary. Its time includes the start of the program.
func slipHunter(t *testing.T, binary string, i int) hunt {
	return func(after uint64) (string, int, time.Duration) {
		before := usage(t, syscall.RUSAGE_CHILDREN)
		id, seed := firstFinding(t, binary, slips[i].scenario, i+1, fmt.Sprintf("%d-%d", after+1, after+zooRuns))
		return id, int(cmp.Or(seed, after+zooRuns) - after), usage(t, syscall.RUSAGE_CHILDREN) - before
	}
}

// hunted repeats a hunt with other seeds, and returns what that took.
func hunted(t *testing.T, h hunt) catch {
	var runs []int
	var times []int64
	var spent time.Duration
	checks := map[string]int{}
	for i := 0; i < leastHunts || i < zooHunts && spent < zooTime; i++ {
		id, n, cpu := h(uint64(i * zooRuns))
		if id != "" {
			checks[id]++
		}
		runs, times, spent = append(runs, n), append(times, cpu.Milliseconds()), spent+cpu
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
func cpuTime(t *testing.T) time.Duration { return usage(t, syscall.RUSAGE_SELF) }

func usage(t *testing.T, who int) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(who, &u); err != nil {
		t.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
