package cluster

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
	"schism/sim/printable"
)

// operator is the client that sends init and topology. It is no node of the world.
const operator = "c0"

// The times within which a node must answer its setup, as in Maelstrom.
const initTimeout, topologyTimeout = 10 * time.Second, 5 * time.Second

// The timers of a server. Its program has the highest ones.
const (
	// timerSetup sends the next request of the setup, and timerDeadline ends the wait for its reply.
	timerSetup sim.TimerID = iota
	timerDeadline
	// timerRelease ends the time in which the messages of other nodes are held back.
	timerRelease
)

// server is the machine of one life of a node.
//
// Most nodes handle each message in a goroutine of its own, so a message that follows init at once could overtake it.
// Maelstrom's nodes rarely meet that race, since they start long before their first message to each other. A server
// therefore holds back the messages of other nodes until its setup is complete. It does so only during the startup,
// since a node may need an answer from another one to complete its setup.
type server struct {
	node.Piped
	run    *run
	id     sim.NodeID
	reader protocol.Reader

	// setup lists the requests of the operator that have no reply yet. stray is the last message to the operator that
	// was not such a reply, or nil.
	setup []*protocol.Message
	stray *protocol.Message
	// held collects the messages of other nodes while isHolding is set.
	held      []*protocol.Message
	isHolding bool
	// requests holds the messages that the node may answer. It is filled only in the runs that a report shows.
	requests map[requestID]*protocol.Message
}

// requestID identifies a request by its sender and its msg_id.
type requestID struct{ src, msgID string }

func newServer(r *run, id sim.NodeID) *server {
	s := &server{Piped: node.NewPiped(r.host, id, r.Program), run: r, id: id, isHolding: true,
		requests: map[requestID]*protocol.Message{}}
	var names []string
	for _, id := range r.host.Servers {
		names = append(names, id.String())
	}
	bodies := []protocol.Body{{"type": "init", "msg_id": 1, "node_id": id.String(), "node_ids": names}}
	if r.Workload.HasTopology {
		bodies = append(bodies, protocol.Body{"type": "topology", "msg_id": 2, "topology": r.Topology.Of(names)})
	}
	for _, body := range bodies {
		s.setup = append(s.setup, protocol.New(operator, id.String(), body))
	}
	return s
}

// Step implements [sim.Machine].
func (s *server) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	var input []*protocol.Message
	m, isMessage := ev.Msg.(*protocol.Message)
	switch {
	case isMessage && s.isHolding && !ev.From.IsClient():
		s.held = append(s.held, m)
		return
	case isMessage:
		input = append(input, m)
	case ev.Kind == sim.Start:
		out.SetTimer(timerRelease, startup, startup)
		input = append(input, s.askSetup(now, initTimeout, out))
	case ev.Kind != sim.Timeout:
	case ev.Timer == timerSetup:
		input = append(input, s.askSetup(now, topologyTimeout, out))
	case ev.Timer == timerDeadline:
		s.missSetup()
		return
	case ev.Timer == timerRelease:
		input = s.held
		s.held = nil
		s.isHolding = false
	}
	s.post(now, s.Exchange(now, &ev, s.lines(now, input, out), out), out)
}

// askSetup returns the next request of the setup, and starts the wait for its reply.
func (s *server) askSetup(now sim.Time, timeout time.Duration, out *sim.Effects) *protocol.Message {
	out.SetTimer(timerDeadline, timeout, timeout)
	s.run.number(now, s.setup[0])
	return s.setup[0]
}

// lines returns messages as the input of the program.
func (s *server) lines(now sim.Time, messages []*protocol.Message, out *sim.Effects) (input []byte) {
	for _, m := range messages {
		s.run.receive(now, m)
		input = m.AppendLine(input)
		if id := m.Fields["msg_id"]; id != nil && out.Tracing() {
			s.requests[requestID{m.Src, string(id)}] = m
		}
	}
	return input
}

// post sends the messages whose lines end in the output of the program.
func (s *server) post(now sim.Time, output []byte, out *sim.Effects) {
	messages, err := s.reader.Read(output)
	if err != nil {
		s.Host().Fail(sim.Violatef("maelstrom-message", "the standard output of %s has %v", s.id, err))
		return
	}
	for _, m := range messages {
		// A node may send under another name, as it does if it forwards a client's request to the leader.
		_, isKnownSender := s.run.nodes[m.Src]
		to, isKnownReceiver := s.run.nodes[m.Dest]
		switch {
		case !isKnownSender && m.Src != operator:
			s.failAddress("src", m.Src, m)
			return
		case m.Dest == operator:
			s.run.number(now, m)
			s.answerSetup(m, out)
		case !isKnownReceiver:
			s.failAddress("dest", m.Dest, m)
			return
		default:
			m.Request = s.requests[requestID{m.Dest, string(m.Fields["in_reply_to"])}]
			s.run.send(now, to, m, out)
		}
	}
}

// failAddress ends the run because a field of m has a name that no node has.
func (s *server) failAddress(field, name string, m *protocol.Message) {
	v := sim.Violatef("maelstrom-message", "%s sends a message with the %s %s, but there is no such node, client or "+
		"service: %s", s.id, field, printable.Excerpt(name), m.JSON())
	v.Subkind = "address"
	s.Host().Fail(v)
}

// answerSetup handles a message to the operator.
func (s *server) answerSetup(m *protocol.Message, out *sim.Effects) {
	if len(s.setup) == 0 {
		return
	}
	request := s.setup[0]
	if string(m.Fields["in_reply_to"]) != string(request.Fields["msg_id"]) {
		s.stray = m
		return
	}
	err := workload.CheckForm(m, request.Type, "")
	if err == nil {
		err = workload.CheckID(m)
	}
	// Maelstrom checks only the type of the reply to init.
	if err != nil && (request.Type != "init" || m.Type != "init_ok") {
		s.Host().Fail(sim.Violatef("maelstrom-setup", "%s answers %s with a reply that %v: %s", s.id, request.Type,
			err, m.JSON()))
		return
	}
	s.setup = s.setup[1:]
	s.stray = nil
	out.StopTimer(timerDeadline)
	if len(s.setup) > 0 {
		out.SetTimer(timerSetup, 0, 0)
		return
	}
	out.SetTimer(timerRelease, 0, 0)
	if !slices.Contains(s.run.ready, s.id) {
		s.run.ready = append(s.run.ready, s.id)
	}
}

// missSetup ends the run because a request of the setup has no reply. It names the likely reason if there is one.
func (s *server) missSetup() {
	request := s.setup[0]
	text := fmt.Sprintf("has not answered this request in time: %s", request.JSON())
	if s.stray != nil {
		text += fmt.Sprintf("\n    it has sent a message whose in_reply_to is not %s: %s", request.Fields["msg_id"],
			s.stray.JSON())
	}
	if line := s.reader.Unfinished(); line != "" {
		text += "\n    its output ends without a newline: " + line
	}
	s.Host().Fail(sim.Violatef("maelstrom-setup", "%s %s", s.id, text))
}
