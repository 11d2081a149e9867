//go:build expensive

package zab_test

import (
	"fmt"
	"testing"

	"schism/sim"
	"schism/zab"
)

func TestReconfigurationsToAnyEnsembleSurviveAStorm(t *testing.T) {
	for seed := range uint64(200) {
		checkAllServe(t, seed, nil)
	}
}

func TestReconfigurationsSurviveAStorm(t *testing.T) {
	var refused [zab.NewConfigNoQuorum + 1]int
	for seed := range uint64(150) {
		for i, n := range checkAllCommit(t, sim.NewWorld(reconfiguring(seed, nil)), fmt.Sprintf("seed %d", seed)) {
			refused[i] += n
		}
	}
	for _, why := range []zab.Refusal{zab.Accepted, zab.ReconfigInProgress, zab.NewConfigNoQuorum} {
		if refused[why] == 0 {
			t.Errorf("no reconfig was ever %v: %v", why, refused)
		}
	}
	t.Log(refused)
}

func TestSafetyDoesNotDependOnWhoIsDesignated(t *testing.T) {
	for seed := range uint64(100) {
		checkAllServe(t, seed, &zab.Rules{Designates: leastWanted})
	}
}

func TestClustersSurviveMoreStorms(t *testing.T) { testStorms(t, 21, 199) }
