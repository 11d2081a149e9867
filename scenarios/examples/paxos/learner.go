package paxos

import (
	"schism/checker"
	"schism/sim"
)

// handleHeartbeat asks the leader for the decisions that this server has missed.
func (s *server) handleHeartbeat(from sim.NodeID, m *message, out *sim.Effects) {
	s.awaitLeader(out)
	if s.applied < m.slot {
		out.Send(from, &message{kind: fetch, slot: s.applied})
	}
}

// learn records chosen proposals, and applies the log up to its first hole.
func (s *server) learn(chosen []proposal, out *sim.Effects) {
	for _, p := range chosen {
		if s.chosen[p.slot] != p {
			s.chosen[p.slot] = p
			s.decisions = append(s.decisions, checker.Decision{Position: p.slot, Value: p.command.String()})
		}
	}
	for {
		p, ok := s.chosen[s.applied+1]
		if !ok {
			return
		}
		s.applied++
		s.execute(p.command, out)
		s.decisions = append(s.decisions,
			checker.Decision{Kind: checker.Applied, Position: s.applied, Value: p.command.String(), State: s.digest()})
	}
}

// execute applies c to the store and answers its client. A command that the client has sent again can be in several
// slots, and takes effect only in the first.
func (s *server) execute(c command, out *sim.Effects) {
	if c.number > s.executed[c.client] {
		s.executed[c.client] = c.number
		if c.op.Put {
			s.values[c.op.Key] = c.op.Value
		}
	}
	if r := s.waiting[c.client]; r != nil && r.Number == c.number {
		reply := r.Answer(s.values[c.op.Key])
		reply.At = s.applied
		out.Send(c.client, reply)
		delete(s.waiting, c.client)
	}
}

// digest returns a digest of the store.
func (s *server) digest() sim.Digest {
	sum := sim.Digest(1)
	for key, value := range s.values { // order: addition is commutative
		sum += sim.Digest(0).MixString(key).MixString(value)
	}
	return sum
}
