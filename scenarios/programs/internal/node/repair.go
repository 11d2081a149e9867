package node

import (
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// repairGrace is the time after the heal in which a disk error still counts as one of a fault.
const repairGrace = time.Second

// awaitRepair plans the restart of a server that has got its first disk error. Many correct servers stop serving after
// such an error but keep running, and leave the restart to an operator. It comes only at the heal, so that a server
// which continues with a wrong state has time to show it.
func (p *process) awaitRepair() {
	now := p.host.View().Now()
	if !p.id.IsClient() && !p.volume.Damaged && now < p.run.Healed.Add(repairGrace) {
		d := max(0, p.run.Healed.Sub(now)) + time.Millisecond
		p.repairAt = now.Add(d)
		if p.run.mustPoll(now) {
			d = pollInterval
		}
		p.out.SetTimer(timerOperator, d, d)
	}
}

// mustPoll reports whether the heal is still to come, and no timer may be set by its time; see package calls.
func (r *Run) mustPoll(now sim.Time) bool { return now < r.Healed && r.Setting(recorded.Calls) != "" }

// isRepairOverdue reports whether the restart must take the place of ev. The timer of awaitRepair is late if the node's
// clock is slow or has stood still, and the clients would meanwhile blame a server that only waits for its operator.
// The end of a sync is left to the volume, which must learn of it.
func (p *process) isRepairOverdue(ev *sim.Event) bool {
	isSync := ev.Kind == sim.Synced || ev.Kind == sim.SyncFailed
	return !p.isSpared && p.repairAt != 0 && p.host.View().Now() > p.repairAt && !isSync
}

// repair handles the timer of awaitRepair, which is early if the node's clock is fast.
func (p *process) repair(out *sim.Effects) {
	p.out = out
	switch {
	case p.isSpared:
		return
	case p.host.View().Now() < p.run.Healed:
		p.awaitRepair()
		return
	}

	p.suspect(true)
	const reason = "an operator restarts it, since it has had a disk error"
	p.save("--- ends: " + reason)
	p.isKilled = true
	p.host.Respawn(reason, time.Millisecond)
	p.kill()
}
