package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/sim"
)

// cause returns the numbered steps with which a report opens, in order. If the check has named too few, it adds the
// repeated steps of a stall, the event that is closest in subject, the most relevant fault, and recurring turning
// points. The required steps, and the messages that have ceased in a stall, come on top of these. lines are those of
// the slice.
func (q *inquiry) cause(lines []sliceLine, loop []harness.SliceLine) (steps []harness.CauseStep) {
	add := func(step harness.CauseStep) {
		if !slices.ContainsFunc(steps, func(s harness.CauseStep) bool { return s.Seq == step.Seq }) {
			steps = append(steps, step)
		}
	}
	required := q.requiredSteps()
	for _, l := range loop[:min(len(loop), maxCause-1)] {
		steps = append(steps, harness.CauseStep{Seq: l.Seq, At: l.At, Text: plainly(l) + l.Extent()})
	}
	q.addBest(lines, func(l sliceLine) bool { return l.related && l.Nodes != nil })
	q.addBest(lines, func(l sliceLine) bool {
		return l.first.breaks && !slices.Contains(required, l.first) || l.first.outcomes&didLose != 0
	})
	for range maxCause - 1 {
		q.addBest(lines, func(l sliceLine) bool { return l.rank == RankTurn && l.Times > 1 })
	}
	for _, c := range q.clues {
		if len(steps) > 0 && c.Node.IsClient() && c.text+c.input+c.outcomeText() == "" {
			continue // the timer of an idle client explains nothing
		}
		if len(steps) < q.opening && !slices.Contains(required, c.event) {
			add(q.sentence(c))
		}
	}
	for _, e := range required {
		add(q.sentence(q.clueOf(e)))
	}
	for _, step := range q.ceased() {
		add(step)
	}
	slices.SortFunc(steps, func(a, b harness.CauseStep) int { return cmp.Compare(a.Seq, b.Seq) })
	return steps
}

// requiredSteps returns the events that are always numbered: the starts after the loss of a value, and the races. A
// shrunk run also has each fault that shrinking has kept, the work on each operator's request, the complaint of a
// restarted server, and the last restart of the server at fault, since that server has most probably recovered a wrong
// state.
func (q *inquiry) requiredSteps() []*event {
	if !q.isShrunk() {
		return q.required
	}
	steps := slices.Concat(q.required, q.faultsUpTo(sim.StillOpen), q.workOnRequests(), q.complaint())
	for e := q.Happening(q.last[q.suspect()]); e != nil && e.Before != 0; e = q.Happening(e.Before) {
		if e.kind == sim.Start && e.seq <= q.violation.Seq {
			return append(steps, e)
		}
	}
	return steps
}

// clueOf returns the clue with the event e. If there is none, it returns one without a text.
func (q *inquiry) clueOf(e *event) clue {
	if i := slices.IndexFunc(q.clues, func(c clue) bool { return c.event == e }); i >= 0 {
		return q.clues[i]
	}
	return clue{event: e}
}

// addBest adds the most relevant of the accepted lines to the clues.
func (q *inquiry) addBest(lines []sliceLine, accept func(sliceLine) bool) {
	var best sliceLine
	for _, l := range lines {
		if (!l.pinned || l.Nodes == nil) && !q.has(l.first) && accept(l) && l.score >= best.score &&
			l.first.outcomes != didCall &&
			l.first.merged == nil {
			best = l
		}
	}
	q.add(best.Seq, "")
}

// sentence describes a clue. The return of an operation is described by the step that answered it.
func (q *inquiry) sentence(c clue) harness.CauseStep {
	e := c.event
	text := ""
	led, committed := q.lastChange(reignLed, e.seq, e.Node), q.lastChange(entryCommitted, e.seq, e.Node)
	switch answer := q.answerOf(e); {
	case e.program != nil && !e.Node.IsClient() && e.outcomeText() != "":
		text = plainly(lineOf(*e))
	case c.text != "":
		text = e.Node.String() + " " + c.text
	case answer != nil && e.outcomes&didReturn != 0 && e.kind == sim.Receive:
		e, text = answer, q.describeAnswer(answer, e)
	case led.seq == e.seq:
		text = e.Node.String() + " " + led.text
	case committed.seq == e.seq && len(e.Said) == 0:
		text = strings.Join(append([]string{e.Node.String() + " " + committed.text}, e.finally...), "; ")
	default:
		text = plainly(lineOf(*e))
	}
	for _, h := range q.hops {
		if e == h.step() {
			text += q.standing(h.reply, q.followed, h.request.seq-1)
		}
	}
	if end := q.Happening(q.faults.endOf(e.seq)); end != nil && end.at > e.at {
		text += fmt.Sprintf("; this lasts until %s", end.at)
	}
	text = strings.Join(append([]string{text}, e.remarks...), "; ")
	return harness.CauseStep{Seq: e.seq, At: e.at, Text: text + q.circumstances(e), Fault: e.breaks}
}

