package collector

import (
	"runtime"
	"runtime/debug"
	"testing"
)

// startWith gives the test a setting of the collector, and a value of GOGC.
func startWith(t *testing.T, percent int, gogc string) {
	t.Setenv("GOGC", gogc)
	before := debug.SetGCPercent(percent)
	t.Cleanup(func() { debug.SetGCPercent(before) })
}

func wantPercent(t *testing.T, when string, want int) {
	t.Helper()
	if got := int(read("/gc/gogc:percent")); got != want {
		t.Errorf("%s: got %d %%, want %d %%", when, got, want)
	}
}

func TestTheLastOfOverlappingCallsRestoresTheDefault(t *testing.T) {
	startWith(t, 100, "")
	endFirst := Relax()
	endSecond := Relax()
	endFirst()
	wantPercent(t, "during the second call", Percent)
	endSecond()
	wantPercent(t, "after both calls", 100)
}

func TestTheUsersSettingsStay(t *testing.T) {
	const limit = 1 << 30
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	for _, tt := range []struct {
		gogc         string
		before, want int
	}{{"100", 100, 100}, {"", 50, 50}, {"", -1, -1}, {"", 100, Percent}} {
		startWith(t, tt.before, tt.gogc)
		end := Relax()
		wantPercent(t, "during the call", tt.want)
		if got := debug.SetMemoryLimit(-1); got != limit {
			t.Errorf("the memory limit has become %d", got)
		}
		end()
		wantPercent(t, "after the call", tt.before)
	}
}

func TestASettingDuringTheCallOutlastsIt(t *testing.T) {
	startWith(t, 100, "")
	end := Relax()
	debug.SetGCPercent(30)
	end()
	wantPercent(t, "after the call", 30)
}

func TestHeapGrowsByBoundedBytes(t *testing.T) {
	for _, tt := range []struct {
		live uint64
		want int
	}{{0, 800}, {16, 800}, {32, 400}, {100, 128}, {5000, 100}} {
		if got := percentFor(tt.live<<20, 128<<20); got != tt.want {
			t.Errorf("%d MiB: got %d %%, want %d %%", tt.live, got, tt.want)
		}
	}
}

func TestGrowthFollowsTheRunsAndNotTheProcessors(t *testing.T) {
	startWith(t, 100, "")
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(32))
	fixtures := make([]byte, 128<<20)
	runtime.GC()

	end := Relax()
	wantPercent(t, "with one run", 100)
	end()
	end = RelaxAllCores()
	wantPercent(t, "with 32 runs", Percent)
	end()

	runtime.KeepAlive(fixtures)
	runtime.GC() // the other tests need a small heap
}
