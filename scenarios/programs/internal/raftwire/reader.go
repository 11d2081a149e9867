// Package raftwire reads the decoded messages of a program as those of Raft, and records them for package raftrules.
//
// It knows a program only by the names of its methods and fields, and a wrong guess would blame a correct server. So a
// message either has a clear meaning, or clearly moves neither votes nor entries, or turns the affected rules off.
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
	// fillsMatch is set once a success has had a matchIndex other than 0.
	fillsMatch bool
	// command records whether any entry has had a content to compare.
	command usage
	// groups and doors hold the first group and the first address of each kind of request; see checkGroup.
	groups map[purpose]string
	doors  map[doorKey]door
}

type campaign struct {
	server sim.NodeID
	term   raftrules.Term
}

// NewReader returns a reader that records in t.
func NewReader(names *Names, t *raftrules.Transcript) *Reader {
	return &Reader{names: names, transcript: t, labels: map[string]*label{}, methods: map[string]*method{},
		contents: map[string]content{}, campaigns: map[campaign]bool{}, groups: map[purpose]string{},
		doors: map[doorKey]door{}}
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
	fs := r.flatten(r.ofMessage[:0], "", q.Body)
	r.ofMessage = fs
	call.method.request.add(fs)

	m := r.readRequest(q, call.method, fs)
	if m == nil {
		r.checkOtherRequest(call.method, query, q.Body, fs)
		return call
	}
	r.checkGroup(q, call.method, fs)
	if m.Kind != raftrules.Snapshot {
		r.checkSpare(fs)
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
	case !r.campaigns[campaign{m.From, m.Term}] && !fs.hasAny(prevLogIndex, prevLogTerm, lastIncludedTerm):
		// Only its name suggests that a leader has sent it. Followers may forward appends, and send heartbeats too.
		return nil
	case p == installing:
		m.Kind = raftrules.Snapshot
		m.Log = r.position(fs, lastIncludedTerm, lastIncludedIndex)
		r.require(lastIncludedIndex, lastIncludedTerm)
		if m.Log.Term <= 0 || m.Log.Index <= 0 {
			r.miss(badSnapshot)
		}
	case p == beating && !fs.hasAny(entries):
		m.Kind = raftrules.Append
		m.Commit = raftrules.Index(r.integer(fs, leaderCommit))
	default:
		m.Kind = raftrules.Append
		m.Log = r.position(fs, prevLogTerm, prevLogIndex)
		m.Commit = raftrules.Index(r.integer(fs, leaderCommit))
		r.readEntries(m, r.take(fs, entries))
		r.require(prevLogIndex, prevLogTerm, entries, leaderCommit)
		r.checkEmptyElection(m)
	}
	return m
}

func (r *Reader) position(fs fields, term, index name) raftrules.Position {
	return raftrules.Position{Term: raftrules.Term(r.integer(fs, term)), Index: raftrules.Index(r.integer(fs, index))}
}

// Reply records that the reply to a call is sent. call is nil if the request is unknown, and isError is set if the
// transport reports an error. The result is nil unless the reply is one of Raft. The caller records its arrival.
func (r *Reader) Reply(call *Call, body decode.Value, isError bool, at raftrules.Moment) *raftrules.Message {
	fs := r.flatten(r.ofMessage[:0], "", body)
	r.ofMessage = fs
	switch {
	case isError && !fs.hasAny(term):
		// The request may have taken effect, just as if the reply were lost.
		return nil
	case call == nil:
		r.miss(unpaired)
		return nil
	}
	call.method.reply.add(fs)
	q := call.Message
	if q == nil {
		r.checkOther(call.method, body, fs)
		return nil
	}

	m := &raftrules.Message{Kind: raftrules.Reply, From: q.To, To: q.From, Request: q,
		Term: raftrules.Term(r.integer(fs, term))}
	r.readVerdict(m, call.method, fs)
	if q.Kind == raftrules.Snapshot && isError {
		m.OK = false
	}
	if body.IsBinary() || mentionsTerm(body.Text()) {
		r.Undecoded()
	}
	r.checkSpare(fs)
	r.transcript.Send(m, at)
	return m
}

// readVerdict completes a reply.
func (r *Reader) readVerdict(m *raftrules.Message, method *method, fs fields) {
	q := m.Request
	p := method.purpose
	switch {
	case q.Kind == raftrules.Vote || q.Kind == raftrules.PreVote:
		m.OK = r.boolean(fs, voteGranted)
		r.require(voteGranted)
		method.verdicts.add(m, fs, voteGranted)
	case p == installing || p == beating && len(q.Entries) == 0:
		// These replies need no verdict, and must not vouch for the name in the replies to appends.
		if f := fs.find(success); f != nil {
			m.OK, _ = f.value.Bool()
			method.verdicts.add(m, fs, success)
		} else {
			m.OK = p == installing && 0 < m.Term && m.Term <= q.Term
		}
	default:
		m.OK = r.boolean(fs, success)
		r.require(success)
		method.verdicts.add(m, fs, success)
		if match, ok := fs.number(isMatch); ok && m.OK {
			r.fillsMatch = r.fillsMatch || match > 0
			m.HasMatch = r.fillsMatch
			m.Match = raftrules.Index(match)
		}
	}
}

// verdicts ensures that the same field decides all replies of a method. If a reply may be {"ok":true,"granted":true},
// then {"ok":true} is a rejection whose false has been omitted.
type verdicts struct {
	// rank is that of the best spelling so far, and replies lists the replies that a better spelling would overrule.
	rank    uint8
	replies []*raftrules.Message
}

// add corrects the verdict of m, which was read from the field for n, or else those of earlier replies.
func (v *verdicts) add(m *raftrules.Message, fs fields, n name) {
	if !m.OK { // an error may have other fields than a success
		return
	}
	rank := fs.find(n).ranks[n]
	if v.rank == 0 || rank < v.rank {
		for _, earlier := range v.replies {
			earlier.OK = false
		}
		*v = verdicts{rank: rank}
	}
	m.OK = rank == v.rank
	if m.OK && rank > 1 {
		v.replies = append(v.replies, m)
	}
}
