package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
	"schism/sim/printable"
)

// rank is how much an event matters to the reader of a slice. Events of the lowest rank changed nothing and are never
// shown: most heartbeats, timers that are set again, and syncs.
type rank uint8

// The ranks, the lowest first.
const (
	rankNone rank = iota
	rankDetail
	rankStep
	rankAct
	rankDecision
	// RankTurn is the rank of a turning point, see didTurn.
	RankTurn
	// RankPlot is the rank of a fault, of an operation that the violation is about, and of the event at which the
	// violation was seen.
	RankPlot
)

// outcomeSet is the set of the kinds of outcome that an event had.
type outcomeSet uint16

const (
	// didRedirect: a client moved on to another server, or a server turned a client away.
	didRedirect outcomeSet = 1 << iota
	// didLearn: a server learned that entries are committed, after another server had committed them.
	didLearn
	// didAppend: a server appended entries. If its log cannot be read: it wrote to its disk.
	didAppend
	// didCommit: a server was the first to commit an entry.
	didCommit
	// didLose: a lossy link or a rule dropped a message of the step.
	didLose
	// didCall, didReturn: an operation of a client began, or ended.
	didCall
	didReturn
	// didDecide: a server made a decision and gave a reason.
	didDecide
	// didTurn: a turning point. A server began or ceased to lead, stopped, started again, lost entries, reached a mark
	// that is shown, or had a disk failure.
	didTurn
	// didViolate: the run ended with a violation.
	didViolate
)

// rank returns the rank of an event with an outcome of this one kind.
func (kind outcomeSet) rank() rank {
	switch kind {
	case didRedirect, didLearn:
		return rankDetail
	case didAppend, didCommit, didLose:
		return rankStep
	case didCall, didReturn:
		return rankAct
	case didDecide:
		return rankDecision
	case didTurn:
		return RankTurn
	}
	return RankPlot
}

// words holds the parts of the descriptions that depend on the protocol.
type words struct {
	// reign is the protocol's name for a reign: "term" in Raft. Marks maps the marks that are shown to their
	// descriptions. If it is nil, all marks are shown, by name.
	reign string
	Marks map[string]string
	// replica returns a view of a server's log, or nil if the log cannot be read.
	replica checker.Adapter
	// entry returns the name and the operation of a log entry.
	entry func(sim.Machine, checker.Position) (name, text string)
	// system holds the parts of the system in the current run.
	system *harness.System
	// deployment is that of the system.
	deployment harness.Deployment
}

// serverState is the state of a server after its last event, with the parts that only an explanation needs.
type serverState struct {
	*record.Server
	first, applied checker.Position
	// items is its state according to [harness.Eventual], sorted.
	items []string
	vote  ballot
	// decisions is the length of its list in [checker.Decisions].
	decisions int
	// hash is the last hash of its state in that list, or 0.
	hash sim.Digest
	// list and follows are its membership and its leader. They are known only after a forced restart.
	list    checker.Membership
	follows sim.NodeID
	// role and status are those of a [checker.Inspectable]. role is "" for other servers.
	role   string
	status checker.Status
}

