package zab

import "slices"

// checkStart checks that a restart has found what was durable, and of the writes to each file that were pending at the
// crash the first few: s.written is what was found, and snapshot the last transaction in the snapshot. The pending
// writes that were found are pending again: a process that stops loses nothing, and makes nothing durable.
func (g *Ghost) checkStart(s *shadow, snapshot Position) {
	read, had := &s.written, &s.durable
	s.pending, s.head = s.pending[:0], 0
	accepted, current := had.accepted == read.accepted, had.current == read.current
	saved := had.snapshot == read.snapshot
	for i := range s.unsure {
		w, found := &s.unsure[i], false
		switch {
		case w.kind == wroteAccepted && !accepted:
			accepted, found = w.epoch == read.accepted, true
		case w.kind == wroteCurrent && !current:
			current, found = w.epoch == read.current, true
		case w.kind == wroteSnapshot && !saved:
			saved, found = w.at == read.snapshot, true
		}
		if found {
			s.pending = append(s.pending, *w)
		}
	}
	if !accepted || !current {
		g.fail(EpochSanity, "%s starts with the epochs %d and %d, %d and %d were durable", s.id, read.accepted,
			read.current, had.accepted, had.current)
	}
	if !saved || !g.findsHistory(s, snapshot) {
		g.fail(AckDurable, "%s starts with a history up to %v and a snapshot up to %v, %v and %d were durable", s.id,
			read.history.end(), snapshot, had.history.end(), had.snapshot)
	}
}

// findsHistory reports whether the history that s has found is the durable one with the first few pending writes.
func (g *Ghost) findsHistory(s *shadow, snapshot Position) bool {
	disk := &g.found
	disk.history.copyFrom(&s.durable.history)
	i := 0
	for ; !disk.history.explains(&s.written.history, snapshot); i++ {
		if i == len(s.unsure) {
			return false
		}
		if w := &s.unsure[i]; w.kind <= wroteBase {
			disk.apply(w, nil)
			s.pending = append(s.pending, *w)
		}
	}
	if disk.history.misses(snapshot) { // the snapshot hides how much of the log is there, and may itself be lost yet
		for _, w := range s.unsure[i:] {
			if w.kind <= wroteBase {
				s.pending = append(s.pending, w)
			}
		}
	}
	return true
}

// explains reports whether a restart that finds the log of c, with a snapshot up to the given position, has the history
// read. A log that does not have the last transaction of the snapshot is replaced by it.
func (c *chain) explains(read *chain, snapshot Position) bool {
	if c.misses(snapshot) {
		return read.end() == snapshot
	}
	last := read.last()
	return last == c.last() && c.holds(last, read.links[last-read.base])
}

// misses reports whether the log lacks the last transaction of a snapshot.
func (c *chain) misses(snapshot Position) bool {
	i := snapshot.Index
	return i > 0 && (i < c.base || i > c.last() || c.links[i-c.base].zxid != snapshot.Zxid)
}

// foundGap reports whether the log that s has just found on its disk surely misses the snapshot.
func (s *shadow) foundGap(snapshot Position) bool {
	return s.durable.history.misses(snapshot) &&
		!slices.ContainsFunc(s.unsure, func(w written) bool { return w.kind != wroteSnapshot })
}

// checkPeer checks the numbered properties of [Peer] that hold for its memory alone, and that the disk has what the
// peer takes to be on it.
func (g *Ghost) checkPeer(s *shadow, p *Peer) {
	saved := p.snapshots.last.at.Index
	if p.applied > p.applying || p.applying > p.committed || p.history.base.Index > saved || saved > p.committed {
		g.fail(IndexOrder, "%s has committed %d, handed out %d, applied %d, saved %d and compacted %d", s.id,
			p.committed, p.applying, p.applied, saved, p.history.base.Index)
	}
	if i := p.disk.durable; i != s.ownAck || i > s.written.history.last() {
		s.ownAck = i
		h := &s.written.history
		if i > h.last() || i > h.base && !s.durable.history.holds(i, h.links[i-h.base]) {
			g.fail(AckDurable, "%s takes its history up to %d to be on its disk, which holds %v", s.id, i,
				s.durable.history.end())
		}
	}
}

// checkEnsembles checks that the memory of p has the ensembles that are written: the one in force was made by a
// committed reconfig, and the newest reconfig in the history that is not in force is pending.
func (g *Ghost) checkEnsembles(s *shadow, p *Peer) {
	s.active, s.proposed = p.ensemble, p.proposed
	for _, e := range []*Ensemble{p.ensemble, p.proposed} {
		if e != nil && e.Version != 0 && !sameEnsemble(e, g.reconfigs[e.Version]) {
			g.fail(ActiveCommitted, "%s knows an ensemble %v that no reconfig has made", s.id, e.Version)
		}
	}
	newest := Zxid(0)
	for i := len(s.written.history.links) - 1; i >= 0 && newest == 0; i-- {
		if z := s.written.history.links[i].zxid; z <= p.ensemble.Version {
			break
		} else if g.reconfigs[z] != nil {
			newest = z
		}
	}
	if has := p.proposed; newest != 0 && (has == nil || has.Version != newest) {
		g.fail(ActiveCommitted, "%s has the reconfig %v in its history, and does not know that it is pending", s.id,
			newest)
	}
}

// sameEnsemble reports whether a and b are equal; b may be nil.
func sameEnsemble(a, b *Ensemble) bool {
	return b != nil && a.Version == b.Version && a.Voters == b.Voters && a.Observers == b.Observers &&
		slices.Equal(a.Groups, b.Groups)
}
