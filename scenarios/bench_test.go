package scenarios

import (
	"context"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/checker/zkspec"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/process/collector"
	"schism/sim"
	"schism/zab/zkserver"
)

// measured is a protocol with the scenarios for its benchmarks: the standard workload, and a calm one that lasts
// long.
type measured struct {
	name           string
	standard, calm *harness.Scenario
	// long is the system for long runs of calm, with many operations.
	long harness.System
	// judge judges the history of a run, and reports whether there is a verdict.
	judge func(history []sim.Op) bool
}

// protocols returns the protocols that are measured.
func protocols() []measured {
	raft, zab := kvserver.StandardWorkload(), zkserver.StandardWorkload()
	raft.Ops, zab.Ops = 5000, 5000
	return []measured{
		{"raft", Must("raft/kv/standard"), Must("raft/kv/calm"),
			raftkv.NewRaftKV(raftkv.RaftSetup{Workload: raft, SnapshotEvery: 100, Sessions: true}),
			func(h []sim.Op) bool {
				return !slices.ContainsFunc(kvspec.Judge(h, checker.DefaultBudget), func(r checker.Report) bool {
					return r.Verdict == checker.Unknown
				})
			}},
		{"zab", Must("zab/zk/standard"), Must("zab/zk/calm"),
			zabzk.NewZabZK(zabzk.ZabSetup{Workload: zab, SnapshotEvery: 100}),
			func(h []sim.Op) bool {
				return !slices.ContainsFunc(zkspec.Judge(h, checker.DefaultBudget), func(r checker.Report) bool {
					return r.Verdict == checker.Unknown
				})
			}},
	}
}

// BenchmarkStandard makes runs of the standard workload, as hunts make them: with everything on, without checks,
// without the digest, and without both.
func BenchmarkStandard(b *testing.B) {
	for _, m := range protocols() {
		for _, variant := range []struct {
			name    string
			options harness.Options
		}{
			{"all", harness.Options{}},
			{"nochecks", harness.Options{NoChecks: true}},
			{"nodigest", harness.Options{NoDigest: true}},
			{"bare", harness.Options{NoChecks: true, NoDigest: true}},
		} {
			b.Run(m.name+"/"+variant.name, func(b *testing.B) { benchmarkRuns(b, m.standard, variant.options) })
		}
	}
}

func benchmarkRuns(b *testing.B, s *harness.Scenario, o harness.Options) {
	defer debug.SetGCPercent(debug.SetGCPercent(collector.Percent))
	runner := harness.NewRunner(s)
	runner.Run(0, o)
	b.ReportAllocs()
	var events, delivered uint64
	seed := uint64(0)
	for b.Loop() {
		seed++
		r := runner.Run(seed, o)
		events, delivered = events+r.Events, delivered+r.Delivered
	}
	seconds := b.Elapsed().Seconds()
	b.ReportMetric(float64(seed)/seconds, "runs/s")
	b.ReportMetric(float64(events)/seconds/1e6, "Mevents/s")
	b.ReportMetric(float64(delivered)/float64(seed), "msgs/run")
}

// BenchmarkSteadyState runs a cluster for an hour of virtual time, with all checks on, and counts the allocations
// after the first minute. There must be at most 0.1 for each delivered message over Raft, and 0.2 over ZAB.
func BenchmarkSteadyState(b *testing.B) {
	for _, m := range protocols() {
		b.Run(m.name, func(b *testing.B) {
			s := *m.calm
			s.Settle, s.Whole, s.System = time.Hour, true, m.long
			benchmarkSteadyState(b, harness.NewRunner(&s))
		})
	}
}

func benchmarkSteadyState(b *testing.B, runner *harness.Runner) {
	var mallocs, delivered uint64
	var before, after runtime.MemStats
	for b.Loop() {
		w := runner.World(sim.NewSeeded(1), harness.Options{})
		for w.View().Now() < sim.Time(time.Minute) && w.Step() {
		}
		runtime.ReadMemStats(&before)
		start := w.Result().Delivered
		for w.Step() {
		}
		runtime.ReadMemStats(&after)
		mallocs += after.Mallocs - before.Mallocs
		delivered += w.Result().Delivered - start
	}
	b.ReportMetric(float64(mallocs)/float64(delivered), "allocs/msg")
}

// BenchmarkJudgeStandard judges the histories of 2,000 runs of the standard workload. 99.9 % must be judged within 5
// ms, and all must have a verdict. The aim is 0.5 ms.
func BenchmarkJudgeStandard(b *testing.B) {
	for _, m := range protocols() {
		b.Run(m.name, func(b *testing.B) { benchmarkJudge(b, &m) })
	}
}

func benchmarkJudge(b *testing.B, m *measured) {
	var histories [][]sim.Op
	for seed := range uint64(2000) {
		histories = append(histories, m.standard.Run(seed, harness.Options{}).History) // a runner would reuse them
	}
	var took []time.Duration
	unknown := 0
	for b.Loop() {
		took = took[:0]
		for _, h := range histories {
			start := time.Now()
			if !m.judge(h) {
				unknown++
			}
			took = append(took, time.Since(start))
		}
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2])/1e3, "µs/p50")
	b.ReportMetric(float64(took[len(took)*999/1000])/1e3, "µs/p99.9")
	if unknown > 0 {
		b.Errorf("%d of %d histories have no verdict", unknown, len(histories)*b.N)
	}
}

// BenchmarkHuntScaling compares hunts with one worker and with two, which must be at least 1.8 times as fast.
func BenchmarkHuntScaling(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(collector.Percent))
	all := []*harness.Scenario{Must("raft/kv/standard")}
	var took [2]time.Duration
	for b.Loop() {
		for first := uint64(1); first < 1000; first += 100 { // in turns, so that other load on the machine affects both
			for i := range took {
				o := HuntOptions{Seeds: harness.Seeds{First: first, Last: first + 99}, Workers: i + 1}
				took[i] += HuntAll(context.Background(), all, o).Wall
			}
		}
	}
	b.ReportMetric(took[0].Seconds()/took[1].Seconds(), "times")
}
