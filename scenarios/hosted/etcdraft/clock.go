package etcdraft

import (
	"math"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"go.etcd.io/raft/v3"

	"schism/sim"
)

// clock counts the ticks of a server. Most ticks only increase a counter of the library, so they are no events: the
// server makes up for them before the next event, and wakes up for the next tick that can do more.
//
// A process that is paused gets no ticks, as with time.Ticker, except those until it would have woken up.
type clock struct {
	// ticks is the number of ticks so far, and last the time of the last one.
	ticks uint64
	last  sim.Time
	// wake is the tick for which the timer is set.
	wake uint64
	// quiet is a tick at or before the one at which the library began to wait for a leader.
	quiet uint64
	// beat is the tick of the last heartbeats of a leader; 0 if it is not known. A transfer of the leadership restarts
	// one of the library's counters. Then single is set, and every tick is an event until the role changes.
	beat   uint64
	single bool
	// counter is nil if the release of the library has no such method.
	counter tickCounter
}

// tickCounter is a library that can count a tick of a follower without looking whether an election is due.
type tickCounter interface{ TickQuiesced() }

// count gives an idle follower those of the due ticks that come before the one for which it wakes up, and returns the
// number of the others.
func (c *clock) count(s *Server, due int) (left int) {
	if due == 0 || c.counter == nil || s.soft.RaftState != raft.StateFollower || !s.idle() {
		return due
	}
	for ; due > 0 && c.ticks+1 < c.wake; due-- {
		c.ticks++
		c.counter.TickQuiesced()
	}
	return due
}

// due returns the number of ticks since the last event.
func (c *clock) due(s *Server, now sim.Time) int {
	if now.Sub(c.last) < s.cfg.Tick {
		return 0
	}
	passed := now.Sub(c.last) / s.cfg.Tick
	c.last = c.last.Add(passed * s.cfg.Tick)
	return int(min(uint64(passed), c.wake-min(c.wake, c.ticks)))
}

// tick is one tick. If the library then has something ready, it was idle before, and this tick is the last one before
// the event, the tick was the end of a timeout.
func (c *clock) tick(s *Server, last bool) {
	c.ticks++
	if !last {
		s.node.Tick()
		return
	}
	idle := s.idle()
	s.node.Tick()
	switch {
	case c.ticks < c.wake || !idle || !s.node.HasReady():
	case s.soft.RaftState == raft.StateLeader:
		c.beat = c.ticks
	default:
		c.quiet = c.ticks
	}
}

// heard notes the message l. Those of the leader restart the election timeout.
func (c *clock) heard(s *Server, l *Letter) {
	switch l.kind() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if s.idle() && l.term() >= s.storage.state.term { // else the library may be in a later term
			c.quiet = c.ticks
		}
	case pb.MsgTransferLeader:
		c.single = true
	}
}

// next returns the next tick that can do more than increase a counter.
func (c *clock) next(s *Server) uint64 {
	election, heartbeat := uint64(s.cfg.Options.ElectionTick), uint64(s.cfg.Options.HeartbeatTick)
	next := uint64(math.MaxInt32) + c.ticks
	if s.waiting {
		next = c.ticks + retryEvery - c.ticks%retryEvery
	}
	if len(s.snapshots) > 0 {
		next = min(next, s.snapshots[0].at+election+1)
	}
	acts := c.quiet + election
	if s.soft.RaftState == raft.StateLeader {
		acts = c.beat + heartbeat
		if c.beat == 0 || c.single || election%heartbeat != 0 {
			acts = 0
		}
	}
	return max(min(next, acts), c.ticks+1)
}

// set sets the timer for the next tick that matters.
func (c *clock) set(s *Server, now sim.Time, out *sim.Effects) {
	next := c.next(s)
	if next == c.wake {
		return
	}
	c.wake = next
	wait := max(c.last.Add(time.Duration(next-c.ticks)*s.cfg.Tick).Sub(now), 1)
	out.SetTimer(timerTick, wait, wait)
}