// describe fills in the input and the outcomes of e, in words and by kind, and its rank.
func (t *causalTrace) describe(e *event, r *sim.Record) {
	add := func(m outcomeSet, format string, args ...any) {
		e.addOutcome(m)
		if text := outcomeText(fmt.Sprintf(format, args...)); !slices.Contains(e.Said, text) {
			e.Said = append(e.Said, text)
		}
	}
	client := r.Node
	decided := didRedirect
	_, external := r.Machine.(sim.External) // its notes are about the process, not about requests
	if external {
		t.recordProgram(e, r)
	} else {
		t.recordDisk(e, r)
	}
	e.ofRead = t.isReading(r.Node) || t.isReading(r.Event.From)
	if r.Node.IsClient() {
		t.describeClient(r, add)
		if e.outcomes&didCall != 0 { // the step may end one operation, and begin the next
			e.ofRead = t.isReading(r.Node) && (e.ofRead || e.outcomes&didReturn == 0)
		}
	} else if client = r.Event.From; !client.IsClient() || external {
		decided = didDecide
	}
	// Decisions about a client's request matter only while its operation is in progress.
	// The record of a program's exit repeats the notes of its last step.
	if (decided == didDecide || t.openCalls[client].call != 0) && (!t.programs.any || e.Kind != sim.Crashed) {
		for _, n := range e.Notes {
			if external && e.takesNote(n.Reason, n.Decision) {
				continue
			}
			text := e.describeNote(n.Reason, n.Decision)
			add(decided, "%s", text)
			e.reasons = e.reasons + n.Reason + "\n"
			if e.diskError == "" { // the step reports its error by itself
				e.decision = Shortened(text, maxSliceText)
			}
		}
	}
	if !r.Node.IsClient() {
		t.describeServer(e, r, add)
		e.asks = t.countAsked(r)
		t.recordRequestToPeer(e, r)
	}
	if r.Violation != nil && !isStall(r.Violation.ID) {
		t.describeViolation(e, r)
	}
	if e.Wrote {
		e.disk = describeFiles(r.Effects)
		e.waits = slices.ContainsFunc(r.Effects, func(f sim.Effect) bool {
			return f.Kind == sim.EffectSendSafe && f.To.IsClient()
		})
	}
	if e.Wrote || e.outcomes&^(didRedirect|didDecide|didCall|didReturn) != 0 {
		e.reasons = ""
	}
	e.input = describeInput(r)
	if !external { // a program's messages bound their own texts
		e.content = e.input
		e.input = Shortened(e.input, maxSliceText)
	} else if e.Kind == sim.Opened || e.Kind == sim.Closed {
		t.programs.describeConnection(e, r.Event.Chan)
	}
	e.message = e.input
	e.input += t.describeArrival(e, r.Event)
}

// isReading reports whether n is a client with a read in progress.
func (t *causalTrace) isReading(n sim.NodeID) bool { return t.openCalls[n].isRead }

// addOutcome adds a kind of outcome, and raises the rank accordingly.
func (e *event) addOutcome(kind outcomeSet) {
	e.outcomes |= kind
	e.rank = max(e.rank, kind.rank())
}

// Restarts reports whether e follows a fault whose own text includes the restart of the server.
func (t *causalTrace) Restarts(e *event) bool {
	return slices.ContainsFunc(e.Faults, func(f uint64) bool {
		return strings.HasPrefix(t.Events[f].Said[0], "restart")
	})
}

// describeInput describes the message that the node received, or the channel that was opened or closed. It returns
// "" for other events, and if the outcomes include that text.
func describeInput(r *sim.Record) string {
	switch r.Event.Kind {
	case sim.Receive:
		if slices.ContainsFunc(r.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectReturn }) {
			return "" // the operation returns the content of the message
		}
		return MessageText(r.Event.Msg)
	case sim.Opened, sim.Closed:
		return r.Event.Kind.String() + " channel"
	case sim.Synced, sim.Timeout:
		if r.Violation != nil && !isStall(r.Violation.ID) {
			return silentInputs[r.Event.Kind]
		}
	}
	return ""
}

// outcomeText returns an outcome of an event in short, and on one line unless it is the reason of an exit, which may
// quote several lines of a log.
func outcomeText(text string) string {
	if !strings.HasPrefix(text, stops) {
		text = printable.Line(text)
	}
	return Shortened(text, maxSliceText)
}

// MessageText returns a message on one line. That of a machine may hold a user's value as it is.
func MessageText(m sim.Message) string {
	if r, ok := m.(*harness.Reply); ok {
		return printable.Line(strings.TrimSpace(harness.ReplyText(r)))
	}
	return printable.Line(strings.TrimSpace(programio.Text(m)))
}

// addFunc adds an outcome of the given kind to an event.
type addFunc func(m outcomeSet, format string, args ...any)

