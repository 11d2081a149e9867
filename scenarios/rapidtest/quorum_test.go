package rapidtest_test

import (
	"fmt"
	"slices"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/rapidtest"
	"schism/sim"
)

// minorityIsFrozen is the property that, while a partition lasts, a client on a side without a quorum gets no
// acknowledgement for a write that it invoked after the partition began.
func minorityIsFrozen(r *scenarios.Report) error {
	for i, fault := range r.Applied {
		split, ok := fault.What.(nemesis.Split)
		if !ok {
			continue
		}
		end := sim.StillOpen
		if i+1 < len(r.Applied) {
			end = r.Applied[i+1].Seq
		}
		for _, op := range r.History {
			acked := op.Outcome == sim.OK && op.Input.(interface{ Writes() bool }).Writes()
			during := op.CallSeq > fault.Seq && op.ReturnSeq < end
			if acked && during && inMinority(op.Client, split, r.Scenario.Servers) {
				return fmt.Errorf("%s got an acknowledgement for %v during %s", op.Client, op.Input, split)
			}
		}
	}
	return nil
}

// inMinority reports whether the split confines the client to at most half of the servers.
func inMinority(client sim.NodeID, split nemesis.Split, servers int) bool {
	side := func(n sim.NodeID) int {
		return slices.IndexFunc(split.Groups, func(group []sim.NodeID) bool { return slices.Contains(group, n) })
	}
	reached := 0
	for i := range servers {
		switch side(sim.Server(i + 1)) {
		case -1:
			return false // the shrinker has taken this server out of the split: it connects both sides
		case side(client):
			reached++
		}
	}
	return side(client) >= 0 && reached <= servers/2
}

// partitions generates runs of s whose faults are partitions.
func partitions(s *scenarios.Scenario) *rapid.Generator[*scenarios.Case] {
	return rapid.Custom(func(t *rapid.T) *scenarios.Case {
		c := rapidtest.Case(s).Draw(t, "case")
		c.Schedule = rapidtest.ScheduleOf(c, rapidtest.Partition(c)).Draw(t, "schedule")
		return c
	})
}
