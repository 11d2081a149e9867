//go:build expensive

package systemtest

import (
	"slices"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// TestFaultsThatDoNothingChangeNothing adds faults without an effect to runs, at times at which nothing else happens.
// All other random numbers come from separate streams, so the operations must end at the same times as before.
func TestFaultsThatDoNothingChangeNothing(t *testing.T) {
	const seeds, idle, every = 30, 20, 1_234_567_891 * time.Nanosecond
	for _, name := range []string{"raft/kv/swarm", "zab/zk/swarm"} {
		for seed := uint64(1); seed <= seeds; seed++ {
			c := harness.DrawCase(scenarios.Must(name), seed, sim.NewSeeded(seed))
			want := answers(t, c)
			for i := range idle {
				c.Schedule = append(c.Schedule, nemesis.Entry{
					When: sim.Trigger{After: time.Duration(i+1) * every}, Do: nemesis.CoarsenWall{Target: nemesis.All}})
			}
			c.Schedule.Sort()
			if got := answers(t, c); !slices.Equal(got, want) {
				t.Errorf("%s: operations are answered at other times", c.Name())
			}
		}
	}
}

// answers returns the times at which the operations of a run ended.
func answers(t *testing.T, c *harness.Case) (at []sim.Time) {
	t.Helper()
	r, err := c.Run(harness.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i := range r.History {
		at = append(at, r.History[i].Return)
	}
	return at
}
