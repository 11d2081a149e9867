package harness

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/sim"
)

// checkPromises panics if the system y has a bound that no run of s can check.
func (s *Scenario) checkPromises(y *System) {
	servers := s.Servers
	if len(y.Sizes) > 1 {
		servers = max(servers, slices.Max(y.Sizes))
	}
	if err := y.Availability.Check(servers); err != nil {
		panic(fmt.Sprintf("the Availability of the scenario %s cannot be checked: %v", s.Name, err))
	}
	if down := y.Availability.MayBeDown; len(y.Sizes) > 0 && down >= slices.Max(y.Sizes) {
		panic(fmt.Sprintf("the scenario %s has Availability.MayBeDown %d: want fewer than its %d servers", s.Name, down,
			slices.Max(y.Sizes)))
	}
	if b := y.Bounds; min(b.Leader, b.Answer, b.Converge) < 0 || b.Baseline > sim.Always {
		panic("the Bounds of the scenario " + s.Name +
			" cannot be checked: want positive times, and a Baseline of at most 100%")
	}
}

// checkLogPromises panics if y, which has no Setup, has a bound on logs although its servers show none.
func (s *Scenario) checkLogPromises(y *System) {
	if y.Replica != nil || s.Servers == 0 || y.Availability.Lag == 0 && y.Bounds.Log+y.Bounds.Growth == 0 {
		return
	}
	servers := NewRunner(s).servers
	if _, ok := y.Server(servers[0], servers).(checker.Replica); !ok {
		panic("the system of the scenario " + s.Name +
			" needs Replica, or else Availability.Lag, Bounds.Log and Bounds.Growth cannot be checked and must be 0")
	}
}
