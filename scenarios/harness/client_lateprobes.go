package harness

import (
	"fmt"
	"slices"

	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// A whole program can restart long after the heal, for example if it exits because of an earlier disk error, or if
// Program.MayExit lets it. The check of liveness then asks for a write after that restart, but the probes may be over,
// and the run would have no verdict. So the default client treats such a restart as another heal: it calls new probes,
// and then repeats the final reads.

// maxReprobes bounds the new rounds of probes in a run, since a server may keep exiting for ever.
const maxReprobes = 3

// lateRestarts holds the facts by which the first client decides whether to probe again.
type lateRestarts struct {
	// needsWrite is set while the check of liveness asks for a write after the last restart.
	needsWrite bool
	// startedAt is the time of the latest start of a server.
	startedAt sim.Time
	// calledAt is the time at which the first client has called its last write, and wroteAt that of the last write that
	// has succeeded.
	calledAt, wroteAt sim.Time
	// rounds counts the new rounds of probes.
	rounds int
}

// lacksLateWrite reports whether a server is down, or has restarted after the heal, and no write has followed.
func (s *stage) lacksLateWrite() bool {
	isDown := func(n sim.NodeID) bool { return !s.view.Up(n) && !s.view.Dead(n) && s.returns(n) }
	if slices.ContainsFunc(s.view.Servers(), isDown) {
		return true
	}
	// If probes have failed for the whole time that the system may take to recover, more of them would only extend it.
	hadItsTime := s.late.calledAt >= s.late.startedAt.Add(s.recovery)
	return s.late.startedAt > s.healed && s.late.wroteAt <= s.late.startedAt && !hadItsTime
}

// reprobes reports whether c is the client that probes again after a late restart.
func (c *readyClient) reprobes() bool {
	s := c.script.stage
	return s != nil && s.reprobes && s.late.needsWrite && c.IsProber()
}

// noteCall records the call of the open operation.
func (c *readyClient) noteCall() {
	if s := c.script.stage; c.reprobes() && !c.open.reads {
		s.late.calledAt = s.view.Now()
	}
}

// noteSuccess records that the open operation has succeeded.
func (c *readyClient) noteSuccess() {
	if s := c.script.stage; c.reprobes() && !c.open.reads {
		s.late.wroteAt = s.late.calledAt
	}
}

// probeAgain adds new probes to the script if the first client has finished, but a restart has come too late for the
// earlier ones. It does nothing if the final reads have found a violation, which later writes could only obscure.
func (c *readyClient) probeAgain() {
	s := c.script.stage
	if !c.reprobes() || s.late.rounds == maxReprobes {
		return
	}
	if !c.scriptDone() || c.readsFinally() || c.final != nil && c.final.gaveUp || !s.lacksLateWrite() {
		return
	}
	if _, writes := c.service.writeOf(promise.ProbeClient + ".0"); !writes {
		return
	}
	now := s.view.Now()
	s.late.rounds++
	s.recovered = now.Add(s.recovery)
	s.isProven = false
	// The final reads have advanced c.next beyond the script. It must not go back, since it numbers the requests.
	c.script.Ops = make([]Call[any], c.next, c.next+probes)
	c.script.NotBefore = nil
	for i := range sim.Time(probes) {
		op, _ := c.service.writeOf(s.nextProbeValue())
		c.script.Ops = append(c.script.Ops, Call[any]{Op: op})
		c.script.NotBefore = append(c.script.NotBefore, now+i*(s.recovered-now)/(probes-1))
	}
	if c.final != nil {
		c.final.restart()
	}
}

// nextProbeValue returns a new unique value. The values continue those of the first probes, as those of the client 0.
func (s *stage) nextProbeValue() string {
	s.writes++
	return fmt.Sprint(promise.ProbeClient, ".", probes+s.writes)
}
