package scenarios

import (
	"fmt"
	"runtime/debug"
	"testing"
	"time"

	"schism/checker"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/process/collector"
	"schism/zab/zkserver"
)

// runSize is the number of servers, and the factors for the operations and the length of the standard workload.
type runSize struct{ servers, ops, length int }

// grown returns the standard workload of a protocol in another size. The faults stay the same.
func grown(m measured, size runSize) *harness.Scenario {
	s := *m.standard
	s.Servers, s.Settle = size.servers, time.Duration(size.length)*s.Length()-s.HealAt
	pace := func(d time.Duration) time.Duration { return d * time.Duration(size.length) / time.Duration(size.ops) }
	if m.name == "raft" {
		w := kvserver.StandardWorkload()
		w.Ops, w.ThinkMin, w.ThinkMax = w.Ops*size.ops, pace(w.ThinkMin), pace(w.ThinkMax)
		s.System = raftkv.NewRaftKV(raftkv.RaftSetup{Workload: w, SnapshotEvery: 100, Sessions: true})
	} else {
		w := zkserver.StandardWorkload()
		w.Ops, w.ThinkMin, w.ThinkMax = w.Ops*size.ops, pace(w.ThinkMin), pace(w.ThinkMax)
		s.System = zabzk.NewZabZK(zabzk.ZabSetup{Workload: w, SnapshotEvery: 100})
	}
	return &s
}

// BenchmarkGrowth alternates between runs of the standard size and larger ones, and reports the ratios of their times
// and of their events.
func BenchmarkGrowth(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(collector.Percent))
	sizes := []runSize{{15, 1, 1}, {32, 1, 1}, {5, 3, 1}, {5, 10, 1}, {5, 1, 3}, {5, 1, 10}, {5, 10, 10}}
	for _, m := range protocols() {
		for _, size := range sizes {
			b.Run(fmt.Sprintf("%s/%+v", m.name, size), func(b *testing.B) {
				runners := []*harness.Runner{NewRunner(grown(m, runSize{5, 1, 1})), NewRunner(grown(m, size))}
				var seconds, events [2]float64
				for seed := uint64(1); b.Loop(); seed++ {
					for i, runner := range runners {
						start := time.Now()
						r := runner.Run(seed, Options{NoDigest: true})
						if r.Verdict != checker.Valid {
							b.Fatal(r.Story())
						}
						seconds[i], events[i] = seconds[i]+time.Since(start).Seconds(), events[i]+float64(r.Events)
					}
				}
				b.ReportMetric(seconds[1]/seconds[0], "time-ratio")
				b.ReportMetric(events[1]/events[0], "event-ratio")
			})
		}
	}
}
