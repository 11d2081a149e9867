package raft

import (
	"slices"

	"schism/sim"
)

// checkStart checks that a restart has found what was durable, and of the writes of the log that were pending at the
// crash the first few. The snapshot is a file of its own, which may be older or newer: s.written is what was found, and
// snapshot the last entry of the snapshot. The pending writes that were found are pending again: a process that stops
// loses nothing, and makes nothing durable. savedTerm is Config.SavedTerm.
func (g *Ghost) checkStart(s *shadow, snapshot Position, savedTerm Term) {
	read, disk := &s.written, &g.found
	disk.term, disk.vote = s.durable.term, s.durable.vote
	disk.log.copyFrom(&s.durable.log)
	s.pending, s.head = s.pending[:0], 0
	saved := s.durable.saved == snapshot.Index
	for i := range s.unsure {
		if w := &s.unsure[i]; w.kind == recordSaved && w.index == snapshot.Index && !saved {
			saved = true
			s.pending = append(s.pending, *w)
		}
	}
	i := 0
	for ; !disk.explains(read, snapshot, savedTerm); i++ {
		if i == len(s.unsure) {
			g.forgotten(s)
			return
		}
		if w := &s.unsure[i]; w.kind != recordSaved {
			disk.apply(w)
			s.pending = append(s.pending, *w)
		}
	}
	if disk.log.misses(snapshot) { // the snapshot hides how much of the log is there, and may itself be lost yet
		for _, w := range s.unsure[i:] {
			if w.kind != recordSaved && w.kind != recordWhole {
				s.pending = append(s.pending, w)
			}
		}
	}
	if !saved {
		g.fail(Durability, "%s restarts with a snapshot up to %v, one up to %d was durable", s.id, snapshot,
			s.durable.saved)
	}
}

// explains reports whether a restart that finds h on its disk, with a snapshot up to the given position, holds read. A
// log that does not have the last entry of the snapshot is replaced by it, and an earlier term by savedTerm.
func (h *holdings) explains(read *holdings, snapshot Position, savedTerm Term) bool {
	isRaised := h.term < savedTerm && read.term == savedTerm && read.vote == 0
	if !isRaised && (h.term != read.term || h.vote != read.vote) {
		return false
	}
	if h.log.misses(snapshot) {
		return read.log.end() == snapshot
	}
	last := read.log.last()
	return last == h.log.last() && h.log.holds(last, read.log.at(last).hash)
}

// forgotten reports a restart without something that was durable.
func (g *Ghost) forgotten(s *shadow) {
	read, had := &s.written, &s.durable
	switch {
	case read.term < had.term:
		g.fail(TermSanity, "%s restarts in term %d, term %d was durable", s.id, read.term, had.term)
	case read.term == had.term && read.vote != had.vote && had.vote != 0:
		g.fail(OneVote, "%s restarts with the vote %s in term %d, the vote %s was durable", s.id, read.vote, read.term,
			had.vote)
	case read.term == had.term && read.log.end() == had.log.end():
		first := read.log.firstWithout(had.log.last(), func(i Index) sim.Digest {
			if i < had.log.base {
				return read.log.at(i).hash // the durable log has no entry to compare it with
			}
			return had.log.at(i).hash
		})
		g.fail(Durability, "%s restarts with another log up to %v than that which was durable; it first differs at %v",
			s.id, had.log.end(), read.log.position(first))
	default:
		g.fail(Durability, "%s restarts in term %d with a log up to %v, term %d and a log up to %v were durable", s.id,
			read.term, read.log.end(), had.term, had.log.end())
	}
}

// savedFile takes notice of the file of a snapshot.
func (g *Ghost) savedFile(s *shadow, file []byte) {
	g.saved = file // checked last: the step may also commit what it saves
	if m, ok := readSnapshot(file); ok {
		w := written{seq: g.seq, kind: recordSaved, index: m.last.Index}
		s.written.apply(&w)
		s.pending = append(s.pending, w)
	}
}

// checkState checks a term and a vote that s writes against those that it wrote before: terms do not decrease, and a
// vote stays as long as the term does.
func (g *Ghost) checkState(s *shadow, r *record) {
	switch w := &s.written; {
	case r.term < w.term:
		g.fail(TermSanity, "%s goes from term %d back to %d", s.id, w.term, r.term)
	case r.term == w.term && w.vote != 0 && r.vote != w.vote:
		g.fail(OneVote, "%s voted for %s in term %d, and writes a vote for %s", s.id, w.vote, w.term, r.vote)
	}
}

// checkNode checks the numbered properties of [Node] that hold for its memory alone, and that the disk has what the
// node takes to be on it.
func (g *Ghost) checkNode(s *shadow, n *Node) {
	saved := n.snapshots.last.last.Index
	if n.applied > n.applying || n.applying > n.commit || n.log.base.Index > saved || saved > n.commit {
		g.fail(IndexOrder, "%s has committed %d, handed out %d, applied %d, saved %d and compacted %d", s.id, n.commit,
			n.applying, n.applied, saved, n.log.base.Index)
	}
	if i := n.disk.durable; i != s.ownMatch || i > s.written.log.last() {
		s.ownMatch = i
		if log := &s.written.log; i > log.last() || i > log.base && !s.durable.log.holds(i, log.at(i).hash) {
			g.fail(MatchSanity, "%s takes its log up to %d to be on its disk, which holds %v", s.id, i,
				s.durable.log.end())
		}
	}
}

// misses reports whether the log lacks the last entry of a snapshot.
func (c *chain) misses(snapshot Position) bool {
	i := snapshot.Index
	return i > 0 && (i < c.base || i > c.last() || c.at(i).term != snapshot.Term)
}

// foundGap reports whether the log that s has just found on its disk surely misses the snapshot.
func (s *shadow) foundGap(snapshot Position) bool {
	return s.durable.log.misses(snapshot) &&
		!slices.ContainsFunc(s.unsure, func(w written) bool { return w.kind != recordSaved })
}
