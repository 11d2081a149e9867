package raftkv

import (
	"schism/raft"
	"schism/raft/kvapi"
	"schism/scenarios/internal/builtin/tuning"
	"schism/sim"
)

// This file finds the calls that would end differently on etcd.

const (
	noticeNoForwarding = "a follower has refused a call; real etcd passes it on to the leader, as the setting " +
		"forwarding=true and the scenario etcd/defaults do"
	noticeChangeAtFollower = `a follower has refused a membership change; real etcd passes it on to the leader, so ` +
		`leave out the "at" of that call`
	noticeRelayedRead = "a follower has passed a call about a lease on to a leader that cannot reach the client; in " +
		"real etcd, the follower answers it"
	noticeEarlyRefusal = "a server has refused a call shortly before it found a leader; real etcd holds the call " +
		"until then, and can still answer it" + useDefaults
	noticeLostSession = "a write has failed with ErrSessionExpired; real etcd takes writes without a session" +
		useDefaults
	noticeRepeatedWrite = "a write has succeeded because its client repeated it in a session; the client of real " +
		"etcd reports an unknown outcome instead" + useDefaults
	noticeConfirmedLease = "a call about leases has failed for want of a quorum; real etcd answers it alone, as the " +
		"setting unconfirmed-leases=true and the scenario etcd/defaults do"
)

// openCall holds the facts about the latest operation of a client.
type openCall struct {
	op    *kvapi.Op
	began sim.Time
	// isTaken is set while a running server has the write, and has not refused it. isRepeated is set once the client
	// has sent it again in that state.
	isTaken, isRepeated bool
	// isLocalInEtcd is set if etcd would have answered the operation without a quorum.
	isLocalInEtcd bool
}

// observeClient follows the operation of a client, and examines its end.
func (d *differences) observeClient(v sim.View, s *sim.StepInfo) {
	call := &d.clients[s.Node.Number()-1]
	reply, _ := s.Event.Msg.(*kvapi.Response)
	if reply != nil && reply.Out.Code.Untaken() {
		call.isTaken = false
	}

	for i := range s.Effects {
		f := &s.Effects[i]
		request, isRequest := f.Msg.(*kvapi.Request)
		switch {
		case f.Kind == sim.EffectInvoke:
			op, _ := f.Value.(*kvapi.Op)
			*call = openCall{op: op, began: s.At}
		case call.op == nil || call.began >= d.k.run.Healed: // the final reads and the probes are no calls
		case isRequest && f.To != 0:
			call.noteRequest(v, s.Node, f.To, request)
		case f.Kind != sim.EffectReturn:
		case f.Outcome != sim.OK:
			d.examineFailure(v, call, reply)
		case call.isRepeated:
			d.notice(noticeRepeatedWrite)
		}
	}
}

// noteRequest records that the client sends a request for its operation to a server.
func (c *openCall) noteRequest(v sim.View, client, to sim.NodeID, r *kvapi.Request) {
	c.isRepeated = c.isRepeated || c.isTaken && r.Attempt > 1
	server := raftServerOf(v.Machine(to))
	if server == nil || v.IsCut(client, to) {
		return
	}

	c.isTaken = r.Session != 0
	isLocal := c.op.Kind == kvapi.Leases || isAboutOneLease(c.op) && server.Raft().Role() == raft.Leader
	c.isLocalInEtcd = c.isLocalInEtcd || isLocal && !v.Paused(to) && !hasWorkingLeader(v, server.Raft())
}

// isAboutOneLease reports whether op renews a lease, or asks for its time.
func isAboutOneLease(op *kvapi.Op) bool {
	return op.Kind == kvapi.LeaseKeepAlive || op.Kind == kvapi.LeaseTimeToLive
}

// examineFailure handles a call that its client gives up. reply is nil after a timeout.
func (d *differences) examineFailure(v sim.View, call *openCall, reply *kvapi.Response) {
	switch {
	case call.isLocalInEtcd && d.k.confirmsLeases:
		d.notice(noticeConfirmedLease)
	case reply == nil:
	case reply.Out.Code == kvapi.ErrSessionExpired:
		d.notice(noticeLostSession)
	case reply.Out.Code == kvapi.ErrNotLeader && call.op.Kind != kvapi.MoveLeader: // etcd refuses that one too
		d.examineRefusal(v, call, reply.Out.Server)
	}
}

// examineRefusal handles a call that has ended because its server does not lead.
func (d *differences) examineRefusal(v sim.View, call *openCall, id sim.NodeID) {
	server := raftServerOf(v.Machine(id))
	switch {
	case server == nil || d.members[id.Number()-1].hasExited:
	case server.Raft().Leader() == 0:
		d.servers[id.Number()-1].waitsUntil = call.began.Add(etcdctlTimeout)
	case !hasWorkingLeader(v, server.Raft()): // etcd would pass it on in vain
	case call.op.Node != 0:
		d.notice(noticeChangeAtFollower)
	case !d.k.settings.Has(tuning.Forwarding):
		d.notice(noticeNoForwarding)
	}
}
