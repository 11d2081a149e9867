package writegap

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Strandings is the observer that measures how long clients wait for the wrong server. A client is stranded while it
// could reach a server that backs a leader with a quorum, but has last addressed another one. For example, a client
// that waits for the small side of a split is stranded as soon as the large side has a leader, and not before.
type Strandings struct {
	// Serving returns the servers that back a leader with a quorum.
	Serving func(sim.View) checker.ServerSet
	// Longest is the longest time for which one operation was stranded.
	Longest time.Duration

	// waits has an entry for each open operation, and addressed maps each client to its last server.
	waits     []wait
	addressed map[sim.NodeID]sim.NodeID
	now       sim.Time
	hasFault  bool
}

// wait is an open operation, with the time for which it has been stranded so far.
type wait struct {
	client     sim.NodeID
	stranded   time.Duration
	isStranded bool
}

// Observe implements [sim.Observer].
func (s *Strandings) Observe(v sim.View, step *sim.StepInfo) error {
	for i := range s.waits {
		if w := &s.waits[i]; w.isStranded {
			w.stranded += step.At.Sub(s.now)
			s.Longest = max(s.Longest, w.stranded)
		}
	}
	s.now = step.At
	s.hasFault = s.hasFault || step.Event.Kind == sim.Faulted
	if step.Node.IsClient() {
		s.followClient(v, step)
	}
	if !s.hasFault || len(s.waits) == 0 {
		return nil
	}

	serving := s.Serving(v)
	for i := range s.waits {
		w := &s.waits[i]
		serves := func(n sim.NodeID) bool { return serving>>(n.Number()-1)&1 != 0 && sides.Connected(v, w.client, n) }
		server := s.addressed[w.client]
		w.isStranded = server != 0 && !serves(server) && slices.ContainsFunc(v.Servers(), serves)
	}
	return nil
}

func (s *Strandings) followClient(v sim.View, step *sim.StepInfo) {
	if s.addressed == nil {
		s.addressed = map[sim.NodeID]sim.NodeID{}
	}

	client := step.Node
	for i := range step.Effects {
		switch f := &step.Effects[i]; f.Kind {
		case sim.EffectInvoke:
			s.waits = append(s.waits, wait{client: client})
		case sim.EffectReturn:
			s.waits = slices.DeleteFunc(s.waits, func(w wait) bool { return w.client == client })
		case sim.EffectSendOn:
			s.address(client, v.OtherEnd(client, f.Chan))
		default:
			s.address(client, f.To)
		}
	}
}

func (s *Strandings) address(client, to sim.NodeID) {
	if to != 0 && !to.IsClient() {
		s.addressed[client] = to
	}
}
