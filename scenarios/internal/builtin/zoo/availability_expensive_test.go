//go:build expensive

package zoo

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
)

func TestSlowBugsExceedTheBaseline(t *testing.T) {
	rejoin := raftMutant{"", "a leader grants pre-votes", strict(around(newObliging)),
		"raft/kv/rejoin", 0, []string{"service-steady"}}
	for _, m := range slices.Concat(withBaseline(serviceMutants), withBaseline(zabServiceMutants),
		withBaseline([]raftMutant{rejoin})) {
		hunt := func(seeds uint64) *scenarios.HuntReport {
			return scenarios.HuntAll(t.Context(), []*harness.Scenario{m.scenario},
				scenarios.HuntOptions{Seeds: harness.Seeds{First: 1, Last: seeds}, Workers: 1, KeepGoing: true})
		}
		r := hunt(20)
		if r.Slow() == nil {
			r = hunt(100)
		}
		if r.Verdict() != checker.Invalid ||
			!slices.ContainsFunc(r.Slow(), func(o huntreport.ObligationTally) bool { return o.ID == m.finds[0] }) {
			t.Errorf("%s: %v, want %s above its baseline: %v", m.bug, r.Verdict(), m.finds[0], r.Tallies[0].Obligations)
		}
	}
}
