package raft

import (
	"slices"

	"schism/raft/quorum"
	"schism/sim"
)

// The IDs of the violations that a [Conformance] reports. The package comment lists the rules of each.
const (
	termRule        = "raft-term-rule"
	timerRule       = "raft-timer-rule"
	voteRule        = "raft-vote-rule"
	campaignRule    = "raft-campaign-rule"
	followerRule    = "raft-follower-rule"
	replicationRule = "raft-replication-rule"
	limitRule       = "raft-limit-rule"
	stepDownRule    = "raft-step-down-rule"
	transferRule    = "raft-transfer-rule"
	membershipRule  = "raft-membership-rule"
	snapshotRule    = "raft-snapshot-rule"
	readRule        = "raft-read-rule"
	leaseRule       = "raft-lease-rule"
)

// Conformance is a [sim.Observer] that checks each step of a node against the rules of Raft. A [Ghost] reports the
// harm, such as two leaders in one term, which may need a rare coincidence. Conformance reports the cause, such as an
// election without a quorum, whenever it occurs. It counts votes and acknowledgements from the messages that a node
// receives.
//
// The start of a node resets its state, so one value serves many runs.
type Conformance struct {
	ghost    *Ghost
	monitors []monitor // by server number - 1
}

// NewConformance returns an observer that takes the contents of disks and the committed memberships from g, which must
// observe each step before it.
func NewConformance(g *Ghost) *Conformance { return &Conformance{ghost: g} }

// monitor checks one incarnation of a node.
type monitor struct {
	ghost *Ghost
	n     *Node
	// was is the state of the node before the step.
	was nodeState
	// joins is set if the node has the name of an earlier server.
	joins bool
	// timerContact is the start of the election timeout for which the timer was set. grantedUntil is the end of the
	// last lease that a leader may have derived from the node's answers.
	timerContact, grantedUntil sim.Time
	// votes holds the servers that have granted the current campaign their vote or pre-vote.
	votes quorum.Members
	reign reign

	// step is the step in progress, and err its most basic violation.
	step *sim.StepInfo
	err  error
}

// nodeState is the part of a node's state that the rules compare across a step.
type nodeState struct {
	role                     Role
	term                     Term
	vote, leader, transferee sim.NodeID
	commit                   Index
	last                     Position
	contact                  sim.Time
	members                  Membership
	finishedReads            uint64
	deaf                     bool
}

// Observe implements [sim.Observer].
func (c *Conformance) Observe(v sim.View, st *sim.StepInfo) error {
	if st.Event.Kind == sim.Start {
		v.Subscribe(c, sim.TopicServer)
		c.start(st)
	}
	i := uint(st.Node - 1)
	if i >= uint(len(c.monitors)) || st.Machine == nil || c.monitors[i].n == nil {
		return nil
	}
	m := &c.monitors[i]
	if c.ghost.idle {
		m.was.contact = m.n.lastContact
		m.noteGrant()
		return nil
	}
	m.step, m.err = st, nil
	m.check()
	m.remember()
	return m.err
}

// start begins to check an incarnation of a server.
func (c *Conformance) start(st *sim.StepInfo) {
	if st.Node.IsClient() {
		return
	}
	for len(c.monitors) < st.Node.Number() {
		c.monitors = append(c.monitors, monitor{})
	}
	m := &c.monitors[st.Node.Number()-1]
	*m = monitor{ghost: c.ghost, joins: st.Event.Joins}
	if host, ok := st.Machine.(Host); ok && !st.RefusesStart() {
		m.n = host.Raft()
		m.remember()
	}
}

// remember records the state of the node for the next step.
func (m *monitor) remember() {
	n, w := m.n, &m.was
	w.role, w.term, w.vote, w.leader, w.transferee = n.role, n.term, n.vote, n.leader, n.transfer.to
	w.commit, w.last, w.contact = n.commit, n.log.Last(), n.lastContact
	w.members, w.finishedReads, w.deaf = n.configs.now.Membership, n.reads.finished, n.disk.missesSnapshot
}

// fail records a violation, unless the step has one that is at least as basic. The text follows the name of the server.
func (m *monitor) fail(id, format string, args ...any) {
	if outranks(id, m.err) {
		m.err = sim.Violatef(id, m.step.Node.String()+" "+format, args...)
	}
}

// check checks the step in progress.
func (m *monitor) check() {
	n, ev := m.n, m.step.Event
	switch ev.Kind {
	case sim.Start:
		m.started()
	case sim.Receive:
		if slot, ok := n.slot(ev.From); ok && slot != n.self && !m.was.deaf {
			m.received(slot, ev.Msg)
		}
	case sim.Timeout:
		if ev.Timer == electionTimer && m.was.role != Leader {
			m.timedOut()
		}
	case sim.Synced:
		m.checkCompaction()
	case sim.SyncFailed, sim.WriteFailed:
		if !slices.ContainsFunc(m.step.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectExit }) {
			m.fail(stepDownRule, "continues after a disk error")
		}
		return
	}
	if n.role != m.was.role || n.term != m.was.term {
		m.changedRole()
	}
	if n.role == Leader || m.was.role == Leader {
		m.led()
	}
	for i := range m.step.Effects {
		switch f := &m.step.Effects[i]; {
		case f.Msg != nil:
			m.sent(f, m.step.Effects[i+1:])
		case f.Kind == sim.EffectSetTimer && f.Timer <= heartbeatTimer:
			m.timerSet(f)
		}
	}
}

