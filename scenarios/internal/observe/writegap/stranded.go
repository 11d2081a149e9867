package writegap

import (
	"cmp"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Strandings is the observer that finds the waits which are no outage. A client is stranded while a leader has a
// quorum, but the server that the client has last addressed cannot serve it: that server is down, or cut off from the
// leader or from the client. For example, a client that waits for the small side of a split is stranded as soon as the
// large side has a leader, and not before.
type Strandings struct {
	// Serving returns the servers that back a leader with a quorum.
	Serving func(sim.View) checker.ServerSet

	// waiting lists the clients that have an open operation, and addressed maps each client to its last server.
	waiting   []sim.NodeID
	addressed map[sim.NodeID]sim.NodeID
	// periods lists the strandings of each client, in order. One that has not ended lasts until sim.Never.
	periods  map[sim.NodeID][]period
	hasFault bool
}

type period struct{ from, to sim.Time }

// Observe implements [sim.Observer].
func (s *Strandings) Observe(v sim.View, step *sim.StepInfo) error {
	s.hasFault = s.hasFault || step.Event.Kind == sim.Faulted
	if step.Node.IsClient() {
		s.followClient(v, step)
	}
	if !s.hasFault || len(s.waiting) == 0 {
		return nil
	}

	serving := s.Serving(v)
	for _, client := range s.waiting {
		server := s.addressed[client]
		isServed := server == 0 || serving>>(server.Number()-1)&1 != 0 && sides.Connected(v, client, server)
		s.note(client, serving != 0 && !isServed, step.At)
	}
	return nil
}

func (s *Strandings) followClient(v sim.View, step *sim.StepInfo) {
	if s.addressed == nil {
		s.addressed = map[sim.NodeID]sim.NodeID{}
		s.periods = map[sim.NodeID][]period{}
	}

	client := step.Node
	for i := range step.Effects {
		switch f := &step.Effects[i]; {
		case f.Kind == sim.EffectInvoke:
			s.waiting = append(s.waiting, client)
		case f.Kind == sim.EffectReturn:
			s.waiting = slices.DeleteFunc(s.waiting, func(n sim.NodeID) bool { return n == client })
			s.note(client, false, step.At)
		case f.Kind == sim.EffectSendOn:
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

// note records whether a client is stranded from the given time on.
func (s *Strandings) note(client sim.NodeID, isStranded bool, at sim.Time) {
	periods := s.periods[client]
	last := len(periods) - 1
	switch wasStranded := last >= 0 && periods[last].to == sim.Never; {
	case isStranded && !wasStranded:
		s.periods[client] = append(periods, period{at, sim.Never})
	case !isStranded && wasStranded:
		periods[last].to = at
	}
}

// untilStranded is the output of a piece of an operation that ends when its client is stranded.
type untilStranded struct{}

// LeaveOut returns the history of a run that lasted until end, without the waits of stranded clients. It also returns
// the longest time for which one operation was stranded. An operation becomes one piece for each of its other waits.
func (s *Strandings) LeaveOut(history []sim.Op, end sim.Time) (pieces []sim.Op, longest time.Duration) {
	for _, op := range history {
		var stranded time.Duration
		for _, p := range s.periods[op.Client] {
			from := max(p.from, op.Call)
			to := min(p.to, op.Return, end)
			if from >= to {
				continue
			}

			stranded += to.Sub(from)
			if before := op; from > op.Call {
				before.Return = from
				before.Outcome = sim.Unknown
				before.Output = untilStranded{}
				pieces = append(pieces, before)
			}
			op.Call = to
		}

		longest = max(longest, stranded)
		if stranded == 0 || op.Call < min(op.Return, end) || op.Outcome == sim.OK {
			pieces = append(pieces, op)
		}
	}

	slices.SortStableFunc(pieces, func(a, b sim.Op) int { return cmp.Compare(a.Call, b.Call) })
	return pieces, longest
}
