//go:build expensive && linux

package systemtest

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
)

func TestClaimOfASweepHoldsForAProgram(t *testing.T) {
	y := programs.Cluster{Sizes: []int{5},
		Server: programs.Program{Package: "schism/scenarios/programs/examples/plainraft",
			Args: []string{"-name={name}", "-peers={peers}"},
			Log:  programs.Log{Leads: `leads term (\d+)`, Follows: `steps down`}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"}}.System(t)
	y.TimeScale = 1
	s := scenarios.Table(scenarios.Usual("raft", y)).Must("raft/calm")
	for name, script := range map[string]string{"write": sweptWrite, "election": sweptElection,
		"failover": sweptFailover} {
		t.Run(name, func(t *testing.T) { testClaim(t, s, script, randomSplits/3) })
	}
}
