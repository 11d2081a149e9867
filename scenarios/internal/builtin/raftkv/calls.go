package raftkv

import (
	"errors"
	"fmt"
	"slices"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/clients/calls"
	"schism/sim"
	"schism/sim/printable"
	"schism/sim/words"
)

// dialect is the [calls.Dialect] of the store. Its own put, get and delete are those of the common vocabulary.
type dialect struct {
	client *kvserver.Client
	// skipsSession is set if a write is sent only once, as by etcd's client.
	skipsSession bool
}

// Seat returns the seat with which the client takes calls in a user's system.
func Seat() calls.Seat {
	return calls.SeatOf(func(c *kvserver.Client) calls.Dialect { return dialect{client: c} })
}

// handover is the message that begins a request. The client finds its methods by a type assertion.
type handover struct {
	calls.Handover[kvapi.Op]
	dialect dialect
}

// SkipsSession reports whether a write is sent without a session.
func (h handover) SkipsSession() bool { return h.dialect.skipsSession }

// NeedsConnection reports whether a call goes only to a server that its client reaches. A write without a session
// cannot try one server after another.
func (d dialect) NeedsConnection() bool { return d.skipsSession }

// Translate implements [calls.Dialect].
func (dialect) Translate(op calls.Operation) (any, error) {
	switch op.Verb {
	case "":
		own, err := kvapi.ParseOp(op.WithLowerVerb())
		if err != nil {
			return nil, fmt.Errorf("%w (examples: put x 1, get x, get x serializable, delete x, "+
				"member-remove node n3, move-leader node n2)", err)
		}
		if err := checkCall(&own); err != nil {
			return nil, calls.Unjudgeable{Reason: err}
		}
		return own, nil
	case calls.Put:
		return kvapi.Op{Kind: kvapi.Put, Span: kvapi.Span{Key: op.Key}, Value: op.Value}, nil
	}
	return kvapi.ParseOp(op.Verb + " " + words.Quote(op.Key))
}

// checkCall returns an error if op is an operation of the store that a user cannot call.
func checkCall(op *kvapi.Op) error {
	switch {
	case op.Kind == kvapi.OpenSession:
		return errors.New("open-session cannot be called, since a client opens its own session when it needs one")
	case op.Kind == kvapi.LeaseCheckpoint:
		return errors.New("lease-checkpoint cannot be called, since only a leader proposes it; " +
			"see the setting lease-checkpoints")
	case extentOf(op).changesKeyTwice:
		return errors.New("the checks cannot judge a transaction that puts a key and deletes an open-ended range " +
			"with that key, since it changes the key twice in one revision; use two calls")
	}
	return nil
}

// extent describes the keys that an operation may put, and those that its open-ended deletes may cover. The store
// itself refuses every other transaction that changes a key twice.
type extent struct {
	// lastPut is the greatest key of a put, and firstDeleted the least at which such a delete begins. "" is none.
	lastPut, firstDeleted string
	changesKeyTwice       bool
}

func extentOf(op *kvapi.Op) (e extent) {
	switch {
	case op.Kind == kvapi.Put:
		return extent{lastPut: op.Span.Key}
	case op.Kind == kvapi.DeleteRange && op.Span.End == "\x00":
		return extent{firstDeleted: op.Span.Key}
	}

	for _, branch := range [][]kvapi.Op{op.Then, op.Else} { // only one of them runs, so they cannot conflict
		var earlier extent
		for i := range branch {
			part := extentOf(&branch[i])
			e.changesKeyTwice = e.changesKeyTwice || earlier.deletesPutOf(part) || part.deletesPutOf(earlier)
			earlier.add(part)
		}
		e.add(earlier)
	}
	return e
}

func (e *extent) deletesPutOf(other extent) bool {
	return e.firstDeleted != "" && e.firstDeleted <= other.lastPut
}

func (e *extent) add(other extent) {
	e.lastPut = max(e.lastPut, other.lastPut)
	if e.firstDeleted == "" || other.firstDeleted != "" && other.firstDeleted < e.firstDeleted {
		e.firstDeleted = other.firstDeleted
	}
	e.changesKeyTwice = e.changesKeyTwice || other.changesKeyTwice
}

// Begin implements [calls.Dialect].
func (d dialect) Begin(o *calls.Order, request any, out *sim.Effects) {
	d.skipsSession = d.skipsSession && !o.IsSteady // like the workload's writes, it must be able to try several servers
	m := handover{calls.Handover[kvapi.Op]{Order: o, Request: request.(kvapi.Op)}, d}
	d.client.Step(0, sim.Event{Kind: sim.Receive, Msg: m}, out)
}

// Conclude implements [calls.Dialect].
func (dialect) Conclude(o *calls.Order, request, output any) any {
	op := request.(kvapi.Op)
	switch out := output.(*kvapi.Output); {
	case out.Code != kvapi.OK:
		o.Err = errors.New(out.Code.String())
	case o.Verb == "":
		o.Result = printable.Answer(&op, out) + assignedID(o, &op)
	case o.Verb == calls.Get && len(out.KVs) > 0:
		o.Result = out.KVs[0].Value
	}
	return nil
}

// ReadsOf implements [calls.Dialect].
func (d dialect) ReadsOf(op calls.Operation, request any) (reads []calls.Read, isComplete bool) {
	write := request.(kvapi.Op)
	if write.Kind == kvapi.Put || write.Kind == kvapi.DeleteRange {
		get := kvapi.Op{Kind: kvapi.Range, Span: write.Span}
		read := calls.Read{Operation: calls.Operation{Text: get.String()}, Request: get}
		if op.Verb != "" {
			read.Verb = calls.Get
		}
		reads = append(reads, read)
	}
	for _, part := range slices.Concat(write.Then, write.Else) {
		more, _ := d.ReadsOf(op, part)
		reads = append(reads, more...)
	}
	return reads, true
}

// needs returns the checks that an operation needs, and that the workload of the scenario does not bring along.
func (s *RaftSetup) needs(operation string) calls.Needs {
	op, _ := kvapi.ParseOp(operation) // the lines of recipes and some common operations do not parse, and need nothing
	switch {
	case changesMembers(&op) && s.members.Ops == 0:
		return calls.Members
	case op.Kind == kvapi.MoveLeader && s.members.Ops == 0:
		return calls.Moves
	case op.Kind == kvapi.Watch && s.Workload.Mix.Watch == 0 && s.judgeEvents == nil:
		return calls.Watches
	case op.Kind == kvapi.LeaseGrant:
		return calls.Leases
	}
	return 0
}

// ServersNamedBy returns the servers among the arguments of an operation.
func (*RaftKV) ServersNamedBy(input any) []sim.NodeID {
	op, ok := input.(*kvapi.Op)
	if !ok {
		return nil
	}
	return slices.DeleteFunc([]sim.NodeID{op.Node, op.Other}, func(n sim.NodeID) bool { return n == 0 })
}

// Refusal returns the error in a reply, such as that of a follower.
func (dialect) Refusal(m sim.Message) string {
	switch r := m.(type) {
	case *kvapi.WatchResponse:
		return r.String()
	case *kvapi.Response:
		isSmall := isAboutWatches(r.Op) || r.Op == kvapi.LeaseKeepAlive
		if isSmall && r.Out.Code == kvapi.ErrRequestTooLarge { // the code has two meanings
			return r.Out.Code.String() + " (this store lacks the operation)"
		}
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
