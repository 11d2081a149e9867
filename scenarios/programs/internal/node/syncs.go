package node

import (
	"time"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Many correct servers exit if a sync takes too long, and leave the rest to their supervisor. This file tells such an
// exit from one that has no excuse.

// slowSyncGrace is the time after a delayed sync in which an exit still counts as a reaction to it. A server may
// measure the sync once it has returned, and a watchdog that has fired may lag on its way to the exit.
const slowSyncGrace = time.Second

// longSync is the time after which a request, too, may make a server notice a delayed sync.
const longSync = 500 * time.Millisecond

// syncs holds the state of the syncs of one process. They end in the order of their beginnings.
type syncs struct {
	begun, ended sim.Token
	// since is the time from which the disk has worked on the oldest open sync.
	since sim.Time
	// excusedUntil is the end of slowSyncGrace for the last delayed sync, and longUntil for the last such sync that has
	// lasted for longSync. Both are 0 if there was none.
	excusedUntil, longUntil sim.Time
	// hasReceived is set once the process has got data from the network. ofStartup counts the syncs begun before that.
	hasReceived bool
	ofStartup   sim.Token
	// isTimedStep is set if a timer is due in the current step, or a sync has ended.
	isTimedStep bool
}

// beginSync asks the world for a sync.
func (p *process) beginSync() {
	if p.syncs.begun == p.syncs.ended {
		p.syncs.since = p.host.View().Now()
	}
	p.syncs.begun++
	if !p.syncs.hasReceived {
		p.syncs.ofStartup = p.syncs.begun
	}
	p.out.Sync(p.syncs.begun)
}

// endSync records the end of the oldest open sync.
func (p *process) endSync() {
	now := p.host.View().Now()
	if p.hasDelayedSync() {
		p.syncs.excusedUntil = now.Add(slowSyncGrace)
	}
	if p.hasLongSync() {
		p.syncs.longUntil = now.Add(slowSyncGrace)
	}
	p.syncs.ended++
	p.syncs.since = now
}

// hasDelayedSync reports whether the process waits for a sync that a fault has slowed or stalled.
func (p *process) hasDelayedSync() bool {
	isOpen := p.syncs.begun > p.syncs.ended
	disk := p.host.View().Hindrance(p.id)
	hasJustEnded := disk.DiskUntil > 0 && disk.DiskUntil >= p.syncs.since
	return isOpen && (disk.HasSlowSync || hasJustEnded)
}

// hasLongSync reports whether the process has waited for a delayed sync for at least longSync. The syncs of its startup
// do not count: a server that ends at its first request during these has begun to serve before it was ready.
func (p *process) hasLongSync() bool {
	isOfStartup := p.syncs.ended < p.syncs.ofStartup
	return !isOfStartup && p.hasDelayedSync() && p.host.View().Now().Sub(p.syncs.since) >= longSync
}

// excuseWatchdog is [process.excuse] for the exit r, if a delayed sync can be its reason. The disk has not failed, so
// the server still owes all its data.
func (p *process) excuseWatchdog(r wire.Record, id, reason string) bool {
	isClient := p.id.IsClient() && !p.id.IsDependency()
	now := p.host.View().Now()
	isDelayed := p.hasDelayedSync() || now < p.syncs.excusedUntil
	isLong := p.hasLongSync() || now < p.syncs.longUntil

	// A slow disk also widens races. These end in a panic, in a failed change of a file, or at a request that comes
	// before any watchdog could find the sync too long.
	hasNoticed := isLong || isDelayed && p.syncs.isTimedStep
	hasOtherCause := r.A == wire.Panicked || r.C != 0
	if isClient || !hasNoticed || hasOtherCause {
		return false
	}

	p.noteWaiver("a delayed sync", id)
	p.host.Respawn(reason, p.expectedDelay())
	p.save("--- ends: " + reason)
	p.kill()
	return true
}
