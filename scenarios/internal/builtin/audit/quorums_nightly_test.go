//go:build expensive && nightly

package audit

import (
	"testing"

	"schism/checker"
	"schism/scenarios/internal/builtin/raftkv"
)

func TestExactlyTheSafeQuorumsPassInLargeSamples(t *testing.T) { testTheory(t, 100, 3, 4, 5) }

func TestExactlyTheSafeQuorumsOfSevenPass(t *testing.T) { testTheory(t, 20, 7) }

func TestSafeQuorumsPassAllScenariosThatTakeThem(t *testing.T) {
	forEachPair(t, 5, func(t *testing.T, q checker.Quorums) {
		if !isSafe(q) {
			return
		}
		for _, name := range raftkv.ForAnyQuorums {
			wantValid(t, name, q, 5)
		}
	})
}
