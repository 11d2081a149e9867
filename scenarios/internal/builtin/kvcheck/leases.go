package kvcheck

import (
	"time"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
)

// lessor holds the deadlines of the leases at a leader, on that leader's clock.
type lessor struct {
	// term is the term that the server leads, or 0.
	term raft.Term
	// deadlines is nil until the leader has applied the first entry of its term.
	deadlines map[kvapi.LeaseID]sim.Time
	// checkpoints maps leases to the last checkpoint that the leader has proposed with a remaining time.
	checkpoints map[kvapi.LeaseID]raft.Index
}

// leaseTimer is the timer by which a leader looks at its leases: the first one that does not belong to Raft.
const leaseTimer = raft.MaxTimer + 1

// roundUp returns d in whole seconds, rounded up.
func roundUp(d time.Duration) kvapi.Seconds {
	return kvapi.Seconds((d + time.Second - 1) / time.Second)
}

// leases returns the leases after e.
func (e *entry) leases() []kvapi.LeaseID {
	_, r := e.store.Apply(&kvapi.Op{Kind: kvapi.Leases})
	return r.Leases
}

// timeToLive returns the granted time of a lease after e, and the remainder at its last checkpoint.
func (e *entry) timeToLive(id kvapi.LeaseID) (granted, left time.Duration) {
	_, r := e.store.Apply(&kvapi.Op{Kind: kvapi.LeaseTimeToLive, Lease: id})
	return time.Duration(r.GrantedTTL) * time.Second, time.Duration(r.TTL) * time.Second
}

// checkLeases updates the deadlines, and checks the entries that a leader proposes of its own accord.
func (m *monitor) checkLeases() {
	l := &m.lessor
	if l.term != m.led() {
		*l = lessor{term: m.led()}
		return
	}
	for i := m.applied + 1; i <= m.node.AppliedIndex(); i++ {
		switch e := &m.ledger.entries[i]; {
		case e.term != l.term:
		case l.deadlines == nil:
			m.promote(e)
		case e.granted != 0:
			granted, _ := e.timeToLive(e.granted)
			l.deadlines[e.granted] = m.server.Now().Add(granted)
			delete(l.checkpoints, e.granted)
		}
	}
	for i := m.last + 1; i <= m.node.LastIndex(); i++ {
		e, _ := m.node.Log().Entry(i)
		if _, asked := kvserver.NameOf(&e); !asked && e.Type == raft.EntryNormal {
			c, _ := kvserver.DecodeCommand(e.Data)
			m.checkOwnProposal(&c.Op, i)
		}
	}
	idle := m.node.LastIndex() == m.node.AppliedIndex() && m.node.Transferee() == 0
	if ev := m.step.Event; ev.Kind == sim.Timeout && ev.Timer == leaseTimer && idle && l.deadlines != nil {
		m.checkNothingDue()
	}
}

// checkNothingDue checks a leader that has looked at its leases and proposed nothing, although it could. A checkpoint
// is rounded up to a second, and may be one interval old.
func (m *monitor) checkNothingDue() {
	every := m.ledger.Config.CheckpointEvery
	for _, id := range m.current().leases() {
		granted, checkpoint := m.current().timeToLive(id)
		left := m.lessor.deadlines[id].Sub(m.server.Now())
		if left <= 0 || every > 0 && min(granted, checkpoint)-left > every+time.Second {
			m.fail(leaseRule, "neither revokes nor checkpoints lease %v, which has %v left", id, left)
		}
	}
}

// promote gives each lease its remaining time and one election timeout (lessor.Promote).
func (m *monitor) promote(e *entry) {
	l := &m.lessor
	l.deadlines, l.checkpoints = map[kvapi.LeaseID]sim.Time{}, map[kvapi.LeaseID]raft.Index{}
	grace := m.node.ElectionMax
	if m.ledger.Config.ShortLeaseGrace {
		grace = m.node.ElectionMin
	}
	for _, id := range e.leases() {
		_, left := e.timeToLive(id)
		l.deadlines[id] = m.server.Now().Add(left + grace)
	}
}

// checkOwnProposal checks that a leader revokes only expired leases, and that a checkpoint holds the remaining time.
func (m *monitor) checkOwnProposal(op *kvapi.Op, index raft.Index) {
	deadline, timed := m.lessor.deadlines[op.Lease]
	granted, _ := m.current().timeToLive(op.Lease)
	switch left := deadline.Sub(m.server.Now()); {
	case !timed || granted == 0:
		m.fail(leaseRule, "proposes %v for a lease that has ended, or whose time it does not keep yet", op)
	case op.Kind == kvapi.LeaseRevoke && left > 0, op.TTL != 0 && op.TTL != roundUp(left):
		m.fail(leaseRule, "proposes %v, and the lease has %v left", op, left)
	case op.TTL != 0:
		m.lessor.checkpoints[op.Lease] = index
	}
}

// leaseAnswered completes want, the right result for a LeaseTimeToLive or a LeaseKeepAlive, and renews the lease.
func (m *monitor) leaseAnswered(op *kvapi.Op, want *kvapi.Result) {
	l, now := &m.lessor, m.server.Now()
	granted, checkpoint := m.current().timeToLive(op.Lease)
	switch left := l.deadlines[op.Lease].Sub(now); {
	case l.deadlines == nil:
		m.fail(leaseRule, "answers %v, and is not a leader that has applied an entry of its term", op)
	case granted == 0:
	case op.Kind == kvapi.LeaseTimeToLive:
		want.TTL = kvapi.Seconds(max(left, 0) / time.Second)
	case left <= 0:
		m.fail(leaseRule, "answers %v after the lease has expired, and before it is revoked", op)
	case checkpoint != granted || l.checkpoints[op.Lease] > m.node.AppliedIndex():
		m.fail(leaseRule, "answers %v, and the next leader may find a checkpoint with less time", op)
	default:
		l.deadlines[op.Lease] = now.Add(granted)
	}
}
