package explain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// The bounds of follow.
const (
	// maxTrail is the number of steps that the slice of a program always shows.
	maxTrail = 24
	// maxOutages and maxLags are the numbers of the latest losses of power and lags that are shown.
	maxOutages, maxLags = 6, 4
	// maxLosses is the number of losses of a value that are always numbered, at starts and at other steps.
	maxLosses = 2
)

// follow replaces the clues by the trail of the violation through whole programs, the most important steps first: the
// contradicting facts, what the last loss of power undid, the votes for the leaders, and the way of each conflicting
// value from its client through the servers and their restarts.
func (q *inquiry) follow() {
	t := q.newTrail()
	facts, others := t.facts()
	starts, turningPoints := t.showFates()
	outages, losses := t.outages(starts)
	races := t.interruptions(facts)
	if e := q.lastProgress(); e != nil {
		turningPoints = append(turningPoints, e)
	}
	q.required = slices.Concat(outages[:min(losses, maxLosses)], races, turningPoints)
	t.take(facts...)
	t.take(turningPoints...)
	t.take(q.damage.writers...)
	t.take(outages[:min(max(1, losses), len(outages))]...)
	t.take(races...)
	elections := t.elections()
	for _, steps := range elections {
		if steps[1] == elections[0][1] || slices.Contains(facts, steps[1]) {
			t.take(steps[:2]...)
		}
	}
	t.take(t.loggedTakeover(t.contradicted())...)
	for _, h := range q.hops {
		t.take(h.step())
	}
	var ways []*event
	for _, value := range q.values() {
		way := t.way(value, facts)
		t.take(way[:min(1, len(way))]...)
		ways = append(ways, way...)
	}
	for _, e := range facts {
		t.take(t.asked(e))
		if q.violation.ID == "state-divergence" && e.program != nil && e.program.hash != "" {
			e.remark("the hash of its state %s", e.program.hash)
		}
	}
	if elections != nil { // another answer to the same request shows what the deciding voter should have done
		t.take(elections[0][:min(3, len(elections[0]))]...)
	}
	t.take(t.restarts(slices.Concat(t.steps, ways))...)
	t.take(ways...)
	t.take(t.consequences...)
	if room := maxCause - len(q.strikes); len(t.steps) <= room { // the trail is thin, so the leader and lags fill it
		t.take(t.Happening(t.lastChange(reignLed, t.end, 0).seq))
		t.take(t.lagged[:min(len(t.lagged), room)]...)
	}
	q.opening = min(maxSteps, max(maxCause, len(t.steps)))
	t.take(slices.Concat(elections...)...)
	t.take(outages...)
	t.take(others...)
	var clues []clue
	for _, e := range t.steps {
		clues = append(clues, q.clueOf(e))
	}
	q.clues = clues
}

// followMachines adds the parts of the trail that the clues of machines lack: the steps at which servers have lost a
// conflicting value, and the servers that had such a value in their files. If the logs can be read, the holders of a
// commit say that already.
func (q *inquiry) followMachines() {
	t := q.newTrail()
	starts, others := t.showFates()
	outages, losses := t.outages(starts)
	q.required = slices.Concat(outages[:min(losses, maxLosses)], others)
	for _, e := range q.required {
		q.add(e.Seq, "")
	}
	if q.hasLogs {
		return
	}
	facts, _ := t.facts()
	for _, value := range q.values() {
		t.remarkOnCopies(value, facts)
	}
}

// newTrail returns a trail without steps.
func (q *inquiry) newTrail() *trail {
	t := &trail{inquiry: q, end: q.violation.Seq}
	if q.report.Violation == nil && !isAbsence(q.report) {
		t.end = 0
		for _, c := range q.clues {
			t.end = max(t.end, c.Seq)
		}
	}
	return t
}

// trail holds the steps that follow has found.
type trail struct {
	*inquiry
	// end is the last event that can matter.
	end   uint64
	steps []*event
	// lagged lists the steps whose lags are shown, the last first.
	lagged []*event
	// consequences lists the losses of values that follow from an election.
	consequences []*event
}

// take appends the events that are not nil, and not yet among the steps.
func (t *trail) take(events ...*event) {
	for _, e := range events {
		if e != nil && len(t.steps) < maxTrail && !slices.Contains(t.steps, e) {
			t.steps = append(t.steps, e)
		}
	}
}

// contradicted returns the event at which the last but one of the contradicting operations has ended, such as the write
// that a later read misses. Without such operations, it returns the last event.
func (t *trail) contradicted() uint64 {
	var returns []uint64
	for _, op := range t.report.Judged().Core {
		returns = append(returns, min(op.ReturnSeq, t.end))
	}
	if len(returns) < 2 {
		return t.end
	}
	slices.Sort(returns)
	return returns[len(returns)-2]
}

