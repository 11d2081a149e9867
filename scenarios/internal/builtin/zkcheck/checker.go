// Package zkcheck compares every transaction of the ZooKeeper-like store, and every message that a server sends to a
// client, with a reference tree that executes the requests in the order of their commits. A judge of histories cannot
// see sessions expire, and has one operation of a client at a time. Here each field has one right value, also for
// pipelined requests and for replies that never arrive.
package zkcheck

import (
	"slices"

	"schism/checker/zkspec"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// The IDs of the violations. The comment of package zkserver lists the rules of each.
const (
	txnRule     = "zk-txn-rule"
	stateRule   = "zk-state-rule"
	replyRule   = "zk-reply-rule"
	sessionRule = "zk-session-rule"
	watchRule   = "zk-watch-rule"
	orphanRule  = "no-orphans"
	syncRule    = zkspec.StrictSync
)

// Checker is a [sim.Observer] of the servers in one run.
type Checker struct {
	// Replies counts the replies that were checked.
	Replies int
	// Past holds the transactions that were committed before the run.
	Past []zab.Txn

	config   *zkserver.Config
	serverOf func(sim.Machine) *zkserver.Server
	servers  []monitor // by server number - 1
	tree     tree
	// commits holds the transactions by index; commits[0] is the initial state.
	commits      []commit
	sessions     map[zkapi.SessionID]*session
	openSessions int
}

// New returns a checker. config is the intended configuration of the servers, and is first read when one of them
// starts. serverOf returns the server that a machine is or wraps.
func New(config *zkserver.Config, serverOf func(sim.Machine) *zkserver.Server) *Checker {
	return &Checker{config: config, serverOf: serverOf, sessions: map[zkapi.SessionID]*session{}}
}

// monitor checks one incarnation of a server.
type monitor struct {
	*Checker
	server *zkserver.Server
	peer   *zab.Peer
	// applied is the applied index before the step.
	applied zab.Index
	conns   []*conn
	// owners maps sessions to the servers of their clients, as far as this server has learned them in the epoch that it
	// leads.
	owners map[zkapi.SessionID]sim.NodeID
	// touched holds the sessions that a learner has heard from since it last answered a ping.
	touched []zkapi.SessionID

	// step is the step in progress, and err its first violation.
	step *sim.StepInfo
	err  error
}

// conn is a connection of a client.
type conn struct {
	channel sim.ChanID
	hello   *zkapi.ConnectRequest
	// session is 0 until the server has granted it.
	session zkapi.SessionID
	// identities holds the address of the client, then its digests.
	identities []zkapi.Identity
	// queue holds the requests without a reply.
	queue []*request
	watcher
}

// Observe implements [sim.Observer].
func (c *Checker) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(c, sim.TopicMessage|sim.TopicRole|sim.TopicCommit|sim.TopicApply)
	if st.Machine == nil || st.Node.IsClient() || st.RefusesStart() {
		return nil
	}
	if st.Event.Kind == sim.Start {
		c.start(st)
	}
	m := &c.servers[st.Node.Number()-1]
	m.step = st
	m.err = nil
	if _, ping := st.Event.Msg.(*zab.Ping); ping {
		m.checkTouched()
	}
	m.readCommits()
	m.received(st.Event)
	for i := range st.Effects {
		m.sent(&st.Effects[i])
	}
	if applied := m.peer.AppliedIndex(); applied != m.applied || st.Event.From.IsClient() {
		m.checkState()
		m.applied = applied
	}
	if m.peer.Phase() != zab.Broadcast {
		m.owners = nil
		m.touched = nil
		if len(m.conns) > 0 {
			m.fail(sessionRule, "keeps a client's connection in the %v phase", m.peer.Phase())
		}
	}
	if len(m.touched) > 0 {
		v.Revisit(st.Node)
	}
	return m.err
}

// start begins an incarnation of a server.
func (c *Checker) start(st *sim.StepInfo) {
	if c.servers == nil {
		c.servers = make([]monitor, len(c.config.Zab.Servers))
		c.tree = newTree(c.membership(&c.config.Zab.Ensemble))
		c.commits = []commit{{nodes: len(c.tree.versions)}}
	}
	s := c.serverOf(st.Machine)
	c.servers[st.Node.Number()-1] = monitor{Checker: c, server: s, peer: s.Zab()}
}

