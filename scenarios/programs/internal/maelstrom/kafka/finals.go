package kafka

import (
	"slices"
	"time"

	"schism/sim"
)

// As in Maelstrom, final polls are repeated after retryPause, for up to patience.
const (
	retryPause = 200 * time.Millisecond
	patience   = 10 * time.Second
)

// Finals plans the final polls of a run.
//
// Maelstrom asks for all keys in one poll. A node that reads each message from a service would answer that in time only
// on a fast computer. So Finals takes one key after another:
//
//  1. Each node is polled from 0, until it reaches the last acknowledged offset or returns nothing new. A node that has
//     failed to answer is left out for later keys, since each of its polls may cost a timeout.
//  2. While an acknowledged message is unseen, the nodes that have not passed its offset are polled in turn. If there
//     are none, or none of them has advanced for the time of patience, the final polls end with a violation.
type Finals struct {
	// logs lists the logs that are not done. The first is being polled.
	logs    []*log
	readers []reader
	// current is the index of the reader that polls next, and from is its position before that poll.
	current int
	from    int64
	// isRetrying is set in phase 2. due is the earliest time of the next poll.
	isRetrying bool
	due        sim.Time
	// advanced is the time at which phase 2 has begun, or at which a reader has last advanced. turns counts the moves
	// to the next reader since then.
	advanced sim.Time
	turns    int
}

// reader is the fresh consumer for one node.
type reader struct {
	Consumer
	hasFailed bool
}

// FinalPoll is a poll for the keys of a consumer, at the node with the given index.
type FinalPoll struct {
	Node     int
	Consumer *Consumer
}

// NewFinals returns the plan for the given number of nodes. All sends must have ended.
func (s *Logs) NewFinals(nodes int) *Finals {
	return &Finals{logs: slices.Clone(s.all), readers: make([]reader, nodes)}
}

// Next returns the poll that is due now. If there is none, it returns the time of the next one, which is sim.Never
// after the last. The caller must pass the reply to [Logs.AddPoll], and then call [Finals.Ended].
func (f *Finals) Next(now sim.Time) (_ *FinalPoll, due sim.Time) {
	for len(f.logs) > 0 {
		l := f.logs[0]
		r := &f.readers[f.current]
		unseen := l.firstUnseen()

		switch {
		case f.isRetrying && unseen == nil:
			*f = Finals{logs: f.logs[1:], readers: f.readers}
		case f.isRetrying && f.isHopeless(now, unseen):
			l.isExhausted = true
			f.logs = nil
		case f.isRetrying && r.hasPassed(unseen), !f.isRetrying && r.hasFailed:
			f.turn(now)
		case now < f.due:
			return nil, f.due
		default:
			r.Assign([]string{l.key})
			f.from = r.position(l.key)
			return &FinalPoll{f.current, &r.Consumer}, now
		}
	}
	return nil, sim.Never
}

// Ended records the end of the poll from Next, whose index in the history is op.
func (f *Finals) Ended(now sim.Time, op int, isAnswered bool) {
	l := f.logs[0]
	l.lastFinal = op
	r := &f.readers[f.current]
	r.hasFailed = !isAnswered

	position := r.position(l.key)
	if position > f.from {
		f.advanced = now
		f.turns = 0
	}
	if position == f.from || position >= l.endOfSends {
		f.turn(now)
	}
}

// turn moves on to the next reader. After the last one, a round of phase 2 follows.
func (f *Finals) turn(now sim.Time) {
	f.turns++
	f.current = (f.current + 1) % len(f.readers)
	if f.current > 0 {
		return
	}

	f.due = now.Add(retryPause)
	if !f.isRetrying {
		f.isRetrying = true
		f.advanced = now
		f.turns = 0
	}
}

// isHopeless reports whether to give up on a message. Each node gets a turn, however long the others take to time out.
func (f *Finals) isHopeless(now sim.Time, unseen *Send) bool {
	mayArrive := slices.ContainsFunc(f.readers, func(r reader) bool { return !r.hasPassed(unseen) })
	return !mayArrive || (now.Sub(f.advanced) >= patience && f.turns >= len(f.readers))
}

func (r *reader) hasPassed(send *Send) bool {
	last := r.last[send.Key]
	return last != nil && last.Offset >= send.Offset
}
