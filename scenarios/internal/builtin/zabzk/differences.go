package zabzk

import (
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/difference"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// The notices about differences from ZooKeeper name no server, so that a hunt prints each of them once.
const (
	noticeLateSession = "a client has resumed its session after no server accepted its connections for 4/3 of its " +
		"timeout; since 3.9.3, the Java client gives such a session up, and so loses its ephemeral znodes"
	noticeRepeatedRead = "a client has repeated a read or a sync after the loss of its connection; the Java client " +
		"returns ConnectionLoss instead"
	noticeEmptyEpoch = "a follower has served a client that came from a new leader; real ZooKeeper refuses that " +
		"client until the first write of the new epoch"
	noticeShortDials = "a server has soon given up dialing a silent leader; real ZooKeeper waits for initLimit" +
		useDefaults
	noticeDeafLeader = "the servers have elected a leader that cannot hear them, and have waited for initLimit; in " +
		"real ZooKeeper that is a race, and they often elect another one at once"
	noticeEagerObserver = "an observer has found the leader within 2 s after a long outage; real ZooKeeper doubles " +
		"the pause between its tries up to a minute" + useDefaults
)

// useDefaults ends the notices about differences that the scenario [Defaults] does not have.
const useDefaults = ", as the scenario zookeeper/defaults does"

// longSearch is the time after which a server of ZooKeeper pauses for more than 6 s before it repeats its vote.
const longSearch = 6200 * time.Millisecond

// differences is an observer that records a notice when a server or a client does something that ZooKeeper's would
// not do.
type differences struct {
	k       *ZabZK
	servers []spell
	pasts   []past
	clients []contact
	links   difference.Links
}

// spell is the state of a server, and the time at which it has entered that state.
type spell struct {
	state  zab.ServerState
	leader sim.NodeID
	since  sim.Time
	// isJoining is set until the server is in the phase of broadcast.
	isJoining bool
}

// contact describes the present session of a client, and its latest operation.
type contact struct {
	session zkapi.SessionID
	// began is the arrival of the session's first message. heard is that of its latest, or the time of the latest
	// connection: a server without a quorum accepts one and closes it, which is enough for the Java client.
	began, heard sim.Time
	// silence is the longest time without either since a server has last confirmed the session.
	silence time.Duration
	// epoch is the highest one whose leader has answered the client.
	epoch zab.Epoch
	// call is nil unless the operation is a call. sendings counts its requests.
	call     *zkapi.Op
	sendings int
}

// NewDifferences returns the observer for one experiment.
func (k *ZabZK) NewDifferences() sim.Observer {
	return &differences{
		k:       k,
		servers: make([]spell, len(k.run.Servers)),
		pasts:   make([]past, len(k.run.Servers)),
		clients: make([]contact, len(k.run.Clients)),
	}
}

func (d *differences) notice(text string) { d.k.run.Notice(difference.FromZooKeeper + text) }

// Observe implements [sim.Observer].
func (d *differences) Observe(v sim.View, s *sim.StepInfo) error {
	// The recovery is not a part of the script, so the user reads no time after it.
	isInScript := s.At < d.k.run.Healed

	// Only the connections for elections outlast a cut, and they are idle until a server has missed its leader.
	c := &d.k.Config.Zab
	stall := d.links.Follow(v, s) - time.Duration(c.SyncLimit)*c.Tick
	if difference.BacksOff(stall, c.Tick) && isInScript && hasUnsettledServer(v) {
		d.notice(difference.Backoff)
	}

	server := zabServerOf(s.Machine)
	switch {
	case s.Node.IsClient() && harness.ConcernsCall(d.k.run):
		if !harness.IsSteady(d.k.run) { // these compare a client with its earlier steps
			d.observeSession(v, s)
			d.observeEpoch(v, s)
		}
		d.observeCall(s, isInScript)
	case s.Event.Kind == sim.Crashed && !s.Node.IsClient():
		d.observeCrash(s)
	case server != nil && !s.RefusesStart():
		d.observeRecovery(v, s, server.Zab())
		if isInScript {
			d.observeWaits(v, s, server.Zab())
		}
	}
	return nil
}

// hasUnsettledServer reports whether a running server lacks a working leader. Otherwise, no server waits for a stalled
// connection, as after a cut between two followers.
func hasUnsettledServer(v sim.View) bool {
	return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool {
		s := zabServerOf(v.Machine(n))
		return s != nil && !s.Zab().Serving()
	})
}