// started checks the first step of an incarnation.
func (m *monitor) started() {
	n := m.n
	m.needsTimer(electionTimer)
	if n.term > 0 && n.Lease > 0 && !n.WasIdle {
		m.grantedUntil = n.now.Add(n.Lease) // it may have answered a leader just before the crash
	}
	if at := n.snapshots.last.last; m.ghost.shadow(m.step.Node).foundGap(at) && !n.disk.missesSnapshot {
		m.fail(snapshotRule, "continues a log on its disk that does not reach its snapshot at %v", at)
	}
	changes := 0
	for _, e := range n.log.entries {
		if e.Type == EntryConfig && e.Index > n.commit {
			changes++
		}
	}
	if changes > 1 && n.ApplyConfigAt == AtApply {
		m.fail(membershipRule, "starts with %d membership changes after its commit index %d", changes, n.commit)
	}
}

// received checks the reaction to a message from the server at slot.
func (m *monitor) received(slot quorum.Slot, msg sim.Message) {
	switch msg := msg.(type) {
	case *AppendEntries:
		if m.follows(msg.Term) {
			m.appended(msg)
		}
	case *InstallSnapshot:
		if m.follows(msg.Term) {
			m.chunkReceived(msg)
		}
	case *AppendEntriesResponse:
		m.followerAnswered(slot, msg)
	case *InstallSnapshotResponse:
		m.followerAnswered(slot, &AppendEntriesResponse{Term: msg.Term, Session: msg.Session})
	case *RequestVote:
		m.voteRequested(msg)
	case *RequestVoteResponse:
		m.voteReceived(slot, msg)
	case *Propose:
		m.adopts(msg.Term)
	case *TimeoutNow:
		if m.isHandedOver() && m.mayCampaign() && m.isVoter() && m.n.term == m.was.term {
			m.fail(transferRule, "ignores the TimeoutNow of its leader")
		}
	}
}

// adopts checks the term and the role after a message of the term t (Raft §5.1).
func (m *monitor) adopts(t Term) {
	if n := m.n; n.term != max(t, m.was.term) || t > m.was.term && n.role != Follower {
		m.fail(termRule, "was in term %d, receives %s of term %d, and is a %v in term %d", m.was.term,
			m.step.Event.Msg.Kind(), t, n.role, n.term)
	}
}

// sent checks the message of the effect f. later holds the effects after it.
func (m *monitor) sent(f *sim.Effect, later []sim.Effect) {
	switch msg := f.Msg.(type) {
	case *AppendEntries:
		m.replicated(f.To, msg)
	case *AppendEntriesResponse:
		m.acknowledged(f, msg, later)
	case *InstallSnapshot:
		if len(msg.Data) > m.n.SnapshotChunk {
			m.fail(limitRule, "sends a chunk of %d bytes, the limit is %d", len(msg.Data), m.n.SnapshotChunk)
		}
	case *TimeoutNow:
		m.handedOver(f.To)
	}
}

// answer returns the first message of type M that the step sends to the sender of its event, nil if there is none.
func answer[M sim.Message](st *sim.StepInfo) (none M) {
	for i := range st.Effects {
		if msg, ok := st.Effects[i].Msg.(M); ok && st.Effects[i].To == st.Event.From {
			return msg
		}
	}
	return none
}

// kind returns the name of the kind of msg.
func kind(msg sim.Message) string { return msg.Kind() }

// recipients returns the node itself and the servers to which the step sends a message.
func (m *monitor) recipients() quorum.Members {
	all := quorum.Members(0).With(m.n.self)
	for i := range m.step.Effects {
		if slot, ok := m.n.slot(m.step.Effects[i].To); ok {
			all = all.With(slot)
		}
	}
	return all
}

// hasQuorum reports whether the node and others are a commit quorum of the membership before or after the step.
func (m *monitor) hasQuorum(others quorum.Members) bool {
	have := others.With(m.n.self)
	return isQuorum(&m.was.members, have) || isQuorum(&m.n.configs.now.Membership, have)
}

// hasVotes reports whether the node and its voters are an election quorum of the membership before or after the step.
func (m *monitor) hasVotes() bool {
	have := m.votes.With(m.n.self)
	return canElect(&m.was.members, have) || canElect(&m.n.configs.now.Membership, have)
}

// isVoter reports whether the node has a vote in the membership in force.
func (m *monitor) isVoter() bool { return votersOf(&m.n.configs.now.Membership).Has(m.n.self) }

// holds reports whether the log has an entry at p, or begins after it.
func (m *monitor) holds(p Position) bool {
	l := &m.n.log
	if p.Index <= l.base.Index {
		return p == l.base
	}
	return p.Index <= l.LastIndex() && l.entries[p.Index-l.base.Index-1].Term == p.Term
}
