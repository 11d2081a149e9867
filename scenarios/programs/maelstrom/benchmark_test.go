//go:build expensive && linux

package maelstrom

import (
	"syscall"
	"testing"
	"time"

	"schism/scenarios"
)

// BenchmarkRaftSeed measures one seed of a test of 20 s with a Raft on three nodes. Most of the work is done in the
// processes of the nodes, so it also reports the CPU time of all processes together.
func BenchmarkRaftSeed(b *testing.B) {
	_, s := scenarioOf(b, "raft-right"+raftFlags, nil)
	before := cpuTime(b)
	seed := uint64(0)
	for b.Loop() {
		seed++
		s.Run(seed, scenarios.Options{NoDigest: true})
	}
	b.ReportMetric((cpuTime(b)-before).Seconds()/float64(seed), "CPU-s/op")
}

// cpuTime returns the CPU time of this process, and of its children that have ended.
func cpuTime(b *testing.B) (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var usage syscall.Rusage
		if err := syscall.Getrusage(who, &usage); err != nil {
			b.Fatal(err)
		}
		sum += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	return sum
}
