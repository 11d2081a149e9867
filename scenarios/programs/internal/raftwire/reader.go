// Package raftwire reads the decoded messages of a program as those of Raft, and records them for package raftrules.
//
// It knows a program only by the names of its methods and fields, and a wrong guess would blame a correct server. So a
// message either has a clear meaning, or clearly moves neither votes nor entries, or turns the affected rules off. The
// same holds for each part of a reply, since an unread field may overrule or limit a success. Every such gap names the
// method or the field, and has a remedy.
//
// [schism/scenarios/programs.Raft] lists the events that turn rules off.
package raftwire

import (
	"strings"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
)

// Reader reads the messages between the servers of one run.
type Reader struct {
	// IgnoresContent is for servers with different programs, which may encode one entry differently.
	IgnoresContent bool

	names      *Names
	transcript *raftrules.Transcript
	labels     map[string]*label
	methods    map[string]*method
	usages     [nameCount]usage
	// entryFields lists the fields that entries have had.
	entryFields labelSet
	// contents caches the content of strings, since each entry is sent several times.
	contents map[string]content
	// ofMessage and ofEntry are buffers.
	ofMessage, ofEntry fields

	// counts holds the number of requests of each kind.
	counts    [raftrules.Reply]int
	campaigns map[campaign]bool
	// founding is the length of the longest log that a candidate has shown before the first append.
	founding raftrules.Index
	// entriesSince is the term of the first append with entries, or 0.
	entriesSince raftrules.Term
	// voteKind describes the latest request for a vote. hasUnknownNumber is set once any has had an unknown number.
	voteKind         voteKind
	hasUnknownNumber bool
	// ballots holds the latest request for a vote from each server to each other one.
	ballots map[[2]sim.NodeID]ballot
	// leaders describes the first server that has sent appends in each term.
	leaders map[raftrules.Term]leader
	// committed is the highest commit index that a leader has reached within its own term, or 0.
	committed raftrules.Index
	// fillsMatch is set once a success has had a matchIndex above 0. Until then, unmatched lists the successes.
	fillsMatch bool
	unmatched  []*raftrules.Message
	// envelope is the field that has last held a whole reply, or nil; see unwrap.
	envelope *label
	// extras lists the unread fields of the successes of all methods.
	extras []*extra
	// command records whether any entry has had a content to compare.
	command usage
	// groups and doors hold the first group and the first address of each kind of request; see checkGroup.
	groups map[purpose]group
	doors  map[doorKey]door

	// remedies maps the reason of each gap to its remedy.
	remedies map[string]string
	// unreadable is the reason of the first gap for a vote or an append whose request or reply was not decoded.
	unreadable string
}

// leader holds the sender and the commit index of the first append of a term.
type leader struct {
	server sim.NodeID
	commit raftrules.Index
}

type campaign struct {
	server sim.NodeID
	term   raftrules.Term
}

// NewReader returns a reader that records in t.
func NewReader(names *Names, t *raftrules.Transcript) *Reader {
	return &Reader{names: names, transcript: t, labels: map[string]*label{}, methods: map[string]*method{},
		contents: map[string]content{}, campaigns: map[campaign]bool{}, groups: map[purpose]group{},
		doors: map[doorKey]door{}, ballots: map[[2]sim.NodeID]ballot{}, leaders: map[raftrules.Term]leader{},
		remedies: map[string]string{}}
}

// Transcript returns the transcript in which r records.
func (r *Reader) Transcript() *raftrules.Transcript { return r.transcript }

// Request is any request from one server to another.
type Request struct {
	From, To sim.NodeID
	// Method is the name of a call, the target of an HTTP request, or the type of a message. Port may be 0.
	Method string
	Port   int
	Body   decode.Value
}

// Call is a request that has been read.
type Call struct {
	// Message is nil unless the request is one of Raft. The caller records its arrival.
	Message *raftrules.Message
	method  *method
}

