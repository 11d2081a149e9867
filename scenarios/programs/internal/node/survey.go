package node

import (
	"maps"
	"slices"

	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Survey is an observer that collects the facts by which a trial run finds mistakes in a test.
type Survey struct {
	// Attempts lists the attempts of clients that had a result, in order.
	Attempts []Attempt

	// ports holds the ports of all listeners. The value is set if other nodes can connect.
	ports map[uint16]bool
	// listeners holds each node with each port on which it has listened.
	listeners map[listener]bool
	// held holds the bytes that each server has written to its disk, or received from other servers.
	held map[sim.NodeID][]byte
	// lastHeard holds the last time at which one server has received data from another.
	lastHeard map[[2]sim.NodeID]sim.Time
	// unanswered maps the connections on which a client has sent the last data to their servers.
	unanswered map[sim.ChanID]sim.NodeID
	// ends holds the processes that were running at the end.
	ends map[sim.NodeID]processEnd
	run  *Run
}

type listener struct {
	node sim.NodeID
	port uint16
}

// Attempt is an operation at one server, with its result.
type Attempt struct {
	At      sim.Time
	Op      any
	Server  sim.NodeID
	Outcome sim.Outcome
	Output  any
	// Reply is the server's reply as patterns match it, or "". Problem explains an outcome other than OK.
	Reply, Problem string
	// Noncommittal is that of the Answer.
	Noncommittal bool
	// IsAnswered is set if a server has replied, or a client program has returned an error.
	IsAnswered bool
	// Began and Ended are the world's times of the attempt, and Seq is the event of its end.
	Began, Ended sim.Time
	Seq          uint64
}

// maxHeld bounds the bytes that are kept for each server.
const maxHeld = 64 << 20

// NewSurvey returns an observer for one run.
func NewSurvey() *Survey {
	return &Survey{ports: map[uint16]bool{}, listeners: map[listener]bool{}, held: map[sim.NodeID][]byte{},
		lastHeard: map[[2]sim.NodeID]sim.Time{}, ends: map[sim.NodeID]processEnd{},
		unanswered: map[sim.ChanID]sim.NodeID{}}
}

// Observe implements [sim.Observer].
func (s *Survey) Observe(_ sim.View, st *sim.StepInfo) error {
	s.trackRequests(st)
	p := processOf(st.Machine)
	if p == nil {
		return nil
	}
	if s.run == nil { // a rerun has another Run, and no survey
		s.run, p.run.survey = p.run, s
		p.run.lookForRaft()
		if p.run.Lease != nil {
			p.run.Lease.MakeTrial()
		}
	}
	for port, reachable := range p.listening { // order: fills a map
		s.ports[port] = s.ports[port] || reachable
		s.listeners[listener{p.id, port}] = true
	}
	if m, ok := st.Event.Msg.(*segment); ok && !st.Event.From.IsClient() && st.Event.From != st.Node &&
		(m.op == wire.Bytes || m.op == wire.Datagram) {
		s.lastHeard[[2]sim.NodeID{st.Node, st.Event.From}] = st.At
		s.keep(st.Node, m.data)
	}
	return nil
}

// keep records data that a server holds. s may be nil.
func (s *Survey) keep(id sim.NodeID, data []byte) {
	if s != nil && len(s.held[id]) < maxHeld {
		s.held[id] = append(s.held[id], data...)
	}
}

// Ports returns the ports on which servers have listened: for other nodes, and for their own node only.
func (s *Survey) Ports() (reachable, private []int) {
	for _, port := range slices.Sorted(maps.Keys(s.ports)) {
		if s.ports[port] {
			reachable = append(reachable, int(port))
		} else {
			private = append(private, int(port))
		}
	}
	return reachable, private
}

// PortsOf returns the ports on which a node has listened, in ascending order.
func (s *Survey) PortsOf(id sim.NodeID) (ports []int) {
	for _, port := range slices.Sorted(maps.Keys(s.ports)) {
		if s.listeners[listener{id, port}] {
			ports = append(ports, int(port))
		}
	}
	return ports
}

// Holds reports whether a server has written a value to its disk or received it from another server, as it is, in
// hexadecimal or in base64.
func (s *Survey) Holds(id sim.NodeID, value string) bool {
	return copies.NewPattern(value).OccursIn(s.held[id])
}

// Talk reports whether one of two servers has received data from the other after a time.
func (s *Survey) Talk(a, b sim.NodeID, after sim.Time) bool {
	return max(s.lastHeard[[2]sim.NodeID{a, b}], s.lastHeard[[2]sim.NodeID{b, a}]) > after
}
