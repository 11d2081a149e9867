package harness

import (
	"testing"

	"schism/sim"
)

func TestCaseRepeatsARunWithTheSameDigest(t *testing.T) {
	s := rigScenario()
	s.System.SafetyOnly = true
	c := DrawCase(s, 1, sim.NewSeeded(1))
	r, err := c.Run(Options{})
	if err != nil {
		t.Fatal(err)
	}
	rigFails(t, "the same digest", c.Repeats(r), "")
	r.Digest++
	rigFails(t, "another digest", c.Repeats(r), "NOT DETERMINISTIC")
	c.Workload = Workload{nil, {"get x"}}
	rigFails(t, "a case that cannot run", c.Repeats(r), "no client c2")
}
