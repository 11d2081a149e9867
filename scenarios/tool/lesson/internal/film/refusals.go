package film

import (
	"fmt"
	"slices"

	"schism/raft/kvapi"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/sim"
)

// This file explains an operation without a result by the server that has turned it away.

// rejection is the act of a server that has done nothing with a request. Unlike Answer.Refusal, it is no answer of the
// store, so the client may try another server.
type rejection struct {
	server int
	// object is "it" for the request, or "the connection".
	object, reason string
	// isFinal is set if the client has sent only this request, and has given up because of the reply.
	isFinal bool
}

// openOf returns the open operation of a node if that is a visible client, or nil.
func (r *recorder) openOf(n sim.NodeID) *Op {
	if !n.IsClient() || index(n) >= len(r.open) {
		return nil
	}
	if op := r.open[index(n)]; op != nil && op.Return == Never {
		return op
	}
	return nil
}

// raftRejections records the requests that an etcd server gets or rejects in the step t.
func (r *recorder) raftRejections(t *sim.Record) {
	// A client numbers its requests in ascending order, so a late copy of an earlier one does not count.
	request, isRequest := t.Event.Msg.(*kvapi.Request)
	if op := r.openOf(t.Event.From); isRequest && op != nil && request.Seq >= op.request &&
		r.times[t.SentBy] >= op.Call {
		op.request = request.Seq
		op.rejection = nil // this server may accept it
	}

	for _, f := range t.Effects {
		reply, isReply := f.Msg.(*kvapi.Response)
		op := r.openOf(f.To)
		if !isReply || op == nil || reply.Seq != op.request || !reply.Out.Code.Untaken() {
			continue
		}
		reason := "error " + reply.Out.Code.String()
		if reply.Out.Code == kvapi.ErrNotLeader {
			reason = splitbrain.WhyNotLeader(reply.Leader)
		}
		op.rejection = &rejection{server: index(t.Node), object: "it", reason: reason}
	}
}

// zabRejections records whether a ZooKeeper server accepts a connection in the step t.
func (r *recorder) zabRejections(t *sim.Record) {
	op := r.openOf(t.Event.From)
	if op == nil || t.Event.Kind != sim.Opened {
		return
	}

	op.rejection = nil
	if slices.ContainsFunc(t.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectCloseChan }) {
		op.rejection = &rejection{server: index(t.Node), object: "the connection",
			reason: "it serves clients only as a part of a quorum with a leader"}
	}
}

// noteLastReply records the message with which the client ends the operation.
func (o *Op) noteLastReply(m sim.Message) {
	if reply, ok := m.(*kvapi.Response); ok && o.rejection != nil {
		o.rejection.isFinal = reply.Seq == o.request && reply.Attempt == 1 && reply.Out.Code.Untaken()
	}
}

// withRejection adds the last rejection to the badge and the sentence of an operation without a result. request names
// the operation.
func (r *recorder) withRejection(op *Op, request string, b Badge, text string) (Badge, string) {
	rejected := op.rejection
	if rejected == nil || op.entries != nil { // some server has accepted another copy of the write
		return b, text
	}

	server := Names(rejected.server)
	why := rejected.reason + "."
	n := r.Network.At(op.Return)
	side, reach := n.Sides[n.SideOf(rejected.server)], n.Reach[rejected.server]
	if side.Rule == "" && side.Voters == len(r.Servers) && 0 < reach && reach < side.Need {
		why += fmt.Sprintf(" %s reaches %d of %d servers, and a commit needs %d.",
			server, reach, side.Voters, side.Need)
	}

	if rejected.isFinal {
		return Badge{"✕ refused", "by " + server}, fmt.Sprintf("%s refuses %s: %s", server, request, why)
	}
	return b, fmt.Sprintf("%s %s has refused %s: %s", text, server, rejected.object, why)
}
