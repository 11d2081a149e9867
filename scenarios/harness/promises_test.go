package harness

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestBoundThatNoRunCanCheckIsRefused(t *testing.T) {
	oneDown := checker.Availability{MayBeDown: 1}
	for _, tt := range []struct {
		name string
		y    System
		want string
	}{
		{"no promise", System{}, ""},
		{"one of two may be down", System{Sizes: []int{1, 2}, Availability: oneDown}, ""},
		{"the only server may be down", System{Sizes: []int{1}, Availability: oneDown}, "want fewer than its 1"},
		{"a negative time", System{Bounds: checker.Bounds{Answer: -1}}, "Bounds"},
		{"times may be left out", System{Bounds: checker.Bounds{Leader: 1}}, ""},
		{"also beside a baseline", System{Bounds: checker.Bounds{Leader: 1, Baseline: sim.Always}}, ""},
		{"a baseline of 100%", System{Bounds: checker.Bounds{Leader: 1, Answer: 1, Converge: 1, Baseline: sim.Always}},
			""},
		{"a higher one", System{Bounds: checker.Bounds{Leader: 1, Answer: 1, Converge: 1, Baseline: sim.Always + 1}},
			"Bounds"},
	} {
		rigRefuses(t, tt.name, tt.want, func() { rigScenario().checkPromises(&tt.y) })
	}
}

func TestBoundOnLogsNeedsLogs(t *testing.T) {
	lag := checker.Availability{Lag: 1}
	for _, tt := range []struct {
		name    string
		servers int
		y       System
		want    string
	}{
		{"no bound", 3, System{}, ""},
		{"a lag", 3, System{Availability: lag}, "needs Replica"},
		{"a length", 3, System{Bounds: checker.Bounds{Log: 1}}, "needs Replica"},
		{"a lag with Replica", 3, System{Availability: lag, Replica: rigReplica}, ""},
		{"a lag without servers", 0, System{Availability: lag}, ""},
	} {
		s := rigScenario()
		s.Servers = tt.servers
		tt.y.Server = s.System.Server
		rigRefuses(t, tt.name, tt.want, func() { s.checkLogPromises(&tt.y) })
	}
}
