package programs

import (
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/plans/calibrate"
	"schism/sim"
)

// operatorWarnings makes a run without faults in which the operator sends its requests, and describes those that fail.
// That is no error, since a request may need a state that only longer runs reach.
func (b *blueprint) operatorWarnings(s *harness.Scenario) (warnings []string) {
	if len(b.operator.described) == 0 {
		return nil
	}
	c := calibrate.CalmCase(s)
	c.Schedule = c.Scenario.Postpone(trialRequests(b.operator.described, c.Servers))
	t, err := b.survey(*c)
	if err != nil {
		return []string{"There was no trial run of Cluster.Operator: " + err.Error()}
	}
	for _, r := range b.operator.described {
		succeeded := slices.ContainsFunc(t.report.Reached, func(m sim.Reached) bool { return m.Mark == r.Succeeded() })
		if problem := t.RequestProblem(r.Name); problem != "" && !succeeded {
			warnings = append(warnings, fmt.Sprintf("Check Operator[%q]: it has failed in a run without faults (%s). "+
				"If such an error is harmless, set its field Accept.", r.Name, problem))
		}
	}
	return warnings
}

// trialRequests returns a schedule that sends each request twice, since the first may come before there is a leader or
// anything to compact. The last server is removed after all other requests, and then added again.
//
// A leader may refuse a request that disrupts it, such as a transfer to itself. So such a request is also sent for the
// first server.
func trialRequests(all maintenance.Requests, servers int) (schedule nemesis.Schedule) {
	const pause = 2 * time.Second
	t := pause
	send := func(r maintenance.Request, server int) {
		t += pause
		do := nemesis.Provoke{Target: nemesis.Nodes(sim.Server(server)), What: r.Name}
		schedule = append(schedule, nemesis.Entry{When: sim.Trigger{After: t}, Do: do})
	}

	for _, requests := range []maintenance.Requests{
		all.Where(func(r maintenance.Request) bool { return !r.NeedsReversal() && !r.IsReversal() }),
		all.Where(func(r maintenance.Request) bool { return r.IsUndone }),
		all.Where(func(r maintenance.Request) bool { return r.Undoes != "" }),
		all.Where(func(r maintenance.Request) bool { return r.Removes }),
		all.Where(func(r maintenance.Request) bool { return r.Adds }),
	} {
		for _, r := range slices.Concat(requests, requests) {
			send(r, servers)
		}
		for _, r := range requests {
			if servers > 1 && r.Disrupts && !r.NeedsReversal() && !r.IsReversal() {
				send(r, 1)
			}
		}
	}
	return schedule
}
