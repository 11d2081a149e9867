package replicated_test

import (
	"io"
	"runtime/debug"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// BenchmarkEvent measures the time for each event, over all default scenarios of each machine. With -cpu 1, that is CPU
// time, which includes the garbage collector.
func BenchmarkEvent(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(tool.HuntGCPercent))
	b.Run("raft/kv/standard", func(b *testing.B) { benchmarkEvent(b, scenarios.Must("raft/kv/standard")) })
	for _, a := range correctApps {
		b.Run("raft/"+a.name, func(b *testing.B) { benchmarkEvent(b, scenarios.Usual("app", a.OnRaft(nil))...) })
		b.Run("zab/"+a.name, func(b *testing.B) { benchmarkEvent(b, scenarios.Usual("app", a.OnZAB(nil))...) })
	}
}

// BenchmarkClockCheck measures the check that precedes the runs of each system.
func BenchmarkClockCheck(b *testing.B) {
	for _, a := range []struct {
		name string
		app
	}{{"bank", bank(correct)}, {"ticker", swept(clockApp(never), time.Second)}} {
		b.Run(a.name, func(b *testing.B) {
			for b.Loop() {
				must(scenarios.Table{calm(a.app)}.Try(io.Discard))
			}
		})
	}
}

// benchmarkEvent makes runs as the worker of a hunt does.
func benchmarkEvent(b *testing.B, table ...*scenarios.Scenario) {
	var runners []*harness.Runner
	for _, s := range table {
		runners = append(runners, harness.NewRunner(s))
	}

	var seed, events uint64
	for b.Loop() {
		seed++
		for _, runner := range runners {
			r := runner.Run(seed, scenarios.Options{NoDigest: true})
			if r.Verdict != checker.Valid {
				b.Fatal(r.Scenario.Name, seed, r.Reasons())
			}
			events += r.Events
		}
	}
	b.ReportMetric(float64(b.Elapsed())/float64(events), "ns/event")
}
