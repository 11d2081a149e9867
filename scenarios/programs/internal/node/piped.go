package node

import (
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Piped is a program whose standard input and output belong to the simulation. Only its standard error is a log. A
// machine embeds it, and passes each of its events to [Piped.Exchange].
type Piped struct{ *process }

// NewPiped returns one life of the program p on the server id.
func NewPiped(r *Run, id sim.NodeID, p Program) Piped {
	p.hasPipes = true
	return Piped{newProcess(r, id, &p)}
}

// Exchange passes an event and some input to the program, and runs it until it blocks. It returns the bytes that the
// program has printed meanwhile, which are valid until the next call. If the program has ended, there are none.
func (p Piped) Exchange(now sim.Time, ev *sim.Event, input []byte, out *sim.Effects) (output []byte) {
	p.control = p.control[:0]
	p.begin(now, ev, out)
	if len(input) > 0 {
		p.in.Add(wire.Record{Op: wire.Control, Data: input})
	}
	p.exchange()
	if p.child == nil {
		return nil
	}
	return p.control
}

// piped lets processOf find the process in a machine of another package.
func (p Piped) piped() *process { return p.process }

// Host returns the node on which the program runs.
func (p Piped) Host() sim.Host { return p.host }
