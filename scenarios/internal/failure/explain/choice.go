package explain

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/forced"
	"schism/sim"
)

// A report has up to maxSteps numbered steps, which take up to maxStepLines lines of stepWidth characters, not counting
// the number and the time. The whole report then fits on one screen.
const maxSteps, maxStepLines, stepWidth = 8, 13, 100

// firstClues is the number of clues that rank above all other steps: the two facts that contradict each other.
// firstFaults is the number of faults that rank above the other clues.
const firstClues, firstFaults = 2, 2

// cause returns the numbered steps with which a report opens, in order.
//
// The steps compete for the room in this order:
//
//  1. the state and the unanswered messages of a stuck server, the first silent server of a stall, and the two facts
//     that contradict each other;
//  2. the damage, the servers' complaints, the lost messages that the failure needs, and the other required steps;
//  3. in a shrunk run, the operator's requests, the faults that matter most, and the restarts of the servers at fault;
//  4. in a stall, the crashes and the stalled goroutines, a second silent server, and the steps that repeat;
//  5. the other clues, the other faults of a shrunk run, and the last activities of the other servers.
func (q *inquiry) cause() []harness.CauseStep {
	if alarm := harness.BrokenRuleOf(q.report); alarm != nil {
		return q.causeOfRule(alarm)
	}
	if known := forced.KnownCause(q.violation); known != nil {
		return q.causeOfForcedHarm(known[0], known[1:])
	}
	if q.blockage != nil {
		return q.causeOfBlockage(q.blockage)
	}

	var faults, requests []*event
	if q.isShrunk() {
		requests = q.workOnRequests()
		faults = q.faultsByWeight(requests)
	}
	required := slices.Concat(q.damage.steps, q.required, requests)
	var repeats []harness.CauseStep
	if q.hasStalled() { // servers that differ in a value are idle in the end, and repeat only their polls
		repeats = q.tellingRepeats(q.repeating)
	}
	silent := q.silent[:min(len(q.silent), firstSilent)]
	clues := q.openingClues(slices.Concat(q.required, faults), len(repeats)+len(silent))
	c := &choice{inquiry: q}
	for _, step := range append(q.stuckState(), q.inVain...) {
		c.add(step)
	}
	c.addEvents(silent[:min(len(silent), 1)])
	c.addEvents(clues[:min(len(clues), firstClues)])
	c.addEvents(required)
	c.addEvents(faults[:min(len(faults), firstFaults)])
	if q.isShrunk() || len(q.damage.steps) > 0 {
		c.addEvents(q.lastRestarts())
	}
	c.addEvents(q.damage.support)
	c.addEvents(q.strikes)
	c.addEvents(silent)
	for _, step := range repeats {
		c.add(step)
	}
	if !q.damage.isOverwritten { // the other clues are about the read, which is innocent
		c.addEvents(clues)
	}
	c.addEvents(faults)
	c.addEvents(q.silent)
	if len(q.silent) == 0 && !q.hasComplaint {
		c.addEvents(q.busy)
	}
	return c.finish()
}

// choice holds the steps that have been chosen so far, and the number of their lines.
type choice struct {
	*inquiry
	steps []harness.CauseStep
	lines int
}

// add adds a step, unless its event has one already, or there is no room for it.
func (c *choice) add(step harness.CauseStep) {
	lines := (utf8.RuneCountInString(step.Text) + stepWidth - 1) / stepWidth
	if len(c.steps) >= maxSteps || c.lines+lines > maxStepLines ||
		slices.ContainsFunc(c.steps, func(other harness.CauseStep) bool { return other.Seq == step.Seq }) {
		return
	}
	c.steps = append(c.steps, step)
	c.lines += lines
}

// addEvents adds the steps of the events.
func (c *choice) addEvents(events []*event) {
	for _, e := range events {
		c.add(c.sentence(c.clueOf(e)))
	}
}

// finish returns the chosen steps in order, with the facts that belong to them.
func (c *choice) finish() []harness.CauseStep {
	slices.SortFunc(c.steps, func(a, b harness.CauseStep) int { return cmp.Compare(a.Seq, b.Seq) })
	return c.complete(c.withCircumstances(c.steps))
}

