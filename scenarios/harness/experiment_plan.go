package harness

import (
	"errors"
	"fmt"
	"slices"

	"schism/sim"
)

// planSamples is the number of schedules that CheckPlan draws for each number of servers.
const planSamples = 50

// CheckPlan returns an error if WithServers has given s a size for which its plan names a missing server, or panics.
// remedy names the flag or the method that replaces the plan. CheckPlan is exported for schism's own packages only.
func CheckPlan(s *Scenario, remedy string) error {
	if s.changes.Script != nil || s.tools.Lines != nil { // a sweep suits every size, and would need a measurement
		return nil
	}
	for _, n := range s.changes.Sizes {
		if err := s.checkPlanFor(n); err != nil {
			return fmt.Errorf("its faults need another number of servers, so give your own with %s: %w", remedy, err)
		}
	}
	return nil
}

// CheckBuiltInPlan is [CheckPlan] and [CheckState] for a Go test. WithServers itself cannot refuse a size, since
// WithFaults may follow. CheckBuiltInPlan is exported for schism's own packages only.
func CheckBuiltInPlan(s *Scenario) error {
	if err := CheckState(s); err != nil {
		return fmt.Errorf("the state of the scenario %s: %w", s.Name, err)
	}
	if !s.System.Protocol.Deployment.IsBuiltIn {
		return nil
	}
	if err := CheckPlan(s, "WithFaults"); err != nil {
		return fmt.Errorf("WithServers of the scenario %s: %w", s.Name, err)
	}
	return nil
}

func (s *Scenario) checkPlanFor(servers int) (err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the plan cannot draw its faults")
		}
	}()

	if _, isShown := s.shownGap(servers); isShown {
		return nil
	}

	names := (&Case{Scenario: s.WithServers(servers), Servers: servers}).Names()
	for seed := range uint64(planSamples) {
		schedule := s.Plan(sim.NewSeeded(seed), nodesUpTo(servers, sim.Server), nodesUpTo(s.Clients, sim.Client))
		if err := names.Check(schedule); err != nil {
			return err
		}
	}
	return nil
}

// nodesUpTo returns the nodes with the numbers 1 to n.
func nodesUpTo(n int, node func(number int) sim.NodeID) (nodes []sim.NodeID) {
	for i := range n {
		nodes = append(nodes, node(i+1))
	}
	return slices.Clip(nodes)
}
