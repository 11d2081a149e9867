package paxos

import "schism/sim"

// campaign is phase 1a, for all slots that the server has not applied. The ballot is durable before any other server
// sees it, so that it is not used again after a crash.
func (s *server) campaign(out *sim.Effects) {
	n := ballot(len(s.servers))
	s.joinBallot((s.promised/n+1)*n+ballot(s.id.Number()-1), out)
	s.role, s.promises, s.reported = candidate, map[sim.NodeID]bool{}, map[slot]proposal{}
	out.Sync(0)
	for _, to := range s.servers {
		out.SendSafe(to, &message{kind: prepare, ballot: s.promised, slot: s.applied})
	}
}

func (s *server) handlePromise(from sim.NodeID, m *message, out *sim.Effects) {
	for _, p := range m.proposals {
		if p.ballot > s.reported[p.slot].ballot {
			s.reported[p.slot] = p
		}
	}
	s.promises[from] = true
	if len(s.promises) >= s.election {
		s.becomeLeader(out)
	}
}

// becomeLeader proposes again every command that may have been chosen, and no-ops for the holes between them.
func (s *server) becomeLeader(out *sim.Effects) {
	s.role, s.last = leader, s.applied
	s.pending, s.votes = map[slot]proposal{}, map[slot]map[sim.NodeID]bool{}
	for _, p := range after(s.applied, s.reported) {
		for s.last+1 < p.slot {
			s.propose(command{})
		}
		s.propose(p.command)
	}
	s.sendHeartbeat(out)
}

// propose assigns the next slot to c.
func (s *server) propose(c command) proposal {
	s.last++
	s.pending[s.last], s.votes[s.last] = proposal{s.last, s.promised, c}, map[sim.NodeID]bool{}
	return s.pending[s.last]
}

// handleRequest is phase 2a, for the command of a client.
func (s *server) handleRequest(r *request, out *sim.Effects) {
	if s.role != leader {
		out.Send(r.Client, r.Refuse())
		return
	}
	s.waiting[r.Client] = r
	p := s.propose(command{r.Client, r.Number, r.Op})
	s.broadcast(&message{kind: accept, ballot: s.promised, proposals: []proposal{p}}, out)
}

// sendHeartbeat also repeats phase 2a for all pending proposals, since messages may be lost.
func (s *server) sendHeartbeat(out *sim.Effects) {
	s.broadcast(&message{kind: heartbeat, ballot: s.promised, slot: s.applied}, out)
	if len(s.pending) > 0 {
		s.broadcast(&message{kind: accept, ballot: s.promised, proposals: after(0, s.pending)}, out)
	}
	out.SetTimer(timer, heartbeatInterval, heartbeatInterval)
}

// handleAccepted counts votes. A proposal is chosen once a quorum has accepted it.
func (s *server) handleAccepted(from sim.NodeID, m *message, out *sim.Effects) {
	var chosen []proposal
	for _, p := range m.proposals {
		votes, open := s.votes[p.slot]
		if !open {
			continue
		}
		votes[from] = true
		if len(votes) >= s.commit {
			chosen = append(chosen, s.pending[p.slot])
			delete(s.pending, p.slot)
			delete(s.votes, p.slot)
		}
	}
	if len(chosen) > 0 {
		s.learn(chosen, out)
		s.broadcast(&message{kind: decide, proposals: chosen}, out)
	}
}
