package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/forced"
	"schism/sim"
)

// clueOf returns the clue with the event e. If there is none, it returns one without a text.
func (q *inquiry) clueOf(e *event) clue {
	if i := slices.IndexFunc(q.clues, func(c clue) bool { return c.event == e }); i >= 0 {
		return q.clues[i]
	}
	return clue{event: e}
}

// sentence describes a clue. The return of an operation is described by the step that answered it.
func (q *inquiry) sentence(c clue) harness.CauseStep {
	e := c.event
	text := ""
	led, committed := q.lastChange(reignLed, e.Seq, e.Node), q.lastChange(entryCommitted, e.Seq, e.Node)
	switch answer := q.answerOf(e); {
	case e.program != nil && !e.Node.IsClient() && e.outcomeText() != "":
		text = plainly(lineOf(*e))
	case c.text != "":
		text = e.Node.String() + " " + c.text
	case answer != nil && e.outcomes&didReturn != 0 && e.Kind == sim.Receive:
		e, text = answer, q.describeAnswer(answer, e)
	case led.seq == e.Seq:
		text = e.Node.String() + " " + led.text
	case committed.seq == e.Seq && len(e.Said) == 0:
		text = strings.Join(append([]string{e.Node.String() + " " + committed.text}, e.finally...), "; ")
	default:
		text = plainly(lineOf(q.withInput(*e)))
	}
	if committed.seq == e.Seq && q.isUnsyncedCommit(e) {
		text += "; a copy in a log counts only once it is synced"
	}
	for _, lost := range e.losses {
		if !strings.Contains(text, lost) {
			text += "; " + lost
		}
	}
	for _, h := range q.hops {
		if e == h.step() {
			text += q.standing(h.reply, q.followed, h.request.Seq-1)
		}
	}
	if end := q.Happening(q.EndOf(e.Seq)); end != nil && end.At > e.At {
		text += fmt.Sprintf("; this lasts until %s", end.At)
	}
	text = strings.Join(append([]string{text}, e.remarks...), "; ") + e.describeForgotten()
	return harness.CauseStep{Seq: e.Seq, At: e.At, Text: text, Fault: e.breaks}
}

// isUnsyncedCommit reports whether the step e breaks an invariant by a commit that the logs of a majority have, but not
// their disks. Without a remark, the two counts would seem to contradict each other.
func (q *inquiry) isUnsyncedCommit(e *event) bool {
	v := q.violation
	isAboutDisks := strings.HasSuffix(v.ID, "-commit-quorum") && strings.Contains(v.Detail, " disk")
	return e.Seq == v.Seq && isAboutDisks && 2*(len(e.holders)+1) > len(q.states)
}

// withInput returns e with an input that names its kind, if it is the step of a machine without a message. The kind
// tells the reader where to look in Step. The outcomes of a server with a log that can be read say that already.
func (t *causalTrace) withInput(e event) event {
	switch {
	case e.input != "" || !t.isServerStep(&e) || e.program != nil || t.hasLogs || slices.Contains(e.Said, startsAgain):
	case e.isRestart():
		e.input = startsAgain
	default:
		e.input = silentInputs[e.Kind]
	}
	return e
}

// plainly describes the line of one event as a sentence.
func plainly(l harness.SliceLine) string {
	switch {
	case l.Nodes == nil && strings.HasPrefix(l.Text, "state "): // a declared state is no fault
		return l.Text
	case l.Nodes == nil:
		return "fault: " + l.Text
	case l.From != nil && l.What != "":
		return strings.TrimSuffix(fmt.Sprintf("%s receives from %s %s: %s", l.Who(), l.From[0], l.What, l.Text), ": ")
	}
	return fmt.Sprintf("%s: %s", l.Who(), strings.Trim(l.What+"; "+l.Text, "; "))
}

// lineOf returns the line of e alone, without its violation. An event without any text is named by its kind.
func lineOf(e event) harness.SliceLine {
	e.violation = ""
	e.merged = nil
	l := newLine([]*event{&e}).SliceLine
	if e.input == connectionRefused {
		l.What = l.What + " by " + e.From.String()
		l.From = nil
	} else if e.Kind == sim.Opened || e.Kind == sim.Closed { // no message was received
		l.What = l.What + " with " + e.From.String()
		l.From = nil
	}
	if l.What+l.Text == "" {
		l.What = e.Kind.String()
	}
	return l
}

