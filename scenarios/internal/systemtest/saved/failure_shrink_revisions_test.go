//go:build expensive

package saved

import (
	"context"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/failure/shrink"
)

// TestRevisionsAreLoweredBehindTheOnlyOperationThatNamesOne: the shrinker also removes the operations after that one.
func TestRevisionsAreLoweredBehindTheOnlyOperationThatNamesOne(t *testing.T) {
	c, err := scenarios.ReadCase(builtInCases + "/raft-kv-canary-1.txtar")
	if err != nil {
		t.Fatal(err)
	}
	c.Workload = harness.Workload{{"0s get x rev 5"}, c.Workload[1], {"0s put x 3.1"}}
	if err := c.Settle(); err != nil || c.Expect == harness.Clean {
		t.Fatal(c.Expect, err)
	}
	s := &shrink.Shrinking{Ctx: context.Background(), Crew: pool.New(1), O: shrink.ShrinkOptions{Workers: 1},
		Part: shrink.WholePart}
	if err := s.Begin(c); err != nil {
		t.Fatal(err)
	}
	if before := c.Workload.Ops(); !s.LowerRevisions() || s.Best.Workload.Ops() >= before {
		t.Errorf("the smaller case still has\n%s", s.Best.Workload)
	}
}
