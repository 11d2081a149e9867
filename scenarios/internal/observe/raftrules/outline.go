package raftrules

import (
	"cmp"
	"math"
	"slices"
)

// outline holds the facts that need the whole transcript. For example, a leader may reveal the parent of an entry long
// after a follower has acknowledged that entry.
type outline struct {
	tree tree
	// logs lists the leaders' logs, in the order of their terms.
	logs []leaderLog
	// founding is the index of the last founding entry; see assumption 8.
	founding Index
	// allVoteFrom is the first term by which the messages have shown that every server votes.
	allVoteFrom Term
	// horizons holds the result of [horizonsOf], by the numbers of the messages.
	horizons []Term
}

// leaderLog is the longest log that the leader of a term has shown.
type leaderLog struct {
	term Term
	last Position
}

// never is a term that no run reaches.
const never Term = math.MaxInt64

func outlineOf(t *Transcript) outline {
	o := outline{tree: tree{}, founding: foundingIndex(t), allVoteFrom: firstFullElection(t), horizons: horizonsOf(t)}
	shown := map[serverTerm]Position{}
	var leaders []serverTerm
	hasLed := map[serverTerm]bool{}
	for m := range t.requests {
		sender := serverTerm{m.From, m.Term}
		if m.isFromLeader() && !hasLed[sender] {
			hasLed[sender] = true
			leaders = append(leaders, sender)
		}
		if m.Kind == PreVote || o.isOutdated(m) {
			continue
		}
		if m.isFromLeader() {
			o.tree.add(m)
		}
		if shown[sender].isBehind(m.last()) {
			shown[sender] = m.last()
		}
	}

	for _, leader := range leaders {
		o.logs = append(o.logs, leaderLog{leader.term, shown[leader]})
	}
	slices.SortStableFunc(o.logs, func(a, b leaderLog) int { return cmp.Compare(a.term, b.term) })
	return o
}

// requests yields the requests of the transcript, in their order.
func (t *Transcript) requests(yield func(*Message) bool) {
	for _, e := range t.events {
		if e.kind == sent && e.message.Kind != Reply && !e.message.isVoid() && !yield(e.message) {
			return
		}
	}
}

// isOutdated reports whether a later leader may have changed the sender's log before the request m was composed. The
// goroutine of a deposed leader may then send its successor's entries and commit index under its own term.
func (o *outline) isOutdated(m *Message) bool { return o.horizons[m.number] > m.Term }

// logsFrom returns the logs of the leaders of the given term and of later terms.
func (o *outline) logsFrom(term Term) []leaderLog {
	i, _ := slices.BinarySearchFunc(o.logs, term, func(l leaderLog, t Term) int { return cmp.Compare(l.term, t) })
	return o.logs[i:]
}

// horizonsOf returns, for each message, the latest term whose leader may have changed the sender's log by then.
func horizonsOf(t *Transcript) []Term {
	ofMessage := make([]Term, t.messages+1)
	ofServer := make([]Term, len(t.restarts))
	for _, e := range t.events {
		m := e.message
		switch {
		case e.kind == sent:
			from := m.From.Number()
			if m.isFromLeader() {
				ofServer[from] = max(ofServer[from], m.Term)
			}
			ofMessage[m.number] = ofServer[from]
		case e.kind == arrived && m.isFromLeader():
			to := m.To.Number()
			ofServer[to] = max(ofServer[to], ofMessage[m.number])
		}
	}
	return ofMessage
}

// foundingIndex returns the length of the longest log that a candidate has shown before there was a leader. If the
// first leader has asked for no vote, all entries before the first one that it sends count as founding entries.
func foundingIndex(t *Transcript) Index {
	founding := Index(-1)
	hasCandidate := false
	for m := range t.requests {
		switch {
		case !m.isFromLeader():
			hasCandidate = true
			founding = max(founding, m.Log.Index)
		case hasCandidate:
			return founding
		case m.last().isEntry():
			return m.Log.Index
		}
	}
	return founding
}

// firstFullElection returns the first term by which every server has asked for a vote or has been asked for one. Until
// then, some server may be a learner. If the first leader has asked for no vote, it has founded the cluster alone. Such
// a cluster changes its voters by messages that the rules do not read, so the result is never.
func firstFullElection(t *Transcript) Term {
	since := slices.Repeat([]Term{never}, len(t.restarts))
	var candidates serverSet
	hasLeader := false
	for m := range t.requests {
		switch {
		case !m.isFromLeader():
			candidates.add(m.From)
			since[m.From.Number()] = min(since[m.From.Number()], m.Term)
			since[m.To.Number()] = min(since[m.To.Number()], m.Term)
		case !hasLeader && !candidates.has(m.From):
			return never
		default:
			hasLeader = true
		}
	}
	return slices.Max(since[1:])
}