// facts divides the clues into the steps that contradict each other, and the others.
func (t *trail) facts() (facts, others []*event) {
	for _, c := range t.clues {
		cited := slices.ContainsFunc(t.violation.Evidence[:], func(f sim.Fact) bool {
			return f.Kind == sim.FactStep && f.Number == c.Seq
		})
		if cited || c.text != "" || c.Seq == t.violation.Seq || c.outcomes&(didCall|didReturn) != 0 {
			facts = append(facts, c.event)
		} else {
			others = append(others, c.event)
		}
	}
	const maxFacts = 4
	return facts[:min(len(facts), maxFacts)], append(others, facts[min(len(facts), maxFacts):]...)
}

// latest returns up to n accepted steps of servers, the last first.
func (t *trail) latest(n int, accept func(*event) bool) (found []*event) {
	for seq := min(t.end, uint64(len(t.Events)-1)); seq > 0 && len(found) < n; seq-- {
		if e := &t.Events[seq]; t.isServerStep(e) && accept(e) {
			found = append(found, e)
		}
	}
	return found
}

// isServerStep reports whether e is a step of a server. In a run with programs, only their steps count.
func (t *causalTrace) isServerStep(e *event) bool {
	return e.Node != 0 && !e.Node.IsClient() && (e.program != nil || !t.programs.any)
}

// asked returns the step of another server whose reply the step e has received, or nil. If e has no input of its own,
// as after a lag or a sync, the last message before it counts.
func (t *trail) asked(e *event) *event {
	const lookBack = 100 * time.Millisecond
	for at := e.At; e != nil && e.program != nil && at.Sub(e.At) <= lookBack; e = t.Happening(e.Before) {
		if e.Node.IsClient() || e.program.segment == nil || !t.receivesMessage(e) {
			continue
		}
		for _, m := range e.program.segment.Messages() {
			if m.Request != nil {
				return t.Happening(t.programs.received[m.Request])
			}
		}
		break
	}
	return nil
}

// elections returns the last two elections, the later first, unless there was only one. Each begins with the vote that
// decided it, and the step at which the winner began to lead. The other servers' answers to the same request follow.
func (t *trail) elections() (all [][]*event) {
	last := t.lastChange(reignLed, t.end, 0)
	previous := t.lastChange(reignLed, max(1, last.seq)-1, 0)
	for _, c := range slices.Backward(t.changes) { // a violation that is about a reign has its leaders
		if c.kind == reignLed && c.seq < last.seq && c.from == last.from {
			previous = c
			break
		}
	}
	if previous.seq == 0 {
		return nil
	}
	for _, c := range []change{last, previous} {
		led := t.Happening(c.seq)
		vote := t.asked(led)
		steps := []*event{vote, led}
		if vote != nil {
			request := vote.program.segment.String()
			steps = append(steps, t.latest(len(t.states), func(e *event) bool {
				return e != vote && e.From == led.Node && e.program.segment != nil &&
					e.program.segment.String() == request
			})...)
		}
		all = append(all, steps)
	}
	return all
}

// way returns the steps at which each server first received a value or wrote it to a file. A server that has refused
// it, such as one that does not lead, does not count. way also notes on the facts which servers had the value.
func (t *trail) way(value *value, facts []*event) (steps []*event) {
	received, wrote := map[sim.NodeID]uint64{}, map[sim.NodeID]uint64{}
	var offered *event // the last arrival from a client that has led to nothing so far
	for seq := max(1, value.write.CallSeq); seq <= min(t.end, uint64(len(t.Events)-1)); seq++ {
		e := &t.Events[seq]
		if e.program == nil || e.Node.IsClient() {
			continue
		}
		arrives := e.program.receives(value)
		writes := e.program.writes(value)
		if arrives && e.From.IsClient() && !writes {
			offered = e
			arrives = false
		}
		if offered != nil && e.Node == offered.Node && e.From != 0 && !e.From.IsClient() &&
			offered.program.replied != 0 && offered.program.replied < seq {
			offered = nil // the server has turned the client away, and gets the value from its leader
		}
		if offered != nil && received[offered.Node] == 0 &&
			(arrives && e.From == offered.Node || writes && e.Node == offered.Node) {
			received[offered.Node] = offered.Seq
			steps = append(steps, offered)
		}
		if arrives && received[e.Node] == 0 || writes && wrote[e.Node] == 0 {
			steps = append(steps, e)
			received[e.Node] = cmp.Or(received[e.Node], seq)
		}
		if writes && wrote[e.Node] == 0 {
			wrote[e.Node] = seq
			if !arrives {
				e.Said = append(e.Said, "the data includes "+value.String())
			}
		}
	}
	// If no server has the value in a file, the files may have it in another encoding. A refusal needs no write.
	for _, e := range steps {
		if p := e.program; len(wrote) > 0 && p.replied != 0 && p.receives(value) && !e.From.IsClient() &&
			(wrote[e.Node] == 0 || wrote[e.Node] > p.replied) && !strings.Contains(p.replies[0], "=false") {
			e.addOutcome(didDecide)
			e.Said = append(e.Said, "it replies before it is seen to write "+value.String()+" to a file")
		}
	}
	if steps == nil && offered != nil {
		steps = append(steps, offered)
	}
	if len(wrote) > 0 {
		t.remarkOnCopies(value, facts)
	}
	return steps
}

