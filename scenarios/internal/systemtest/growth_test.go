//go:build expensive

package systemtest

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/checker/zkspec"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/locks"
	"schism/scenarios/internal/builtin/variant"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
)

// longCase returns a case of the scenario without faults. Its clients do n operations in all, without pauses.
// operation returns the i-th operation of a client; both numbers count from 1.
func longCase(scenario string, n int, operation func(client, i int) string) *harness.Case {
	s := *scenarios.Must(scenario)
	s.Settle = time.Hour
	c := harness.DrawCase(&s, 1, sim.NewSeeded(1))
	c.Schedule, c.Workload = nil, make(harness.Workload, s.Clients)
	for i := range n {
		client := i % s.Clients
		c.Workload[client] = append(c.Workload[client], operation(client+1, i/s.Clients+1))
	}
	return c
}

// raftWrite is an operation of a long case over Raft.
func raftWrite(client, i int) string { return fmt.Sprintf("0s put k%d %d.%d", i%10, client, i) }

// BenchmarkLongRuns makes runs of 4,000 operations and of six times as many. In a run whose cost is proportional to its
// work, an operation costs the same in both.
func BenchmarkLongRuns(b *testing.B) {
	for _, n := range []int{4000, 24000} {
		c := longCase("etcd/swarm", n, raftWrite)
		b.Run(fmt.Sprintf("raft/%d", n), func(b *testing.B) { benchmarkLongRun(b, c) })
	}
}

func benchmarkLongRun(b *testing.B, c *harness.Case) {
	b.ReportAllocs()
	for b.Loop() {
		r, err := c.Run(harness.Options{})
		if err != nil || r.ID() != harness.Clean {
			b.Fatal(err, r.ID(), r.Reasons())
		}
	}
	b.ReportMetric(b.Elapsed().Seconds()*1e6/float64(b.N*c.Workload.Ops()), "µs/operation")
}

// crowded returns a case over Raft in which n faults happen at one instant.
func crowded(n int) *harness.Case {
	c := longCase("raft/kv/calm", 20, raftWrite)
	fault := nemesis.Entry{When: sim.Trigger{After: time.Second}, Do: nemesis.Thaw{Target: nemesis.All}}
	c.Schedule = slices.Repeat(nemesis.Schedule{fault}, n)
	return c
}

// BenchmarkManyFaults makes runs with 10,000 faults at one instant, and with ten times as many.
func BenchmarkManyFaults(b *testing.B) {
	for _, n := range []int{10_000, 100_000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			c := crowded(n)
			for b.Loop() {
				if r, err := c.Run(harness.Options{}); err != nil || r.ID() != harness.Clean {
					b.Fatal(err, r.ID(), r.Reasons())
				}
			}
			b.ReportMetric(b.Elapsed().Seconds()*1e6/float64(b.N*n), "µs/fault")
		})
	}
}

// repeated returns the case of a run with the given seed, with all its faults and operations repeated n times.
func repeated(scenario string, seed uint64, n int) *harness.Case {
	s := *scenarios.Must(scenario)
	s.Settle += time.Duration(n-1) * s.HealAt
	once := harness.DrawCase(&s, seed, sim.NewSeeded(seed))
	c := *once
	c.Schedule, c.Workload = nil, make(harness.Workload, len(once.Workload))
	for i := range n {
		for _, e := range once.Schedule {
			if !e.When.Waits() {
				e.When.After += time.Duration(i) * s.HealAt
			}
			c.Schedule = append(c.Schedule, e)
		}
		for client, lines := range once.Workload {
			c.Workload[client] = append(c.Workload[client], lines...)
		}
	}
	return &c
}

// written is the number of bytes in the files that machines write as a whole.
type written int

// Observe implements [sim.Observer].
func (w *written) Observe(_ sim.View, s *sim.StepInfo) error {
	for i := range s.Effects {
		if f := &s.Effects[i]; f.Kind == sim.EffectReplace {
			*w += written(len(f.Data))
		}
	}
	return nil
}

// TestSnapshotsAreCopiedOnce measures the memory that a run allocates which saves a snapshot after every few
// operations. Besides the operations, the bound has room for twice the size of the snapshots: each is copied into its
// file, and the size classes of the garbage collector waste some memory.
func TestSnapshotsAreCopiedOnce(t *testing.T) {
	c := longCase("raft/kv/calm", 3000, raftWrite)
	c.SnapshotEvery = 5
	snapshots, observed := written(0), *c.Scenario
	observed.System = variant.Rewired(observed.System, func(y *harness.System) {
		watch := y.Observers()
		y.Observers = func() []sim.Observer { return append(watch, &snapshots) }
	})
	c.Scenario = &observed
	r := c.Runner()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	report, err := r.RunCase(c, harness.Options{})
	runtime.ReadMemStats(&after)
	if err != nil || report.ID() != harness.Clean {
		t.Fatal(err, report.ID())
	}
	const perOperation = 12_000
	took := after.TotalAlloc - before.TotalAlloc
	if most := 2*uint64(snapshots) + 3000*perOperation; took > most {
		t.Errorf("%d bytes were allocated for snapshots of %d, want at most %d", took, snapshots, most)
	}
}

// TestCommitsPlaceWhatHasNoReply judges histories over ZAB with dozens of updates without a reply.
// The budget is one step: the commits of the servers show the place of each update, so there must be nothing to
// search.
func TestCommitsPlaceWhatHasNoReply(t *testing.T) { testCommitsPlace(t, 1) }

// testCommitsPlace repeats the workload n times.
func testCommitsPlace(t *testing.T, n int) {
	c := repeated("zab/zk/fuzzy-snapshots", 96694755872592, n)
	r := c.Runner()
	report, err := r.RunCase(c, harness.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, unknown := report.Outcomes(); unknown < 15*n {
		t.Errorf("repeated %d times, only %d outcomes are unknown", n, unknown)
	}
	for _, level := range zkspec.JudgeKnowing(locks.OfService(report.History),
		r.Host.Run.Reuse.(*zabzk.ZabZK).Commits, 1) {
		if level.Verdict != checker.Valid {
			t.Errorf("repeated %d times: %v", n, level)
		}
	}
}

// BenchmarkJudgedRun makes a run of 500 operations, and reports how much of its time the judge of the history takes.
func BenchmarkJudgedRun(b *testing.B) {
	c := longCase("raft/kv/swarm", 500, raftWrite)
	runner, judging := c.Runner(), time.Duration(0)
	for b.Loop() {
		r, err := runner.RunCase(c, harness.Options{})
		if err != nil || r.ID() != harness.Clean {
			b.Fatal(err, r.ID())
		}
		start := time.Now()
		kvspec.Judge(r.History, checker.DefaultBudget)
		judging += time.Since(start)
	}
	b.ReportMetric(100*judging.Seconds()/(b.Elapsed()-judging).Seconds(), "%judging")
}
