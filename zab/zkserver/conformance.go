package zkserver

import (
	"math"

	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// snapshotRule is the ID of the violation that a [Conformance] reports.
const snapshotRule = "zk-snapshot-rule"

// Conformance is a [sim.Observer] that checks the rule of fuzzy snapshots: a snapshot and the transactions since its
// start restore the tree. A crash seldom hits the one snapshot that breaks the rule, so Conformance rehearses the
// recovery on a copy while the snapshot is written. It belongs to one run.
type Conformance struct {
	// Server returns the server that a machine is or wraps, nil if there is none.
	Server func(sim.Machine) *Server
	// rehearsed is the highest applied index at which a recovery has been rehearsed.
	rehearsed zab.Index
}

// Observe implements [sim.Observer].
func (c *Conformance) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(c, sim.TopicTask)
	if st.Event.Kind != sim.TaskRun || st.Event.Task != taskApply {
		return nil
	}
	s := c.Server(st.Machine)
	if s == nil || s.saving.at == 0 || s.applied <= max(c.rehearsed, s.saving.at) || s.applied < s.exact {
		return nil
	}
	c.rehearsed = s.applied
	if r, ok := recovered(s); ok && r.tree.Digest() != s.tree.Digest() {
		return sim.Violatef(snapshotRule, "%s would not recover its tree at %v from the snapshot that it began at "+
			"transaction %d and the log up to %d", st.Node, s.tree.LastProcessed(), s.saving.at, s.applied)
	}
	return nil
}

// recovered returns a server with the tree that s would recover if it completed its snapshot now and crashed. ok is
// false if the log of s no longer holds the transactions for that.
func recovered(s *Server) (r *Server, ok bool) {
	history := s.peer.History()
	if s.saving.at < history.Base().Index || s.applied > history.LastIndex() {
		return nil, false
	}
	snapshot := s.saving.tree.Clone()
	snapshot.Write(&s.tree, math.MaxInt)
	r = &Server{policy: s.policy}
	r.restore(&zab.Snapshot{Position: zab.Position{Index: s.saving.at}, State: frame(s.applied, snapshot.Bytes())})
	for _, t := range history.Txns(r.applied, s.applied) {
		txn, err := zkapi.DecodeTxn(t.Data)
		if err != nil {
			return nil, false
		}
		_, r.changes = r.tree.Apply(zkapi.Zxid(t.Zxid), &txn, r.changes[:0])
	}
	return r, true
}
