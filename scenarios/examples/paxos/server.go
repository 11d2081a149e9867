package paxos

import (
	"maps"
	"slices"
	"time"

	"schism/checker"
	"schism/sim"
	"schism/sim/wal"
)

// A server has one timer: for the next heartbeat if it leads, and otherwise for the next campaign.
const (
	timer             sim.TimerID = 0
	heartbeatInterval             = 100 * time.Millisecond
	electionTimeout               = 400 * time.Millisecond
)

type role uint8

const (
	follower role = iota
	candidate
	leader
)

type server struct {
	id      sim.NodeID
	servers []sim.NodeID
	// A ballot needs election promises, and a proposal needs commit votes.
	election, commit int

	// The acceptor. Only this part survives a crash.
	wal      wal.Log
	promised ballot
	accepted map[slot]proposal

	// The proposer. The ballot of a candidate or leader is the one that it has promised.
	role     role
	promises map[sim.NodeID]bool
	reported map[slot]proposal // the proposal of the highest ballot in the promises
	last     slot              // the last slot that the leader has used
	pending  map[slot]proposal // proposed and not chosen yet
	votes    map[slot]map[sim.NodeID]bool

	// The learner and its store.
	chosen    map[slot]proposal
	applied   slot
	values    map[string]string
	executed  map[sim.NodeID]uint64 // the number of each client's last command
	waiting   map[sim.NodeID]*request
	decisions []checker.Decision // for the harness only
}

func newServer(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	majority := len(servers)/2 + 1
	return &server{id: id, servers: servers, election: majority, commit: majority,
		accepted: map[slot]proposal{}, chosen: map[slot]proposal{},
		values: map[string]string{}, executed: map[sim.NodeID]uint64{}, waiting: map[sim.NodeID]*request{}}
}

// Reign implements [sim.Leader], so that faults can aim at the leader.
func (s *server) Reign() (sim.Reign, bool) { return s.promised, s.role == leader }

// Step implements [sim.Machine].
func (s *server) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		if err := s.restore(ev.Disk, out); err != nil {
			out.Exit(err.Error())
			return
		}
		s.awaitLeader(out)
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Timeout:
		if s.role == leader {
			s.sendHeartbeat(out)
		} else {
			s.campaign(out)
		}
	case sim.Receive:
		switch m := ev.Msg.(type) {
		case *request:
			s.handleRequest(m, out)
		case *message:
			s.receive(ev.From, m, out)
		}
	}
}

func (s *server) receive(from sim.NodeID, m *message, out *sim.Effects) {
	if m.ballot > s.promised {
		s.joinBallot(m.ballot, out)
	}
	switch {
	case m.kind == takeOver:
		s.campaign(out)
	case m.kind == fetch:
		out.Send(from, &message{kind: decide, proposals: after(m.slot, s.chosen)})
	case m.kind == decide:
		s.learn(m.proposals, out)
	case m.ballot < s.promised:
		out.Send(from, &message{kind: reject, ballot: s.promised})
	case m.kind == prepare:
		s.handlePrepare(from, m, out)
	case m.kind == promise && s.role == candidate:
		s.handlePromise(from, m, out)
	case m.kind == accept:
		s.handleAccept(from, m, out)
	case m.kind == accepted && s.role == leader:
		s.handleAccepted(from, m, out)
	case m.kind == heartbeat && from != s.id:
		s.handleHeartbeat(from, m, out)
	}
}

// awaitLeader restarts the election timeout.
func (s *server) awaitLeader(out *sim.Effects) {
	out.SetTimer(timer, electionTimeout, 2*electionTimeout)
}

// broadcast sends m to all servers, this one included.
func (s *server) broadcast(m *message, out *sim.Effects) {
	for _, n := range s.servers {
		out.Send(n, m)
	}
}

// after returns the proposals for the slots after n, in order.
func after(n slot, proposals map[slot]proposal) []proposal {
	var list []proposal
	for _, i := range slices.Sorted(maps.Keys(proposals)) {
		if i > n {
			list = append(list, proposals[i])
		}
	}
	return list
}
