//go:build expensive && linux

package command_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
)

func TestCaseNeedsTheCheckThatItsProgramCanWaive(t *testing.T) {
	const restart = "1s crash n2; 1100ms restart n2"
	store := bugStore{
		bugs: []lifeBug{
			{"panics", "panic:main.serve", restart, "AllowHandlerPanics"},
			{"exits", "exit:main.strike", restart, "MayExit"},
			{"usurps", "leader-overlap", restart, "LeaderOverlap"},
		},
		system: func(r revision) scenarios.System {
			y := deskCluster(r).System(t)
			y.Cost = 40
			return y
		},
		size: 2,
	}
	for i, b := range store.bugs {
		s := newStory(t, store, i, "")
		s.expect("", "replay DIR/cases", 0, "passed")
		s.expect(b.name+" "+b.hiddenBy, "replay DIR/cases", 3, "weakened: .*"+b.hiddenBy)
		s.expect(b.name+" "+b.hiddenBy, "replay DIR/bug.txtar", 4, "no verdict: .*"+b.hiddenBy)
	}
}

// deskCluster returns two servers of testdata/desk. Only the second one, on which the bugs strike, waives checks.
func deskCluster(r revision) programs.Cluster {
	first := programs.Program{Package: "./testdata/desk", Log: programs.Log{Leads: "leads$", Follows: "follows$"},
		Env: []string{"NAME={name}", "REVISION=" + strings.Join(slices.Sorted(maps.Keys(r)), " ")}}
	second := first
	second.AllowHandlerPanics = r["AllowHandlerPanics"]
	second.MayExit = r["MayExit"]

	c := programs.Cluster{Server: first, Nodes: map[string]programs.Program{"n2": second}, Sizes: []int{2},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}"}}
	c.MayNotReplicate = true // only the first server holds data
	if !r["LeaderOverlap"] {
		c.LeaderOverlap = 500 * time.Millisecond
	}
	return c
}
