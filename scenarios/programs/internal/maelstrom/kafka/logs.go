// Package kafka holds the state of one run of Maelstrom's workload kafka, in which each key names an append-only log:
// the facts that the replies have shown, the positions of the clients, and the plan of the final polls. It also judges
// those facts. The package neither reads nor sends messages.
//
// Offsets may have gaps, and need not start at 0. So the only offsets that must exist are those that a reply has shown.
// As in Maelstrom, committed offsets are not judged.
package kafka

import (
	"cmp"
	"slices"

	"schism/sim"
)

// Entry is a message at its offset. The message is canonical JSON.
type Entry struct {
	Offset  int64
	Message string
}

// Batch holds the entries of one key in the reply to a poll, in the order of the reply.
type Batch struct {
	Key     string
	Entries []Entry
}

// Send is an attempt to append a message. Its offset is valid if the outcome is sim.OK.
type Send struct {
	// Op is the index of the operation in the history.
	Op   int
	Node sim.NodeID
	Key  string
	Entry
	Outcome sim.Outcome
}

// fact is an entry, with the index of an operation whose reply has shown it.
type fact struct {
	Entry
	op int
}

// poll is a batch that is not empty, with the index of its operation. previous is the last entry of the key that the
// same consumer has got before, or nil if it has polled from 0.
type poll struct {
	Batch
	op       int
	previous *fact
}

// log holds all facts about one key. Sends, polls and facts are in the order of their replies.
type log struct {
	key   string
	sends []Send
	polls []poll
	facts []fact
	// isPolled holds the messages that any poll has returned.
	isPolled map[string]bool
	// endOfSends and endOfPolls are the offsets after the highest acknowledged and the highest polled one, or 0.
	endOfSends, endOfPolls int64
	// isExhausted is set once the final polls have given up on the messages that are still unseen. Only then are those
	// a violation. lastFinal is the index of the last final poll.
	isExhausted bool
	lastFinal   int
}

// Logs holds the facts about all keys of a run. The zero value is ready for use.
type Logs struct {
	// all is in the order of the keys' first use.
	all     []*log
	byKey   map[string]*log
	commits commits
}

// of returns the log of a key, which it creates if necessary.
func (s *Logs) of(key string) *log {
	if s.byKey == nil {
		s.byKey = map[string]*log{}
	}
	if s.byKey[key] == nil {
		s.byKey[key] = &log{key: key, isPolled: map[string]bool{}}
		s.all = append(s.all, s.byKey[key])
	}
	return s.byKey[key]
}

// AddSend records a send that has ended, or that is still open at the end of the run.
func (s *Logs) AddSend(send Send) {
	l := s.of(send.Key)
	l.sends = append(l.sends, send)
	if send.Outcome == sim.OK {
		l.facts = append(l.facts, fact{send.Entry, send.Op})
		l.endOfSends = max(l.endOfSends, send.Offset+1)
	}
}

// AddPoll records the reply to a poll of c, and advances c. op is the index of the poll in the history. AddPoll returns
// the offsets to commit, which are the highest of each batch.
func (s *Logs) AddPoll(op int, c *Consumer, batches []Batch) (commit map[string]int64) {
	commit = map[string]int64{}
	for _, b := range batches {
		if len(b.Entries) == 0 {
			continue
		}

		l := s.of(b.Key)
		l.polls = append(l.polls, poll{b, op, c.last[b.Key]})
		for _, e := range b.Entries {
			l.facts = append(l.facts, fact{e, op})
			l.isPolled[e.Message] = true
		}

		highest := slices.MaxFunc(b.Entries, compareOffsets)
		l.endOfPolls = max(l.endOfPolls, highest.Offset+1)
		c.advance(b.Key, fact{highest, op})
		commit[b.Key] = highest.Offset
	}
	return commit
}

func compareOffsets(a, b Entry) int { return cmp.Compare(a.Offset, b.Offset) }

// Unread returns the keys with an acknowledged offset that no poll has reached.
func (s *Logs) Unread() (keys []string) {
	for _, l := range s.all {
		if l.endOfPolls < l.endOfSends {
			keys = append(keys, l.key)
		}
	}
	return keys
}

// firstUnseen returns the first acknowledged send whose message no poll has returned, or nil.
func (l *log) firstUnseen() *Send {
	for i := range l.sends {
		if send := &l.sends[i]; send.Outcome == sim.OK && !l.isPolled[send.Message] {
			return send
		}
	}
	return nil
}
