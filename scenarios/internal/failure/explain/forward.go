package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// hop is the part of an operation that one server has passed on to another, as a follower does with a read. The server
// that answers the client is then often innocent, and the wrong value comes from the last server that was asked.
type hop struct {
	// forward is the step that sent the request, and answer the step at which the same server answered its own caller.
	forward, answer *event
	// request and reply are the steps of the asked server that received the request and sent the reply. They are often
	// the same.
	request, reply *event
}

// step returns the step whose line shows the reply.
func (h hop) step() *event {
	if h.request.showsReplies() {
		return h.request
	}
	return h.reply
}

// maxHops bounds the number of servers through which an operation is followed.
const maxHops = 3

// addHops follows the operation that contradicts the others through the servers that have passed it on, and adds the
// steps of those that they have asked to the clues.
func (q *inquiry) addHops() {
	judged := q.report.Judged()
	if judged.Blocked < 0 || judged.Blocked >= len(judged.Core) {
		return
	}
	op := judged.Core[judged.Blocked]
	returned := q.Happening(op.ReturnSeq)
	if returned == nil || returned.Kind != sim.Receive {
		return
	}
	q.followed = op.CallSeq
	answer := q.answerOf(returned)
	caller := returned.Node
	since := op.CallSeq
	for answer != nil && len(q.hops) < maxHops {
		if answer.program != nil && answer.program.answers != 0 { // a client may have tried this server before
			since = max(since, answer.program.answers)
		}
		h, ok := q.hopBefore(answer, caller, since, keyOf(op))
		if !ok {
			return
		}
		q.hops = append(q.hops, h)
		q.subjects = append(q.subjects, h.reply.Node)
		q.add(h.step().Seq, "")
		caller = answer.Node
		answer = h.reply
		since = h.request.Seq
	}
}

// hopBefore returns the hop that has led to the step answer, whose server got the request of caller at the event since
// or later. key is that of the operation, or "".
//
// A server that leads, or that asks several servers at once, consults a quorum. That is no hop, since no single reply
// determines the answer.
func (t *causalTrace) hopBefore(answer *event, caller sim.NodeID, since uint64, key string) (hop, bool) {
	request, reply := t.pairedRequest(answer, since, key)
	if request == nil {
		request, reply = t.unpairedRequest(answer, caller, since)
	}
	if request == nil {
		return hop{}, false
	}
	forward := t.Happening(request.SentBy)
	return hop{forward: forward, answer: answer, request: request, reply: reply}, forward.asks <= 1 && !forward.Leads
}

// pairedRequest returns the steps of another server that received a request of a program and replied to it. The program
// has sent the request at the event since or later, and has received the reply by the step answer. Of several requests
// it returns the one that was sent at since itself, or else the one with the last reply.
//
// A request that was sent later must name the key. It may otherwise belong to a background task, such as the poll of a
// replica, which has only overlapped with the operation.
func (t *causalTrace) pairedRequest(answer *event, since uint64, key string) (request, reply *event) {
	for e := answer; e != nil && e.program != nil && e.Seq > since; e = t.Happening(e.Before) {
		if e.program.segment == nil || e.From.IsClient() {
			continue
		}
		for _, m := range e.program.segment.Messages() {
			asked := t.Happening(t.programs.received[m.Request])
			if asked == nil {
				continue
			}
			if asked.SentBy == since || asked.SentBy > since && request == nil && mayConcern(m.Request, key) {
				request = asked
				reply = t.Happening(e.SentBy)
			}
		}
	}
	return request, reply
}

// keyOf returns the first argument of an operation, such as x in "read x at n2", or "" if it has none.
func keyOf(op sim.Op) string {
	words := strings.Fields(fmt.Sprint(op.Input))
	if len(words) < 2 || words[1] == "at" {
		return ""
	}
	return words[1]
}

// mayConcern reports whether a request has the key as a word of its own. That is true if the key is "".
func mayConcern(request *programio.Message, key string) bool {
	word := regexp.MustCompile(`(^|[^\pL\d])` + regexp.QuoteMeta(key) + `($|[^\pL\d])`)
	return key == "" || word.MatchString(request.Fields) || slices.ContainsFunc(request.Texts, word.MatchString)
}

// unpairedRequest is like pairedRequest, for messages that do not name their requests. The reply is the last message
// up to the step answer. The request is a message to its sender from a step that has received a message of caller.
func (t *causalTrace) unpairedRequest(answer *event, caller sim.NodeID, since uint64) (request, reply *event) {
	got := answer
	for got != nil && got.program != nil && !t.receivesMessage(got) {
		got = t.Happening(got.Before) // a program may have lagged since
	}
	if got == nil || got.Kind != sim.Receive || got.From.IsClient() || got.From == got.Node {
		return nil, nil
	}
	reply = t.Happening(got.SentBy)
	for e := reply; e != nil && e.Seq > since; e = t.Happening(e.Before) {
		if e.From != answer.Node || e.SentBy < since || !t.receivesMessage(e) {
			continue
		}
		if forward := t.Happening(e.SentBy); forward.From == caller {
			return e, reply
		}
	}
	return nil, nil
}

// countAsked returns the number of other servers to which a step sends a message. Of a program's segments, those with
// replies or without data do not count.
func (t *causalTrace) countAsked(r *sim.Record) int {
	var asked []sim.NodeID
	for _, f := range r.Effects {
		if s, ok := f.Msg.(programio.Segment); f.Msg == nil || ok && !t.mayHoldRequest(s) {
			continue
		}
		to := t.receiverOf(r, f)
		if to != r.Node && !to.IsClient() && !slices.Contains(asked, to) {
			asked = append(asked, to)
		}
	}
	return len(asked)
}

// mayHoldRequest reports whether a segment has a message that is no reply, or bytes of an unknown protocol.
func (t *causalTrace) mayHoldRequest(s programio.Segment) bool {
	if len(t.programs.received) == 0 {
		return len(s.Bytes()) > 0
	}
	return slices.ContainsFunc(s.Messages(), func(m *programio.Message) bool { return m.Request == nil })
}

// showHops makes the steps of the hops part of the slice, from the arrival of the client's request on.
func (q *inquiry) showHops(map[uint64]rank) {
	for _, h := range q.hops {
		if e := h.step(); !e.showsReplies() && e.outcomeText() == "" {
			e.Said = append(e.Said, answers(h.answer.Node))
		}
		steps := []*event{h.forward, h.request}
		if h.answer.program != nil && h.answer.program.answers != 0 {
			steps = append(steps, q.Happening(h.answer.program.answers))
		}
		for _, e := range steps {
			if e.input != "" {
				e.rank = max(e.rank, rankStep)
				e.pinned = true
			}
		}
	}
}
