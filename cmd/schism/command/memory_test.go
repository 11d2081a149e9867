package command

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"
)

func TestALazyCollectorHasAMemoryLimit(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	for _, tt := range []struct {
		gogc, limit   string
		lazy, limited bool
	}{{"", "", true, true}, {"", "8GiB", true, false}, {"100", "", false, false}} {
		t.Setenv("GOGC", tt.gogc)
		t.Setenv("GOMEMLIMIT", tt.limit)
		end := tuneCollector()
		percent, limit := debug.SetGCPercent(100), debug.SetMemoryLimit(math.MaxInt64)
		end()
		if percent > 100 != tt.lazy || limit <= 3<<30 != tt.limited {
			t.Errorf("%+v: got %d %% and %d bytes", tt, percent, limit)
		}
	}
}
