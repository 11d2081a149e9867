// Package collector suits Go's garbage collector to simulated runs, which allocate much and keep little. With Go's
// default there is a collection every few runs, and all workers wait for it.
package collector

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

const (
	// Percent is the setting (GOGC) for a small heap, and defaultPercent that of Go.
	Percent, defaultPercent = 800, 100
	// growthPerRun is the number of bytes by which the heap may grow between two collections, for each run in flight.
	growthPerRun = 64 << 20
	// adaptEvery is the time between two looks at the heap.
	adaptEvery = 50 * time.Millisecond
)

// state is shared by the calls of Relax.
var state struct {
	sync.Mutex
	// runs adds up the runs in flight of the calls that have not ended.
	runs int
	// percent is the setting that this package has made last.
	percent int
	// period counts the times that runs has become 0. A timer of an earlier period does nothing.
	period int
}

// Relax lets a small heap grow far between collections, until end is called. Its caller makes one run at a time. Calls
// may overlap, as those of parallel tests do.
//
// The user's choices come first. Relax changes nothing if GOGC is set, or while the program has made a setting of its
// own with debug.SetGCPercent. It never changes the memory limit, so the runtime still collects in time for GOMEMLIMIT.
func Relax() (end func()) { return relax(1) }

// RelaxAllCores is like [Relax], for a caller that makes a run on each processor.
func RelaxAllCores() (end func()) { return relax(runtime.GOMAXPROCS(0)) }

func relax(runs int) (end func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}

	state.Lock()
	defer state.Unlock()
	state.runs += runs
	if state.runs == runs {
		state.percent = defaultPercent
		adapt(state.period)
	}
	return func() {
		state.Lock()
		defer state.Unlock()
		state.runs -= runs
		if state.runs == 0 {
			state.period++
			set(defaultPercent)
		}
	}
}

// adapt suits the setting to the live heap, now and for the rest of the period. The caller holds the lock. It uses a
// timer, since a test that looks for leaked goroutines would find a waiting one.
//
// A percentage alone multiplies each peak: if a collection finds 100 MB in use while porcupine judges a long history,
// the next one comes at 900 MB. A fixed limit, on the other hand, would make a large system collect all the time.
func adapt(period int) {
	growth := uint64(max(2, min(state.runs, runtime.GOMAXPROCS(0)))) * growthPerRun
	set(percentFor(read("/gc/heap/live:bytes"), growth))
	time.AfterFunc(adaptEvery, func() {
		state.Lock()
		defer state.Unlock()
		if state.period == period {
			adapt(period)
		}
	})
}

// set changes the setting, unless the present one is the program's own.
func set(percent int) {
	if percent != state.percent && read("/gc/gogc:percent") == uint64(state.percent) {
		state.percent = percent
		debug.SetGCPercent(percent)
	}
}

func read(metric string) uint64 {
	samples := []metrics.Sample{{Name: metric}}
	metrics.Read(samples)
	return samples[0].Value.Uint64()
}

// percentFor returns the GOGC with which a live heap grows by at most the given bytes. A heap may always double.
func percentFor(live, growth uint64) int {
	return int(min(max(defaultPercent, 100*growth/max(1, live)), Percent))
}
