package application

import (
	"encoding/binary"
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// server is the part of a server that both protocols share. It proposes requests, applies the committed ones, and
// answers those that it has proposed itself.
type server struct {
	*replica
	// ledger returns the record of the run. It is a function because explanations compare the fields of a server before
	// and after a restart, and this is not the server's memory.
	ledger func() *ledger
	// waiting holds the requests that the server has proposed in its current reign, by their positions.
	waiting map[checker.Position]*request
}

type request = harness.Request[any]

// replica is the machine of one incarnation of a server.
type replica struct {
	id      sim.NodeID
	machine Machine
	// applied is the position of the machine's state.
	applied checker.Position
	// chain is a hash of the calls up to there. It names the snapshot of that state, also after a split-brain.
	chain sim.Digest
	// restores lists the calls of Restore. Between them, the machine has applied the log, so a rerun needs nothing
	// else.
	restores []restore
}

// restore is a call of Restore, which has taken a machine from one position to another.
type restore struct {
	from, to checker.Position
	snapshot []byte
}

func (l *ledger) newServer(id sim.NodeID) server {
	return server{replica: &replica{id: id}, ledger: func() *ledger { return l },
		waiting: map[checker.Position]*request{}}
}

// start makes the machine. That happens in a step, so that a panic in the user's code is a violation.
func (s *server) start() {
	s.machine = s.ledger().app.New()
	s.ledger().start(s.replica)
}

// keySize is the size of the number with which an entry names its call.
const keySize = 8

// encode returns the data of the entry for r. The text of the operation is only there for [printedIn].
func (s *server) encode(r *request) []byte {
	c := s.ledger().callOf(r)
	if c.data == nil {
		c.data = fmt.Append(binary.BigEndian.AppendUint64(nil, harness.CallSeqOf(r)), r.Op)
	}
	return c.data
}

// textOf returns the operation in the data of an entry as cases have it, or "" for an entry of the protocol.
func (s *server) textOf(data []byte) string {
	if len(data) < keySize {
		return ""
	}
	c := s.ledger().calls[binary.BigEndian.Uint64(data)]
	return c.app.Text(c.Op)
}

// printedIn is like textOf, but returns the operation as package fmt prints it. Tests in steps compare that text.
func printedIn(data []byte) string { return string(data[min(len(data), keySize):]) }

// apply applies the entry with the given data, which is at the next position.
func (s *server) apply(data []byte, out *sim.Effects) {
	l := s.ledger()
	s.applied++
	if len(data) == 0 {
		l.applied(s.replica, nil, nil)
		return
	}

	key := binary.BigEndian.Uint64(data)
	s.chain = s.chain.Mix(key)
	c := l.calls[key]
	reply := l.applyTo(s.replica, c)
	l.applied(s.replica, c, reply)

	if s.waiting[s.applied] != c.request {
		return
	}
	delete(s.waiting, s.applied)
	if l.losesReply(c, s.applied) {
		out.Decide("the setting "+loseReplies+" is on", "lose the reply")
		return
	}

	answer := harness.AnswerOutsideDigest(c.request, reply)
	answer.At = s.applied
	out.Send(c.Client, answer)
}

// loseReplies is the setting with which servers lose some replies, as if their connections had broken. Faults alone put
// few requests into the log twice: a repeated put shows only if another put and a read follow at the right times.
const loseReplies = "lose-replies"

// losesReply reports whether the reply to c at the position p is lost. That of a retry never is, so clients progress.
func (l *ledger) losesReply(c *call, p checker.Position) bool {
	const every = 4
	return l.losesReplies && p%every == every/2 && c.first().position == p
}

// lateCopyAfter returns the data of an earlier request of the client of r, which the server has just proposed, or nil.
// The server proposes that too, as if a retry of it had been delayed. Faults alone almost never put a copy behind a
// later request, since a client waits for a reply before it continues.
func (s *server) lateCopyAfter(r *request, out *sim.Effects) []byte {
	l := s.ledger()
	if !l.losesReplies || slices.Contains(l.proposed[r.Client], l.callOf(r)) {
		return nil
	}
	earlier := l.proposed[r.Client]
	l.proposed[r.Client] = append(earlier, l.callOf(r))

	// Each of the first requests gets a copy, so that a shrunk run keeps it. Later copies are rarer, and older.
	const first, every = 3, 8
	n := len(earlier)
	if n == 0 || n > first && n%every != 0 {
		return nil
	}
	late := earlier[n-1-n/every*2]
	if late.copies == nil { // its client may count it as refused
		return nil
	}
	out.Decide("the setting "+loseReplies+" is on", "propose an earlier request again")
	return late.data
}

// forgetUnlessLeading drops the open requests of a server that has lost the leadership. Their clients time out.
func (s *server) forgetUnlessLeading(l sim.Leader) {
	if len(s.waiting) == 0 {
		return
	}
	if _, leads := l.Reign(); !leads {
		clear(s.waiting)
	}
}

// snapshot returns the data that stands for the machine's snapshot on disks and in messages.
func (s *server) snapshot() []byte {
	s.ledger().save(s.replica)
	return binary.BigEndian.AppendUint64(nil, uint64(s.chain))
}

// restore loads a result of snapshot, which a server has taken at the position p.
func (s *server) restore(p checker.Position, data []byte) {
	s.chain = sim.Digest(binary.BigEndian.Uint64(data))
	s.ledger().load(s.replica, p)
}
