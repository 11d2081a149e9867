package explain

import (
	"cmp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// maxCause is the number of clues with which a report opens, after the violation and its rule. maxClues is the number
// of steps that are never left out of a slice.
const (
	maxCause = 3
	maxClues = 12
)

// clue is a step that produced a fact of the violation. If text is not empty, it describes the step, following the name
// of its node.
type clue struct {
	*event
	text string
}

// inquiry finds the steps behind the first violation of a run.
type inquiry struct {
	*causalTrace
	// of is the case of the run, or nil.
	of        *harness.Case
	report    *harness.Report
	violation *sim.Violation
	// guesses lists those that the inquiry makes.
	guesses []guess
	// subjects are the nodes that the violation is about, the most important first.
	subjects []sim.NodeID
	// clues is ordered by importance.
	clues []clue
	// opening is the number of clues with which the report opens.
	opening int
	// required lists further steps with which it opens, the most important first.
	required []*event
	// damage shows what has become of an update that an answer has missed.
	damage damage
	// strikes lists the crashes and the stalls of goroutines that may have stopped the progress, the most likely first.
	strikes []*event
	// hasComplaint is set if a required step shows why a server does not work, in its own words.
	hasComplaint bool
	// needsLoss is set if the violation of a shrunk run needs a message that is lost by chance.
	needsLoss bool
	// differing is the first key in which two states differ, if that is the violation.
	differing string
	// hops lists the servers through which an operation has passed, the first one first. followed is the event of its
	// call.
	hops     []hop
	followed uint64
	// halt is the last progress before a violation of liveness, or nil.
	halt *harness.Halt
	// blocked is the goroutine at the root of a hang, and blockage the step in which it began to wait. Both may be nil.
	blocked  *programio.Hang
	blockage *event
	// silent and busy hold the last activities of the servers in a stall without a blockage.
	silent, busy []*event
	// inVain holds the messages of a stuck machine to which peers have not replied.
	inVain []harness.CauseStep
	// repeating holds the steps that recur at the end of a stall.
	repeating []harness.SliceLine
	// written holds the values that the operations write. It is nil until valuesIn needs it.
	written []*value
}

// investigate returns the inquiry into the first violation of r, the run of c, with the clues that its check has named.
func (t *causalTrace) investigate(c *harness.Case, r *harness.Report) *inquiry {
	q := t.newInquiry(c, r)
	q.findClues()
	return q
}

// newInquiry returns an inquiry without clues.
func (t *causalTrace) newInquiry(c *harness.Case, r *harness.Report) *inquiry {
	v := r.Violations[0]
	return &inquiry{causalTrace: t, of: c, report: r, violation: v, opening: maxCause, guesses: guesses,
		subjects: namedNodes(v.Detail), halt: harness.HaltOf(r), blocked: harness.HangOf(r)}
}

// findClues finds the steps that compete for the opening of the report.
func (q *inquiry) findClues() {
	t, r, v := q.causalTrace, q.report, q.violation
	if alarm := harness.BrokenRuleOf(r); alarm != nil {
		q.followRule(alarm)
		return
	}
	switch {
	case q.halt != nil && slices.Contains(q.subjects, q.halt.Server):
		q.subjects = []sim.NodeID{q.halt.Server}
	case isStall(v.ID):
		q.subjects = q.subjects[:min(1, len(q.subjects))] // the rest of the text lists all servers
	case r.Violation != nil:
		q.subjects = append(q.subjects, v.Node)
		q.add(v.Seq, "")
	}
	for _, read := range q.localReads() {
		q.add(read.Seq, Shortened(read.text, maxSliceText))
	}
	q.addSteps()
	q.addOperations()
	if t.programs.any {
		t.describePrograms()
	}
	for _, g := range q.guesses {
		if g.find != nil {
			g.find(q)
		}
	}
}

// add appends the event seq to the clues, unless it is among them or does not exist.
func (q *inquiry) add(seq uint64, text string) {
	e := q.Happening(seq)
	if e != nil && len(q.clues) < maxClues && !q.has(e) {
		q.clues = append(q.clues, clue{e, text})
	}
}

// has reports whether e is among the clues.
func (q *inquiry) has(e *event) bool {
	return slices.ContainsFunc(q.clues, func(c clue) bool { return c.event == e })
}

// addSteps adds the steps and the marks that the check has cited.
func (q *inquiry) addSteps() {
	for _, f := range q.violation.Evidence {
		switch f.Kind {
		case sim.FactStep:
			q.add(f.Number, f.Text)
		case sim.FactMark:
			for _, m := range slices.Backward(q.report.Reached) {
				if m.Mark == f.Text && m.Seq < f.Number {
					q.add(m.Seq, "")
					break
				}
			}
		}
	}
}

// addOperations adds the ends of the operations that contradict each other: the blocked one, then the latest first.
func (q *inquiry) addOperations() {
	judged := q.report.Judged()
	q.add(judged.Seen, "")
	ops := slices.Clone(judged.Core)
	if judged.Blocked >= 0 && judged.Blocked < len(ops) {
		ops = append(ops, ops[judged.Blocked])
	}
	for _, op := range slices.Backward(ops) {
		if op.ReturnSeq == sim.StillOpen {
			q.add(op.CallSeq, "")
		} else {
			q.add(op.ReturnSeq, "")
		}
	}
}

// addChanges adds the steps that produced the cited entries and reigns, and the last turning point of the server at
// fault.
func (q *inquiry) addChanges() {
	server := q.suspect()
	if other := q.sameApplied(); other.seq != 0 {
		q.add(other.seq, other.text)
		q.addTurn(server)
		q.addTurn(other.node)
	}
	if len(q.clues) > 0 && q.clues[0].Node != 0 && q.clues[0].Kind == sim.Start {
		q.addFaults()
	}
	q.addCited(sim.FactEntry, entryCommitted, 0)
	if q.lastChange(reignLed, q.violation.Seq, server).seq == q.violation.Seq {
		q.addCited(sim.FactReign, reignLed, 0)
	} else {
		q.addCited(sim.FactReign, reignVoted, server)
	}
	q.addCited(sim.FactEntry, entryRemoved, server)
	q.addTurn(server)
	q.addFaults()
	q.addCited(sim.FactEntry, entryAppended, server)
	q.addCited(sim.FactReign, reignLed, 0)
}

// addFaults adds the faults that are active at the first clues: the cuts around their servers, the pauses of subjects,
// and the damage and the crash before a start.
func (q *inquiry) addFaults() {
	for _, c := range q.clues[:min(len(q.clues), maxCause)] {
		e := cmp.Or(q.answerOf(c.event), c.event)
		now := q.SituationAt(e.Seq)
		for _, link := range now.Unheard(e.Node) {
			q.add(now.Since[link], "")
		}
		for _, n := range q.subjects {
			q.add(now.Since[sim.Touch{From: n}], "")
		}
		if e.Node != 0 && e.Kind == sim.Start {
			for _, fault := range q.faultsBefore(e) {
				q.add(fault.Seq, "")
			}
			q.add(q.CrashBefore(e.Node, e.Seq), "")
		}
	}
}

// suspect returns the server that the violation is mainly about, or 0.
func (q *inquiry) suspect() sim.NodeID {
	if e := q.Happening(q.violation.Seq); e != nil && !isAbsence(q.report) {
		if answer := q.answerOf(e); answer != nil {
			return answer.Node
		}
		if !e.Node.IsClient() {
			return e.Node
		}
	}
	for _, n := range q.subjects {
		if !n.IsClient() {
			return n
		}
	}
	return 0
}

// addCited adds the last change before the violation for each cited fact of a kind, the highest number first.
func (q *inquiry) addCited(fact sim.FactKind, kind changeKind, node sim.NodeID) {
	facts := q.violation.Evidence
	slices.SortFunc(facts[:], func(a, b sim.Fact) int { return cmp.Compare(b.Number, a.Number) })
	for _, f := range facts {
		if f.Kind != fact {
			continue
		}
		changes := q.changesOf(kind, f.Number, node)
		if i := slices.IndexFunc(changes, func(c change) bool { return c.seq < q.violation.Seq }); i >= 0 {
			q.add(changes[i].seq, changes[i].text)
		}
	}
}

// addTurn adds the last turning point of a server before the violation, such as a restart. The first election of a run
// explains nothing.
func (q *inquiry) addTurn(server sim.NodeID) {
	e := q.lastStepOf(server, func(e *event) bool { return e.Seq < q.violation.Seq && e.outcomes&didTurn != 0 })
	if e != nil && (q.lastChange(reignLed, e.Seq, 0).seq != e.Seq || q.lastChange(reignLed, e.Seq-1, 0).seq != 0) {
		q.add(e.Seq, "")
	}
}

// sameApplied returns the first step that ended at the same applied position as the violating one, if the violation is
// that their states differ. Otherwise it returns the zero value.
func (q *inquiry) sameApplied() change {
	v := q.violation
	if v.ID != "state-divergence" {
		return change{}
	}
	position := q.lastChange(entryApplied, v.Seq, v.Node).to
	for _, c := range slices.Backward(q.changesOf(entryApplied, position, 0)) {
		if c.seq < v.Seq && q.lastChange(entryApplied, c.seq, c.node).to == position {
			return c
		}
	}
	return change{}
}

// answerOf returns the step of a server that sent the message which the client of e received, or nil.
func (t *causalTrace) answerOf(e *event) *event {
	if answer := t.Happening(e.SentBy); e.Node.IsClient() && answer != nil && answer.Node != 0 &&
		!answer.Node.IsClient() {
		return answer
	}
	return nil
}

// pin makes the clues, the damage and the required steps roots of the slice that are always shown.
func (q *inquiry) pin(roots map[uint64]rank) {
	clues := slices.Clone(q.clues)
	for _, e := range withoutNil(slices.Concat(q.damage.events(), q.required, q.silent, []*event{q.blockage})) {
		clues = append(clues, clue{event: e})
	}
	for _, c := range clues {
		roots[c.Seq] = RankPlot
		c.pinned = true
		c.rank = RankPlot
		if c.outcomeText() == "" && c.text != "" {
			c.Said = append(c.Said, c.text)
		}
		if answer := q.answerOf(c.event); answer != nil && c.outcomes&didReturn != 0 {
			answer.pinned = true
		}
	}
}