// describeClient adds the calls and returns of a client.
func (t *causalTrace) describeClient(r *sim.Record, add addFunc) {
	for i := range r.Effects {
		switch f := &r.Effects[i]; f.Kind {
		case sim.EffectInvoke:
			text := OperationText(t.Words.deployment.Shown(f.Value))
			t.openCalls[r.Node] = operation{text, r.Seq, f.Value, isRead(copies.Parse(f.Value))}
			add(didCall, "calls %s", text)
		case sim.EffectReturn:
			var got any = f.Outcome
			if f.Outcome == sim.OK {
				got = printable.Answer(t.openCalls[r.Node].input, f.Value)
			}
			op := t.openCalls[r.Node]
			add(didReturn, "%s -> %v", Shortened(op.text, MaxSliceCall), got)
			op.text = Shortened(op.text, maxSliceText) + " -> " + Shortened(fmt.Sprint(got), maxSliceText)
			t.returns[r.Seq] = op
			delete(t.openCalls, r.Node)
		}
	}
}

// OperationText returns the input of an operation on one line, as a timeline words it. Of schism's own inputs, only a
// harness.KVOp prints its key and its value without the quotes that they may need.
func OperationText(input any) string {
	if op, isKV := input.(harness.KVOp); isKV {
		input = harness.KVOp{Put: op.Put, Key: printable.Word(op.Key), Value: printable.Word(op.Value)}
	}
	return printable.Line(input)
}

// startsAgain is the outcome of a later start of a server, and stops begins that of an exit.
const startsAgain, stops = "starts again", "stops: "

// describeServer adds the changes that a step made to a server.
func (t *causalTrace) describeServer(e *event, r *sim.Record, add addFunc) {
	s := t.states[r.Node]
	if s == nil {
		s = &serverState{Server: t.Servers[r.Node]}
		t.states[r.Node] = s
	}
	switch r.Event.Kind {
	case sim.Crashed:
		return
	case sim.Start:
		s.decisions = 0
		s.hash = 0
		if e.StartsAgain && (e.program != nil || !t.Restarts(e)) {
			add(didTurn, startsAgain)
		}
		if e.program == nil && e.undone != nil { // the list of a program is complete only after its task
			add(didTurn, "%s", describeUndone(e.undone))
		}
	case sim.SyncFailed, sim.WriteFailed:
		e.diskError = cmp.Or(e.diskError, fmt.Sprint(r.Event.Err))
		add(didTurn, "%s", describeDiskError(e.diskError))
	}
	for _, mark := range e.Marks {
		t.describeMark(mark, add)
	}
	if e.program != nil {
		e.program.saidBeforeExit = len(e.Said)
	}
	if e.Exit != "" {
		add(didTurn, "%s%s", stops, e.Exit)
	}
	vote := s.vote
	if r.Machine != nil && !r.RefusesStart() {
		t.describeState(s, e, r, add)
	}
	promises := e.outcomes&didAppend != 0 || s.vote != vote
	mustWait := !s.Leads || e.From.IsClient() // a leader may replicate while it syncs
	if promises && mustWait && e.Wrote && repliesEarly(r) {
		add(didDecide, "replies before its write is synced")
	}
}

// rareMark is the number of times that a mark without a description counts as a turning point.
const rareMark = 3

// describeMark adds a mark that the step has reached.
func (t *causalTrace) describeMark(name string, add addFunc) {
	t.marks[name]++
	switch text, described := t.Words.Marks[name]; {
	case described:
		add(didTurn, "%s", text)
	case t.Words.Marks != nil:
	case t.marks[name] <= rareMark:
		add(didTurn, "reaches %s", name)
	default:
		add(didDecide, "reaches %s", name)
	}
}

