package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/programs/internal/control"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// programTransport passes attempts to a program, whose outputs have the type O.
type programTransport[O any] struct {
	*process
	// open is the number of the attempt in progress, or 0.
	open sim.Token
	// begun maps the number of each attempt without a response to the event in which it has begun.
	begun map[sim.Token]uint64
}

// NewProgramTransport returns the transport of a client program whose outputs have the type O.
func NewProgramTransport[O any](r *Run, id sim.NodeID, p *Program) Transport {
	return newProgramTransport[O](r, id, p)
}

func newProgramTransport[O any](r *Run, id sim.NodeID, p *Program) *programTransport[O] {
	return &programTransport[O]{process: newProcess(r, id, p), begun: map[sim.Token]uint64{}}
}

func (t *programTransport[O]) step(now sim.Time, ev *sim.Event, out *sim.Effects, next *attempt) (r *result) {
	t.begin(now, ev, out)
	if next != nil && next.number != t.open {
		request := control.Request{Number: next.number, Server: next.server.String(), Op: fmt.Sprint(next.op),
			IsPinned: next.isPinned}
		for _, id := range t.run.Servers {
			request.Servers = append(request.Servers, id.String())
		}
		line, _ := json.Marshal(request)
		t.in.Add(wire.Record{Op: wire.Control, Data: append(line, '\n')})
		t.open, t.postponed = next.number, false
		t.begun[next.number] = t.host.View().Seq()
	}
	t.exchange()
	for line := range bytes.Lines(t.control) {
		var response control.Response
		var output O
		err := json.Unmarshal(line, &response)
		if err == nil && response.Replace == "" && response.Outcome == sim.OK {
			err = json.Unmarshal(response.Output, &output)
		}
		if err != nil {
			t.fail("client-output", fmt.Sprintf("its output is not of the service's type %T: %v", output, err), nil)
		} else if response.Replace != "" {
			t.replace(response.Replace)
		} else if response.Number == t.open {
			server, _ := sim.ParseNodeID(response.Server)
			t.open, r = 0, &result{outcome: response.Outcome, output: output, problem: response.Error, server: server}
		} else if begun, ok := t.begun[response.Number]; ok && response.Outcome == sim.OK {
			promises := harness.PromisesOf(t.run.Run)
			promises.Late = append(promises.Late, promise.LateAnswer{Client: t.id, Begun: begun,
				Seq: t.host.View().Seq(), At: t.host.View().Now(), Output: output})
		}
		delete(t.begun, response.Number)
	}
	t.control = t.control[:0]
	return r
}

func (t *programTransport[O]) replace(name string) {
	id, _ := sim.ParseNodeID(name)
	if !slices.Contains(t.run.Servers, id) {
		t.fail("client-output", fmt.Sprintf("it replaces %q, which is no server", name), nil)
		return
	}
	t.run.installation(id).replace = true
	t.narrate(name, "replace")
}
