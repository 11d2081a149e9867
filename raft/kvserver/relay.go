package kvserver

import (
	"fmt"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/sim"
)

// This file serves linearizable reads at a follower with Raft.ForwardProposals (thesis §6.4):
//
//  1. The follower sends the read to its leader, as a Relayed.
//  2. The leader confirms it like a read of its own, and returns it with the index, as a ReadIndexResponse.
//  3. The follower answers once it has applied that index.
//
// The read travels in both messages. So the follower keeps nothing until step 3, and cannot take an index from before
// its restart for that of a newer read. If a message is lost, the client gets no answer.

// Relayed is a read that a follower passes on to its leader. The leader itself sends a refusal to the client, and also
// the answer about a lease, whose time only it has.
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

// ReadIndexResponse returns a [Relayed] to its sender, which answers the read once it has applied Index.
type ReadIndexResponse struct {
	Read  Relayed
	Index raft.Index
}

// Kind returns "ReadIndexResponse".
func (*ReadIndexResponse) Kind() string { return "ReadIndexResponse" }

// Fold mixes every field into d.
func (m *ReadIndexResponse) Fold(d sim.Digest) sim.Digest { return m.Read.Fold(d.Mix(uint64(m.Index))) }

// String returns the read and its index, "c1 #7 get x at index 12".
func (m *ReadIndexResponse) String() string { return fmt.Sprintf("%v at index %d", &m.Read, m.Index) }

// caller returns the recipient of the answer.
func (m *Relayed) caller() caller {
	r := m.Request
	return caller{m.Client, r.Session, r.Seq, r.Attempt, r.Op.Kind}
}

// relays reports whether this server, which does not lead, passes op on as a [Relayed].
func (s *Server) relays(op *kvapi.Op) bool {
	return s.raft.ForwardProposals && s.raft.Leader() != 0 && !op.Writes() && op.Kind != kvapi.MoveLeader
}

// handleRelayed takes a read, or refuses it: it is not passed on a second time.
func (s *Server) handleRelayed(follower sim.NodeID, m *Relayed, out *sim.Effects) {
	r := read{op: &m.Request.Op, from: m.caller()}
	if !s.leads() {
		s.refuse(r.from, kvapi.ErrNotLeader, out)
		return
	}
	if !isAboutLease(r.op) {
		r.follower = follower
	}
	s.readSafely(r, out)
}

// returnRead sends the confirmed read r back to its follower.
func returnRead(r *read, out *sim.Effects) {
	request := &kvapi.Request{Session: r.from.session, Seq: r.from.seq, Attempt: r.from.attempt, Op: *r.op}
	out.Send(r.follower, &ReadIndexResponse{Relayed{r.from.client, request}, r.index})
}

// handleReadIndex lets a read wait for its index. The index stays right if the leader has changed since.
func (s *Server) handleReadIndex(m *ReadIndexResponse, out *sim.Effects) {
	from := m.Read.caller()
	if len(s.reads) >= s.policy.maxReads {
		s.refuse(from, kvapi.ErrTooManyRequests, out)
		return
	}
	s.lastRead++
	s.reads = append(s.reads, read{id: s.lastRead, confirmed: true, index: m.Index, op: &m.Read.Request.Op, from: from})
}