// describeAnswer describes the step answer, whose message ends an operation at the event returned: the result, how far
// the server was behind, the servers that can have influenced it, and the last decision on the way.
func (q *inquiry) describeAnswer(answer, returned *event) string {
	op := q.returns[returned.Seq]
	text := fmt.Sprintf("%s answers %s: %s", answer.Node, returned.Node, op.text)
	if answer.waits {
		text += ", once its write is durable"
	}
	if len(q.hops) > 0 && op.call == q.followed {
		text += ", after asking " + q.hops[0].reply.Node.String()
	}
	since := op.call
	if p := answer.program; p != nil && p.answers != 0 { // a client may have tried other servers before
		since = p.answers - 1
		if file := q.undoneFile(q.Events[p.answers].program.unsynced); file != "" {
			text += ", before its write to " + file + " is synced"
		}
	}
	text += q.standing(answer, op.call, since)
	for e := answer; e != nil && e.Seq > op.call && !e.Node.IsClient(); e = q.Happening(e.SentBy) {
		if e.decision != "" {
			return fmt.Sprintf("%s (%s: %s)", text, e.Node, e.decision)
		}
	}
	return text
}

// standing returns remarks on the server of the step answer: how far it is behind the commits before the event call,
// and which servers it has heard from after the event since, if they are no majority.
func (q *inquiry) standing(answer *event, call, since uint64) (text string) {
	applied := q.lastChange(entryApplied, answer.Seq, answer.Node)
	committed := q.lastChange(entryCommitted, call, 0)
	if answer.program != nil && committed.seq != 0 && applied.seq < q.startBefore(answer) {
		text += fmt.Sprintf("; it has not been seen to apply an entry since it started, but %d is committed",
			committed.to)
	} else if applied.seq != 0 && applied.to < committed.to && q.violation.ID != forced.SplitBrain { // two logs
		text += fmt.Sprintf("; it has applied up to %d, but %d is committed", applied.to, committed.to)
	}
	// With a forced list, a minority of all servers may well be a quorum.
	quorums := len(q.states) > 1 && q.Words.system.Eventual.State == nil && !q.isForced
	if q.damage.isOverwritten || slices.Contains(q.damage.steps, answer) {
		return text // the step that did the damage says more than the number of servers
	}
	if heard := q.influences(answer, since); quorums && 2*len(heard) <= len(q.states) {
		text += "; this involved only " + q.countBy(nil, heard)
	}
	return text
}

// startBefore returns the event at which the node of e has last started.
func (t *causalTrace) startBefore(e *event) uint64 {
	for e.Kind != sim.Start && e.Before != 0 {
		e = t.Happening(e.Before)
	}
	return e.Seq
}

// influences returns the servers with a step after the event since that is e or one of its causes.
func (t *causalTrace) influences(e *event, since uint64) (servers []sim.NodeID) {
	for _, c := range t.causesSince(e, since) {
		servers = append(servers, c.Node)
	}
	return union(servers, []sim.NodeID{e.Node})
}

// causesSince returns the steps of servers after the event since that are e or one of its causes, the last first.
func (t *causalTrace) causesSince(e *event, since uint64) (steps []*event) {
	causes := map[uint64]bool{e.Seq: true}
	for seq := e.Seq; seq > since; seq-- {
		if c := &t.Events[seq]; causes[seq] && c.Node != 0 && !c.Node.IsClient() {
			causes[c.Before] = true
			causes[c.SentBy] = true
			steps = append(steps, c)
		}
	}
	return steps
}

// circumstances describes the faults that matter at the step e: the servers that its server cannot hear, and the
// subjects that are paused.
func (q *inquiry) circumstances(e *event) (text string) {
	if e.Node == 0 {
		return ""
	}
	now := q.SituationAt(e.Seq)
	var unheard []sim.NodeID
	for _, link := range now.Unheard(e.Node) {
		if !e.Node.IsClient() {
			unheard = append(unheard, link.From)
		}
	}
	if unheard != nil {
		text = fmt.Sprintf("; %s is cut off from %s", e.Node, harness.Names(unheard))
	}
	for _, n := range now.Paused {
		if slices.Contains(q.subjects, n) {
			text += fmt.Sprintf("; %s is paused", n)
		}
	}
	return text
}
