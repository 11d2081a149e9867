package film

import (
	"fmt"
	"slices"
	"strconv"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/mvcc"
	"schism/scenarios/internal/observe/fates"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

var raftRoles = map[raft.Role]Role{
	raft.Follower: Follower, raft.PreCandidate: PreCandidate, raft.Candidate: Candidate, raft.Leader: Leader,
}

// raftLog is the fates.Log of a server.
type raftLog struct{ *kvserver.Server }

func (l raftLog) FirstPosition() checker.Position {
	return checker.Position(l.Raft().Log().Base().Index) + 1
}
func (l raftLog) LastPosition() checker.Position { return checker.Position(l.Raft().LastIndex()) }
func (l raftLog) CommittedPosition() checker.Position {
	return checker.Position(l.Raft().CommitIndex())
}
func (l raftLog) Follows() sim.NodeID { return l.Raft().Leader() }

func (l raftLog) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	e, ok := l.Raft().Log().Entry(raft.Index(p))
	return sim.Reign(e.Term), raft.Extend(0, &e), ok
}

// raftState updates s and the store from the machine of server i.
func (r *recorder) raftState(i int, m *kvserver.Server, s *Server) {
	n := m.Raft()
	s.Role, s.Reign, s.Vote, s.Follows = raftRoles[n.Role()], sim.Reign(n.Term()), index(n.Vote()), index(n.Leader())
	list, _ := n.Membership()
	if q := list.Voters.Declared; q != nil && !q.ArePlain() && !r.hasRules {
		r.hasRules = true
		r.say(KindFault, None, "The rule for an election is “%s”, and for a commit “%s”.", q.Election.Text,
			q.Commit.Text)
	}
	r.lists[i] = raftList{list, n.Rules}
	s.Seat = seatIn(r.lists[i], i)

	s.Commit, s.Match, s.Next = int(n.CommitIndex()), nil, nil
	if s.Role == Leader {
		for _, id := range r.view.Servers() {
			s.Match, s.Next = append(s.Match, int(n.MatchIndex(id))), append(s.Next, int(n.NextIndex(id)))
		}
	}
	if applied := int(n.AppliedIndex()); applied != r.Stores[i].At(r.now).Applied {
		r.setStore(i, s.Log, r.versions(i, m.Store(), s.Log[:min(applied, len(s.Log))]))
	}
}

// raftEntry describes a new entry.
func (r *recorder) raftEntry(log raftLog, p checker.Position) *Entry {
	raw, _ := log.Raft().Log().Entry(raft.Index(p))
	e := &Entry{Reign: sim.Reign(raw.Term), Stamp: fmt.Sprintf("t%d", raw.Term), Text: "no-op", Short: "no-op"}
	if raw.Type == raft.EntryConfig {
		e.Text, e.Short = "new membership", "members"
		e.changesMembers = true
	} else if c, err := kvserver.DecodeCommand(raw.Data); raw.Type == raft.EntryNormal && err == nil {
		r.describeCommand(e, c.Client, &c.Op)
	}
	return e
}

// describeCommand sets the texts of an entry with an operation of a client, or of the leader if client is 0.
func (r *recorder) describeCommand(e *Entry, client sim.NodeID, op *kvapi.Op) {
	_, isOfPage := r.view.Machine(client).(*cluster.Client)
	isOfPage = isOfPage || r.watched == nil
	switch kind := op.Kind; {
	case kind == kvapi.Put:
		e.Text, e.Short = record(op.Span.Key, shown(op.Value)), op.Value
		e.isProbe = isProbeValue(op.Value)
	case kind == kvapi.DeleteRange:
		e.Text, e.Short = "delete "+op.Span.Key, "delete"
	case kind == kvapi.Txn && isOfPage:
		e.Text, e.Short = swapText(op.Then[0].Span.Key, op.If[0].Value, op.Then[0].Value), "txn"
	case kind == kvapi.Compact:
		e.Text, e.Short = fmt.Sprintf("compact to revision %d", op.Revision), "compact"
	case kind == kvapi.LeaseGrant:
		e.Text, e.Short = "grant a lease", "lease"
	case kind == kvapi.LeaseRevoke && client == 0:
		e.Text, e.Short = "revoke a lease", "revoke"
		e.ends = sim.Client(max(1, int(op.Lease%16))).String() // the last hex digit; see cluster.Line.Requests
		e.news = "A lease was not renewed and has expired. The leader commits its revocation, which deletes its keys."
	case kind == kvapi.OpenSession:
		e.Text, e.Short = "open a session", "session"
	default:
		e.Text, e.Short = op.String(), kind.String()
	}
}

// valueOf returns the value of a version of a key, "" for a tombstone.
func valueOf(kv kvapi.KeyValue) string {
	if kv.Version == 0 {
		return ""
	}
	return shown(kv.Value)
}

// history is an etcd store after it has applied a log.
type history struct {
	Store
	log []int
}

