package etcdraft

import (
	"time"

	"schism/sim"
)

// contacts records when a server last received a message from each peer. It stands in for the connections of a real
// transport.
type contacts struct {
	// now is the time of the current event, and last that of the last message, by the number of the peer.
	now  sim.Time
	last []sim.Time
}

// heard records a message from the peer.
func (c *contacts) heard(peer sim.NodeID) {
	for len(c.last) <= peer.Number() {
		c.last = append(c.last, 0)
	}
	c.last[peer.Number()] = c.now
}

// silent reports whether the peer has sent nothing for the given number of ticks.
func (s *Server) silent(peer uint64, ticks int) bool {
	c := &s.contacts
	return peer >= uint64(len(c.last)) || c.now.Sub(c.last[peer]) > time.Duration(ticks)*s.cfg.Tick
}

// checkReachable reports a follower as unreachable if it has not answered the last heartbeats.
func (s *Server) checkReachable(follower uint64) {
	if s.cfg.ReportUnreachable && s.silent(follower, 2*s.cfg.Options.HeartbeatTick) {
		s.node.ReportUnreachable(follower)
	}
}

// inTouch reports whether the server leads, or has heard from its leader within an election timeout. The library never
// forgets the leader of a server that cannot campaign, such as a removed one.
func (s *Server) inTouch() bool {
	leader := s.Leader()
	return leader == s.ID() || leader != 0 && !s.silent(s.soft.Lead, s.cfg.Options.ElectionTick)
}

// refuses reports whether the store must refuse requests; see Config.RequireLeader.
func (s *Server) refuses() bool { return s.cfg.RequireLeader && !s.inTouch() }
