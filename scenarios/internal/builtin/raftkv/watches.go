package raftkv

import (
	"fmt"
	"slices"

	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/sim"
)

// This file decides which watches a client has: their IDs, and their ends other than by a cancellation.

func isAboutWatches(k kvapi.OpKind) bool {
	return k == kvapi.Watch || k == kvapi.CancelWatch || k == kvapi.ProgressRequest
}

// mayGoUnanswered reports whether a healthy server may ignore an operation. As in etcd, there is no progress while a
// watch waits for a future revision.
func (k *RaftKV) mayGoUnanswered(input any) bool {
	op, ok := input.(*kvapi.Op)
	return ok && op.Kind == kvapi.ProgressRequest && k.run.Setting(recorded.Calls) != ""
}

// Admit gives a watch without an ID a free one. It refuses an ID that is in use, and the requests without a watch, to
// which no server would reply.
func (d dialect) Admit(o *calls.Order, request any) (any, error) {
	op := request.(kvapi.Op)
	if !isAboutWatches(op.Kind) {
		return request, nil
	}

	var used []kvapi.WatchID
	d.client.Subscriptions(func(watch *kvapi.Op, _ kvapi.Revision) { used = append(used, watch.WatchID) })
	isUsed := slices.Contains(used, op.WatchID)
	switch {
	case op.Kind == kvapi.ProgressRequest && len(used) == 0:
		return nil, fmt.Errorf("%v has no watch", o.Client)
	case op.Kind == kvapi.CancelWatch && !isUsed:
		return nil, fmt.Errorf("%v has no watch with the ID %d", o.Client, op.WatchID)
	case op.Kind != kvapi.Watch:
	case op.WatchID < 0:
		return nil, fmt.Errorf("want a positive ID, not %d", op.WatchID)
	case op.WatchID == 0 && len(used) > 0: // a server is sure to choose 0 only for the first watch of a stream
		op.WatchID = 1
		for slices.Contains(used, op.WatchID) {
			op.WatchID++
		}
	case isUsed:
		return nil, fmt.Errorf("%v already has a watch with the ID %d; choose another, or none", o.Client, op.WatchID)
	}
	return op, nil
}

// assignedID returns the end of an answer that names the ID which Admit has chosen, or "" if it has chosen none.
func assignedID(o *calls.Order, admitted *kvapi.Op) string {
	written, _ := kvapi.ParseOp(o.WithLowerVerb())
	if written.WatchID == admitted.WatchID {
		return ""
	}
	return fmt.Sprintf(" id %d", admitted.WatchID)
}

// clientCrash is the event in which the process of a client has ended.
type clientCrash struct {
	client sim.NodeID
	seq    uint64
}

// watchCalls returns the operations that begin and end watches, for [kvspec.JudgeWatches]. The crash of a client counts
// as a cancellation. A watch that has ended before its confirmation is left out, since the judge would give it the
// confirmation of the next watch with its ID.
func (j *raftJournal) watchCalls(history []sim.Op) (list []sim.Op) {
	for _, call := range history {
		op, ok := call.Input.(*kvapi.Op)
		if !ok || !isAboutWatches(op.Kind) {
			continue
		}

		crash := slices.IndexFunc(j.crashes, func(c clientCrash) bool {
			return c.client == call.Client && c.seq > call.CallSeq
		})
		switch {
		case op.Kind == kvapi.Watch && call.Outcome == sim.Failed:
			if j.isCreatedBy(&call, call.ReturnSeq) { // the server has canceled it, and needs a reason for that
				list = append(list, call)
			}
		case op.Kind != kvapi.Watch || crash < 0:
			list = append(list, call)
		case j.isCreatedBy(&call, j.crashes[crash].seq):
			cancel := &kvapi.Op{Kind: kvapi.CancelWatch, WatchID: op.WatchID}
			list = append(list, call, sim.Op{Client: call.Client, Input: cancel, CallSeq: j.crashes[crash].seq})
		}
	}
	return list
}

// isCreatedBy reports whether the confirmation of a watch has arrived by the event seq.
func (j *raftJournal) isCreatedBy(call *sim.Op, seq uint64) bool {
	id := call.Input.(*kvapi.Op).WatchID
	return slices.ContainsFunc(j.watchResponses, func(t kvspec.Told) bool {
		isInTime := t.Seq > call.CallSeq && t.Seq <= seq
		return isInTime && t.Client == call.Client && t.Response.Created && t.Response.WatchID == id
	})
}

// hasLostPin reports whether the watches of a client are pinned to a server that does not serve watches now.
func (k *RaftKV) hasLostPin(v sim.View, c *kvserver.Client) bool {
	pin := c.WatchPin()
	return pin != 0 && !k.servesWatches(v, pin)
}

// servesWatches reports whether n is a running voter; as in etcd, a learner hangs up on a watch. The committed
// membership decides, so that a voter which takes itself for a learner has no excuse.
func (k *RaftKV) servesWatches(v sim.View, n sim.NodeID) bool {
	if !v.Up(n) || !k.run.Returns(n) {
		return false
	}
	members, isKnown := k.run.Members().(raftMembership)
	return !isKnown || (members.incoming|members.outgoing)>>slotOf(n)&1 != 0
}

// waiveLostWatches returns a cancellation for each watch that has ended the run without its pinned server. Such a watch
// is owed no further events, but those that it has got are still judged.
func (k *RaftKV) waiveLostWatches(v sim.View) (cancels []sim.Op) {
	for _, id := range v.Clients() {
		c, ok := clientOf(v.Machine(id))
		if !ok || !k.hasLostPin(v, c) {
			continue
		}
		k.run.Notice("a watch is pinned to a server that is down or no voter, so it need not get all events")
		c.Subscriptions(func(op *kvapi.Op, _ kvapi.Revision) {
			cancel := &kvapi.Op{Kind: kvapi.CancelWatch, WatchID: op.WatchID}
			cancels = append(cancels, sim.Op{Client: id, Input: cancel, CallSeq: v.Seq()})
		})
	}
	return cancels
}
