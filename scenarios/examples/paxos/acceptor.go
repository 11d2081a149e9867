package paxos

import "schism/sim"

// joinBallot promises to ignore all ballots below b, including the server's own.
func (s *server) joinBallot(b ballot, out *sim.Effects) {
	s.promised, s.role = b, follower
	s.persist(proposal{ballot: b}, out)
	s.awaitLeader(out)
}

// handlePrepare is phase 1b. The promise leaves once it is durable.
func (s *server) handlePrepare(from sim.NodeID, m *message, out *sim.Effects) {
	out.Sync(0)
	out.SendSafe(from, &message{kind: promise, ballot: m.ballot, proposals: after(m.slot, s.accepted)})
}

// handleAccept is phase 2b. The confirmation leaves once the proposals are durable.
func (s *server) handleAccept(from sim.NodeID, m *message, out *sim.Effects) {
	for _, p := range m.proposals {
		if s.accepted[p.slot] != p {
			s.accepted[p.slot] = p
			s.persist(p, out)
		}
	}
	out.Sync(0)
	out.SendSafe(from, &message{kind: accepted, ballot: m.ballot, proposals: m.proposals})
}