// versions returns the versions that the store of server i has kept, after it has applied a log. If the store has only
// grown since the last call, just the new revisions are read.
func (r *recorder) versions(i int, live *mvcc.Store, log []int) Store {
	store := live.Clone()
	compacted := max(0, int(store.Compacted()))
	s := r.histories[i].Store
	add := func(kv kvapi.KeyValue) {
		row := Row{Version: strconv.Itoa(int(kv.ModRevision)), Key: kv.Key, Value: valueOf(kv)}
		if row.Value == "" {
			row.Note = "tombstone: deleted"
		} else if kv.Lease != 0 {
			row.Note = "attached to a lease"
		}
		if s.Rows = append(s.Rows, row); kv.Key == r.Key {
			s.Copy = record(kv.Key, row.Value)
		}
	}

	all := kvapi.Prefix("")
	before := r.histories[i].log
	hasOnlyGrown := len(before) > 0 && fates.Common(before, log) == len(before) && s.Compacted == compacted
	if !hasOnlyGrown {
		s = Store{Copy: record(r.Key, ""), Revision: max(1, compacted), Compacted: compacted, Rows: []Row{}}
		oldest := store.Read(&kvapi.Op{Kind: kvapi.Range, Span: all, Revision: kvapi.Revision(s.Revision)})
		for _, kv := range oldest.KVs {
			add(kv)
		}
	}
	events, _ := store.Events(mvcc.Window{From: kvapi.Revision(s.Revision) + 1, To: store.Revision(), Span: all}, nil)
	for _, e := range events {
		add(e.KV)
	}

	s.Applied = len(log)
	s.Revision = int(store.Revision())
	r.histories[i] = history{s, log}
	return s
}

// raftElection counts the votes of server i, and describes its campaigns and its own votes.
func (r *recorder) raftElection(i int, t *sim.Record, before Server, s *Server) {
	cause := fmt.Sprintf("%s's election timeout runs out", t.Node)
	if timer := r.Timers[i].At(r.now - 1); timer.End != 0 {
		cause += fmt.Sprintf(" after %d ms", r.now.Sub(timer.Start).Milliseconds())
	}
	_, forced := t.Event.Msg.(*raft.Expired)
	switch m := t.Event.Msg.(type) {
	case *raft.Expired:
		cause = fmt.Sprintf("%s's election timeout is forced to run out", t.Node)
	case *raft.TimeoutNow:
		cause = fmt.Sprintf("%s is asked to take over", t.Node)
	case *raft.RequestVote:
		r.raftVote(t, m, s)
	case *raft.RequestVoteResponse:
		cause = fmt.Sprintf("%s wins the pre-vote", t.Node)
		if m.Granted && !m.PreVote && before.Role == Candidate && sim.Reign(m.Term) == s.Reign {
			s.Votes = r.where(func(j int) bool { return j == index(t.Event.From) || slices.Contains(before.Votes, j) })
		}
	}
	switch {
	case s.Role == Leader && s.Reign > before.Reign: // its own vote is enough
		s.Votes = []int{i}
	case s.Role == Candidate && s.Reign > before.Reign:
		s.Votes = []int{i}
		b := r.say(KindCampaign, i, "%s. It becomes a candidate in term %d and asks for votes.", cause, s.Reign)
		b.IsForced = forced
	case s.Role == PreCandidate && (before.Role != PreCandidate || forced):
		b := r.say(KindCampaign, i, "%s. Before it starts a new term, it asks whether it could win (pre-vote).", cause)
		b.IsForced = forced
	}
	if s.Role != Candidate && s.Role != Leader {
		s.Votes = nil
	}
}

// raftRefusal describes a failed consistency check (Raft §5.3).
func (r *recorder) raftRefusal(t *sim.Record) {
	m, ok := t.Event.Msg.(*raft.AppendEntries)
	for _, f := range t.Effects {
		if reply, is := f.Msg.(*raft.AppendEntriesResponse); ok && is && !reply.Success && reply.Term == m.Term {
			r.say(KindDetail, index(t.Node), "%s rejects the append of %s: its log has no index %d from term %d.",
				t.Node, t.Event.From, m.Prev.Index, m.Prev.Term)
		}
	}
}

// raftVote describes the answer to a request for a vote.
func (r *recorder) raftVote(t *sim.Record, m *raft.RequestVote, s *Server) {
	i, candidate := index(t.Node), t.Event.From
	for _, f := range t.Effects {
		reply, ok := f.Msg.(*raft.RequestVoteResponse)
		switch {
		case !ok || m.PreVote && reply.Granted:
		case m.PreVote:
			r.say(KindDetail, i, "%s says no to the pre-vote of %s.", t.Node, candidate)
		case reply.Granted:
			r.say(KindDetail, i, "%s votes for %s in term %d.", t.Node, candidate, m.Term)
		case sim.Reign(m.Term) < s.Reign:
			r.say(KindDetail, i, "%s refuses %s: it is already in term %d.", t.Node, candidate, s.Reign)
		case s.Vote != None && s.Vote != index(candidate):
			r.say(KindDetail, i, "%s refuses %s: its vote in term %d went to %s.", t.Node, candidate, s.Reign,
				Names(s.Vote))
		default:
			r.say(KindDetail, i, "%s refuses %s: its own log is more up to date.", t.Node, candidate)
		}
	}
}