// fail records the first violation of a step. The text follows the name of the server.
func (m *monitor) fail(id, format string, args ...any) {
	if m.err == nil {
		m.err = sim.Violatef(id, m.step.Node.String()+" "+format, args...)
	}
}

// zxid returns the zxid of the last transaction that the server has applied.
func (m *monitor) zxid() zkapi.Zxid { return m.commits[m.peer.AppliedIndex()].zxid }

// conn returns the connection over the channel, or nil.
func (m *monitor) conn(channel sim.ChanID) *conn {
	for _, c := range m.conns {
		if c.channel == channel {
			return c
		}
	}
	return nil
}

// drop removes the connection over the channel, if there is one.
func (m *monitor) drop(channel sim.ChanID) {
	m.conns = slices.DeleteFunc(m.conns, func(c *conn) bool { return c.channel == channel })
}

// closes reports whether the step closes c.
func (m *monitor) closes(c *conn) bool {
	return slices.ContainsFunc(m.step.Effects, func(f sim.Effect) bool {
		return f.Kind == sim.EffectCloseChan && f.Chan == c.channel
	})
}

// received records the event of the step.
func (m *monitor) received(ev *sim.Event) {
	if f, ok := ev.Msg.(*zab.Forward); ok {
		m.forwarded(ev.From, f.Body)
	}
	if !ev.From.IsClient() {
		return
	}
	switch c := m.conn(ev.Chan); {
	case ev.Kind == sim.Opened:
		address := zkapi.Identity{Scheme: "ip", ID: ev.From.String()}
		m.conns = append(m.conns, &conn{channel: ev.Chan, identities: []zkapi.Identity{address}})
	case ev.Kind == sim.Closed:
		m.drop(ev.Chan)
	case c != nil:
		m.touch(c.session)
		switch msg := ev.Msg.(type) {
		case *zkapi.ConnectRequest:
			m.connecting(c, msg)
		case *zkapi.Request:
			m.requested(c, msg)
		}
	}
}

// sent checks an effect of the step.
func (m *monitor) sent(f *sim.Effect) {
	if forward, ok := f.Msg.(*zab.Forward); ok {
		if r, ok := forward.Body.(*zkserver.Revalidated); ok {
			m.revalidated(r.Session, m.step.Event.From, r.Timeout != 0)
		}
	}
	c := m.conn(f.Chan)
	if c == nil {
		return
	}
	switch msg := f.Msg.(type) {
	case nil:
		m.drop(f.Chan)
	case *zkapi.ConnectResponse:
		m.connected(c, msg)
	case *zkapi.Reply:
		m.replied(c, msg)
	case *zkapi.WatchEvent:
		c.sent = append(c.sent, *msg)
	case *zkapi.PingReply:
		if msg.Zxid != m.zxid() {
			m.fail(replyRule, "answers a ping with %v, and has applied %v", msg.Zxid, m.zxid())
		}
	}
}

// checkState compares the size of the server's tree with the reference, and checks that the server owes its clients
// nothing that it could have sent.
func (m *monitor) checkState() {
	want := &m.commits[m.peer.AppliedIndex()]
	t := m.server.Tree()
	if t.Len() != want.nodes || t.Sessions() != want.sessions || t.LastProcessed() != want.zxid {
		if at, _ := m.server.StateHash(); at != 0 || m.peer.Phase() == zab.Broadcast { // else the tree may be fuzzy
			m.fail(stateRule, "has %d nodes and %d sessions at %v, want %d and %d at %v", t.Len(), t.Sessions(),
				t.LastProcessed(), want.nodes, want.sessions, want.zxid)
		}
	}
	for _, c := range m.conns {
		m.checkEvents(c, want.zxid)
		if len(c.queue) > 0 && c.queue[0].isDue(want.zxid) {
			m.fail(replyRule, "could answer %v, and does not", c.queue[0].Request)
		}
		if z := m.session(c.session).closed; z != 0 && z <= want.zxid {
			m.fail(sessionRule, "keeps a connection of session %v, which %v has closed", c.session, z)
		}
	}
}
