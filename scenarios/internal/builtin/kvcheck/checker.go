// Package kvcheck compares every message that a server of the etcd-like store sends to a client with a reference store
// that executes the committed log. A judge of histories must accept any reply that some order explains, and cannot see
// leases expire. Here the order is known, so each field has one right value, also in replies that never arrive.
package kvcheck

import (
	"slices"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
)

// The IDs of the violations. The comment of package kvserver lists the rules of each.
const (
	stateRule   = "kv-state-rule"
	replyRule   = "kv-reply-rule"
	refusalRule = "kv-refusal-rule"
	leaseRule   = "kv-lease-rule"
	streamRule  = "kv-stream-rule"
)

// Checker is a [sim.Observer] of the servers in one run.
type Checker struct {
	ledger   *Ledger
	serverOf func(sim.Machine) *kvserver.Server
	servers  []monitor // by server number - 1
	// hashes holds the distinct results of HashKV.
	hashes []hash
}

// New returns a checker that keeps l up to date. serverOf returns the server that a machine is or wraps.
func New(l *Ledger, serverOf func(sim.Machine) *kvserver.Server) *Checker {
	return &Checker{ledger: l, serverOf: serverOf}
}

// monitor checks one incarnation of a server.
type monitor struct {
	*Checker
	server *kvserver.Server
	node   *raft.Node
	// applied and last are the applied index and the end of the log before the step.
	applied, last raft.Index
	// open holds the requests without a response, in the order of their arrival.
	open []request
	// moves is set while one of them is a MoveLeader.
	moves   bool
	lessor  lessor
	watches []watch

	// step is the step in progress, and err its first violation.
	step *sim.StepInfo
	err  error
}

// request is a request with the circumstances of its arrival.
type request struct {
	*kvapi.Request
	client sim.NodeID
	// event is the number of the event, committed the highest commit index of all servers, and led the term that the
	// server led, or 0.
	event     uint64
	committed raft.Index
	led       raft.Term
	// barred is the code with which the server must refuse it at once, or OK.
	barred kvapi.Code
	// hasIndex is set for a read that has come back from the leader. committed is then the index for that read.
	hasIndex bool
}

// mayAnswer reports whether the server has taken r as a leader, or with an index from one.
func (r *request) mayAnswer() bool { return r.led != 0 || r.hasIndex }

// Observe implements [sim.Observer].
func (c *Checker) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(c, sim.TopicMessage|sim.TopicTimer|sim.TopicRole|sim.TopicLog|sim.TopicCommit|sim.TopicApply)
	if st.Machine == nil || st.Node.IsClient() || st.RefusesStart() {
		return nil
	}
	i := st.Node.Number() - 1
	for len(c.servers) <= i {
		c.servers = append(c.servers, monitor{})
	}
	m := &c.servers[i]
	if st.Event.Kind == sim.Start {
		s := c.serverOf(st.Machine)
		*m = monitor{Checker: c, server: s, node: s.Raft()}
	}
	m.step = st
	m.err = nil
	c.ledger.Read(m.node, st.At)
	if c.ledger.Gap != "" {
		return sim.Violatef(stateRule, "%s", c.ledger.Gap)
	}
	m.check()
	if m.moves {
		v.Revisit(st.Node)
	}
	m.applied, m.last = m.node.AppliedIndex(), m.node.LastIndex()
	return m.err
}

// fail records the first violation of a step. The text follows the name of the server.
func (m *monitor) fail(id, format string, args ...any) {
	if m.err == nil {
		m.err = sim.Violatef(id, m.step.Node.String()+" "+format, args...)
	}
}

// check checks the step in progress.
func (m *monitor) check() {
	if m.node.AppliedIndex() != m.applied {
		m.checkState()
	}
	if m.led() != 0 || m.lessor.term != 0 {
		m.checkLeases()
	}
	switch ev := m.step.Event; msg := ev.Msg.(type) {
	case *kvapi.Request:
		if ev.Chan != 0 {
			m.streamRequested(&msg.Op)
		} else {
			m.arrived(ev.From, msg, m.bar(&msg.Op))
		}
	case *kvserver.Relayed:
		m.arrived(msg.Client, msg.Request, kvapi.OK)
	case *kvserver.ReadIndexResponse:
		r := request{Request: msg.Read.Request, client: msg.Read.Client, event: m.step.Seq, committed: msg.Index,
			hasIndex: true}
		m.shareIndex(&r)
		m.open = append(m.open, r)
	}
	for i := range m.step.Effects {
		switch f := &m.step.Effects[i]; msg := f.Msg.(type) {
		case *kvapi.Response:
			m.responded(f.To, msg)
		case *kvapi.WatchResponse:
			m.notified(f.Chan, msg, m.step.Effects[i+1:])
		case *kvserver.Relayed:
			m.open = slices.DeleteFunc(m.open, func(r request) bool { return r.event == m.step.Seq })
		case *kvserver.ReadIndexResponse:
			m.returned(msg)
		}
	}
	if m.moves {
		m.checkMove()
	}
}

// arrived records a request.
func (m *monitor) arrived(client sim.NodeID, r *kvapi.Request, barred kvapi.Code) {
	m.open = append(m.open, request{r, client, m.step.Seq, m.ledger.committed(), m.led(), barred, false})
	m.moves = m.moves || r.Op.Kind == kvapi.MoveLeader
}

// led returns the term that the server leads, or 0.
func (m *monitor) led() raft.Term {
	if m.node.Role() != raft.Leader {
		return 0
	}
	return m.node.Term()
}

// current returns the last entry that the server has applied.
func (m *monitor) current() *entry { return &m.ledger.entries[m.node.AppliedIndex()] }

// header returns the header of a message that shows the current state of the server.
func (m *monitor) header() kvapi.Header {
	_, revision := m.current().store.Revisions()
	return kvapi.Header{Revision: revision, Index: uint64(m.node.AppliedIndex()), Term: uint64(m.node.Term()),
		Server: m.step.Node}
}

// checkState compares the revisions of the server's store with the reference.
func (m *monitor) checkState() {
	compacted, revision := m.current().store.Revisions()
	if s := m.server.Store(); s.Compacted() != compacted || s.Revision() != revision {
		m.fail(stateRule, "holds the revisions %d to %d after entry %d, want %d to %d", s.Compacted(), s.Revision(),
			m.node.AppliedIndex(), compacted, revision)
	}
}
