package zab

import "schism/sim"

// remembered has the versions of ensembles that a server has put in force: sure must survive a restart, and next must
// once the write seq is durable.
type remembered struct {
	sure, next Zxid
	seq        sim.WriteSeq
}

// checkInForce checks that the ensemble in force is not older than the last reconfig that p has committed, nor than the
// one that was in force when its writes were last durable. p had committed up to before when the step began.
func (g *Ghost) checkInForce(s *shadow, p *Peer, ev *sim.Event, before Index) {
	r, version := &s.inForce, p.ensemble.Version
	switch {
	case ev.Kind == sim.Start:
		if version < r.sure {
			g.fail(ActiveCommitted, "%s starts with the ensemble %v, and had %v in force", s.id, version, r.sure)
		}
		r.next, r.seq = version, g.world.Written(s.id)
	case version != r.next:
		r.next, r.seq = version, max(g.seq, g.world.Written(s.id))
	case ev.Kind == sim.Synced && r.seq <= g.world.Durable(s.id):
		r.sure = r.next
	}
	for i := min(p.committed, g.Committed()); i > before; i-- {
		if z := g.at(i).zxid; z > version && g.reconfigs[z] != nil {
			g.fail(ActiveCommitted, "%s has committed the reconfig %v, and has %v in force", s.id, z, version)
		}
	}
}
