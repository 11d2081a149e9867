package lesson

import (
	"slices"
	"testing"
)

// RandomPlay returns a random experiment of either version of the page, the digest of its run there, and whether all
// guarantees must hold in it. It is for the tests that need package scenarios, which imports this one.
func RandomPlay(t *testing.T, seed uint64) (x Experiment, digest string, isCorrect bool) {
	x = randomPlay(seed)
	x.Classroom = seed%4 != 0
	// A drifting clock breaks lease reads.
	return x, filmOf(t, x).Digest, !x.breaks() && !slices.Contains(x.Switches, "lease-reads")
}