// Request records that q is sent.
func (r *Reader) Request(q Request, at raftrules.Moment) *Call {
	path, query, _ := strings.Cut(q.Method, "?")
	call := &Call{method: r.method(path)}
	fs := r.flatten(r.ofMessage[:0], "", q.Body, requestDepth)
	r.ofMessage = fs
	call.method.request.add(fs)

	m := r.readRequest(q, call.method, fs)
	if m == nil {
		r.checkOtherRequest(call.method, query, q.Body, fs)
		return call
	}
	r.checkGroup(q, call.method, fs)
	if m.Kind != raftrules.Snapshot {
		r.checkSpare(call.method, fs)
	}
	if m.Kind == raftrules.Append {
		r.noteAppend(m)
	}
	r.counts[m.Kind]++
	r.transcript.Send(m, at)
	call.Message = m
	return call
}

// readRequest returns nil unless q is a request of Raft.
func (r *Reader) readRequest(q Request, method *method, fs fields) *raftrules.Message {
	p := method.purpose
	// A message with a verdict may be a reply, which any server may send.
	if p < voting || p > installing || fs.hasAny(success, voteGranted) {
		return nil
	}
	m := &raftrules.Message{From: q.From, To: q.To, Term: raftrules.Term(r.integer(fs, term))}
	switch {
	case m.Term <= 0:
		return nil
	case p == voting || p == preVoting:
		r.readVote(m, p == preVoting || r.hasPreVoteParameter(q.Method), fs)
	case !r.isOfLeader(m, method, fs):
		return nil
	case p == installing:
		m.Kind = raftrules.Snapshot
		m.Log = r.position(fs, lastIncludedTerm, lastIncludedIndex)
		r.require(lastIncludedIndex, lastIncludedTerm)
		if m.Log.Term <= 0 || m.Log.Index <= 0 {
			r.miss(badSnapshot.of(method))
		}
	case p == beating && !fs.hasAny(entries):
		m.Kind = raftrules.Append
		m.Commit = raftrules.Index(r.integer(fs, leaderCommit))
	default:
		m.Kind = raftrules.Append
		m.Log = r.position(fs, prevLogTerm, prevLogIndex)
		m.Commit = raftrules.Index(r.integer(fs, leaderCommit))
		r.readEntries(m, method, r.take(fs, entries))
		r.require(prevLogIndex, prevLogTerm, entries, leaderCommit)
		r.checkEmptyElection(m)
	}
	return m
}

// isOfLeader reports whether the request m shows that its sender acts as a leader. Followers may forward appends, send
// heartbeats too, and ship a snapshot for their leader.
func (r *Reader) isOfLeader(m *raftrules.Message, method *method, fs fields) bool {
	if l, ok := r.leaders[m.Term]; ok && l.server != m.From && method.purpose == installing {
		return false
	}
	if fs.hasAny(prevLogIndex, prevLogTerm, lastIncludedTerm) {
		return true
	}

	// Only its name suggests that a leader has sent it.
	hasCampaigned := r.campaigns[campaign{m.From, m.Term}]
	if method.purpose != beating {
		return hasCampaigned
	}
	method.isOfLeader = method.isOfLeader || hasCampaigned && !method.isOfFollower
	method.isOfFollower = method.isOfFollower || !hasCampaigned
	if method.isOfLeader && method.isOfFollower {
		// The earlier heartbeats may have come from a candidate that has lost.
		r.refute(raftrules.FaultModel, followerBeats.of(method))
	}
	return !method.isOfFollower
}

// noteAppend records the leader and the commit index of an append.
func (r *Reader) noteAppend(m *raftrules.Message) {
	l, ok := r.leaders[m.Term]
	switch {
	case !ok:
		r.leaders[m.Term] = leader{m.From, m.Commit}
	case m.Commit > max(l.commit, r.committed):
		r.committed = m.Commit
		r.judgeExtras()
	}
}

func (r *Reader) position(fs fields, term, index name) raftrules.Position {
	return raftrules.Position{Term: raftrules.Term(r.integer(fs, term)), Index: raftrules.Index(r.integer(fs, index))}
}
