package kvcheck

import (
	"slices"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/fields"
	"schism/sim"
)

// responded checks a response to the client.
func (m *monitor) responded(client sim.NodeID, got *kvapi.Response) {
	r, ok := m.take(client, got)
	if !ok {
		m.fail(replyRule, "sends %s the response %v, which answers no open request", client, got)
		return
	}
	want := kvapi.Response{Session: r.Session, Seq: r.Seq, Attempt: r.Attempt, Op: r.Op.Kind}
	want.Out.Header = m.header()
	switch code := got.Out.Code; {
	case r.barred != kvapi.OK && code != r.barred:
		m.fail(refusalRule, "answers %v with %v, want %v", r.Request, code, r.barred)
	case !code.Answered() && code != kvapi.ErrSessionExpired:
		if !m.mayRefuse(&r, code) {
			m.fail(refusalRule, "is a %v, and has no reason to answer %v with %v", m.node.Role(), r.Request, code)
		}
		if want.Out.Code = code; m.node.Leader() != m.step.Node {
			want.Leader = m.node.Leader()
		}
	case r.Op.Writes():
		if want.Out = m.written(&r, &got.Out); r.Op.Kind == kvapi.OpenSession {
			want.Session = kvapi.Session(want.Out.Index)
		}
	default:
		want.Out.Result = m.read(&r, &got.Out.Result)
	}
	if got.Fold(0) != want.Fold(0) {
		m.fail(replyRule, "answers %v of %s with %v: %s", r.Request, client, &got.Out, fields.Difference(*got, want))
	}
}

// take removes the open request that got answers. Of several copies, a refusal answers the one that has just arrived,
// and any other response the first one that the server may answer.
func (m *monitor) take(client sim.NodeID, got *kvapi.Response) (request, bool) {
	found := -1
	for i := range m.open {
		r := &m.open[i]
		if r.client == client && r.Seq == got.Seq && r.Attempt == got.Attempt &&
			(found < 0 || !m.open[found].mayAnswer() || r.event == m.step.Seq && !got.Out.Code.Answered()) {
			found = i
		}
	}
	if found < 0 {
		return request{}, false
	}
	r := m.open[found]
	m.open = slices.Delete(m.open, found, found+1)
	if !got.Out.Code.Answered() || r.hasIndex { // this may be another copy than the server has meant
		m.shareIndex(&r)
	}
	return r, true
}

// shareIndex lets the open copies of r be answered as early as r itself.
func (m *monitor) shareIndex(r *request) {
	for i := range m.open {
		if o := &m.open[i]; o.client == r.client && o.Seq == r.Seq && o.Attempt == r.Attempt {
			o.committed = min(o.committed, r.committed)
		}
	}
}

// returned checks the index with which a leader returns a read to its follower.
func (m *monitor) returned(got *kvserver.ReadIndexResponse) {
	r, ok := m.take(got.Read.Client, &kvapi.Response{Seq: got.Read.Request.Seq, Attempt: got.Read.Request.Attempt})
	switch {
	case !ok || !r.mayAnswer():
		m.fail(replyRule, "returns %v, which it has not taken as a leader", got)
	case got.Index < r.committed:
		m.fail(replyRule, "returns %v, and %d was committed when it arrived", got, r.committed)
	default:
		m.shareIndex(&r)
	}
}

// written returns the right output for a write, given the entry that got names.
func (m *monitor) written(r *request, got *kvapi.Output) (want kvapi.Output) {
	i := raft.Index(got.Index)
	if i == 0 || i > m.node.AppliedIndex() {
		m.fail(replyRule, "answers %v by entry %d, which it has not applied", r.Request, i)
		return want
	}
	before, e := &m.ledger.entries[i-1], &m.ledger.entries[i]
	want.Header = kvapi.Header{Index: got.Index, Term: uint64(e.term), Server: m.step.Node}
	_, want.Revision = e.store.Revisions()
	switch {
	case e.name != kvserver.Name{Client: r.client, Session: r.Session, Seq: r.Seq} || e.outcome == duplicate ||
		e.op != nil && e.op.Fold(0) != r.Op.Fold(0):
		m.fail(replyRule, "answers %v by entry %d, which holds another request or a duplicate", r.Request, i)
	case e.outcome == sessionExpired:
		want.Code = kvapi.ErrSessionExpired
	case r.Op.Kind >= kvapi.MemberAdd && r.Op.Kind <= kvapi.MemberDemote:
		want.Result = m.changed(&r.Op, before, e, got.Code)
	default:
		want.Result = before.store.Expected(&r.Op, &got.Result)
	}
	return want
}

// isLocal reports whether any voter answers op from its own state.
func (m *monitor) isLocal(op *kvapi.Op) bool {
	return op.Serializable() || op.Kind == kvapi.HashKV || op.Kind == kvapi.Leases && !m.ledger.Config.ConfirmLeases
}

