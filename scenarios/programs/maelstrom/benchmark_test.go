//go:build expensive && linux

package maelstrom

import (
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
)

// BenchmarkRaftSeed measures one seed of a test of 20 s with a Raft on three nodes.
func BenchmarkRaftSeed(b *testing.B) { benchmarkSeed(b, "raft-right"+raftFlags) }

// BenchmarkKafkaSeed measures one seed of the challenge for a single node, which has 20,000 operations.
func BenchmarkKafkaSeed(b *testing.B) { benchmarkSeed(b, "kafka:right --node-count 1"+kafkaChallenge) }

// benchmarkSeed also reports the CPU time of all processes together, since the nodes do most of the work.
func benchmarkSeed(b *testing.B, line string) {
	_, s := scenarioOf(b, line, nil)
	before := cpuTime(b)
	seed := uint64(0)
	for b.Loop() {
		seed++
		if r := s.Run(seed, scenarios.Options{NoDigest: true}); r.Verdict != checker.Valid {
			b.Fatal(r.Failure())
		}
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
