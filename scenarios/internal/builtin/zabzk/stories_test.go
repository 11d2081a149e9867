package zabzk_test

import (
	"testing"

	"schism/checker"
	"schism/scenarios/internal/builtin/locks"
	"schism/sim"
	"schism/sim/recipe"
)

// TestJudgeFencingFindsSharedTokens covers two clients with the same token. The scenario zab/zk/unsafe-lock covers
// writes with an old token.
func TestJudgeFencingFindsSharedTokens(t *testing.T) {
	history := []sim.Op{
		{Client: sim.Client(1), Outcome: sim.OK, Input: &recipe.Write{Number: 1, Token: 7},
			Output: &recipe.Wrote{Number: 1, Place: 1, Accepted: true}},
		{Client: sim.Client(2), Outcome: sim.OK, Input: &recipe.Write{Number: 1, Token: 7},
			Output: &recipe.Wrote{Number: 1, Place: 2, Accepted: true}},
	}
	if r := locks.JudgeFencing(history); r.Verdict != checker.Invalid {
		t.Errorf("two clients with one token: %v", r)
	}
	if r := locks.JudgeFencing(history[:1]); r.Verdict != checker.Valid {
		t.Errorf("one client alone: %v", r)
	}
}
