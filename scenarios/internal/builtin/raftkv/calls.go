package raftkv

import (
	"errors"
	"fmt"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/calls"
	"schism/sim"
	"schism/sim/printable"
	"schism/sim/words"
)

// dialect is the [calls.Dialect] of the store. Its own put, get and delete are those of the common vocabulary.
type dialect struct{ client *kvserver.Client }

// Translate implements [calls.Dialect].
func (dialect) Translate(op calls.Operation) (any, error) {
	switch op.Verb {
	case "":
		own, err := kvapi.ParseOp(op.WithLowerVerb())
		if err != nil {
			return nil, fmt.Errorf("%w (examples: put x 1, get x, get x serializable, delete x)", err)
		}
		return own, nil
	case calls.Put:
		return kvapi.Op{Kind: kvapi.Put, Span: kvapi.Span{Key: op.Key}, Value: op.Value}, nil
	}
	return kvapi.ParseOp(op.Verb + " " + words.Quote(op.Key))
}

// Begin implements [calls.Dialect].
func (d dialect) Begin(o *calls.Order, request any, out *sim.Effects) {
	handover := calls.Handover[kvapi.Op]{Order: o, Request: request.(kvapi.Op)}
	d.client.Step(0, sim.Event{Kind: sim.Receive, Msg: handover}, out)
}

// Conclude implements [calls.Dialect].
func (dialect) Conclude(o *calls.Order, request, output any) any {
	op := request.(kvapi.Op)
	switch out := output.(*kvapi.Output); {
	case out.Code != kvapi.OK:
		o.Err = errors.New(out.Code.String())
	case o.Verb == "":
		o.Result = printable.Answer(&op, out)
	case o.Verb == calls.Get && len(out.KVs) > 0:
		o.Result = out.KVs[0].Value
	}
	return nil
}

// Refusal returns the error in a reply, such as that of a follower.
func (dialect) Refusal(m sim.Message) string {
	if r, ok := m.(*kvapi.Response); ok {
		return r.Out.Code.String()
	}
	return ""
}

// clientOf returns the client in a machine, which may sit behind a desk.
func clientOf(m sim.Machine) (_ *kvserver.Client, ok bool) {
	if d, isDesk := m.(*calls.Desk); isDesk {
		m = d.Client
	}
	c, ok := m.(*kvserver.Client)
	return c, ok
}
