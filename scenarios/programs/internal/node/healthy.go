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

const (
	// idleTime is the time in which that run has no requests, so that periodic jobs reach their steady state.
	idleTime = 35 * time.Second
	// sampleInterval is no multiple of a usual period, so that the samples do not all meet the same heartbeat.
	sampleInterval = int64(1_037_123 * time.Microsecond)
	// goroutinesPerSample is the number of waiting goroutines from which a process gets fewer samples.
	goroutinesPerSample = 100
)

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
	all := &census{servers: map[sim.NodeID]*sampledProcess{}}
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
			samples = append(samples, &p.Samples)
		}
	}
	return stacks.NewHealthy(samples, isWhole && ok > 0), nil
}

// census is an observer that takes samples of the servers' goroutines. The nil census takes none.
type census struct {
	isAttached bool
	servers    map[sim.NodeID]*sampledProcess
}

type sampledProcess struct {
	stacks.Samples
	*process
	// due is the time of the next sample, on the program's clock.
	due int64
	// delay postpones it in a process with hundreds of goroutines, whose stacks take long to read.
	delay int64
}

// Observe implements [sim.Observer].
func (c *census) Observe(_ sim.View, st *sim.StepInfo) error {
	p := processOf(st.Machine)
	if p != nil && !c.isAttached { // a rerun has another Run, and no census
		c.isAttached = true
		p.run.census = c
	}
	if p == nil || p.run.census != c || !classify.IsServer(p.id) {
		return nil
	}
	if len(p.clocks) == 0 { // the program has not started, for example because it waits for a dependency
		return nil
	}
	if s := c.servers[p.id]; s == nil || s.process != p {
		c.servers[p.id] = &sampledProcess{process: p, due: p.clock() + sampleInterval}
	}
	return nil
}

// sampleBefore takes the samples that have become due since the last step of p. Just after a step, a sample would
// mostly show the calls that a timer has begun.
func (c *census) sampleBefore(p *process, clock int64) {
	if c == nil || p.child == nil {
		return
	}
	s := c.servers[p.id]
	if s == nil || s.process != p || clock < s.due+s.delay {
		return
	}

	n := 1 + (clock-s.due)/sampleInterval
	s.due += n * sampleInterval
	state := p.stateOf(p.goroutinesAt(clock))
	state.Now = clock
	s.Add(state, int(n))
	s.delay = int64(len(state.Waiters)/goroutinesPerSample) * sampleInterval
}

// sampleLast takes the samples that are due at the end of p.
func (c *census) sampleLast(p *process) {
	if c != nil && p.child != nil {
		c.sampleBefore(p, p.clock())
	}
}