// tellingRepeats returns the first steps of a loop that are not routine.
func (q *inquiry) tellingRepeats(loop []harness.SliceLine) (steps []harness.CauseStep) {
	for _, l := range loop {
		e := q.Happening(l.Seq)
		isShown := slices.ContainsFunc(q.required, func(other *event) bool {
			return other.Node == e.Node && other.input == e.input && other.outcomeText() == e.outcomeText()
		})
		if e.program != nil && e.isReply() { // the line of a program's request shows the reply too
			isShown = isShown || slices.ContainsFunc(loop, func(other harness.SliceLine) bool {
				return slices.Equal(other.Nodes, []sim.NodeID{e.From}) && slices.Equal(other.From, []sim.NodeID{e.Node})
			})
		}
		if len(steps) < maxCause-1 && !isShown && (q.violation.ID == harness.Livelock || !q.isRoutine(e)) {
			steps = append(steps, harness.CauseStep{Seq: l.Seq, At: l.At, Text: plainly(l) + l.Extent()})
		}
	}
	return steps
}

// openingClues returns the most important clues that are not among the given events. taken is the number of their
// places that other steps have taken.
func (q *inquiry) openingClues(given []*event, taken int) (clues []*event) {
	for _, c := range q.clues {
		if q.programs.any && slices.Contains(q.required, c.event) {
			taken++ // the opening of a trail includes its required steps
		}
		isIdle := c.Node.IsClient() && c.text+c.input+c.outcomeText() == "" // the timer of a client explains nothing
		filled := taken + len(clues)
		if filled < q.opening && !slices.Contains(given, c.event) && (!isIdle || filled == 0) {
			clues = append(clues, c.event)
		}
	}
	return clues
}

// faultsByWeight returns the faults of the run, the most telling first: the requests of an operator, the faults that
// have hit a server at fault, and then the others. Faults of one weight are in reverse order, and those after the
// violation come last. So does a request that one of the steps in work shows already.
func (q *inquiry) faultsByWeight(work []*event) []*event {
	servers := q.serversAtFault()
	weight := func(e *event) int {
		i := slices.IndexFunc(q.requests, func(r *request) bool { return r.fault == e.Seq })
		switch {
		case e.Seq > q.violation.Seq:
			return 0
		case i >= 0 && slices.ContainsFunc(work, q.requests[i].includes):
			return 0
		case i >= 0:
			return 3
		case slices.ContainsFunc(e.Hit, func(n sim.NodeID) bool { return slices.Contains(servers, n) }):
			return 2
		}
		return 1
	}
	faults := q.faultsUpTo(sim.StillOpen)
	slices.Reverse(faults)
	slices.SortStableFunc(faults, func(a, b *event) int { return cmp.Compare(weight(b), weight(a)) })
	return faults
}

// serversAtFault returns the servers that are most likely to have made the mistake, the most likely first.
func (q *inquiry) serversAtFault() []sim.NodeID {
	if len(q.damage.servers) > 0 {
		return q.damage.servers
	}
	if q.stuckClient() != 0 {
		var servers []sim.NodeID
		for _, e := range q.required {
			servers = append(servers, e.Node)
		}
		return servers
	}
	return []sim.NodeID{q.suspect()}
}

// lastRestarts returns the last restarts before the violation of up to two servers at fault, since such a server has
// most probably recovered a wrong state.
func (q *inquiry) lastRestarts() (starts []*event) {
	const maxRestarts = 2
	for _, n := range q.serversAtFault() {
		e := q.lastStepOf(n, func(e *event) bool { return e.Kind == sim.Start && e.Seq <= q.violation.Seq })
		if e != nil && e.isRestart() && len(starts) < maxRestarts && !slices.Contains(starts, e) {
			starts = append(starts, e)
		}
	}
	return starts
}

// withCircumstances adds the circumstances of each step, unless an earlier step of its node has had the same.
func (q *inquiry) withCircumstances(steps []harness.CauseStep) []harness.CauseStep {
	last := map[sim.NodeID]string{}
	for i, step := range steps {
		e := q.Happening(step.Seq)
		if text := q.circumstances(e); text != last[e.Node] {
			steps[i].Text += text
			last[e.Node] = text
		}
	}
	return steps
}
