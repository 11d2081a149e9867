package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/observe/fates"
	"schism/scenarios/internal/observe/scripted"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
	"schism/sim/printable"
)

// openOp is an operation that a client has called and whose outcome a story has not told yet.
type openOp struct {
	// number is the position of the operation in the history, from 1.
	number int
	client sim.NodeID
	input  any
	// called is the event of the call, and text the input for people.
	called uint64
	text   string
	writes bool
	// write is nil unless writes is set.
	write *fates.Write
	// holders are the servers whose logs have the entry of the write, which the leader of the given reign has made.
	// copies is the index of the moment that counts them, -1 if there is none since the last refusal.
	holders checker.ServerSet
	reign   sim.Reign
	copies  int
	// loss is the index of an empty moment at the event since which no log has the write any more, or 0. The client
	// may still send the write again, so that moment gets its text only when the operation ends.
	loss int
	// isShown is set if the timeline shows the operation whatever its outcome is.
	isShown bool
	// isRetried is set once the client has sent anything after a timeout, so an earlier request may be unanswered.
	isRetried bool
	// failures is the number of earlier attempts, if the operation is a final read of a key that a call has written.
	failures int
}

// opTale follows operations from the call to the answer, for the story: the server that a client asks, the servers that
// have the entry of a write, and the answer.
type opTale struct {
	isWrite func(input any) bool
	replica func(sim.Machine) checker.Replica
	open    []openOp
	script  scripted.Script
	// closed holds the writes that the timeline follows after their end, and affected those that may have a new fate.
	tracker  *fates.Tracker
	closed   map[*fates.Write]*closedOp
	affected []*closedOp
	// deployment has the text of the operations.
	deployment Deployment
	// told has the numbers of the operations whose outcome the story tells. The moments before the outcome of all
	// others are left out, unless every operation is told.
	told  map[int]bool
	every bool
	// isCalled, if not nil, reports whether the operation that begins in the current step is a line of the schedule.
	isCalled func() bool
	// isOnlyCalled is set if such lines replace the workload.
	isOnlyCalled bool
	// showsAll is set if all operations are shown as such lines are. Unlike every, it adds no replies of servers.
	showsAll bool
	// showsUnanswered is set if every operation without an answer is shown.
	showsUnanswered bool
	// withLargeValues is that of the run. A write that is large for this workload is always shown, as a fault is.
	withLargeValues *promise.Workload
	// prober is the client that has begun its probes, or 0.
	prober sim.NodeID
	// futile maps a client and its final read to the index of the moment that counts the attempts.
	futile map[string]int
}

// watchCalls records the operations that a client calls in a step, and the server that it asks.
func (c *narrator) watchCalls(v sim.View, s *sim.StepInfo) {
	number := len(v.History())
	for i := range s.Effects {
		f := &s.Effects[i]
		if f.Kind != sim.EffectInvoke {
			continue
		}
		number++
		shown := c.ops.deployment.Shown(f.Value)
		o := openOp{number: number, client: s.Node, input: f.Value, called: s.Seq, text: operationText(shown),
			copies: -1, writes: c.ops.isWrite(f.Value)}
		if o.writes {
			o.write = c.ops.tracker.CalledIn(s.Seq)
		}
		if c.ops.isCalled != nil && !c.ops.isCalled() {
			c.ops.script.NoteProbe(o.writes)
		}
		isLarge := extreme.IsLarge(c.ops.withLargeValues, f.Value)
		if c.ops.showsOwn(&o) || isLarge || (c.ops.isCalled != nil && c.ops.isCalled()) {
			o.isShown = true
			c.ops.told[number] = true
		}
		var guess roleGuess
		if desk, ok := s.Machine.(*calls.Desk); ok {
			o.failures = desk.FailedReads()
			guess = c.takeCallGuess(desk)
		}
		c.ops.open = append(c.ops.open, o)
		text := fmt.Sprintf("%s calls: %s", s.Node, o.text)
		if asked := askedIn(v, s, i); asked != 0 {
			text = fmt.Sprintf("%s asks %s: %s", s.Node, asked, o.text)
		}
		c.noteOp(s, number, MomentAsk, text+guess.remark(s.At))
	}
}

