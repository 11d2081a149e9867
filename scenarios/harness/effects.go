package harness

import (
	"time"

	"schism/sim"
)

// effects carries out a fault, and records whether it has an effect.
type effects struct {
	sim.Faults
	sim.Accidents
	fault *metFault
	all   *missedFaults
}

// onUp records a fault that has an effect only on nodes that run.
func (e *effects) onUp(n sim.NodeID) {
	if e.Up(n) {
		e.fault.met = true
	} else {
		e.fault.missed = append(e.fault.missed, n.String()+" was down")
	}
}

// onDown records a fault that has an effect only on nodes that are down.
func (e *effects) onDown(n sim.NodeID) {
	if e.Up(n) {
		e.fault.missed = append(e.fault.missed, n.String()+" was running")
	} else {
		e.fault.met = true
	}
}

// onLink records a fault of the link between two nodes. It meets messages that are on their way.
func (e *effects) onLink(by undoing, from, to sim.NodeID) {
	l := sim.Touch{From: from, To: to}
	if last, ok := e.all.sent[l]; ok && last.Add(e.all.inFlight) >= e.Now() {
		e.fault.met = true
	}
	e.fault.links = append(e.fault.links, changedLink{Touch: l, by: by})
}

func (e *effects) Crash(n sim.NodeID, loss sim.PowerLoss) {
	e.onUp(n)
	e.Faults.Crash(n, loss)
}

func (e *effects) CrashMidway(n sim.NodeID, loss sim.PowerLoss) {
	e.onUp(n)
	e.Faults.CrashMidway(n, loss)
}

func (e *effects) Pause(n sim.NodeID) {
	e.onUp(n)
	e.Faults.Pause(n)
}

func (e *effects) Provoke(n sim.NodeID, what string) {
	e.onUp(n)
	e.Faults.Provoke(n, what)
}

func (e *effects) CrashForever(n sim.NodeID, loss sim.PowerLoss) {
	if e.Dead(n) {
		e.fault.missed = append(e.fault.missed, n.String()+" was down forever")
	} else {
		e.fault.met = true
	}
	e.Accidents.CrashForever(n, loss)
}

func (e *effects) Restart(n sim.NodeID) {
	if e.Dead(n) {
		e.fault.missed = append(e.fault.missed, n.String()+" was down forever")
	} else {
		e.onDown(n)
	}
	e.Faults.Restart(n)
}

func (e *effects) Wipe(n sim.NodeID) {
	e.onDown(n)
	e.Faults.Wipe(n)
}

func (e *effects) Replace(n sim.NodeID) {
	e.onDown(n)
	e.Accidents.Replace(n)
}

func (e *effects) RestoreDisk(n sim.NodeID, asOf sim.Time) {
	e.onDown(n)
	e.Accidents.RestoreDisk(n, asOf)
}

func (e *effects) LoseFile(n sim.NodeID, file string) {
	e.onDown(n)
	e.Accidents.LoseFile(n, file)
}

func (e *effects) CutFile(n sim.NodeID, file string, bytes int) {
	e.onDown(n)
	e.Accidents.CutFile(n, file, bytes)
}

func (e *effects) Cut(from, to sim.NodeID) {
	e.onLink(byMend, from, to)
	e.Faults.Cut(from, to)
}

func (e *effects) Mend(from, to sim.NodeID) {
	e.all.undone(byMend, from, to)
	e.Faults.Mend(from, to)
}

func (e *effects) SetLink(from, to sim.NodeID, l sim.Link) {
	e.all.undone(bySetLink, from, to)
	e.onLink(bySetLink, from, to)
	e.Faults.SetLink(from, to, l)
}

func (e *effects) Clog(from, to sim.NodeID, d time.Duration) {
	e.onLink(byItself, from, to)
	e.fault.links[len(e.fault.links)-1].until = e.Now().Add(d)
	e.Faults.Clog(from, to, d)
}

func (e *effects) Hold(from, to sim.NodeID) {
	e.onLink(byRelease, from, to)
	e.Faults.Hold(from, to)
}

func (e *effects) Release(from, to sim.NodeID) {
	e.all.undone(byRelease, from, to)
	e.Faults.Release(from, to)
}

func (e *effects) AddRule(r sim.Rule) {
	e.fault.links = append(e.fault.links, changedLink{Touch: sim.Touch{From: r.From, To: r.To}, by: byClearRules,
		rule: r, until: r.Until})
	e.Faults.AddRule(r)
}

func (e *effects) ClearRules() {
	e.all.undone(byClearRules, 0, 0)
	e.Faults.ClearRules()
}

func (e *effects) Blackhole(from, to sim.NodeID, on bool) {
	if on {
		e.onLink(byBlackholeOff, from, to)
	} else {
		e.all.undone(byBlackholeOff, from, to)
	}
	e.Faults.Blackhole(from, to, on)
}

// The faults below have an effect on every node that exists.

func (e *effects) ResetChannels(a, b sim.NodeID) {
	e.fault.met = true
	e.Faults.ResetChannels(a, b)
}

func (e *effects) HalfOpen(at, with sim.NodeID) {
	e.fault.met = true
	e.Faults.HalfOpen(at, with)
}

func (e *effects) CutDials(from, to sim.NodeID) {
	e.fault.met = true
	e.Accidents.CutDials(from, to)
}

func (e *effects) SetTaskDelay(n sim.NodeID, min, max time.Duration) {
	e.fault.met = true
	e.Faults.SetTaskDelay(n, min, max)
}

func (e *effects) SetStepDelay(n sim.NodeID, min, max time.Duration) {
	e.fault.met = true
	e.Faults.SetStepDelay(n, min, max)
}

func (e *effects) SetDisk(n sim.NodeID, p sim.DiskProfile) {
	e.fault.met = true
	e.Faults.SetDisk(n, p)
}

func (e *effects) Rot(n sim.NodeID, count int) {
	e.fault.met = true
	e.Faults.Rot(n, count)
}

func (e *effects) BreakSectors(n sim.NodeID, count int) {
	e.fault.met = true
	e.Faults.BreakSectors(n, count)
}

func (e *effects) Misdirect(n sim.NodeID, count int) {
	e.fault.met = true
	e.Faults.Misdirect(n, count)
}

func (e *effects) JumpWall(n sim.NodeID, by time.Duration) {
	e.fault.met = true
	e.Faults.JumpWall(n, by)
}

func (e *effects) SlewWall(n sim.NodeID, by, over time.Duration) {
	e.fault.met = true
	e.Faults.SlewWall(n, by, over)
}

func (e *effects) CoarsenWall(n sim.NodeID, step time.Duration) {
	e.fault.met = true
	e.Faults.CoarsenWall(n, step)
}

func (e *effects) Drift(n sim.NodeID, ppm int32) {
	e.fault.met = true
	e.Faults.Drift(n, ppm)
}

func (e *effects) Freeze(n sim.NodeID, on bool) {
	e.fault.met = true
	e.Faults.Freeze(n, on)
}

// Leader records whether the fault aims at a leader while there is none.
func (e *effects) Leader() (sim.NodeID, bool) {
	leader, ok := e.Faults.Leader()
	e.fault.leaderless = !ok
	return leader, ok
}
