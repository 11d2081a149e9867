//go:build unix

package services_test

import (
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/services"
)

// BenchmarkPlantedLoss reports the CPU time in which a hunt plants and judges a loss, as a share of that of its runs.
// The server does next to nothing, so real systems have a smaller share.
// The figure in docs/contributing/measurements.md was measured with -cpu 1 -benchtime 400x.
func BenchmarkPlantedLoss(b *testing.B) {
	for _, w := range []services.Workload{{Model: "kv"}, {Model: "kv", Level: "local-reads"}, {Model: "log"},
		{Model: "set"}, {Model: "counter"}, {Model: "queue"}, {Model: "bank"}, {Model: "list-append"},
		{Model: "bank", Level: "local-reads"}, {Model: "list-append", Level: "serializable"}} {
		b.Run(name(w), func(b *testing.B) {
			table := scenarios.Usual("s", system(w, variant{}))
			var running, planting time.Duration
			undecided := 0
			for i := 0; b.Loop(); i++ {
				start := cpuTime()
				r := table[i%len(table)].Run(uint64(i), scenarios.Options{NoDigest: true})
				running += cpuTime() - start
				start = cpuTime()
				planted := harness.ReadyRunOf(r).WithLoss()
				planting += cpuTime() - start
				if planted != nil && planted.Verdict == checker.Unknown {
					undecided++
				}
			}
			b.ReportMetric(100*planting.Seconds()/running.Seconds(), "%planting")
			b.ReportMetric(100*float64(undecided)/float64(b.N), "%undecided")
		})
	}
}

// cpuTime returns the CPU time that the process has used. Unlike the wall time, it hardly depends on other processes.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
