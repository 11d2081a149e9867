package explain

import (
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/sim"
)

// shortRounds returns the steps at which a server has continued with the update or with the read of a conflict,
// although too few of the servers that it had asked have replied. Their remarks list the replies. That shows a quorum
// that is too small, a reply that is counted twice, and a reply that belongs to an earlier request.
func (c *conflict) shortRounds() (steps []*event) {
	if c.Words.system.Eventual.State != nil || c.isLocal {
		return nil // convergence needs no quorum
	}
	var reader sim.NodeID
	if !c.asksOthers() {
		reader = c.answer.Node
	}
	for _, e := range c.withFirstTries(c.wayOfUpdate(), c.update) {
		if c.remarkOnRound(e, c.update, reader) {
			steps = append(steps, e)
			break
		}
	}
	for _, e := range slices.Backward(c.withFirstTries(c.triggers(c.answer, c.read.CallSeq), c.read)) {
		if c.remarkOnRound(e, c.read, 0) {
			return append(steps, e)
		}
	}
	return steps
}

// withFirstTries extends the triggers of the answer to op if they begin with a timer. The timer has probably repeated a
// request, so they continue with the last message that has made the same server ask others.
func (t *causalTrace) withFirstTries(steps []*event, op sim.Op) []*event {
	if len(steps) == 0 || steps[len(steps)-1].Kind != sim.Timeout {
		return steps
	}
	for e := steps[len(steps)-1]; e != nil && e.Seq > op.CallSeq; e = t.Happening(e.Before) {
		if e.isReply() && e.asks > 1 {
			return append(steps, t.triggers(e, op.CallSeq)...)
		}
	}
	return steps
}

// remarkOnRound adds a remark to e if it receives the last reply of a short round of op, and reports whether it does.
// A round is short if the server and those that have replied are no majority, or do not include the server needed,
// which may be 0. A server that answers reads by itself is needed for each update.
func (t *causalTrace) remarkOnRound(e *event, op sim.Op, needed sim.NodeID) bool {
	request := t.requestOf(e)
	if request == nil || len(t.states) < 2 || request.asks < len(t.states)/2 {
		return false
	}
	var senders, stale, possible []sim.NodeID
	for other := e; other != nil && other.Seq > op.CallSeq; other = t.Happening(other.Before) {
		if other.From.IsClient() || !other.mayReceive(e.kindOfMessage()) {
			continue
		}
		if other.kindOfMessage() != e.kindOfMessage() {
			possible = append(possible, other.From)
		} else if asked := t.requestOf(other); asked != nil && asked.Seq < op.CallSeq {
			stale = append(stale, other.From)
		} else {
			senders = append(senders, other.From)
		}
	}
	heard := union(senders, []sim.NodeID{e.Node})
	if len(stale) == 0 && len(union(heard, possible)) > len(heard) {
		return false // another server may have replied too
	}
	if 2*len(heard) > len(t.states) && (needed == 0 || slices.Contains(heard, needed)) {
		return false
	}
	slices.Sort(senders)
	kind := e.kindOfMessage()
	if e.program != nil && e.program.repliesToMethod() {
		kind += " replies"
	}
	text := fmt.Sprintf("since the call of %s, it has received %s only from %s", op.Client, kind,
		harness.Names(senders))
	if len(stale) > 0 {
		text = fmt.Sprintf("since the call of %s, it has received %s from %s in reply to earlier requests",
			op.Client, kind, harness.Names(union(stale, nil)))
	} else if len(union(senders, nil)) < len(senders) {
		text += ", so some more than once"
	}
	e.remark("%s", text)
	return true
}

// requestOf returns the step of the server of e that has sent the request to which e receives a reply, or nil.
func (t *causalTrace) requestOf(e *event) *event {
	if !e.isReply() || e.From.IsClient() || !t.receivesMessage(e) || e.SentBy == 0 {
		return nil
	}
	if request := t.Happening(t.taskOf(t.Happening(e.SentBy)).SentBy); request != nil && request.Node == e.Node {
		return request
	}
	return nil
}

// repliesToMethod reports whether the input of the step is a reply that has no name but that of its request.
func (p *programStep) repliesToMethod() bool {
	if p.segment == nil || len(p.segment.Messages()) == 0 {
		return false
	}
	request := p.segment.Messages()[0].Request
	return request != nil && request.Method != ""
}
