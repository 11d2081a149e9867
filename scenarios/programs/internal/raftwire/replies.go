package raftwire

import (
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
)

// Reply records that the reply to a call is sent. call is nil if the request is unknown, and isError is set if the
// transport reports an error. The result is nil unless the reply is one of Raft. The caller records its arrival.
//
// The result is provisional until the run ends. A later reply can show the meaning of a field, and readMatch or
// verdicts.add then corrects the messages that are already in the transcript.
func (r *Reader) Reply(call *Call, body decode.Value, isError bool, at raftrules.Moment) *raftrules.Message {
	fs := r.flatten(r.ofMessage[:0], "", body, replyDepth)
	r.ofMessage = fs
	shown := fs
	if call != nil && call.Message != nil {
		fs = r.unwrap(call, fs)
	}
	switch {
	case isError && !fs.hasAny(term):
		// The request may have taken effect, just as if the reply were lost.
		return nil
	case call == nil:
		r.miss(unpaired)
		return nil
	}
	call.method.reply.add(shown)
	q := call.Message
	if q == nil {
		r.checkOther(call.method, body, fs)
		return nil
	}

	m := &raftrules.Message{Kind: raftrules.Reply, From: q.To, To: q.From, Request: q,
		Term: raftrules.Term(r.integer(fs, term))}
	r.readVerdict(m, call.method, fs)
	// The paper rejects a snapshot only by a higher term, so a flag beside that term may be an envelope's.
	if q.Kind == raftrules.Snapshot && (isError || m.Term > q.Term) {
		m.OK = false
	}
	if body.IsBinary() || mentionsTerm(body.Text()) {
		r.missBody(call.method, body)
	}
	r.checkRest(m, call.method, fs)
	r.transcript.Send(m, at)
	return m
}

// verdictOf returns the name of the verdict in the reply to q.
func verdictOf(q *raftrules.Message) name {
	if q.Kind == raftrules.Vote || q.Kind == raftrules.PreVote {
		return voteGranted
	}
	return success
}

// needsVerdict reports whether the reply to q must have a verdict. Snapshots and bare heartbeats need only a term.
func needsVerdict(q *raftrules.Message, method *method) bool {
	return method.purpose != installing && (method.purpose != beating || len(q.Entries) > 0)
}

// readVerdict completes a reply.
func (r *Reader) readVerdict(m *raftrules.Message, method *method, fs fields) {
	q := m.Request
	n := verdictOf(q)
	switch f := fs.find(n); {
	case needsVerdict(q, method):
		m.OK = r.boolean(fs, n)
		r.require(n)
		method.verdicts.add(m, fs, n)
		if n == success && m.OK {
			r.readMatch(m, fs)
		}
	case f != nil:
		// This reply must not vouch for the name in the replies to appends.
		m.OK, _ = f.value.Bool()
		method.verdicts.add(m, fs, n)
	default:
		m.OK = q.Kind == raftrules.Snapshot && m.Term > 0
	}
}

// readMatch reads the index up to which the success m acknowledges entries. A program may declare such a field, and
// never fill it. But once it has, a 0 or an absent field acknowledges nothing, in the earlier replies too.
func (r *Reader) readMatch(m *raftrules.Message, fs fields) {
	if r.names.given[matchIndex] != "" {
		m.HasMatch = true
		m.Match = raftrules.Index(r.integer(fs, matchIndex))
		r.require(matchIndex)
		return
	}

	if f := fs.find(matchIndex); f != nil {
		match, isNumber := f.value.Int()
		m.Match = raftrules.Index(match)
		f.isRead = isNumber
	}
	r.fillsMatch = r.fillsMatch || m.Match > 0
	r.unmatched = append(r.unmatched, m)
	if r.fillsMatch {
		for _, reply := range r.unmatched {
			reply.HasMatch = true
		}
		r.unmatched = r.unmatched[:0]
	}
}

// checkRest records the gaps for the unread fields of the reply m.
func (r *Reader) checkRest(m *raftrules.Message, method *method, fs fields) {
	const misread = raftrules.AllMessages | raftrules.Verdicts
	switch f := r.unreadPart(fs); {
	case f == nil:
		if m.OK && m.Request.Kind != raftrules.PreVote && needsVerdict(m.Request, method) {
			r.addSuccess(m, method, fs)
		}
	case f.maySnapshot():
		r.miss(unreadField.of(f, method))
	case f.value.IsRecord() && !fs.hasAny(term):
		// If this record turns out to be the reply proper, then it is a rejection whose false has been omitted.
		m.OK = false
		method.wrapping.suspect(f.label, r.refute(misread, unreadWrapped.of(f, method)))
	default:
		r.refute(misread, unreadReply.of(f, method))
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
