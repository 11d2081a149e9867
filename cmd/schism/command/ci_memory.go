package command

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
	"time"

	"schism/sim/printable"
)

// memoryUnits are those of the runtime's own memory limit, GOMEMLIMIT.
var memoryUnits = []struct {
	name  string
	bytes int64
}{{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

// parseMemory reads "2GiB".
func parseMemory(s string) (int64, error) {
	for _, u := range memoryUnits {
		digits, ok := strings.CutSuffix(s, u.name)
		if !ok {
			continue
		}
		if n, err := strconv.ParseInt(digits, 10, 64); err == nil && n > 0 && n <= math.MaxInt64/u.bytes {
			return n * u.bytes, nil
		}
		break
	}
	return 0, fmt.Errorf("memory: want a number with B, KiB, MiB, GiB or TiB, such as 512MiB, not %s",
		printable.Excerpt(s))
}

// leastMemory is the default bound for up to 8 workers.
const leastMemory = "2GiB"

// workerMebibytes is the default memory for each worker. Ordinary runs need less than 80 MiB.
const workerMebibytes = 256

// defaultMemory returns the bound for a number of workers if --memory is not given: at least leastMemory.
func defaultMemory(workers int) string {
	if workers <= 8 {
		return leastMemory
	}
	return fmt.Sprintf("%dMiB", workerMebibytes*workers)
}

// errMemory is the cause with which the context of a run ends if the process takes too much memory.
var errMemory = errors.New("too much memory")

// memoryEvery is the time between two checks of the memory.
const memoryEvery = 50 * time.Millisecond

// limitMemory makes the garbage collector keep the memory below seven eighths of the bound. If the process exceeds the
// bound nevertheless, it calls stop. The function that it returns ends both.
func limitMemory(bound int64, stop context.CancelCauseFunc) func() {
	before := debug.SetMemoryLimit(bound - bound/8)
	ended := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(memoryEvery)
		defer tick.Stop()
		for {
			if overMemory(bound) {
				stop(errMemory)
				return
			}
			select {
			case <-ended:
				return
			case <-tick.C:
			}
		}
	})
	return func() {
		close(ended)
		wg.Wait()
		debug.SetMemoryLimit(before)
	}
}

// overMemory reports whether the process has more memory than the bound.
func overMemory(bound int64) bool {
	has := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(has)
	return has[0].Value.Uint64()-has[1].Value.Uint64() > uint64(bound)
}
