package raft

import "time"

// checkConfirmations checks the reads that the step has confirmed (thesis §6.4). It runs before the messages of the
// step are counted, so that a new read needs a round which the leader had not sent before.
func (m *monitor) checkConfirmations() {
	q, r := &m.n.reads, &m.reign
	for _, read := range q.done[len(q.done)-int(q.finished-m.was.finishedReads):] {
		if read.OK && read.Index < r.first {
			m.fail(readRule, "confirms a read at %d, before the first entry of its term, %d", read.Index, r.first)
		}
		if read.Lease {
			m.checkLeaseRead()
			continue
		}
		sent := r.round
		if len(r.reads) > 0 {
			sent = r.reads[0]
			r.reads = r.reads[:copy(r.reads, r.reads[1:])]
		}
		if have := r.those(func(e *evidence) bool { return e.round > sent }); read.OK && !m.hasQuorum(have) {
			m.fail(readRule, "confirms a read, and only %s of %v have answered a message sent after its arrival",
				slots(have.With(m.n.self)), m.was.members)
		}
	}
	for len(r.reads) < len(q.pending) {
		r.reads = append(r.reads, r.round)
	}
}

// checkPendingRead checks that the oldest pending read has a reason to wait.
func (m *monitor) checkPendingRead() {
	n := m.n
	round := n.reads.pending[0].round
	have := m.reign.those(func(e *evidence) bool { return e.round >= round }).With(n.self)
	if n.commit >= m.reign.first && isQuorum(&m.was.members, have) {
		m.fail(readRule, "does not confirm a read, although %s have answered its round %d", slots(have), round)
	}
}

// checkLeaseRead checks that the leader may rely on its lease (thesis §6.4.1).
func (m *monitor) checkLeaseRead() {
	switch n := m.n; {
	case !n.CheckQuorum:
		m.fail(leaseRule, "reads by its lease without CheckQuorum")
	case m.reign.handedOver:
		m.fail(leaseRule, "reads by its lease after it has sent a TimeoutNow")
	case n.now >= m.reign.leaseEnd:
		m.fail(leaseRule, "reads by a lease that has expired")
	}
}

// checkLeaseEnd checks that a lease ends before the grants of a quorum do, at the greatest clock drift allowed.
func (m *monitor) checkLeaseEnd() {
	n, r := m.n, &m.reign
	for Round(len(r.begun)) <= n.reads.round && n.Handles(m.step.Event) { // other events leave n.now behind
		r.begun = append(r.begun, n.now)
	}
	if n.lease.until == r.leaseEnd {
		return
	}
	r.leaseEnd = n.lease.until
	drift := time.Duration(n.MaxDriftPPM)
	start := r.leaseEnd.Add(n.Lease/(1_000_000+drift)*2*drift - n.Lease) // rounded in favour of the leader
	loyal := r.those(func(e *evidence) bool {
		return e.round > 0 && e.round < Round(len(r.begun)) && r.begun[e.round] >= start
	})
	if !m.hasQuorum(loyal) {
		m.fail(leaseRule, "holds a lease for another %v, and only %s of %v are bound for that long",
			r.leaseEnd.Sub(n.now), slots(loyal.With(n.self)), m.was.members)
	}
}