// receives reports whether the input of the step has a value.
func (p *programStep) receives(value *value) bool {
	if p.segment == nil {
		return false
	}
	has := func(text string) bool { return value.isIn([]byte(text)) }
	return value.isIn(p.segment.Bytes()) || slices.ContainsFunc(p.segment.Messages(),
		func(m *programio.Message) bool { return slices.ContainsFunc(m.Texts, has) })
}

// writes reports whether the task writes a value to a file.
func (p *programStep) writes(value *value) bool {
	return slices.ContainsFunc(p.ops, func(op fileOp) bool { return value.isIn(op.Data) })
}

// restarts returns the next start of the server after each of the given steps. There it has lost all that was only in
// its memory. Of starts at one instant without a loss on disk it returns one.
func (t *trail) restarts(steps []*event) (starts []*event) {
	const maxRestarts = 3
	for _, e := range steps {
		if e = cmp.Or(t.answerOf(e), e); e.Kind == sim.Start {
			continue
		}
		later := t.latest(len(t.Events), func(s *event) bool { return s.Kind == sim.Start && s.Node == e.Node })
		later = slices.DeleteFunc(later, func(s *event) bool { return s.Seq < e.Seq })
		if len(later) == 0 || len(starts) == maxRestarts {
			continue
		}
		next := later[len(later)-1]
		if !slices.ContainsFunc(starts, func(s *event) bool {
			return s == next || s.At == next.At && len(next.undone) == 0
		}) {
			starts = append(starts, next)
		}
	}
	return starts
}

// interruptions shows the interruptions of goroutines that the case lists, and returns the steps of those that race. If
// the case draws them, it adds the last lags between the facts instead: a large program has some in each second, and
// few of them matter. In a stall, these are the lags just before the halt.
func (t *trail) interruptions(facts []*event) []*event {
	if t.of != nil && t.of.Interruptions != nil {
		return t.showRaces()
	}

	var since, until sim.Time
	switch {
	case t.endsInWaiting():
		since, until = t.haltedAt().Add(-raceLookBack), t.haltedAt()
	case len(facts) == 0:
		return nil
	default:
		since, until = t.firstCallOr(facts[0].At.Add(-raceLookBack)), sim.Never
	}

	mayMatter := func(e *event) bool {
		isElsewhere := t.blocked != nil && e.Node != t.blocked.Server || t.isInOtherProcess(e)
		return len(e.program.condition.Lags) > 0 && since <= e.At && e.At <= until && !isElsewhere
	}
	t.lagged = t.latest(maxLags, mayMatter)
	for _, e := range t.lagged {
		e.addOutcome(didDecide)
		for _, lag := range e.program.condition.Lags {
			e.Said = append(e.Said, e.describeNote(lag.Reason, lag.Decision))
		}
	}
	return nil
}

// isInOtherProcess reports whether the violation has happened within one process, as a panic or a data race does, and e
// is a step of another node.
func (q *inquiry) isInOtherProcess(e *event) bool {
	isLocal := q.endsProcess() || strings.HasPrefix(q.violation.ID, "data-race")
	return isLocal && q.violation.Node != 0 && e.Node != q.violation.Node
}

// endsProcess reports whether the violation is the end of a process.
func (q *inquiry) endsProcess() bool {
	family, _, _ := strings.Cut(q.violation.ID, ":")
	return slices.Contains([]string{"exit", "fatal", "panic"}, family)
}

// firstCallOr returns the earliest of the given time and the calls of the contradicting operations.
func (t *trail) firstCallOr(since sim.Time) sim.Time {
	for _, op := range t.report.Judged().Core {
		since = min(since, op.Call)
	}
	return since
}
