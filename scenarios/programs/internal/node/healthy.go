package node

import (
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
)

// This file makes the run without faults that shows which waits of a server are normal.

// idleTime is the time in which that run has no requests, so that periodic jobs reach their steady state.
const idleTime = 35 * time.Second

// HealthyServers describes the servers in a case without faults, whose runs must have no Run.Healthy. It changes c, and
// returns nil if the servers are not even healthy while they are idle.
//
// A hang may need no fault. So if the case stalls, it is repeated with one operation, and then with none.
func HealthyServers(c *harness.Case) *stacks.Healthy {
	var first []string
	for _, lines := range c.Workload {
		if len(lines) < 2 {
			continue
		}
		if first == nil {
			first = lines[:1]
		}
		// The last operations show that the servers still work after the idle time.
		_, op, _ := strings.Cut(lines[len(lines)-1], " ")
		lines[len(lines)-1] = idleTime.String() + " " + op
	}
	c.Scenario.Settle += idleTime
	healthy, err := takeCensus(c, true)

	c.Probe = false
	c.Scenario.System.SafetyOnly = true
	c.Scenario.Whole = true
	c.Scenario.Settle = idleTime
	for n := len(first); n >= 0 && healthy == nil && err == nil; n-- {
		clear(c.Workload)
		if n > 0 {
			c.Workload[0] = first
		}
		healthy, err = takeCensus(c, false)
	}
	return healthy
}

// takeCensus runs c, and describes its servers unless they have failed. isWhole is set if c has its whole workload.
func takeCensus(c *harness.Case, isWhole bool) (*stacks.Healthy, error) {
	all := &census{servers: map[sim.NodeID]*process{}}
	r, err := calibrate.Run(c, harness.Options{NoDigest: true, Repeats: true, Hasty: true, Watch: all,
		Budget: harness.QuickBudget})
	if err != nil {
		return nil, err
	}

	ok, _, _ := r.Outcomes()
	isStall := func(v *sim.Violation) bool { return programio.MayComeFromHang(v.ID, v.Subkind) }
	if r.Violation != nil || ok == 0 && len(r.History) > 0 || isWhole && slices.ContainsFunc(r.Violations, isStall) {
		return nil, nil
	}

	var samples []*stacks.Samples
	for i := range c.Servers {
		if p := all.servers[sim.Server(i+1)]; p != nil {
			samples = append(samples, &p.meter.Samples)
		}
	}
	return stacks.NewHealthy(samples, isWhole && ok > 0), nil
}

// census is an observer that takes samples of the servers' goroutines.
type census struct {
	run     *Run
	servers map[sim.NodeID]*process
}

// Observe implements [sim.Observer].
func (c *census) Observe(_ sim.View, st *sim.StepInfo) error {
	p := processOf(st.Machine)
	if p != nil && c.run == nil { // a rerun has another Run
		c.run = p.run
	}
	if p == nil || p.run != c.run || !classify.IsServer(p.id) || p.meter != nil {
		return nil
	}
	p.startMeter(st.At, sampleInterval)
	if p.meter != nil { // the program may still wait for a dependency
		c.servers[p.id] = p
	}
	return nil
}
