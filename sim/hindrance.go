package sim

// Hindrance describes the effect of the faults of a node, whereas a [Condition] describes their presence. It is
// exported for schism's own packages only.
type Hindrance struct {
	// IsActive is set while a fault other than a drift holds the node up. That is so whenever the node is not [Sound],
	// with these differences:
	//
	//  1. A slow or stalled disk counts only during a sync or a read that it delays, which may outlast the fault.
	//  2. A failing, full or lying disk counts only once it has failed a call or lied. A disk that is being filled
	//     counts at once, since a server may watch its free space.
	//  3. A crash that waits for a write does not count.
	//  4. A step or a task that a fault has delayed counts until its end, also after the fault.
	IsActive bool
	// Since is the time from which the disk has held the node up until now, or else the present. It can be in the past
	// without IsActive: observers see a step before its sync begins, and their next event may be the end of that sync.
	// In case 2 it is the beginning of the fault, since no earlier attempt need have succeeded either.
	Since Time
	// DiskUntil is the end of the last delay in case 1, or 0. It serves observers that do not see each step of a node.
	DiskUntil Time
	// HasSlowSync is set while a sync is running that a fault has slowed or stalled.
	HasSlowSync bool
	// DriftPPM is the absolute difference between the rate of the node's clocks and their rate at the start.
	DriftPPM int64
}

// Hindrance returns the effect of the faults of the node n. It is exported for schism's own packages only.
func (v View) Hindrance(n NodeID) Hindrance {
	h := Hindrance{IsActive: true, Since: v.w.now}
	p := v.w.node(n)
	if p == nil {
		return h
	}

	drift := int64(p.clock.ppm) - int64(clampDrift(p.clockAtStart.DriftPPM))
	h.DriftPPM = max(drift, -drift)

	disk := &p.diskEffects
	h.DiskUntil = disk.delayedUntil
	h.HasSlowSync = disk.hasSlowSync
	if disk.isDelayedAt(v.w.now) {
		h.Since = disk.delayedSince
	}
	if disk.hasFailed {
		h.Since = min(h.Since, disk.unreliableSince)
	}

	waitsForDisk := disk.hasFailed || p.profile.FullIn > 0 || disk.hasSlowSync || disk.delayedUntil > v.w.now
	isSlow := p.taskMin != v.w.cfg.TaskMin || p.taskMax != v.w.cfg.TaskMax || p.stepMax > 0 || len(p.stalls) > 0 ||
		p.delayedUntil > v.w.now
	h.IsActive = p.machine == nil || p.paused || waitsForDisk || isSlow || p.clock.step > 0 || p.clock.frozen
	return h
}

// diskEffects records how the faults of a disk have affected its node. Only [View.Hindrance] reads it.
type diskEffects struct {
	// hasSlowSync is set while a sync is running that a fault has slowed or stalled.
	hasSlowSync bool
	// delayedSince and delayedUntil bound the last unbroken series of slow syncs and reads. The end of a read is known
	// in advance, but that of a sync is not.
	delayedSince, delayedUntil Time
	// unreliableSince is the time since which the disk can fail or lie, and hasFailed is set if it has done so since.
	// Both are valid only while the disk is unreliable.
	unreliableSince Time
	hasFailed       bool
}

// isDelayedAt reports whether a slow sync or read is running now, or has just ended.
func (d *diskEffects) isDelayedAt(now Time) bool { return d.hasSlowSync || d.delayedUntil >= now }

// delay records a delay that lasts at least until the time `end`.
func (d *diskEffects) delay(now, end Time) {
	if !d.isDelayedAt(now) {
		d.delayedSince = now
	}
	d.delayedUntil = max(d.delayedUntil, end)
}

func (d *diskEffects) beginSlowSync(now Time) {
	d.delay(now, now)
	d.hasSlowSync = true
}

// endSync follows the end of any sync, and that of the process.
func (d *diskEffects) endSync(now Time) {
	if d.hasSlowSync {
		d.delay(now, now)
		d.hasSlowSync = false
	}
}

// noteProfile records that the disk of n is about to get the profile p.
func (w *World) noteProfile(n *process, p DiskProfile) {
	if !w.isUnreliable(n.profile) || !w.isUnreliable(p) {
		n.diskEffects.unreliableSince = w.now
		n.diskEffects.hasFailed = false
	}

	// Other bounds apply only to the next sync.
	if n.storage.syncing && (p.Stalled || p.SyncBlocks && !w.cfg.Disk.SyncBlocks) {
		n.diskEffects.beginSlowSync(w.now)
	}
}

// noteDiskError records that the disk of n has failed a call, or has lied about a sync.
func (w *World) noteDiskError(n *process) {
	w.result.HasDiskError = true
	n.diskEffects.hasFailed = w.isUnreliable(n.profile)
}

// isUnreliable reports whether p differs from the configured disk in more than its speed.
func (w *World) isUnreliable(p DiskProfile) bool {
	usual := &w.cfg.Disk
	p.SyncMin, p.SyncMax = usual.SyncMin, usual.SyncMax
	p.ReadMin, p.ReadMax = usual.ReadMin, usual.ReadMax
	p.Stalled = usual.Stalled
	p.SyncBlocks = usual.SyncBlocks
	return p != *usual
}

// delaysSyncs reports whether syncs take longer with p than on the configured disk, or hold up more of their process.
func (w *World) delaysSyncs(p *DiskProfile) bool {
	usual := &w.cfg.Disk
	return p.SyncMin > usual.SyncMin || p.SyncMax > usual.SyncMax || p.Stalled || p.SyncBlocks && !usual.SyncBlocks
}
