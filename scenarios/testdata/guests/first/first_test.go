package first

import (
	"testing"

	"schism/scenarios"
	"schism/sim"
)

func TestStore(t *testing.T) {
	system := scenarios.System{Server: newStore, Service: scenarios.KV(3)}
	scenarios.HuntEach(t, scenarios.Usual("store", system))
}

// store is a server that does not replicate its data.
type store struct{ data map[string]string }

func newStore(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	return &store{data: map[string]string{}}
}

// Step handles an event: here, the request of a client to put or get a key.
func (s *store) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		if r.Op.Put {
			s.data[r.Op.Key] = r.Op.Value
		}
		out.Send(r.Client, r.Answer(s.data[r.Op.Key]))
	}
}
