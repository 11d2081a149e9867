package services_test

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/services"
)

// BenchmarkPlantedLoss reports the time in which a hunt plants and judges a loss, as a share of the time of its runs.
// The server does next to nothing, so real systems have a smaller share.
func BenchmarkPlantedLoss(b *testing.B) {
	for _, w := range []services.Workload{{Model: "kv"}, {Model: "kv", Level: "local-reads"}, {Model: "log"},
		{Model: "set"}, {Model: "counter"}, {Model: "queue"}, {Model: "bank"}, {Model: "list-append"}} {
		b.Run(name(w), func(b *testing.B) {
			table := scenarios.Usual("s", system(w, variant{}))
			var running, planting time.Duration
			for i := 0; b.Loop(); i++ {
				start := time.Now()
				r := table[i%len(table)].Run(uint64(i), scenarios.Options{NoDigest: true})
				running += time.Since(start)
				start = time.Now()
				harness.ReadyRunOf(r).WithLoss()
				planting += time.Since(start)
			}
			b.ReportMetric(100*planting.Seconds()/running.Seconds(), "%planting")
		})
	}
}
