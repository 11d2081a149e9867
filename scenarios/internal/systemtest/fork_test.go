//go:build expensive

package systemtest

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// TestForkIntoAUsedWorldGoesOnAsTheOriginal forks a world several times into the same memory, which the runs of
// earlier forks have changed. Each fork must end with the digest of the original.
func TestForkIntoAUsedWorldGoesOnAsTheOriginal(t *testing.T) {
	for _, name := range []string{"raft/kv/standard", "raft/kv/catalogue", "zab/zk/catalogue"} {
		t.Run(name, func(t *testing.T) { forksGoOn(t, scenarios.Must(name)) })
	}
}

// forksGoOn forks a run of s every 5 s, and checks the digests.
func forksGoOn(t *testing.T, s *harness.Scenario) {
	runner := harness.NewRunner(s)
	c := sim.NewSeeded(3)
	w := runner.World(c, harness.Options{NoChecks: true})
	into := &sim.World{}
	var twin sim.Seeded
	var digests []sim.Digest
	for at := sim.Time(0); at < sim.Time(55*time.Second); at = at.Add(5 * time.Second) {
		for w.View().Now() < at && w.Step() {
		}
		c.CloneInto(&twin)
		digests = append(digests, w.Fork(into, &twin, nil).Run().Digest)
	}
	want := w.Run().Digest
	for i, d := range digests {
		if d != want {
			t.Errorf("the fork at %d s ends with the digest %v, the original with %v", 5*i, d, want)
		}
	}
}
