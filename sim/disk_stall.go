package sim

import "slices"

// setDisk gives the disk of n the profile p, which can block n or end what has stalled.
func (w *World) setDisk(n *process, p DiskProfile) {
	w.noteProfile(n, p)
	n.profile = p
	n.disk.setProfile(p)
	n.fill(&p, w.now)
	s := &n.storage
	if p.SyncBlocks && s.syncing {
		n.blocked = true
		if i := slices.IndexFunc(n.backlog, func(p pending) bool { return p.kind == pendSyncDone }); i >= 0 {
			// It ended while n was paused. It has to end again, since n now waits for it with all that has come.
			n.backlog, s.hung = slices.Delete(n.backlog, i, i+1), true
		}
	}
	if s.hung && !p.Stalled {
		s.hung = false
		w.schedule(w.now, &pending{kind: pendSyncDone, dest: uint16(w.at(n.id)), life: n.life})
	}
}

// hangs reports whether the sync of n that is due cannot end because the disk has stalled.
func (n *process) hangs() bool {
	if n.profile.Stalled {
		n.storage.hung = true
	}
	return n.profile.Stalled
}

// unblocks reports whether n, which waits, has waited for the sync that ends with p. It lets n go on.
func (w *World) unblocks(n *process, p *pending) bool {
	switch {
	case !n.blocked || p.kind != pendSyncDone:
		return false
	case n.profile.Stalled:
		return true // hangs keeps the sync, and n stays blocked
	}
	if n.blocked = false; n.waits() {
		return false
	}
	w.catchUp(n)
	return true
}
