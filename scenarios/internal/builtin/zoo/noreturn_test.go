package zoo

import (
	"context"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
	"schism/sim"
)

func TestNoReturnAfterTheSplit(t *testing.T) {
	for _, name := range []string{"raft/kv/canary", "zab/zk/canary"} {
		c, err := scenarios.ReadCase(casesDir + "/" + strings.ReplaceAll(name, "/", "-") + "-1.txtar")
		if err != nil {
			t.Fatal(err)
		}
		f, err := explain.NoReturn(context.Background(), c, explain.ExplainOptions{Prefixes: 6, Continuations: 20})
		if err != nil {
			t.Fatal(err)
		}
		if f.Point == nil || f.Event == nil || !strings.HasPrefix(f.Event.Text, "split leader+2 | rest: ") {
			t.Fatalf("%s: want that there is no return after the split:\n%s", name, f)
		}
		for _, p := range f.Prefixes {
			if before := p.Events < f.Point.Events; before && p.Calm.Failed > 0 || !before && p.Calm.Failed < 18 {
				t.Errorf("%s: after %d events %v fail", name, p.Events, p.Calm)
			}
		}
	}
}

func TestContinuationsBeginAsTheCase(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/swarm"), 3)
	if err != nil {
		t.Fatal(err)
	}
	const after = sim.DefaultCheckpoint
	for _, calm := range []bool{false, true} {
		r, err := c.Run(harness.Options{Turn: &harness.ForkPoint{After: after, Next: sim.NewSeeded(99), Calm: calm}})
		if err != nil {
			t.Fatal(err)
		}
		if r.Checkpoints[0] != c.Checkpoints[0] || r.Digest == c.Digest {
			t.Errorf("calm %v: after %d events the digest is %v, want %v; at the end it is %v", calm, after,
				r.Checkpoints[0], c.Checkpoints[0], r.Digest)
		}
	}
}

func TestNothingBreaksInACalmContinuation(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/isolate-leader"), 1)
	if err != nil {
		t.Fatal(err)
	}
	c.Network.Loss = 0
	for _, calm := range []bool{false, true} {
		r, err := c.Run(harness.Options{Turn: &harness.ForkPoint{After: 10, Next: sim.NewSeeded(99), Calm: calm}})
		if err != nil {
			t.Fatal(err)
		}
		if r.Dropped == 0 != calm || len(r.Applied) != len(c.Schedule) {
			t.Errorf("calm %v: %d messages are lost by %d faults", calm, r.Dropped, len(r.Applied))
		}
	}
}

// TestACoreComesBackInACalmContinuation forks runs after a third of their events, while many faults are active.
func TestACoreComesBackInACalmContinuation(t *testing.T) {
	for seed := uint64(1); seed <= 10; seed++ {
		c, err := harness.CaseOf(scenarios.Must("raft/kv/core"), seed)
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.Run(harness.Options{Turn: &harness.ForkPoint{After: c.Events / 3, Next: sim.NewSeeded(99),
			Calm: true}})
		if err != nil || r.Verdict != checker.Valid {
			t.Errorf("seed %d: %s %v, %v", seed, r.Reasons(), r.Violations, err)
		}
	}
}
