package node

import (
	"maps"
	"slices"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Survey is an observer that collects the facts by which a trial run finds mistakes in a test.
type Survey struct {
	// Attempts lists the attempts of clients that had a result, in order.
	Attempts []Attempt
	// Patience, if not 0, ends the run with [Unreached] if the clients have reached no server for that long.
	Patience time.Duration
	// LocalReads, if not nil, replaces the requests of the run's [Comparison]. The run then ends with the comparison,
	// and is not judged: a user's judge need not expect a history without operations, or without reads.
	LocalReads []Command
	// LocalStates has the state for each request of the comparison. It is nil unless all servers have agreed.
	LocalStates map[Command]string
	// HasSuspectReads is set if a peer may have answered one of these requests. CutsServers, which needs LocalReads,
	// makes the run find that out. Forwarded then has the server and the request that need a peer, or is zero.
	// IsSlowedByCut is set if a server has taken much longer to answer without its peers.
	HasSuspectReads, CutsServers, IsSlowedByCut bool
	Forwarded                                   Attempt

	// ports holds the ports of all listeners. The value is set if other nodes can connect.
	ports map[uint16]bool
	// listeners holds each node with each port on which it has listened.
	listeners map[listener]bool
	// held holds the bytes that each server has written to its disk, or received from other servers.
	held map[sim.NodeID][]byte
	// lastHeard holds the last time at which one server has received data from another.
	lastHeard map[[2]sim.NodeID]sim.Time
	// peerPorts holds the ports on which a server has accepted a connection from another one.
	peerPorts map[uint16]bool
	// processes holds the last process of each node, and ends those that were running at the end.
	processes map[sim.NodeID]*process
	ends      map[sim.NodeID]processEnd
	run       *Run
	// servedAt is the end of the last successful attempt.
	servedAt sim.Time
	// isReached is set once a client has reached a server or a dependency, after the first call of an operation.
	isReached bool
	// isCut is set once no server receives anything from another.
	isCut bool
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
		processes: map[sim.NodeID]*process{}, peerPorts: map[uint16]bool{}}
}

// Observe implements [sim.Observer].
func (s *Survey) Observe(v sim.View, st *sim.StepInfo) error {
	if err := s.awaitContact(v, st); err != nil {
		return err
	}
	if s.LocalReads != nil && s.run != nil && s.run.Comparison.report != nil {
		return sim.Violatef("compared", "the local reads have ended")
	}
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
	if p.run == s.run && classify.IsServer(p.id) {
		s.processes[p.id] = p
		s.measure(p, st.At)
	}
	if c := p.run.channels[st.Event.Chan]; c != nil && st.Event.Kind == sim.Opened && classify.IsServer(p.id) &&
		classify.IsServer(st.Event.From) {
		s.peerPorts[c.route.To.Port()] = true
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

// Unreached is the ID of the violation with which a survey ends a run; see Survey.Patience.
const Unreached = "unreached"

// awaitContact returns the violation [Unreached] once it is due.
func (s *Survey) awaitContact(v sim.View, st *sim.StepInfo) error {
	if s.isReached || len(v.History()) == 0 {
		return nil
	}
	isOfClient := func(id sim.NodeID) bool { return id.IsClient() && !id.IsDependency() }
	_, isData := st.Event.Msg.(*segment)
	s.isReached = isOfClient(st.Event.From) && !isOfClient(st.Node) && (isData || st.Event.Kind == sim.Opened)
	if !s.isReached && s.Patience > 0 && st.At.Sub(v.History()[0].Call) > s.Patience {
		return sim.Violatef(Unreached, "no client has reached any server")
	}
	return nil
}

// IsForPeers reports whether a server has accepted a connection from another one on a port.
func (s *Survey) IsForPeers(port int) bool { return s.peerPorts[uint16(port)] }

// add records an attempt. s may be nil.
func (s *Survey) add(a Attempt) {
	if s == nil {
		return
	}
	s.Attempts = append(s.Attempts, a)
	if a.Outcome == sim.OK {
		s.servedAt = a.Ended
	}
}

// keepStates records the answers on which all servers have agreed. s may be nil.
func (s *Survey) keepStates(answers map[Command]localState) {
	if s == nil {
		return
	}
	s.LocalStates = map[Command]string{}
	for request, answer := range answers { // order: fills a map
		s.LocalStates[request] = answer.state
	}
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