// askedIn returns the server to which a client sends something after the i-th effect of a step, 0 if there is none.
func askedIn(v sim.View, s *sim.StepInfo, i int) sim.NodeID {
	for _, f := range s.Effects[i:] {
		switch f.Kind {
		case sim.EffectSend, sim.EffectSendSafe, sim.EffectDial:
			return f.To
		case sim.EffectSendOn:
			return v.OtherEnd(s.Node, f.Chan)
		}
	}
	// The client of a whole program connects through its host or its process, which is no effect of the step.
	if client, ok := s.Machine.(classify.Asker); ok {
		return client.Asked()
	}
	return 0
}

// watchCopies counts the servers that have the entry of an open write, after a step in which a server has written.
func (c *narrator) watchCopies(s *sim.StepInfo) {
	if !slices.ContainsFunc(s.Effects, isDiskWrite) {
		return
	}
	for i := range c.ops.open {
		o := &c.ops.open[i]
		if o.write == nil {
			continue
		}
		reign, has := o.write.ReignAt(s.Node)
		if has && reign < o.reign {
			continue
		}
		bit := checker.ServerSet(1) << (s.Node.Number() - 1)
		if !has {
			o.holders &^= bit
			continue
		}
		if reign > o.reign { // the entry of an earlier leader does not count for this one
			o.reign = reign
			o.holders = 0
		}
		if o.holders&bit != 0 {
			continue
		}
		o.holders |= bit
		if o.copies >= 0 {
			c.moments[o.copies].Text = "" // the new count replaces it
		}
		o.copies = len(c.moments)
		c.noteOp(s, o.number, MomentCopies, c.countCopies(o))
	}
}

// namesOf returns "n1 n2 n3".
func namesOf(set checker.ServerSet) string { return Names(sides.Nodes(set)) }

// listServers returns "n1, n2 and n3".
func listServers(set checker.ServerSet) string { return printable.List(strings.Fields(namesOf(set))) }

// countCopies describes the servers that have the entry of a write: n1 has "put x 1.1": 1 of 5, 2 short of a majority.
func (c *narrator) countCopies(o *openOp) string {
	has := printable.Plural(o.holders.Len(), "has", "have")
	share := c.tally(o.holders).Short()
	text := fmt.Sprintf("%s %s %s: %s", listServers(o.holders), has, quoted(o.text), share)
	if missing := c.servers/2 + 1 - o.holders.Len(); c.membership == nil && missing > 0 {
		text += fmt.Sprintf(", %d short of a majority", missing)
	}
	return text
}

// quoted returns an operation in quotation marks, so that it can stand in a sentence.
func quoted(text string) string { return "\"" + text + "\"" }

// openOf returns the open operation of a client, nil if it has none or several.
func (c *narrator) openOf(client sim.NodeID) *openOp {
	var found *openOp
	for i := range c.ops.open {
		if o := &c.ops.open[i]; o.client == client {
			if found != nil {
				return nil
			}
			found = o
		}
	}
	return found
}

// watchReturns closes the operations that returned to a client in a step.
func (c *narrator) watchReturns(v sim.View, s *sim.StepInfo) {
	for i := range s.Effects {
		f := &s.Effects[i]
		if f.Kind != sim.EffectReturn {
			continue
		}
		o := c.openOf(s.Node)
		if o == nil {
			c.ops.open = slices.DeleteFunc(c.ops.open, func(o openOp) bool { return o.client == s.Node })
			continue
		}
		if f.Outcome == sim.OK {
			c.noteAcknowledged(v, s, o)
		}
		if (c.ops.every || o.isShown) && f.Outcome == sim.OK {
			c.noteOp(s, o.number, MomentAnswer, fmt.Sprintf("%s gets the answer to %s: %v", s.Node, quoted(o.text),
				printable.Answer(o.input, f.Value)))
		}
		c.closeWrite(s, o, f.Outcome)
		c.ops.open = slices.DeleteFunc(c.ops.open, func(other openOp) bool { return other.number == o.number })
	}
}

// tell marks the operation of a client as told, so that the moments before its outcome stay in the story. It returns
// its number, 0 if it is not known.
func (c *narrator) tell(client sim.NodeID) int {
	o := c.openOf(client)
	if o == nil {
		return 0
	}
	c.ops.told[o.number] = true
	o.copies = -1
	return o.number
}

// story returns the moments of a run that has ended with the given result. It leaves out all moments of operations
// whose outcome is not part of the story.
func (c *narrator) story(result *sim.Result) []TimelineEvent {
	c.noteOpen(result)
	var all []TimelineEvent
	for _, m := range c.moments {
		if m.Text != "" && (m.Op == 0 || c.ops.every || c.ops.told[m.Op]) {
			all = append(all, m)
		}
	}
	return all
}
