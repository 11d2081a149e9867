package cluster

import (
	"slices"
	"time"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/sim"
)

// Timeout is the provocation that ends the election timeout of a Raft server: "provoke n2 timeout".
const Timeout = "timeout"

// ElectionTimer is the ID of the election timer in package raft.
const ElectionTimer sim.TimerID = 0

// RaftServer is a server whose election timer can be forced and, in a classroom run, drawn. A raft.Node restarts its
// timer lazily, so its next deadline is undecided most of the time. RaftServer restarts it with every heartbeat and
// every granted vote, as the paper does (Raft §5.2).
type RaftServer struct {
	*kvserver.Server
	cluster *Cluster
}

// Decorate returns s as a RaftServer.
func (c *Cluster) Decorate(s *kvserver.Server) *RaftServer { return &RaftServer{s, c} }

// Decorated returns the wrapped server.
func (s *RaftServer) Decorated() *kvserver.Server { return s.Server }

// Step implements [sim.Machine].
func (s *RaftServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	n, eager := s.Raft(), s.cluster.Classroom
	_, forced := ev.Msg.(*raft.Expired)
	if n.Role() != raft.Leader && (forced || eager && ev.Kind == sim.Timeout && ev.Timer == ElectionTimer) {
		s.campaign(now, ev.Wall, out)
		return
	}
	if forced {
		return
	}
	s.Server.Step(now, ev, out)
	m, appends := ev.Msg.(*raft.AppendEntries)
	switch {
	case !eager || n.Role() == raft.Leader:
	case now == 0 && n.ID().Number() == s.cluster.Servers: // the last server leads first, as in ZAB
		out.SetTimer(ElectionTimer, n.ElectionMin, n.ElectionMin+Latency)
	case now == 0:
		out.SetTimer(ElectionTimer, n.ElectionMin+100*time.Millisecond, n.ElectionMax)
	case appends && m.Term == n.Term() || slices.ContainsFunc(out.List(), grantsVote):
		out.SetTimer(ElectionTimer, n.ElectionMin, n.ElectionMax)
	}
}

// campaign fires the election timer, and fires it again if the node has only rearmed it.
func (s *RaftServer) campaign(now, wall sim.Time, out *sim.Effects) {
	timeout := sim.Event{Kind: sim.Timeout, Timer: ElectionTimer, Wall: wall}
	if s.Server.Step(now, timeout, out); len(out.List()) == 1 {
		s.Server.Step(now, timeout, out)
	}
}

func grantsVote(f sim.Effect) bool {
	m, ok := f.Msg.(*raft.RequestVoteResponse)
	return ok && m.Granted && !m.PreVote
}

// Expire returns the sender and the message of the provocation [Timeout], or nil if m has no election timer.
func Expire(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
	if _, ok := m.(*RaftServer); !ok {
		return 0, nil
	}
	return id, &raft.Expired{}
}
