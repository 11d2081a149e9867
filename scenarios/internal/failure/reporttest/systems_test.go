//go:build expensive

package reporttest

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/sim"
)

// This file has three systems with a mistake each. None gives reasons for its decisions, or lets its state be read.

type request = scenarios.Request[model.Request]

type newServer = func(id sim.NodeID, servers []sim.NodeID) sim.Machine

type ballot struct{ Round, Server int }

func (b ballot) less(c ballot) bool {
	return b.Round < c.Round || b.Round == c.Round && b.Server < c.Server
}

// message is a message of any of them.
type message struct {
	kind   string
	ballot ballot
	// accepted is the ballot of the value in a Promise.
	accepted ballot
	value    string
}

func (m *message) Kind() string { return m.kind }

func (m *message) String() string {
	if m.ballot == (ballot{}) {
		return fmt.Sprintf("%q", m.value)
	}
	return fmt.Sprintf("%v %q", m.ballot, m.value)
}

func (m *message) Fold(d sim.Digest) sim.Digest { return d.MixString(fmt.Sprint(*m)) }

// forgetful is a server of a register after CASPaxos. Its mistake is that it does not store its promises.
type forgetful struct {
	id      sim.NodeID
	servers []sim.NodeID
	state   struct {
		Promised, Accepted ballot
		Value              string
	}
	// request is the operation that the server proposes with the ballot proposed. answers counts the answers of each
	// kind, and best is the Promise with the latest value.
	request  *request
	proposed ballot
	answers  map[string]int
	best     message
}

func newForgetful(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	return &forgetful{id: id, servers: servers}
}

func (s *forgetful) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		data, _ := ev.Disk.ReadFile("state")
		_ = json.Unmarshal(data, &s.state)
	}
	switch m := ev.Msg.(type) {
	case *request:
		s.request = m
		s.proposed = ballot{s.state.Promised.Round + 1, s.id.Number()}
		s.answers = map[string]int{}
		s.best = message{}
		s.broadcast(&message{kind: "Prepare", ballot: s.proposed}, out)
	case *message:
		if m.kind == "Prepare" || m.kind == "Accept" {
			s.stepAcceptor(ev.From, m, out)
		} else if m.ballot == s.proposed {
			s.stepProposer(m, out)
		}
	}
}

func (s *forgetful) broadcast(m *message, out *sim.Effects) {
	for _, n := range s.servers {
		out.Send(n, m)
	}
}

func (s *forgetful) stepAcceptor(from sim.NodeID, m *message, out *sim.Effects) {
	if m.ballot.less(s.state.Promised) {
		return
	}
	s.state.Promised = m.ballot
	if m.kind == "Prepare" {
		out.Send(from, &message{"Promise", m.ballot, s.state.Accepted, s.state.Value})
		return
	}
	s.state.Accepted = m.ballot
	s.state.Value = m.value
	data, _ := json.Marshal(s.state)
	out.Replace("state", data)
	out.Sync(0)
	out.SendSafe(from, &message{kind: "Accepted", ballot: m.ballot, value: m.value})
}

func (s *forgetful) stepProposer(m *message, out *sim.Effects) {
	if s.best.accepted.less(m.accepted) {
		s.best = *m
	}
	s.answers[m.kind]++
	switch op := s.request.Op; {
	case s.answers[m.kind] != len(s.servers)/2+1:
	case m.kind == "Promise" && op.Do == "read":
		s.broadcast(&message{kind: "Accept", ballot: m.ballot, value: s.best.value}, out)
	case m.kind == "Promise":
		s.broadcast(&message{kind: "Accept", ballot: m.ballot, value: op.Value}, out)
	case op.Do == "read":
		out.Send(s.request.Client, s.request.Answer(model.Reply{Value: m.value}))
	default:
		out.Send(s.request.Client, s.request.Answer(model.Reply{}))
	}
}

// forwarder is a server of a register that is not replicated. Its mistake is that n3 forwards reads to n2, which has
// no copy of the writes at n1.
type forwarder struct {
	id      sim.NodeID
	value   string
	request *request
}

func newForwarder(id sim.NodeID, _ []sim.NodeID) sim.Machine { return &forwarder{id: id} }

func (s *forwarder) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch m := ev.Msg.(type) {
	case *request:
		switch {
		case m.Op.Do == "write":
			s.value = m.Op.Value
			out.Send(m.Client, m.Answer(model.Reply{}))
		case s.id == sim.Server(3):
			s.request = m
			out.Send(sim.Server(2), &message{kind: "Fetch"})
		default:
			out.Send(m.Client, m.Answer(model.Reply{Value: s.value}))
		}
	case *message:
		switch m.kind {
		case "Fetch":
			out.Send(ev.From, &message{kind: "Fetched", value: s.value})
		case "Fetched":
			out.Send(s.request.Client, s.request.Answer(model.Reply{Value: m.value}))
		}
	}
}

// hasty is a server of a register that is not replicated. It keeps the value in base64, and never syncs its file.
type hasty struct{ value string }

func newHasty(sim.NodeID, []sim.NodeID) sim.Machine { return &hasty{} }

func (s *hasty) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		data, _ := ev.Disk.ReadFile("value")
		value, _ := base64.StdEncoding.DecodeString(string(data))
		s.value = string(value)
	}
	m, ok := ev.Msg.(*request)
	switch {
	case !ok:
	case m.Op.Do == "write":
		s.value = m.Op.Value
		out.Replace("value", base64.StdEncoding.AppendEncode(nil, []byte(s.value)))
		out.Send(m.Client, m.Answer(model.Reply{}))
	default:
		out.Send(m.Client, m.Answer(model.Reply{Value: s.value}))
	}
}

// pinger adds heartbeats from n3 to n2 to a server. They make a run long, and are the last messages that n2 answers.
type pinger struct {
	sim.Machine
	id sim.NodeID
}

func pinging(server newServer) newServer {
	return func(id sim.NodeID, servers []sim.NodeID) sim.Machine { return &pinger{server(id, servers), id} }
}

func (p *pinger) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	const interval = time.Millisecond / 2
	if p.id == sim.Server(3) && (ev.Kind == sim.Start || ev.Kind == sim.Timeout) {
		out.Send(sim.Server(2), &message{kind: "Ping", value: fmt.Sprint(int64(now))})
		out.SetTimer(1, interval, interval)
	}
	if m, ok := ev.Msg.(*message); ok && m.kind == "Ping" {
		out.Send(ev.From, &message{kind: "Pong", value: m.value})
	} else if !ok || m.kind != "Pong" {
		p.Machine.Step(now, ev, out)
	}
}