// plainly describes the line of one event as a sentence.
func plainly(l harness.SliceLine) string {
	switch {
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
		l.What = l.What + " by " + e.from.String()
		l.From = nil
	} else if e.kind == sim.Opened || e.kind == sim.Closed { // no message was received
		l.What = l.What + " with " + e.from.String()
		l.From = nil
	}
	if l.What+l.Text == "" {
		l.What = e.kind.String()
	}
	return l
}

// describeAnswer describes the step answer, whose message ends an operation at the event returned: the result, how far
// the server was behind, the servers that can have influenced it, and the last decision on the way.
func (q *inquiry) describeAnswer(answer, returned *event) string {
	op := q.returns[returned.seq]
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
		if file := q.Events[p.answers].program.unsynced; file != "" {
			text += ", before its write to " + file + " is synced"
		}
	}
	text += q.standing(answer, op.call, since)
	for e := answer; e != nil && e.seq > op.call && !e.Node.IsClient(); e = q.Happening(e.SentBy) {
		if e.decision != "" {
			return fmt.Sprintf("%s (%s: %s)", text, e.Node, e.decision)
		}
	}
	return text
}

// standing returns remarks on the server of the step answer: how far it is behind the commits before the event call,
// and which servers it has heard from after the event since, if they are no majority.
func (q *inquiry) standing(answer *event, call, since uint64) (text string) {
	applied := q.lastChange(entryApplied, answer.seq, answer.Node)
	committed := q.lastChange(entryCommitted, call, 0)
	if answer.program != nil && committed.seq != 0 && applied.seq < q.startBefore(answer) {
		text += fmt.Sprintf("; it has applied nothing since it started, but %d is committed", committed.to)
	} else if applied.seq != 0 && applied.to < committed.to {
		text += fmt.Sprintf("; it has applied up to %d, but %d is committed", applied.to, committed.to)
	}
	quorums := len(q.states) > 1 && q.Words.system.Eventual.State == nil
	if heard := q.influences(answer, since); quorums && 2*len(heard) <= len(q.states) {
		text += "; this involved only " + q.count(heard)
	}
	return text
}

// startBefore returns the event at which the node of e has last started.
func (t *causalTrace) startBefore(e *event) uint64 {
	for e.kind != sim.Start && e.Before != 0 {
		e = t.Happening(e.Before)
	}
	return e.seq
}

// influences returns the servers with a step after the event since that is e or one of its causes.
func (t *causalTrace) influences(e *event, since uint64) (servers []sim.NodeID) {
	causes := map[uint64]bool{e.seq: true}
	for seq := e.seq; seq > since; seq-- {
		if c := &t.Events[seq]; causes[seq] && c.Node != 0 && !c.Node.IsClient() {
			causes[c.Before] = true
			causes[c.SentBy] = true
			servers = append(servers, c.Node)
		}
	}
	return union(servers, []sim.NodeID{e.Node})
}

// circumstances describes the faults that matter at the step e: the servers that its server cannot hear, and the
// subjects that are paused.
func (q *inquiry) circumstances(e *event) (text string) {
	if e.Node == 0 {
		return ""
	}
	now := q.faults.situationAt(e.seq)
	var unheard []sim.NodeID
	for _, link := range now.cut {
		if link.To == e.Node && !e.Node.IsClient() {
			unheard = append(unheard, link.From)
		}
	}
	if unheard != nil {
		text = fmt.Sprintf("; %s is cut off from %s", e.Node, harness.Names(unheard))
	}
	for _, n := range now.paused {
		if slices.Contains(q.subjects, n) {
			text += fmt.Sprintf("; %s is paused", n)
		}
	}
	return text
}
