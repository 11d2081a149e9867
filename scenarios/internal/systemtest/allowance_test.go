//go:build expensive

package systemtest

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

// worker is a server that answers its client and also sets a timer after each pause. Once it was restarted, it sets a
// timer after each spin instead, and does not answer any more.
type worker struct {
	pause, spin time.Duration
	restarted   bool
}

// Step implements sim.Machine.
func (m *worker) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Receive && !m.restarted:
		out.Send(ev.From, ev.Msg)
		return
	case ev.Kind == sim.Receive:
		return
	case ev.Kind == sim.Start:
		if m.restarted = len(ev.Disk.Files()) > 0; m.restarted {
			m.pause = m.spin
		}
		out.Replace("started", nil)
	}
	out.SetTimer(0, m.pause, m.pause)
}

// working returns a scenario with the server w, whose client calls an operation every 100 ms. asks is the number of
// operations.
func working(w worker, length time.Duration, asks int, schedule string) *scenarios.Scenario {
	faults, err := nemesis.ParseSchedule(schedule)
	if err != nil {
		panic(err)
	}
	return scenarios.Hosting(scenarios.Scenario{
		Name: "mine/worker", Doc: "A server with much to do", Servers: 1, Clients: 1, Plan: nemesis.Script(faults),
		Settle: length, Whole: true,
	}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &worker{pause: w.pause, spin: w.spin} },
		Client: func(_ sim.NodeID, _ []sim.NodeID, operations []string) sim.Machine {
			return &caller{operations: operations}
		},
		Workload: func(sim.Chooser, sim.NodeID) []string { return slices.Repeat([]string{"100ms ask"}, asks) },
	})
}