// observeWaits finds the waits of a server that would be longer or shorter in ZooKeeper.
func (d *differences) observeWaits(v sim.View, s *sim.StepInfo, p *zab.Peer) {
	was := &d.servers[s.Node.Number()-1]
	now := spell{state: p.State(), leader: p.Leader(), since: s.At, isJoining: p.Phase() != zab.Broadcast}
	if s.Event.Kind == sim.Start || p.Phase() == zab.Broadcast {
		*was = now
	}
	if was.state == now.state {
		return
	}

	c := &d.k.Config.Zab
	took := s.At.Sub(was.since)
	hasTimedOut := s.Event.Kind == sim.Closed && took >= time.Duration(c.ConnectTries)*sim.DialTimeout
	hasWaitedFully := took+sim.DialTimeout >= time.Duration(c.InitLimit)*c.Tick
	isUnheard := was.state == zab.Following && v.IsCut(s.Node, was.leader) && !v.IsCut(was.leader, s.Node)
	switch {
	case d.k.Setup.hasZooKeeperDefaults:
		if isUnheard && hasWaitedFully && was.isJoining {
			d.notice(noticeDeafLeader)
		}
	case hasTimedOut && was.state != zab.Leading && !hasWaitedFully:
		d.notice(noticeShortDials)
	case now.state == zab.Observing && took >= longSearch:
		d.notice(noticeEagerObserver)
	}
	*was = now
}

// observeSession finds a session that the Java client would have given up.
func (d *differences) observeSession(v sim.View, s *sim.StepInfo) {
	isContact := s.Event.Kind == sim.Opened || s.Event.Kind == sim.Receive && s.Event.Chan != 0
	if !isContact {
		return
	}

	c := &d.clients[s.Node.Number()-1]
	c.silence = max(c.silence, s.At.Sub(c.heard))
	c.heard = s.At
	r, ok := s.Event.Msg.(*zkapi.ConnectResponse)
	if !ok {
		return
	}

	isLate := c.silence > time.Duration(r.Timeout)*time.Millisecond*4/3
	if r.Session != c.session || r.Session == 0 {
		c.session = r.Session
		c.began = s.At
	} else if isLate && reliesOnSession(v, s.Node, c.began) {
		d.notice(noticeLateSession)
	}
	c.silence = 0
}

// observeEpoch finds a call at a follower that would take its client for being ahead. A real leader answers with the
// zxid 0 of its epoch from the start, whereas its followers stay at the zxid of their last transaction.
func (d *differences) observeEpoch(v sim.View, s *sim.StepInfo) {
	reply, ok := s.Event.Msg.(*zkapi.Reply)
	if !ok {
		return
	}

	c := &d.clients[s.Node.Number()-1]
	switch server := zabServerOf(v.Machine(reply.Out.Server)); {
	case server == nil:
	case server.Zab().State() == zab.Leading:
		c.epoch = max(c.epoch, server.Zab().CurrentEpoch())
	case c.call != nil && c.epoch > 0 && isFirstOfEpoch(reply, c.epoch):
		d.notice(noticeEmptyEpoch)
	}
}

// isFirstOfEpoch reports whether no transaction of an epoch has come before the request of a reply.
func isFirstOfEpoch(reply *zkapi.Reply, epoch zab.Epoch) bool {
	before := zab.Zxid(reply.Out.Zxid)
	if reply.Op.Writes() {
		before--
	}
	return before <= zab.Zxid(epoch)<<32
}

// observeCall finds a call that has succeeded only with its second request.
func (d *differences) observeCall(s *sim.StepInfo, isInScript bool) {
	c := &d.clients[s.Node.Number()-1]
	for i := range s.Effects {
		f := &s.Effects[i]
		request, isRequest := f.Msg.(*zkapi.Request)
		switch {
		case f.Kind == sim.EffectInvoke && isInScript:
			c.call, _ = f.Value.(*zkapi.Op)
			c.sendings = 0
		case c.call == nil:
		case isRequest && request.Op.Kind == c.call.Kind && request.Op.Path == c.call.Path:
			c.sendings++
		case f.Kind == sim.EffectReturn:
			c.call = nil
			if f.Outcome == sim.OK && c.sendings > 1 && !d.k.Setup.impolite {
				d.notice(noticeRepeatedRead)
			}
		}
	}
}

// reliesOnSession reports whether the user has made a client create an ephemeral znode since the given time. Without
// this condition, every long outage would get the notice.
func reliesOnSession(v sim.View, client sim.NodeID, since sim.Time) bool {
	return slices.ContainsFunc(v.History(), func(op sim.Op) bool {
		in, ok := op.Input.(*zkapi.Op)
		return ok && op.Client == client && op.Return >= since && createsEphemeral(*in)
	})
}

func createsEphemeral(op zkapi.Op) bool {
	return op.Kind == zkapi.Create && op.Mode.IsEphemeral() || slices.ContainsFunc(op.Ops, createsEphemeral)
}
