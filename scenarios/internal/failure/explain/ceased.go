package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// maxCeased is the number of steps that ceased returns.
const maxCeased = 2

// ceased returns the last messages between servers that are not sent any more during a stall, the latest first. The
// loop of a stall is often only heartbeats, and the bug is in the exchange that has stopped: a snapshot that is never
// followed by entries, or a refusal that is never answered.
//
// A kind of message counts as stopped if its last arrival at a server from a given peer lies before the second half of
// the time since the last fault. If the violation is about one server, only its messages count. The messages
// up to the last election, and its late votes, are left out: votes rightly stop once there is a leader.
func (q *inquiry) ceased() (steps []harness.CauseStep) {
	if !q.isWaitingInVain() {
		return nil
	}
	type stream struct {
		from, to sim.NodeID
		kind     string
	}
	end := q.Happening(min(q.violation.Seq, uint64(len(q.Events)-1)))
	if end == nil {
		return nil
	}
	quiet := end.At.Sub(q.Events[q.SituationAt(end.Seq).Seq].At) / 2
	server := q.suspect()
	seen := map[stream]bool{}
	elected := q.lastChange(reignLed, end.Seq, 0).seq
	var kinds []string // that need no further step
	if won := q.Happening(elected); won != nil {
		kinds = append(kinds, won.kindOfMessage())
		if vote := q.Happening(won.SentBy); vote != nil {
			kinds = append(kinds, vote.kindOfMessage())
		}
	}
	for seq := end.Seq; seq > elected && len(steps) < maxCeased; seq-- {
		e := &q.Events[seq]
		if !q.isBetweenServers(e) || e.isHeartbeat() || server != 0 && e.Node != server && e.From != server {
			continue
		}
		kind := e.kindOfMessage()
		s := stream{e.From, e.Node, kind}
		if seen[s] {
			continue
		}
		seen[s] = true
		if end.At.Sub(e.At) <= quiet || slices.Contains(kinds, kind) || q.mayRecur(e) {
			continue
		}
		kinds = append(kinds, kind)
		text := fmt.Sprintf("%s; after this, %s gets no %s from %s", plainly(lineOf(*e)), e.Node, kind, e.From)
		steps = append(steps, harness.CauseStep{Seq: e.Seq, At: e.At, Text: text})
	}
	return steps
}

// mayRecur reports whether the server of e may later get the same kind of message from the same peer.
func (t *causalTrace) mayRecur(e *event) bool {
	last := t.lastStepOf(e.Node, func(other *event) bool {
		return other.From == e.From && other.mayReceive(e.kindOfMessage())
	})
	return last != nil && last.Seq > e.Seq
}

// mayReceive reports whether the input of e may have a message of the given kind. The segment of a program can have
// it behind another message, or in bytes that no decoder has recognized.
func (e *event) mayReceive(kind string) bool {
	if e.kindOfMessage() == kind {
		return true
	}
	if e.program == nil || e.program.segment == nil {
		return false
	}

	hasKind := func(m *programio.Message) bool { return strings.HasPrefix(m.String()+" ", kind+" ") }
	return isUndecoded(e.program.segment) || slices.ContainsFunc(e.program.segment.Messages(), hasKind)
}

// kindOfMessage returns the first word of the message that e receives, or "".
func (e *event) kindOfMessage() string {
	kind, _, _ := strings.Cut(e.message, " ")
	return kind
}

// isBetweenServers reports whether e is the arrival of a message with a known kind from one server at another.
func (t *causalTrace) isBetweenServers(e *event) bool {
	if e.Kind != sim.Receive || e.message == "" || e.From == e.Node || e.Node.IsClient() || e.From.IsClient() {
		return false
	}
	if e.program == nil {
		return true
	}
	if e.program.segment == nil {
		return false
	}
	messages := e.program.segment.Messages()
	return len(messages) == 1 && messages[0].Method != ""
}
