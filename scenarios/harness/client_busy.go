package harness

import (
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// This file has the behaviour of the default client under Scenario.Busy. The time of a run is best spent on operations
// that meet faults, so clients avoid to be idle before the heal, and the run ends soon after it.

const (
	// maxBusyPerClient bounds the operations that Scenario.Busy adds, and maxAbandoned the writes that one client
	// abandons. The search of a judge grows with both.
	maxBusyPerClient = 100
	maxAbandoned     = 6
	// patientClients is the number of clients that wait for late answers, which may be wrong, too.
	patientClients = 2
)

// isBusy reports whether the clients of the current run are busy.
func (h *host) isBusy() bool {
	return !h.hasCalls && (h.scenario.Busy || h.Run.Setting(recorded.BusyClients) == "true")
}

// busyFor returns the time for which the clients of the current run are busy, before their pauses are stretched.
func (h *host) busyFor() time.Duration {
	if h.isBusy() {
		return h.scenario.HealAt / h.Run.pauses
	}
	return 0
}

// busyLoad returns the number of operations and the longest pause with which a client is busy for the given time. The
// mean pause is half of the longest, and an operation may take no time.
func (y *ServiceOf[I, O]) busyLoad(busyFor time.Duration, ops int, pause, longest time.Duration) (int, time.Duration) {
	span := 2 * busyFor
	if y.PerClient == 0 {
		ops = min(max(ops, int(span/max(pause, 1))), maxBusyPerClient)
	}
	return ops, min(max(pause, span/time.Duration(ops)), longest)
}

// busyUntil returns the time until which the client must be busy, or 0 if it follows its script to the letter.
func (c *readyClient) busyUntil() sim.Time {
	if c.script.stage == nil || c.service.hasDraw || c.player.Plays() {
		return 0
	}
	return c.script.stage.busyUntil
}

// abandon ends the open write with an unknown outcome before its time is over, if the client may. Otherwise each leader
// that fails would keep all writers waiting, and the next leaders would get no writes. isLost is set if no answer can
// come any more.
func (c *readyClient) abandon(now sim.Time, isLost bool, out *sim.Effects) {
	if c.busyUntil() == 0 || c.script.stage.view.Now() >= c.script.stage.healed || c.abandoned == maxAbandoned ||
		!isLost && c.id.Number() <= patientClients {
		return
	}
	c.abandoned++
	c.end(now, nil, sim.Unknown, out)
}

// skipRest drops the operations that the client has not begun while it had to be busy. The probes remain.
func (c *readyClient) skipRest() {
	if until := c.busyUntil(); until > 0 && c.script.stage.skipsLate && c.script.stage.view.Now() >= until {
		c.next = max(c.next, len(c.script.Ops)-len(c.script.NotBefore))
	}
}

// provesRecovery reports whether the success of the open operation would show that the system has recovered, so that
// the remaining probes and the final reads need not wait for the bound. The operation must be a write that begins after
// all faults and all operations of other clients, since those may disrupt the system again.
func (c *readyClient) provesRecovery() bool {
	return c.busyUntil() > 0 && c.IsProber() && !c.open.reads &&
		c.next >= len(c.script.Ops)-len(c.script.NotBefore) && c.script.stage.isQuiet()
}

// isRecovered reports whether an operation has proved the recovery.
func (c *readyClient) isRecovered() bool {
	return c.script.stage != nil && c.script.stage.isProven
}
