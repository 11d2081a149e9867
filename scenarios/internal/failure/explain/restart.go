package explain

import (
	"slices"
	"strings"

	"schism/sim"
)

// The bounds of showLastReplies: the number of restarts, of replies before each of them, and of replies in all.
const maxLastRestarts, maxRepliesOfRestart, maxLastReplies = 5, 3, 9

// showLastReplies adds the last replies of each server that then stopped and started again.
//
// Such a reply is often a promise that the server has to keep after a restart, such as a vote. If the server forgets to
// store it, the faulty step changes nothing that can be observed, so no other rule would show it. In a run with many
// restarts, only the last ones count, and their replies compete with the other lines.
func (t *causalTrace) showLastReplies(roots map[uint64]rank) {
	in := t.withCauses(roots)
	var restarts []*event
	// arrivals maps a step to the step at which its reply has arrived. A reply that is no cause has done no harm.
	arrivals := map[uint64]*event{}
	for seq := range in {
		switch e := &t.Events[seq]; {
		case !in[seq]:
		case e.Kind == sim.Start && e.Before != 0 && !e.Node.IsClient():
			restarts = append(restarts, e)
		case e.IsAnswer && t.receivesMessage(e) && arrivals[e.SentBy] == nil:
			arrivals[e.SentBy] = e
		}
	}
	few := len(restarts) <= maxLastRestarts
	if !few {
		restarts = restarts[len(restarts)-maxLastRestarts:]
	}
	for _, start := range restarts {
		for _, e := range t.lastReplies(start, arrivals, min(maxRepliesOfRestart, maxLastReplies/len(restarts))) {
			e.describeReply(arrivals[e.Seq])
			e.rank = max(e.rank, rankDecision)
			e.serves = true
			e.pinned = e.pinned || few
		}
	}
}

// lastReplies returns up to limit steps at which a server has replied to another node in its incarnation before start,
// the last first. Of steps that differ only in numbers it returns one, so that heartbeats do not hide an earlier vote.
func (t *causalTrace) lastReplies(start *event, arrivals map[uint64]*event, limit int) (steps []*event) {
	var shapes []string
	for e := t.Happening(start.Before); e != nil && len(steps) < limit; e = t.Happening(e.Before) {
		var reply string
		switch {
		case e.Kind == sim.Start:
			return steps
		case e.From == e.Node || !t.receivesMessage(e):
			continue
		case e.showsReplies():
			reply = e.program.replies[0]
		case arrivals[e.Seq] != nil:
			reply = arrivals[e.Seq].message
		default:
			continue
		}
		request, _, _ := strings.Cut(e.message, " ")
		reply, _, _ = strings.Cut(reply, " (") // a program's reply may end with its delay
		if shape := request + strings.Map(dropDigit, reply); !slices.Contains(shapes, shape) {
			shapes = append(shapes, shape)
			steps = append(steps, e)
		}
	}
	return steps
}

// showsReplies reports whether e is the step of a program whose line has the replies to its input, with the file
// operations around them.
func (e *event) showsReplies() bool { return e.program != nil && len(e.program.replies) > 0 }

// describeReply adds the reply of e, which arrives at the given step, and whether e has written to the disk.
func (e *event) describeReply(arrival *event) {
	if e.showsReplies() {
		return
	}
	text := "replies " + arrival.message
	if arrival.message == "" { // the line of the client has the result
		text = answers(arrival.Node)
	}
	if !slices.Contains(e.Said, text) {
		e.finally = append(e.finally, text)
	}
	if !e.Wrote {
		e.finally = append(e.finally, "writes nothing")
	}
}

// answers returns the outcome of a step that has sent an answer to the node n.
func answers(n sim.NodeID) string { return "answers " + n.String() }

// receivesMessage reports whether the input of e is a message of the system's protocol. The segments of a program also
// carry flow control and parts of messages. If no message of the run could be decoded, all bytes count.
func (t *causalTrace) receivesMessage(e *event) bool {
	if e.program == nil || e.program.segment == nil {
		return e.Kind == sim.Receive
	}
	s := e.program.segment
	return len(s.Messages()) > 0 || len(t.programs.received) == 0 && len(s.Bytes()) > 0
}
