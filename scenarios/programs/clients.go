package programs

import (
	"errors"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// Clients describes the clients of a [Cluster]: an [HTTP], or the result of [Client].
//
// A client passes each operation to one server, and to the next one if that refuses. A read also goes to the next
// server after an error, or after the Patience of the service. An operation ends after the service's GiveUp.
type Clients interface {
	// check returns the program of the clients, or nil if they need none.
	check() (*Program, error)
	service(r *node.Run, program func(sim.NodeID) *node.Program) harness.Service
}

// Client returns clients that each run the program p, whose main function calls [Serve]. The service, such as
// scenarios.KV(3), draws their operations and judges the outputs, which must survive encoding as JSON.
func Client[I, O any](p Program, service harness.ServiceOf[I, O]) Clients {
	return programClients[I, O]{p, service}
}

type programClients[I, O any] struct {
	program Program
	of      harness.ServiceOf[I, O]
}

func (c programClients[I, O]) check() (*Program, error) {
	if c.of.Op == nil && c.of.Draw == nil || c.of.Client != nil {
		return nil, errors.New("the service of Client needs Op or Draw, and must not have a Client of its own")
	}
	return &c.program, nil
}

func (c programClients[I, O]) service(r *node.Run, program func(sim.NodeID) *node.Program) harness.Service {
	return over(c.of, func(id sim.NodeID) node.Transport { return node.NewProgramTransport[O](r, id, program(id)) })
}

// over returns the service with clients that use a transport.
func over[I, O any](y harness.ServiceOf[I, O], transport func(sim.NodeID) node.Transport) harness.Service {
	y.Client = func(id sim.NodeID, servers []sim.NodeID, s harness.Script[harness.Call[I], I, O]) sim.Machine {
		return node.NewClient(y.DefaultClient(id, servers, s), y.ReadOnly, transport(id))
	}
	return y
}
