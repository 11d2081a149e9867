package zab

import "schism/sim"

// Remember gives a ghost that has seen nothing the disks of all servers, the committed transactions, and the leader of
// each epoch. It is exported for schism's own packages only.
func (g *Ghost) Remember(disks []Declared, committed []Txn, leaders map[sim.Reign]sim.NodeID) {
	for i, d := range disks {
		s := g.shadow(sim.Server(i + 1))
		s.promised = d.Accepted // to a leader that will never propose it again

		h := &s.durable
		h.accepted = d.Accepted
		h.current = d.Current
		h.snapshot = d.Snapshot
		for k, t := range d.History {
			prev := h.history.links[k]
			l := link2{t.Zxid, Extend(prev.hash, &t)}
			h.history.put(Index(k+1), l)
			g.made[t.Zxid] = origin{l.hash, prev.zxid}

			e := t.Zxid.Epoch()
			for Epoch(len(g.leaderOf)) <= e {
				g.leaderOf = append(g.leaderOf, 0)
				g.lastOf = append(g.lastOf, 0)
			}
			g.leaderOf[e] = leaders[sim.Reign(e)]
			g.lastOf[e] = max(g.lastOf[e], t.Zxid.Counter())
		}
		h.history.rebase(d.Snapshot, h.history.links[d.Snapshot])
	}

	for _, t := range committed {
		g.committed = append(g.committed, link2{t.Zxid, g.made[t.Zxid].hash})
		g.committedIn = append(g.committedIn, t.Zxid.Epoch())
	}
}
