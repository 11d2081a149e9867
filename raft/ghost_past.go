package raft

import (
	"schism/raft/quorum"
	"schism/sim"
)

// Remember gives a ghost that has seen nothing the disks of all servers, the committed entries, and the leader of each
// term. From then on these are facts like any that it has seen: a first start must find its disk, for example. Remember
// is exported for schism's own packages only.
func (g *Ghost) Remember(disks []Declared, committed []Entry, leaders map[sim.Reign]sim.NodeID) {
	for i, d := range disks {
		s := g.shadow(sim.Server(i + 1))
		s.slot = quorum.Slot(i)
		s.cast = grow(s.cast, d.Term)
		s.cast[d.Term] = d.Vote

		h := &s.durable
		h.term = d.Term
		h.vote = d.Vote
		h.saved = d.Snapshot
		for _, e := range d.Log {
			prev := h.log.at(e.Index - 1)
			l := link{term: e.Term, hash: Extend(prev.hash, &e)}
			h.log.put(e.Index, l)
			if _, isKnown := g.origins.find(at(&e)); !isKnown {
				g.origins.add(at(&e), prev.term, l.hash)
			}

			g.lastOf = grow(g.lastOf, e.Term)
			g.lastOf[e.Term] = max(g.lastOf[e.Term], e.Index)
			g.leaderOf = grow(g.leaderOf, e.Term)
			g.leaderOf[e.Term] = leaders[sim.Reign(e.Term)]
		}
		h.log.rebase(d.Snapshot, h.log.at(d.Snapshot))
		s.written.log.copyFrom(&h.log)
	}

	for _, e := range committed {
		hash, _ := g.origins.find(at(&e))
		g.committed = append(g.committed, hash)
		g.committedIn = append(g.committedIn, e.Term)
		g.commits = append(g.commits[:0], commit{Position: at(&e)})
	}
}
