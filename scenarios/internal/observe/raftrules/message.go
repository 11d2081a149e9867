package raftrules

import (
	"cmp"
	"fmt"

	"schism/sim"
)

// Term is a term of Raft. No entry has a term below 1, except for founding entries.
type Term int64

// Index is an index of a log. It is signed, since some programs count from 0 and write -1 for an empty log.
type Index int64

// Position identifies an entry. By the Log Matching Property, it also identifies the log that ends with that entry.
type Position struct {
	Term  Term
	Index Index
}

// isEntry reports whether p names an entry, and not the beginning of the log.
func (p Position) isEntry() bool { return p.Term > 0 && p.Index >= 0 }

// isBehind reports whether the log that ends with p is less up to date than the one that ends with q (Raft §5.4.1).
func (p Position) isBehind(q Position) bool {
	return cmp.Or(cmp.Compare(p.Term, q.Term), cmp.Compare(p.Index, q.Index)) < 0
}

// String returns "entry 17 of term 3".
func (p Position) String() string { return fmt.Sprintf("entry %d of term %d", p.Index, p.Term) }

// Kind is the kind of a [Message].
type Kind uint8

// The kinds of messages. A heartbeat that names no entry is an Append whose Log is zero.
const (
	Vote Kind = iota + 1
	PreVote
	Append
	Snapshot
	Reply
)

// String returns the name that the Raft paper or the thesis has for k.
func (k Kind) String() string {
	return [...]string{"", "RequestVote", "PreVote", "AppendEntries", "InstallSnapshot", "reply"}[k]
}

// Entry is an entry in an [Append].
type Entry struct {
	Term Term
	// Content is a hash of the parts of the entry that must be equal on all servers.
	Content sim.Digest
}

// Moment is an event of a run.
type Moment struct {
	Seq uint64
	At  sim.Time
}

// Message is a request or a reply from one server to another. It belongs to one [Transcript].
type Message struct {
	Kind     Kind
	From, To sim.NodeID
	// Term is 0 in a reply that has no term.
	Term Term
	// Log is the last entry of a candidate, the entry before the Entries of an append, or the last entry of a snapshot.
	Log     Position
	Entries []Entry
	// Commit is the commit index in an append.
	Commit Index

	// Request is the request that a reply answers. OK is set if the reply grants the vote, or accepts the request.
	Request *Message
	OK      bool
	// HasMatch is set if a successful reply states the index up to which the logs match. That index is Match. It may be
	// below or above the last entry of the request.
	HasMatch bool
	Match    Index

	// Sent is the event in which the message was sent. The transcript sets it.
	Sent Moment

	// number counts the messages of the transcript from 1. incarnation counts the earlier restarts of the sender.
	number      int
	incarnation int
	// arrives, isCut and isRefused describe the whole run. A message is cut if its sender has crashed in its step, and
	// a request is refused if it has replies, none of which is a success.
	arrives, isCut        bool
	isRefused, isAccepted bool
}

// isFromLeader reports whether only a leader may send m.
func (m *Message) isFromLeader() bool { return m.Kind == Append || m.Kind == Snapshot }

// isVoid reports whether m may never have left its sender; see assumption 4.
func (m *Message) isVoid() bool { return m.isCut && !m.arrives }

// position returns the i-th position that a request names: Log for 0, and then those of its entries.
func (m *Message) position(i int) Position {
	if i == 0 {
		return m.Log
	}
	return Position{m.Entries[i-1].Term, m.Log.Index + Index(i)}
}

// last returns the last position that a request names.
func (m *Message) last() Position { return m.position(len(m.Entries)) }

// commitIndex returns the index that a leader's request declares committed. A snapshot has only committed entries.
func (m *Message) commitIndex() Index {
	if m.Kind == Snapshot {
		return m.Log.Index
	}
	return m.Commit
}

// String describes m in the words of the paper's Figure 2: "n2 grants n1's RequestVote term=4 lastLogIndex=7 ...".
func (m *Message) String() string {
	if m.Kind != Reply {
		return fmt.Sprintf("%s sends %s %s", m.From, m.To, m.arguments())
	}

	verb := "accepts"
	switch {
	case !m.OK:
		verb = "rejects"
	case !m.Request.isFromLeader():
		verb = "grants"
	}
	text := fmt.Sprintf("%s %s %s's %s", m.From, verb, m.To, m.Request.arguments())
	if m.Term > m.Request.Term {
		text += fmt.Sprintf(", and names term %d", m.Term)
	}
	return text
}

// arguments returns the name and the arguments of a request.
func (m *Message) arguments() string {
	head := fmt.Sprintf("%s term=%d", m.Kind, m.Term)
	switch m.Kind {
	case Append:
		return fmt.Sprintf("%s prevLogIndex=%d prevLogTerm=%d entries=%d leaderCommit=%d",
			head, m.Log.Index, m.Log.Term, len(m.Entries), m.Commit)
	case Snapshot:
		return fmt.Sprintf("%s lastIncludedIndex=%d lastIncludedTerm=%d", head, m.Log.Index, m.Log.Term)
	}
	return fmt.Sprintf("%s lastLogIndex=%d lastLogTerm=%d", head, m.Log.Index, m.Log.Term)
}