// read returns the right result for a request that has no entry, and checks that a linearizable read is fresh.
func (m *monitor) read(r *request, got *kvapi.Result) kvapi.Result {
	op := &r.Op
	aboutLease := op.Kind == kvapi.LeaseKeepAlive || op.Kind == kvapi.LeaseTimeToLive
	switch applied := m.node.AppliedIndex(); {
	case m.isLocal(op):
	case !r.mayAnswer():
		m.fail(replyRule, "answers %v, and did not lead when it arrived", r.Request)
	case op.Kind == kvapi.MoveLeader:
		return m.moved(op.Node)
	case applied < r.committed && (!aboutLease || m.ledger.Config.ConfirmLeases):
		m.fail(replyRule, "answers %v at entry %d, and %d was committed when it arrived", r.Request, applied,
			r.committed)
	}
	want := m.current().store.Expected(op, got)
	switch {
	case aboutLease:
		m.leaseAnswered(op, &want)
	case op.Kind == kvapi.MemberList:
		want.Members = m.members(m.current())
	case op.Kind == kvapi.HashKV && got.Code == kvapi.OK:
		m.hashed(op, got, &want)
	}
	return want
}

// hash is the hash of the revisions from compacted to revision.
type hash struct {
	compacted, revision kvapi.Revision
	sum                 uint64
}

// hashed completes want, the right result for a HashKV. A server may answer with the hash that it took before a
// compaction at that revision. Hashes of the same revisions are equal, and those up to different revisions differ.
func (m *monitor) hashed(op *kvapi.Op, got, want *kvapi.Result) {
	h := hash{got.Compacted, op.Revision, got.Hash}
	if op.Revision <= 0 {
		_, h.revision = m.current().store.Revisions()
	}
	for i := m.node.AppliedIndex(); i > 0; i-- {
		if c := m.ledger.entries[i].op; c != nil && c.Kind == kvapi.Compact && c.Revision == op.Revision {
			if before, _ := m.ledger.entries[i-1].store.Revisions(); before == got.Compacted && before <= op.Revision {
				*want, h.revision = kvapi.Result{Compacted: before}, op.Revision
			}
		}
	}
	if want.Hash = got.Hash; h.revision == 0 || slices.Contains(m.hashes, h) { // 0 may be either of two revisions
		return
	}
	for _, o := range m.hashes {
		if o.compacted == h.compacted && (o.revision == h.revision) != (o.sum == h.sum) {
			m.fail(replyRule, "has the hash %x for the revisions %d to %d; that up to %d was %x", h.sum, h.compacted,
				h.revision, o.revision, o.sum)
		}
	}
	m.hashes = append(m.hashes, h)
}

// bar returns the code with which the server must refuse op whether it leads or not, or OK.
func (m *monitor) bar(op *kvapi.Op) kvapi.Code {
	switch {
	case op.Kind == kvapi.LeaseCheckpoint || len(op.Value) > kvapi.MaxRequest:
		return kvapi.ErrRequestTooLarge
	case m.isLearner() && !(op.Kind == kvapi.Range && op.Serializable()):
		return kvapi.ErrNotSupportedForLearner
	}
	return kvapi.OK
}

// mayRefuse reports whether the server may answer r with a code that is no result of the store. A client repeats a
// write after a code that denies having taken it, so such a code is right only before the write is proposed.
func (m *monitor) mayRefuse(r *request, code kvapi.Code) bool {
	op := &r.Op
	untaken := r.event == m.step.Seq && !m.proposes(r)
	deposed := r.led == 0 || r.led != m.led()
	switch code {
	case kvapi.ErrRequestTooLarge:
		return code == r.barred || untaken && (op.Check() != nil || len(op.String()) > kvapi.MaxRequest/2)
	case kvapi.ErrNotLeader:
		return !m.isLocal(op) && (untaken || !op.Writes()) && deposed
	case kvapi.ErrTooManyRequests:
		return !m.isLocal(op) && untaken && (m.isBusy() || r.hasIndex && len(m.open) > 0)
	case kvapi.ErrLeaderChanged:
		return op.Writes() && deposed
	case kvapi.ErrTimeout:
		return op.Kind == kvapi.MoveLeader && m.node.Leader() != op.Node && m.node.Transferee() == 0
	}
	return code == r.barred
}

// proposes reports whether the step appends an entry for r.
func (m *monitor) proposes(r *request) bool {
	e, ok := m.node.Log().Entry(m.last + 1)
	name, _ := kvserver.NameOf(&e)
	return ok && name.Client == r.client && name.Seq == r.Seq
}

// isBusy reports whether the server leads and has unfinished work, without which it cannot have reached a limit.
func (m *monitor) isBusy() bool {
	n := m.node
	return m.led() != 0 && (len(m.open) > 0 || n.LastIndex() > n.CommitIndex() || n.Transferee() != 0)
}
