package sim

// Volume is the file system of a node with [External] machines. It takes the place of the node's [Disk] for all faults;
// its methods are those of [Faults]. [Effects.Sync] still decides when a sync ends and if it fails.
// If a volume has the method Undid() bool, the world calls it after LosePower, for Result.LossyOutages. If it has
// the method Found() string, the world asks it for the file that a fault with a name has hit, which is "" for none.
type Volume interface {
	// Used returns the size of all files. Dirty reports whether a loss of power can undo a change.
	Used() int64
	Dirty() bool
	// Backup returns a function that restores the present files.
	Backup() (restore func())

	LosePower(loss PowerLoss)
	Wipe()
	LoseFile(file string)
	CutFile(file string, bytes int)
	Rot(count int)
	BreakSectors(count int)
	Misdirect(count int)
	Repair()
}

// VolumeChange is a write to a [Volume], or the start or end of a sync.
type VolumeChange interface {
	// Apply performs the change.
	Apply()
	// Fold mixes the change into d.
	Fold(d Digest) Digest
	// String describes the change, "writes data/log". It is "" for one that is not worth showing.
	String() string
}

// Mount gives the node a volume for the rest of the run.
func (h Host) Mount(v Volume) { h.n.volume = v }

// Volume returns the volume of the node, or nil.
func (h Host) Volume() Volume { return h.n.volume }

// Change adds c to the effects of the step.
func (h Host) Change(c VolumeChange) { h.w.out.add(EffectChange).Value = c }

// Disk returns the current profile of the disk. If the disk is being filled, Capacity is the part that is left to the
// node.
func (h Host) Disk() DiskProfile {
	p := h.n.profile
	if size, ok := h.n.filling.capacity(h.w.now); ok {
		p.Capacity = max(1, size)
	}
	return p
}

// NoteDiskError sets Result.HasDiskError, for a machine that applies the profile of its disk by itself.
func (h Host) NoteDiskError() { h.w.noteDiskError(h.n) }

// files returns the target of the disk faults of n.
func (w *World) files(n *process) Volume {
	if n.volume != nil {
		return n.volume
	}
	return &ownDisk{Host: Host{w, n}}
}

// ownDisk is the [Disk] of a node as a [Volume].
type ownDisk struct {
	Host
	// file restricts damage to one file; "" is all.
	file string
	// undid is set if LosePower has undone a write.
	undid bool
	// found is the file that the latest fault with a name has hit, or "".
	found string
}

// InFile is for [Control.InFile].
func (d *ownDisk) InFile(file string) Volume { return &ownDisk{Host: d.Host, file: file} }

// exposed returns the slots of the files that damage can hit, in order of their names.
func (d *ownDisk) exposed() []int {
	if d.file == "" {
		return d.n.disk.sorted()
	}
	if i := d.n.disk.last(d.file); i >= 0 {
		d.found = d.n.disk.files[i].name
		return []int{i}
	}
	return nil
}

func (d *ownDisk) Used() int64 { return d.n.disk.used }
func (d *ownDisk) Dirty() bool { return d.n.disk.pendingWrites() }

// Backup returns nil: the world copies disks as data.
func (d *ownDisk) Backup() func() { return nil }

func (d *ownDisk) LosePower(loss PowerLoss)       { d.undid = d.n.disk.crash(loss, d.w.chooser, d.n.id) }
func (d *ownDisk) Undid() bool                    { return d.undid }
func (d *ownDisk) Wipe()                          { d.n.disk.wipe() }
func (d *ownDisk) LoseFile(file string)           { d.found = d.n.disk.loseFile(file) }
func (d *ownDisk) CutFile(file string, bytes int) { d.found = d.n.disk.cutFile(file, bytes) }
func (d *ownDisk) Found() string                  { return d.found }
func (d *ownDisk) Rot(count int)                  { d.n.disk.rot(d.exposed(), count, d.w.chooser, d.n.id) }
func (d *ownDisk) BreakSectors(count int) {
	d.n.disk.breakSectors(d.exposed(), count, d.w.chooser, d.n.id)
}
func (d *ownDisk) Misdirect(count int) { d.n.disk.misdirect(d.exposed(), count, d.w.chooser, d.n.id) }
func (d *ownDisk) Repair()             { d.n.disk.repair() }
