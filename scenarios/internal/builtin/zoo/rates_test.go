//go:build expensive

package zoo

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/sim"
	"schism/sim/wal"
)

// ratesFile lists the scenarios that must find a violation. For each it has the number of runs that end with each
// violation, out of the seeds 1 to ratedSeeds. UPDATE_RATES=1 writes it.
const (
	ratesFile  = "testdata/rates.txt"
	ratedSeeds = 200
)

// counts has the number of runs by the ID of their first violation.
type counts map[string]int

// countsOf returns the counts of a scenario.
func countsOf(s *harness.Scenario) counts {
	found, runner := counts{}, harness.NewRunner(s)
	for seed := uint64(1); seed <= ratedSeeds; seed++ {
		if id := runner.Run(seed, harness.Options{}).ID(); id != harness.Clean {
			found[id]++
		}
	}
	return found
}

// String returns "committed-truncated 9, raft-term-sanity 67".
func (c counts) String() string {
	var all []string
	for _, id := range slices.Sorted(maps.Keys(c)) {
		all = append(all, fmt.Sprintf("%s %d", id, c[id]))
	}
	return strings.Join(all, ", ")
}

// parseCounts reads the text that String returns.
func parseCounts(text string) (counts, error) {
	c := counts{}
	for part := range strings.SplitSeq(text, ", ") {
		var id string
		var n int
		if _, err := fmt.Sscan(part, &id, &n); err != nil {
			return nil, fmt.Errorf("%q: %w", part, err)
		}
		c[id] = n
	}
	return c, nil
}

// moved reports whether two counts out of n runs each differ by more than chance explains: by more than four standard
// deviations of the difference of two samples with the same rate. This happens by chance once in 16,000 comparisons.
func moved(a, b, n int) bool {
	rate := float64(a+b) / float64(2*n)
	deviation := math.Sqrt(2 * float64(n) * rate * (1 - rate))
	return math.Abs(float64(a-b)) > 4*deviation+1
}

// changes returns the differences between two counts that chance does not explain, also those of all violations.
func (c counts) changes(now counts) (list []string) {
	check := func(what string, before, after int) {
		if moved(before, after, ratedSeeds) {
			list = append(list, fmt.Sprintf("%s ends %d of %d runs, before %d", what, after, ratedSeeds, before))
		}
	}
	ids, sum := counts{}, [2]int{}
	maps.Copy(ids, c)
	maps.Copy(ids, now)
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		check(id, c[id], now[id])
		sum[0], sum[1] = sum[0]+c[id], sum[1]+now[id]
	}
	check("any violation", sum[0], sum[1])
	return list
}

// readRates returns the counts in ratesFile by scenario.
func readRates(t *testing.T) map[string]counts {
	t.Helper()
	data, err := os.ReadFile(ratesFile)
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string]counts)
	for line := range strings.Lines(string(data)) {
		name, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if all[name], err = parseCounts(strings.TrimSpace(rest)); err != nil {
			t.Fatalf("%s: %s: %v", ratesFile, name, err)
		}
	}
	return all
}

// TestRatesOfFindingsStay: a scenario that must find a violation also succeeds if it finds too much. So the violations
// must be expected, and each must come as often as before. It takes a sample of the scenarios, unless it updates the
// rates.
func TestRatesOfFindingsStay(t *testing.T) {
	update := os.Getenv("UPDATE_RATES") != ""
	testRates(t, update, func(i int) bool { return update || isRatedSample(i) })
}

// isRatedSample reports whether the i-th scenario with a mutant belongs to the sample. A nightly test takes the others.
func isRatedSample(i int) bool { return i%6 == 0 }

// testRates checks or updates the rates of the scenarios with a mutant whose indexes satisfy takes.
func testRates(t *testing.T, update bool, takes func(i int) bool) {
	var before map[string]counts
	if !update {
		before = readRates(t)
	}
	var lines strings.Builder
	mutants := slices.DeleteFunc(slices.Clone(scenarios.All), func(s *harness.Scenario) bool { return !s.Mutant() })
	for i, s := range mutants {
		if !takes(i) {
			continue
		}
		now := countsOf(s)
		for id := range now {
			if !slices.Contains(s.Finds, id) {
				t.Errorf("%s finds %s, which is not expected", s.Name, id)
			}
		}
		fmt.Fprintf(&lines, "%-26s %s\n", s.Name, now)
		if update {
			continue
		}
		if before[s.Name] == nil {
			t.Errorf("%s is not in %s; UPDATE_RATES=1 adds it", s.Name, ratesFile)
		}
		for _, change := range before[s.Name].changes(now) {
			t.Errorf("%s: %s; find the reason, and then run with UPDATE_RATES=1", s.Name, change)
		}
	}
	if update {
		if err := os.WriteFile(ratesFile, []byte(lines.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// TestMovedRates: 18 and 48 of 80 runs are different rates, 18 and 26 are not.
func TestMovedRates(t *testing.T) {
	for _, test := range []struct {
		a, b, n int
		want    bool
	}{
		{18, 48, 80, true}, {48, 18, 80, true}, {18, 26, 80, false}, {0, 0, 80, false}, {80, 80, 80, false},
		{0, 5, 200, false}, {0, 40, 200, true}, {200, 190, 200, false}, {200, 160, 200, true},
	} {
		if got := moved(test.a, test.b, test.n); got != test.want {
			t.Errorf("%d and %d of %d: %v", test.a, test.b, test.n, got)
		}
	}
}

// blithe is a server that cuts its log off where it is damaged, although valid entries follow.
type blithe struct{ *kvserver.Server }

func newBlithe(s *kvserver.Server) raftkv.RaftDecorator { return blithe{s} }

func (d blithe) Decorated() *kvserver.Server { return d.Server }

func (d blithe) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		var damage *wal.CorruptError
		for range 10 {
			var unused sim.Effects
			_, _, err := wal.Open(ev.Disk, raft.LogFile, &unused, func([]byte) error { return nil })
			if !errors.As(err, &damage) {
				break
			}
			out.Truncate(damage.File, damage.Offset)
			ev.Disk = ev.Disk.Cut(damage.File, damage.Offset)
		}
	}
	d.Server.Step(now, ev, out)
}

// TestRatesShowSilentRepairs: raft/kv/rotten-disk finds the same violations if a server cuts off what follows damage in
// the middle of its log, but more often.
func TestRatesShowSilentRepairs(t *testing.T) {
	m := raftMutant{scenario: "raft/kv/rotten-disk", plant: around(newBlithe)}
	now := countsOf(m.mutated())
	changes := readRates(t)[m.scenario].changes(now)
	if len(changes) == 0 {
		t.Errorf("the rates have not moved: %v", now)
	}
	t.Log(now, changes)
}
