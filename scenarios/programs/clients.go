package programs

import (
	"errors"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// Clients describes the clients of a [Cluster]: an [HTTP], a [Redis], or the result of [Client].
//
// A client passes each operation to one server, and to the next one if that refuses. A read also goes to the next
// server after an error, or after the Patience of the service. An operation ends after the service's GiveUp.
type Clients interface {
	check() (clients, error)
}

// clients is a checked Clients.
type clients interface {
	// program returns the program of the clients, or nil if they need none.
	program() *Program
	service(r *node.Run, program func(sim.NodeID) *node.Program) harness.Service
	// ready describes the service if it is known to be a ready workload, and is nil otherwise.
	ready() *promise.Workload
}

// Client returns clients that each run the program p, whose main function calls [simclient.Serve]. The service, such as
// one of package services, draws their operations and judges the outputs, which must survive encoding as JSON.
func Client[I, O any](p Program, service harness.ServiceOf[I, O]) Clients {
	of := func(*harness.Run) harness.ServiceOf[I, O] { return service }
	return programClients[I, O]{main: p, of: of, workload: service.Ready, err: checkService(service)}
}

// ClientFor is [Client] for a service that depends on the run, for example on the number of its servers.
func ClientFor[I, O any](p Program, service func(*harness.Run) harness.ServiceOf[I, O]) Clients {
	return programClients[I, O]{main: p, of: service}
}

type programClients[I, O any] struct {
	main Program
	of   func(*harness.Run) harness.ServiceOf[I, O]
	// workload is nil for the clients of ClientFor.
	workload *promise.Workload
	err      error
}

func checkService[I, O any](y harness.ServiceOf[I, O]) error {
	if y.Op == nil && y.Draw == nil || y.Client != nil {
		return errors.New("the service of Client needs Op or Draw, and must not have a Client of its own")
	}
	return nil
}

func (c programClients[I, O]) check() (clients, error) { return c, c.err }

func (c programClients[I, O]) program() *Program { return &c.main }

func (c programClients[I, O]) ready() *promise.Workload { return c.workload }

func (c programClients[I, O]) service(r *node.Run, program func(sim.NodeID) *node.Program) harness.Service {
	y := c.of(r.Run)
	if err := checkService(y); err != nil {
		panic("programs: " + err.Error())
	}
	return over(r, y, checkJSONCall, func(id sim.NodeID) node.Transport {
		return node.NewProgramTransport[O](r, id, program(id))
	})
}

// over returns the service of the run r with clients that use a transport, and refuse the calls that fail check.
func over[I, O any](r *node.Run, y harness.ServiceOf[I, O], check callCheck,
	transport func(sim.NodeID) node.Transport) harness.Service {

	ofClients := y
	if setUp := y.Setup; setUp != nil {
		y.Setup = func(run *harness.Run, changed *harness.ServiceOf[I, O]) {
			setUp(run, changed)
			ofClients = *changed
		}
	}
	if r.Comparison != nil {
		y.Setup = withComparison(y.Setup, r.Comparison)
	}
	y.Client = func(id sim.NodeID, servers []sim.NodeID, s harness.Script[harness.Call[I], I, O]) sim.Machine {
		if id.Number() > len(r.Clients) {
			return node.NewSender(transport(id))
		}
		inner := ofClients.DefaultClient(id, servers, s)
		if called, takesCalls := inner.(classify.CallLimiter); takesCalls {
			called.LimitCalls(check)
		}
		return node.NewClient(inner, ofClients.ReadOnly, transport(id))
	}
	return y
}
