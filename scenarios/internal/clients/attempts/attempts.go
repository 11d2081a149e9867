// Package attempts describes the histories of clients that move on after an unknown outcome.
//
// A client cannot know whether "500 not the leader" means that an update has no effect. But the outcome unknown is true
// whatever a reply means. So the client ends the operation with that outcome, and calls a new one at the next server.
// The new operation has a value of its own, since the old one may still take effect:
//
//	c2 write x 2.6      at n1 -> unknown, superseded
//	c2 write x 2.0016   at n2 -> unknown, superseded
//	c2 write x 2.0026   at n3 -> ok
//
// These three attempts are one call: one line of a workload, and one obligation of the servers. A judge gets the
// attempts, while counts and the shrinker use [Calls].
//
// A read simply goes to the next server. An update without a unique value, such as a cas or a delete, ends its call,
// since a second attempt could take effect too. Later calls of these kinds avoid that server for a while. The calls
// that test the recovery after the last fault are an exception: they go on to the other servers.
package attempts

import (
	"fmt"
	"regexp"
	"slices"

	"schism/checker/model"
	"schism/sim"
)

// Unknown describes a reply that leaves the outcome of an attempt open. It is the message with which a transport passes
// the reply to the default client, and then the output of the operation in the history.
type Unknown struct {
	// Reply is the text of the reply, for people.
	Reply string
	// IsUsual is set if a healthy cluster answers in this way, as its followers may.
	IsUsual bool
	// IsSuperseded is set if the next operation of the client is another attempt of the same call.
	IsSuperseded bool
	// Doubt, if not nil, holds the meaning that the reply probably has.
	Doubt *Doubt
}

// Kind implements [sim.Message].
func (u *Unknown) Kind() string { return "Unknown" }

// Fold implements [sim.Message].
func (u *Unknown) Fold(d sim.Digest) sim.Digest { return d.Mix(uint64(sim.Bit(u.IsSuperseded))) }

// String implements [sim.Message].
func (u *Unknown) String() string { return u.Reply }

// Continues reports whether the call goes on. The checks of liveness then keep its obligation open.
func (u *Unknown) Continues() bool { return u.IsSuperseded }

// LooksDone reports whether the reply looks like success. The checks of liveness count it as progress, which is safe
// because the history is also judged as if the operation had succeeded.
func (u *Unknown) LooksDone() bool { return u.Doubt != nil && u.Doubt.Outcome == sim.OK }

// IsSuperseded reports whether an operation is followed by another attempt of its call.
func IsSuperseded(op sim.Op) bool {
	u, ok := op.Output.(*Unknown)
	return ok && u.IsSuperseded
}

// Calls returns a history with one operation for each call. That operation has the input and the start of the first
// attempt, and the end of the last one. Calls returns history itself if no attempt is superseded.
func Calls(history []sim.Op) []sim.Op {
	if !slices.ContainsFunc(history, IsSuperseded) {
		return history
	}
	var calls []sim.Op
	open := map[sim.NodeID]int{}
	for _, op := range history {
		at, continues := open[op.Client]
		if continues {
			first := calls[at]
			op.Input = first.Input
			op.Call = first.Call
			op.CallSeq = first.CallSeq
			calls[at] = op
		} else {
			at = len(calls)
			calls = append(calls, op)
		}
		if IsSuperseded(op) {
			open[op.Client] = at
		} else {
			delete(open, op.Client)
		}
	}
	return calls
}

// CallsOf returns the set of the calls of a history to which some of its operations belong, by their CallSeq.
func CallsOf(history, some []sim.Op) map[uint64]bool {
	calls := map[uint64]bool{}
	for _, op := range some {
		calls[op.CallSeq] = true
	}
	// Going backwards, an attempt passes its membership on to the one that it has superseded.
	isMember := map[sim.NodeID]bool{}
	for _, op := range slices.Backward(history) {
		if IsSuperseded(op) && isMember[op.Client] {
			calls[op.CallSeq] = true
		}
		isMember[op.Client] = calls[op.CallSeq]
	}
	return calls
}

// KeepSessions renumbers the processes of a history in place, so that a client keeps its process when it moves on.
//
// An unknown outcome retires a process. But a client may meet a follower in most of its calls, and the levels that rest
// on the order within a process would then check little. So the superseded attempt gets the new number instead.
func KeepSessions(history []sim.Op) {
	sessions := map[int]int{}
	superseded := map[sim.NodeID]*sim.Op{}
	for i := range history {
		op := &history[i]
		if before := superseded[op.Client]; before != nil {
			sessions[op.Process] = before.Process
			before.Process = op.Process
			delete(superseded, op.Client)
		}
		if session, ok := sessions[op.Process]; ok {
			op.Process = session
		}
		if IsSuperseded(*op) {
			superseded[op.Client] = op
		}
	}
}

// MaxRepeats is the number of fresh values that one call can have.
const MaxRepeats = 99

// uniqueValue matches a value that the workload has made unique, such as 2.6 or 2.6~16B. Its groups are the client with
// the dot, and the rest.
var uniqueValue = regexp.MustCompile(`^(\d+\.|probe\.)(\d[\d.]*(?:_|~\d+B)?)$`)

// FreshValue returns the value of the n-th repetition of an update, and false if the update has no unique value. The
// value 2.6 becomes 2.0016, then 2.0026. It keeps its client, its size and the syntax of a number. No drawn value has a
// zero after the dot, so none equals a fresh one or is the beginning of it.
func FreshValue(value string, n int) (string, bool) {
	m := uniqueValue.FindStringSubmatch(value)
	if m == nil {
		return value, false
	}
	return fmt.Sprintf("%s%03d%s", m[1], n, m[2]), true
}

// Fresh returns the n-th repetition of an update, and false if the update must not be repeated.
//
// Only an update that adds a unique value can be, since reads then show which of the attempts have taken effect. Every
// attempt to add to a counter, to delete or to dequeue could explain a wrong answer instead. And a second cas would
// find the value of the first.
func Fresh(r model.Request, n int) (_ model.Request, ok bool) {
	switch r.Do {
	case "write", "append", "add", "enqueue":
		r.Value, ok = FreshValue(r.Value, n)
	case "txn":
		r.Txn = slices.Clone(r.Txn)
		for i := range r.Txn {
			if a := &r.Txn[i]; a.Write {
				a.Value, ok = FreshValue(a.Value, n)
				if !ok {
					break
				}
			}
		}
	}
	return r, ok
}