// describeState adds the changes of a running server's role and log.
func (t *causalTrace) describeState(s *serverState, e *event, r *sim.Record, add addFunc) {
	var leader any = r.Machine
	replica := t.Words.replica(r.Machine)
	if replica != nil {
		leader = replica
		t.hasLogs = true
		t.traceList(s, r.Machine)
		t.traceVote(s, replica, e)
	}
	if shown, ok := replica.(checker.Inspectable); ok {
		s.role = shown.Role()
		s.status = shown.Status()
	}
	t.describeLeadership(s, leader, e, add)
	switch {
	case replica != nil:
		t.describeLog(e, add)
		t.describeEntries(s, r.Machine, e)
		t.describeCommit(s, e)
		t.traceApplied(s, replica, e)
		if e.StartsAgain {
			add(didTurn, "recovers %s %d and a log up to %d", t.Words.reign, s.Reign, s.Log.Last())
		}
	case e.program == nil && e.Wrote: // its log cannot be read, so only its writes can be shown
		add(didAppend, "%s", cmp.Or(describeFiles(r.Effects), "writes"))
	}
	if state := t.Words.system.Eventual.State; state != nil {
		describeItems(s, state(r.Machine), add)
	}
	if decisions := t.Words.system.Decisions.Of; replica == nil && decisions != nil {
		t.describeDecisions(s, decisions(r.Machine), e, add)
	}
}

// describeEntries records the operations of the entries that the server has appended. They are shown if they are new,
// and do not come from a client's message.
func (t *causalTrace) describeEntries(s *serverState, m sim.Machine, e *event) {
	if e.Appended.To == 0 {
		return
	}
	e.addOutcome(didAppend)
	fresh := false
	for p := e.Appended.From; p <= e.Appended.To; p++ {
		if key := (entryKey{p, s.Log.At(p).Reign}); t.entries[key] == "" {
			_, text := t.Words.entry(m, p)
			t.entries[key] = Shortened(text, maxSliceText)
			fresh = fresh || text != ""
		}
	}
	if fresh && !e.From.IsClient() {
		e.newEntries = t.contents(s, e.Appended)
	}
	t.addChange(e, entryAppended, e.Appended, "")
}

// describeLeadership adds an outcome if the server began or ceased to lead.
func (t *causalTrace) describeLeadership(s *serverState, leader any, e *event, add addFunc) {
	switch p, mayHide := leader.(interface{ HidesStepDown() bool }); {
	case e.Began:
		add(didTurn, "leads %s %d", t.Words.reign, s.Led)
		t.traceElection(e, s.Led)
	case e.Ceased && mayHide && p.HidesStepDown():
		add(didTurn, "is assumed to have stopped leading %s %d", t.Words.reign, s.Led)
	case e.Ceased:
		add(didTurn, "no longer leads %s %d", t.Words.reign, s.Led)
	}
}

// describeLog adds the entries that the server has lost.
func (t *causalTrace) describeLog(e *event, add addFunc) {
	if len(e.Removed) > 0 {
		add(didTurn, "loses %s%s", record.SpanOf(e.Removed), t.contentsOf(e.Removed))
		t.addChange(e, entryRemoved, record.SpanOf(e.Removed), "")
	}
}

// describeCommit adds the entries that the server committed first, or learned to be committed.
func (t *causalTrace) describeCommit(s *serverState, e *event) {
	if e.Learned.To != 0 {
		e.addOutcome(didLearn)
	}
	if e.Committed.To == 0 {
		return
	}

	e.addOutcome(didCommit)
	e.holders = t.holders(s, e.Committed.To, e.Node)
	e.committedEntries = t.contents(s, e.Committed)
	t.addChange(e, entryCommitted, e.Committed, fmt.Sprintf("commits entry %s%s, in the log of %s", e.Committed,
		e.committedEntries, t.countFor(e.Node, t.holders(s, e.Committed.To, 0))))
}

// holders returns the running servers, without except, whose entry at position p is the same as in the log of s.
func (t *causalTrace) holders(s *serverState, p checker.Position, except sim.NodeID) (all []sim.NodeID) {
	for id, other := range t.states { // order: sorted below
		if id != except && !other.IsDown && s.lists(id) && other.has(p, s) {
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return all
}

// has reports whether both servers have an entry at position p, and the same one.
func (s *serverState) has(p checker.Position, other *serverState) bool {
	return p <= min(s.Log.Last(), other.Log.Last()) && s.Log.At(p).Reign == other.Log.At(p).Reign
}

// InputText is [OperationText] for an operation of the scenario s, which may have its own notation.
func InputText(s *harness.Scenario, input any) string {
	return OperationText(s.System.Protocol.Deployment.Shown(input))
}
