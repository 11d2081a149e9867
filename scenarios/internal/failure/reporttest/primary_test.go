//go:build expensive

package reporttest

import (
	"fmt"
	"time"

	"schism/checker/model"
	"schism/sim"
)

// update is a message of a primary.
type update struct {
	kind    string
	value   string
	version int
}

func (m *update) Kind() string                 { return m.kind }
func (m *update) String() string               { return fmt.Sprintf("%q version %d", m.value, m.version) }
func (m *update) Fold(d sim.Digest) sim.Digest { return d.MixString(fmt.Sprint(*m)) }

// primary is a server of a register in which n1 numbers the writes, and copies them to n3. Each server answers reads by
// itself, and n2 forwards writes until n1 has confirmed them. Its mistakes are that n1 applies a repeated write again,
// forgets its counter in a restart, and neither waits for the copy, nor repeats it.
type primary struct {
	id sim.NodeID
	// store is "file", "log" or "memory". If isHidden is set, the value is in no field.
	store    string
	isHidden bool
	counter  int
	current  struct {
		Value   string
		Version int
	}
	hidden  func() string
	pending *request
}

// primaryWith returns the constructor of primaries.
func primaryWith(store string, isHidden bool) newServer {
	return func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
		return &primary{id: id, store: store, isHidden: isHidden, hidden: func() string { return "" }}
	}
}

func (s *primary) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Timeout && s.pending != nil {
		s.forward(out)
	}
	switch m := ev.Msg.(type) {
	case *request:
		switch {
		case m.Op.Do == "read":
			out.Send(m.Client, m.Answer(model.Reply{Value: s.current.Value + s.hidden()}))
		case s.id == sim.Server(1):
			s.write(m.Op.Value, out)
			out.Send(m.Client, m.Answer(model.Reply{}))
		default:
			s.pending = m
			s.forward(out)
		}
	case *update:
		switch {
		case m.kind == "Forward":
			s.write(m.value, out)
			out.Send(ev.From, &update{kind: "Done"})
		case m.kind == "Copy":
			s.apply(m, out)
		case s.pending != nil:
			out.Send(s.pending.Client, s.pending.Answer(model.Reply{}))
			s.pending = nil
		}
	}
}

func (s *primary) forward(out *sim.Effects) {
	out.Send(sim.Server(1), &update{kind: "Forward", value: s.pending.Op.Value})
	out.SetTimer(0, 100*time.Millisecond, 100*time.Millisecond)
}

func (s *primary) write(value string, out *sim.Effects) {
	s.counter++
	m := &update{"Copy", value, s.counter}
	s.apply(m, out)
	out.Send(sim.Server(3), m)
}

func (s *primary) apply(m *update, out *sim.Effects) {
	if m.version <= s.current.Version {
		return
	}
	s.current.Version = m.version
	if s.isHidden {
		s.hidden = func() string { return m.value }
	} else {
		s.current.Value = m.value
	}
	switch s.store {
	case "file":
		out.Replace("file", []byte(m.value))
	case "log":
		out.Append("log", []byte(m.value+"\n"))
	}
}

// voter is a server of a register that writes to all servers, and reads from all. It continues after two replies, even
// if they come from one server, and returns the value of the last one.
type voter struct {
	servers []sim.NodeID
	value   string
	request *request
	replies int
}

func newVoter(_ sim.NodeID, servers []sim.NodeID) sim.Machine { return &voter{servers: servers} }

func (s *voter) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Timeout && s.request != nil {
		s.ask(out)
	}
	switch m := ev.Msg.(type) {
	case *request:
		s.request = m
		s.replies = 0
		s.ask(out)
	case *update:
		if m.kind == "Ask" {
			s.value = max(s.value, m.value)
			out.Send(ev.From, &update{kind: "Reply", value: s.value})
			return
		}
		s.replies++
		if s.replies == 2 {
			out.Send(s.request.Client, s.request.Answer(model.Reply{Value: m.value}))
			s.request = nil
		}
	}
}

func (s *voter) ask(out *sim.Effects) {
	for _, n := range s.servers {
		out.Send(n, &update{kind: "Ask", value: s.request.Op.Value})
	}
	out.SetTimer(0, 100*time.Millisecond, 100*time.Millisecond)
}
