//go:build expensive

package lesson_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/lesson"
	"schism/sim"
)

// Allocated bytes stand for the cost, since they do not depend on the load of the machine.
func TestFilmCostsInProportionToItsCalls(t *testing.T) {
	for _, system := range []string{"raft/kv", "zab/zk"} {
		t.Run(system, func(t *testing.T) {
			cost := func(calls int) uint64 {
				var script strings.Builder
				for i := range calls {
					fmt.Fprintf(&script, "%dms call put k%d v\n", 2000+40*i, i)
				}
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				watch(t, scenarios.Must(system+"/calm").WithFaults(script.String())).Film.Packed()
				runtime.ReadMemStats(&after)
				return after.TotalAlloc - before.TotalAlloc
			}
			if small, large := cost(80), cost(400); large > 6*small {
				t.Errorf("80 calls allocate %d bytes, and five times as many %d", small, large)
			}
		})
	}
}

func TestLongRunIsRefusedWithTheLimit(t *testing.T) {
	s := scenarios.Must("zab/zk/calm").WithServers(9).WithFaults("1200s crash n1")
	_, err := lesson.Watch(harness.DrawCase(s, 1, sim.NewSeeded(1)), harness.Options{})
	if !errors.Is(err, lesson.ErrNoStage) || !strings.Contains(err.Error(), "500,000 events") {
		t.Errorf("the error is %v", err)
	}
}
