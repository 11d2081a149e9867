package shrink

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/pacing"
	"schism/sim"
)

// pinClients replaces a timetable by the calls that the clients have really made, at the same times.
//
// The other steps take the n-th call of a client for its n-th line in the workload. That is wrong under a timetable,
// where a free client takes over from a busy one, and where removing one operation can move all later ones to other
// servers.
func (s *Shrinking) pinClients() bool {
	isTimetable := func(x harness.Setting) bool { return x.Name == recorded.Pacing && x.Value == recorded.Timetable }
	if !slices.ContainsFunc(s.Best.Settings, isTimetable) || len(s.report.History) == 0 {
		return false
	}

	return s.try(func(c *harness.Case) {
		c.Settings = slices.DeleteFunc(c.Settings, isTimetable)
		c.Workload = calledWorkload(c, s.report.History)
	})
}

// calledWorkload returns the operations of a history that come from the timetable of c.
func calledWorkload(c *harness.Case, history []sim.Op) harness.Workload {
	changes := harness.ChangesOf(c.Scenario)
	length := max(c.Scenario.HealAt, changes.FormerHealAt, changes.Script.Span())

	// The timetable starts once the servers are ready. Its first operation is always on time.
	start := history[0].Call.Add(-firstPause(c.Workload, length))

	called := make(harness.Workload, len(c.Workload))
	freeSince := map[sim.NodeID]sim.Time{}
	for _, op := range history {
		if op.Call.Sub(start) >= length {
			break
		}
		client := op.Client.Number() - 1
		for len(called) <= client {
			called = append(called, nil)
		}
		pause := op.Call.Sub(max(start, freeSince[op.Client]))
		server := sim.Server(1 + pacing.ServerOf(client, c.Servers))
		called[client] = append(called[client], fmt.Sprintf("%v %v %v", pause, server, op.Input))
		freeSince[op.Client] = op.Return
	}
	return called
}

// firstPause returns the shortest pause with which a client begins, or limit if that is less.
func firstPause(w harness.Workload, limit time.Duration) time.Duration {
	for _, lines := range w {
		if len(lines) > 0 {
			pause, _ := harness.CutPause(lines[0])
			limit = min(limit, pause)
		}
	}
	return limit
}
