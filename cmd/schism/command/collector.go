package command

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"schism/scenarios/tool"
)

// growthPerProcessor is the number of bytes by which the heap may grow between two collections, for each processor.
const growthPerProcessor = 64 << 20

// tuneCollector lets the heap grow far between collections, but within a soft limit. A hard search for a linearization
// would otherwise make a heap of over 10 GB. If GOGC is set, nothing changes; GOMEMLIMIT replaces the limit. The
// function end restores the earlier settings.
func tuneCollector() (end func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}

	processors := int64(runtime.GOMAXPROCS(0))
	percent := debug.SetGCPercent(tool.HuntGCPercent)
	limit := debug.SetMemoryLimit(-1)
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(grantedMemory(os.DirFS("/"), max(3<<10, workerMebibytes*processors)) << 20)
	}

	stop := make(chan struct{})
	go boundGrowth(uint64(max(2, processors))*growthPerProcessor, stop)
	return func() {
		stop <- struct{}{}
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	}
}

// boundGrowth adapts the collector to the live heap, until it receives from stop.
//
// A percentage alone multiplies each peak: if a collection finds 100 MB in use while porcupine judges a long history,
// the next one comes at 900 MB. A fixed limit, on the other hand, would make a large system collect all the time.
func boundGrowth(growth uint64, stop <-chan struct{}) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gogc:percent"}}
	percent := tool.HuntGCPercent
	ticks := time.Tick(memoryEvery)
	for {
		select {
		case <-stop:
			return
		case <-ticks:
		}

		metrics.Read(samples)
		wanted := percentFor(samples[0].Value.Uint64(), growth)
		isOverridden := samples[1].Value.Uint64() != uint64(percent) // as by the subcommand check
		if wanted != percent && !isOverridden {
			percent = wanted
			debug.SetGCPercent(percent)
		}
	}
}

// percentFor returns the GOGC with which a live heap grows by at most the given bytes. A heap may always double.
func percentFor(live, growth uint64) int {
	return int(min(max(100, 100*growth/max(1, live)), tool.HuntGCPercent))
}
