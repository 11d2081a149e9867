package film

import (
	"cmp"
	"fmt"

	"schism/raft"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/zab"
)

// The symbols of messages.
const (
	signHeartbeat = "♥"
	signVote      = "?"
	signEntries   = "+"
	signYes       = "✓"
	signNo        = "✕"
	signOther     = "·"
)

// message records a message that has arrived or was lost.
func (r *recorder) message(t *sim.Record, from, to sim.NodeID, body sim.Message) {
	if from == to || from == 0 || to == 0 || body == nil {
		return
	}
	m := Message{From: index(from), To: index(to), Sent: r.now, End: r.now, Lost: t.Lost != "", Kind: body.Kind()}
	if t.SentBy > 0 && t.SentBy < uint64(len(r.times)) {
		m.Sent = r.times[t.SentBy]
	}
	if m.Lost {
		m.End = m.Sent.Add(cluster.Latency)
	}
	if from.IsClient() || to.IsClient() {
		r.exchange(m, body)
		return
	}
	m.Sign, m.Text = meaning(body)
	r.Messages = append(r.Messages, m)
}

// zabMeanings describes the messages of ZAB whose fields the page does not explain.
var zabMeanings = map[string]string{
	"Hello":          "I am connecting for the election.",
	"FollowerInfo":   "I want to follow you. Here is the last epoch that I accepted.",
	"LeaderInfo":     "I propose a new epoch.",
	"AckEpoch":       "I accept the epoch. Here is the end of my log.",
	"Diff":           "Your log agrees with mine. Any missing entries follow.",
	"Trunc":          "Remove the end of your log: I do not have it.",
	"Snap":           "Replace your data with this snapshot.",
	"NewLeader":      "That was my whole log. Store it and acknowledge.",
	"UpToDate":       "A quorum has my log. You may serve clients.",
	"LearnerRequest": "I forward a request of my client.",
	"LearnerSync":    "My client asks for a sync.",
	"LearnerSynced":  "You now have all commits from before the sync.",
	"Revalidate":     "Is this session still valid?",
	"Revalidated":    "Here is the state of that session.",
}

// meaning returns the symbol of a message, and its content in the words of its sender.
func meaning(body sim.Message) (sign, text string) {
	switch m := body.(type) {
	case *raft.RequestVote:
		question := "Will you vote for me"
		if m.PreVote {
			question = "Would you vote for me"
		}
		return signVote, fmt.Sprintf("%s in term %d? My log ends at index %d, term %d.", question, m.Term,
			m.Last.Index, m.Last.Term)
	case *raft.RequestVoteResponse:
		if m.Granted {
			return signYes, fmt.Sprintf("Yes, for term %d.", m.Term)
		}
		return signNo, fmt.Sprintf("No. I am in term %d.", m.Term)
	case *raft.AppendEntries:
		if len(m.Entries) == 0 {
			return signHeartbeat, fmt.Sprintf("Heartbeat: I lead term %d. My commit index is %d.", m.Term, m.Commit)
		}
		return signEntries, fmt.Sprintf("I lead term %d. If your index %d is from term %d, append my entries up to "+
			"index %d. My commit index is %d.", m.Term, m.Prev.Index, m.Prev.Term, m.Entries[len(m.Entries)-1].Index,
			m.Commit)
	case *raft.AppendEntriesResponse:
		if m.Success {
			return signYes, fmt.Sprintf("My log matches yours up to index %d.", m.Match)
		}
		return signNo, fmt.Sprintf("Rejected: your term is old, or our logs do not match at index %d. I am in term %d.",
			m.Prev, m.Term)
	case *zab.Notification:
		return signVote, "My vote is for " + ballot(m.Vote) + "."
	case *zab.Ping:
		return signHeartbeat, "Heartbeat: I am still here."
	case *zab.Propose:
		return signEntries, fmt.Sprintf("Append the entry with zxid %s.", m.Txn.Zxid)
	case *zab.Ack:
		return signYes, fmt.Sprintf("I acknowledge zxid %s.", m.Zxid)
	case *zab.Commit:
		return signOther, fmt.Sprintf("The entry with zxid %s is committed.", m.Zxid)
	}
	return signOther, cmp.Or(zabMeanings[body.Kind()], body.String())
}
