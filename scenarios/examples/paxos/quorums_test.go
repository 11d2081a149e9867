package paxos

import (
	"fmt"
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestFlexiblePaxos(t *testing.T) {
	scenarios.HuntEach(t, Flexible, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: lastSeed}))
}

func TestPaxosIsSafeExactlyIfItsQuorumsOverlap(t *testing.T) {
	const servers = 4
	conflicts := []string{"agreement", "not-chosen", "wrong-state", checker.Linearizability}
	for election := 1; election <= servers; election++ {
		for _, commit := range []int{servers - election, servers - election + 1} {
			if commit == 0 {
				continue
			}
			t.Run(fmt.Sprintf("%d elect, %d commit", election, commit), func(t *testing.T) {
				y := withQuorums(checker.Quorums{Servers: servers, Election: election, Commit: commit})
				s := scenarios.Table(scenarios.Usual("paxos", y)).Must("paxos/swarm")
				if election+commit > servers {
					scenarios.Hunt(t, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: lastSeed}))
					return
				}

				for seed := range uint64(200) {
					if r := s.Run(seed+1, scenarios.Options{}); r.Verdict == checker.Invalid {
						if !slices.Contains(conflicts, r.Violations[0].ID) {
							t.Errorf("want a conflict, not %s", r.Failure())
						}
						return
					}
				}
				t.Error("no run has a conflict")
			})
		}
	}
}
