package kvserver

import (
	"schism/raft/kvapi"
	"schism/sim"
)

// Relayed is a read that a follower with Raft.ForwardProposals passes on to its leader, which answers the client. If
// the message is lost, the client gets no answer.
type Relayed struct {
	Client sim.NodeID
	// Request belongs to the client and is shared.
	Request *kvapi.Request
}

// Kind returns "Relayed".
func (*Relayed) Kind() string { return "Relayed" }

// Fold mixes every field into d.
func (m *Relayed) Fold(d sim.Digest) sim.Digest { return m.Request.Fold(d.Mix(uint64(m.Client))) }

// String returns the client and its request, "c1 #7 get x".
func (m *Relayed) String() string { return m.Client.String() + " " + m.Request.String() }

// relays reports whether this server, which does not lead, passes op on as a [Relayed].
func (s *Server) relays(op *kvapi.Op) bool {
	return s.raft.ForwardProposals && s.raft.Leader() != 0 && !op.Writes() && op.Kind != kvapi.MoveLeader
}

// handleRelayed takes a read, or refuses it: it is not passed on a second time.
func (s *Server) handleRelayed(m *Relayed, out *sim.Effects) {
	r := m.Request
	from := caller{m.Client, r.Session, r.Seq, r.Attempt, r.Op.Kind}
	if !s.leads() {
		s.refuse(from, kvapi.ErrNotLeader, out)
		return
	}
	s.readSafely(from, &r.Op, out)
}
