package sim

// Rewinder is an [Action] that gives disks back their files of an earlier time, as a restored backup does. DiskTime
// returns that time, and false if the action needs none after all. The world copies all disks at that time. Runs
// without such an action copy nothing.
type Rewinder interface {
	Action
	DiskTime() (at Time, ok bool)
}

// backup holds the disks of all nodes as they were at the time at. It is never changed once it is made.
type backup struct {
	at    Time
	disks []Disk
	// volumes holds the results of [Volume].Backup.
	volumes []func()
}

// planBackup makes sure that the disks are copied at the time that a needs, if it needs one.
func (w *World) planBackup(a Action) {
	r, ok := a.(Rewinder)
	if !ok {
		return
	}
	if at, ok := r.DiskTime(); ok && w.backup(at) == nil {
		w.backups = append(w.backups, backup{at: at})
		w.schedule(at, &pending{kind: pendBackup, aux: uint32(len(w.backups) - 1)})
	}
}

// backup returns the backup of the time at, nil if none is planned.
func (w *World) backup(at Time) *backup {
	for i := range w.backups {
		if w.backups[i].at == at {
			return &w.backups[i]
		}
	}
	return nil
}

// makeBackup copies all disks, with the writes that are not durable. It copies no byte of the files: the disks write
// elsewhere from now on.
func (w *World) makeBackup(i int) {
	disks, volumes := make([]Disk, len(w.nodes)), make([]func(), len(w.nodes))
	for k := range disks {
		disks[k] = w.nodes[k].disk.clone()
		disks[k].settleAll()
		volumes[k] = w.files(&w.nodes[k]).Backup()
	}
	w.backups[i].disks, w.backups[i].volumes = disks, volumes
}

// restore gives n, the node at the given place, its files of the backup.
func (b *backup) restore(n *process, place int) {
	switch {
	case b.volumes[place] != nil:
		b.volumes[place]()
	case n.volume != nil: // it was mounted after the backup
		n.volume.Wipe()
	default:
		n.disk.restore(&b.disks[place])
	}
}

// restore gives d the files of from, all of them durable.
func (d *Disk) restore(from *Disk) {
	d.wipe()
	d.files, d.used = append(d.files, from.files...), from.used
}
