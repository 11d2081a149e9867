package explain

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// event is an event of the record, with the words and the marks that an explanation gives it.
type event struct {
	*record.Event
	rank rank
	// input describes the message that the node received, "RequestVote t2 last 1^1", or the channel that was opened or
	// closed. It is empty if the outcomes include it.
	input string
	// message is the input without remarks, such as on its age.
	message string
	// content is the whole text of the message of a machine, which message may have cut.
	content string
	// Said lists the outcomes in words: "its log is up to date -> grant". Those of its log and its violation are not
	// among them. For a fault it starts with the text of the fault.
	Said []string
	// outcomes is the set of the kinds of these outcomes.
	outcomes outcomeSet
	// reasons holds the reasons of the node's decisions, one a line. It is empty if the event had outcomes other than
	// decisions, calls and returns, or if the node wrote to its disk.
	reasons string
	// decision is the last decision of the step, with its reason.
	decision string
	// remarks follow the step in the opening of a report, such as how far a value had come.
	remarks []string
	// details are further remarks, which do not count when the steps compete for room; see complete.go.
	details []detail
	// diskError is the first error that its disk has returned. Later ones often come from cleaning up.
	diskError string
	// finally lists the outcomes that are shown only for the violating step and its context.
	finally []string
	// pinned is set for evidence, which is always shown. breaks is set for a fault that does not only undo others.
	pinned, breaks bool
	// undone lists the effects of a power failure before a start.
	undone []programio.Loss
	// losses lists those of Said that are about a lost message, and belong into a numbered step.
	losses []string
	// forgotten lists the fields of a machine that a restart has changed.
	forgotten []string
	// disk describes the writes to files. waits is set if a reply to a client waits until they are durable.
	disk  string
	waits bool
	// sendsSafely is set if a message of the step to a server waits until these writes are durable.
	sendsSafely bool
	// program is set for the step of a whole program.
	program *programStep
	// asks is the number of other servers to which the step sends a message; see countAsked.
	asks int
	// toPeer describes the first request that the step of a server sends to another one, or is ""; see requestIn.
	toPeer string
	// ofRead reports whether the event belongs to a client with a read in progress, or receives from such a client.
	ofRead bool
	// duplicate reports whether the node has received the same message of the same step before.
	duplicate bool
	// serves reports whether the server sent the answer to an operation that the violation is about, or the message
	// that led to it, and so on. It is also set for a last reply before a restart. Such a step is never pruned.
	serves bool
	// newEntries and committedEntries show the operations in Appended and Committed: " (put x 1)".
	newEntries, committedEntries string
	// holders are the other running servers that had the committed entries at that time.
	holders []sim.NodeID
	// merged are other events that are not shown because this one stands for them as well.
	merged []*event
	// violation is the ID of the violation that ended the run at this event.
	violation string
	// target is " (n1)" for a fault that hit only n1 and whose own text does not name it.
	target string
}

// causalTrace is a [sim.Tracer] that fills a record, and words each event while its machine can still be read.
type causalTrace struct {
	*record.Record
	Words words
	// Events holds the event with number n at index n, as in the record.
	Events   []event
	programs programLog
	// chanceLosses holds a pin for each message or segment that the loss rate of its link has dropped.
	chanceLosses []sim.Pin
	// requests lists the operator's requests that were sent, in order.
	requests []*request
	diskLog
	// hasLogs is set once the log of a server could be read.
	hasLogs bool
	// isForced is set once a member list has been forced.
	isForced bool
	// changes lists the changes of logs and reigns, in order.
	changes []change
	// entries holds the operation of each log entry, and decided the latest value at each position of a system with
	// [checker.Decisions].
	entries map[entryKey]string
	decided map[checker.Position]string
	// marks counts the steps that have reached each mark.
	marks map[string]int
	// arrived holds the datagrams that have been received.
	arrived map[arrival]bool
	// voters lists the servers that have cast each vote.
	voters map[ballot][]sim.NodeID
	// states holds the last known state of each server.
	states map[sim.NodeID]*serverState
	// openCalls holds the operation that each client has in progress, and returns the finished ones, with their
	// results, by the event of the return.
	openCalls map[sim.NodeID]operation
	returns   map[uint64]operation
}

// operation is the text of an operation, with the event of its call.
type operation struct {
	text   string
	call   uint64
	input  any
	isRead bool
}

// newCausalTrace returns an empty trace.
func newCausalTrace(w words) *causalTrace {
	return &causalTrace{
		Record: record.New(w.replica), Words: w, Events: []event{{Event: new(record.Event)}},
		entries: map[entryKey]string{}, decided: map[checker.Position]string{}, voters: map[ballot][]sim.NodeID{},
		marks: map[string]int{}, arrived: map[arrival]bool{}, diskLog: newDiskLog(),
		states: map[sim.NodeID]*serverState{}, openCalls: map[sim.NodeID]operation{}, returns: map[uint64]operation{},
	}
}

// Trace implements [sim.Tracer].
func (t *causalTrace) Trace(r *sim.Record) {
	t.Record.Trace(r)
	if r.Lost != "" {
		return
	}

	e := event{Event: t.Record.Events[len(t.Events)]}
	if e.Action != nil {
		t.describeFault(&e, r.When)
	} else {
		t.describe(&e, r)
		t.followRequests(&e, r)
	}
	if r.Violation != nil {
		e.addOutcome(didViolate)
		e.violation = r.Violation.ID
		e.reasons = ""
	}
	t.Events = append(t.Events, e)
}

// describeFault words a fault, whose trigger is when.
func (t *causalTrace) describeFault(e *event, when sim.Trigger) {
	e.rank = RankPlot
	e.Said = []string{nemesis.Happened(when, e.Action)}
	e.breaks = record.BrokenBy(e.Action) != 0
	t.noteForced(e.Action)
	if len(e.Hit) != 1 || strings.Contains(e.Text, e.Hit[0].String()) {
		return
	}

	e.target = " (" + e.Hit[0].String() + ")"
	if t.isNoKnownLeader(e.Hit[0]) && slices.Contains(strings.Fields(e.Text), "leader") {
		e.target = " (" + e.Hit[0].String() + ", which is not known to lead)"
	}
}

// isNoKnownLeader reports whether n is a server that reports its role, and has not reported that it leads. A program
// without Log.Leads reports no role, so it may well be the leader.
func (t *causalTrace) isNoKnownLeader(n sim.NodeID) bool {
	s := t.states[n]
	return s != nil && s.HasRole && !s.Leads
}

// withCauses returns, by event number, whether an event is one of the roots, a cause of one, a cause of such a cause,
// and so on.
func (t *causalTrace) withCauses(roots map[uint64]rank) []bool {
	in := make([]bool, len(t.Events))
	var todo []uint64
	add := func(seq uint64) {
		if seq > 0 && seq < uint64(len(in)) && !in[seq] {
			in[seq] = true
			todo = append(todo, seq)
		}
	}
	for seq := range roots { // order: a set
		add(seq)
	}
	for len(todo) > 0 {
		e := &t.Events[todo[len(todo)-1]]
		todo = todo[:len(todo)-1]
		add(e.Before)
		add(e.SentBy)
		for _, f := range e.Faults {
			add(f)
		}
	}
	return in
}

// Roots returns the events that the first violation of r is about, each with its rank.
//
// If the violation ended the run, these are
//
//   - the event at which it was found;
//   - the last event of each server that the text of the violation names;
//   - the event that first committed the highest position that any server had committed by then. Few invariants concern
//     a single server, and the commit that contradicts the violating event is often not among its causes.
//
// If a checker found the violation after the run, these are
//
//   - the calls and returns of the operations that contradict each other, and the event at which the contradiction was
//     seen, as far as the checker names them;
//   - the last event of each node, if the checker names no operations, or if something was still missing at the end.
func (t *causalTrace) Roots(r *harness.Report) map[uint64]rank {
	roots := make(map[uint64]rank)
	if harness.BrokenRuleOf(r) != nil { // the run has continued, so its last events are no causes
		roots[r.Violations[0].Seq] = RankPlot
		return roots
	}
	if v := r.Violation; v != nil {
		for _, n := range namedNodes(v.Detail) {
			roots[t.Last[n]] = rankNone
		}
		roots[t.FurthestAt] = RankTurn
		roots[v.Seq] = RankPlot
		return roots
	}
	judged := r.Judged()
	if len(judged.Core) == 0 || judged.Seen == sim.StillOpen {
		for _, seq := range t.Last { // order: a set
			roots[seq] = rankNone
		}
	}
	for _, op := range judged.Core {
		roots[op.CallSeq] = RankPlot
		if op.ReturnSeq != sim.StillOpen {
			roots[op.ReturnSeq] = RankPlot
		}
	}
	if e := t.Happening(judged.Seen); e != nil {
		t.raiseSimilar(e)
		roots[e.Seq] = RankPlot
	}
	return roots
}

// showServers makes sure that for each operation among the roots, the step that answered it is shown, even if the
// server only looked at its state. That step served the wrong answer. The decisions of the servers whose messages led
// to it are shown, too.
func (t *causalTrace) showServers(roots map[uint64]rank) {
	for seq := range roots { // order: an answer belongs to one operation
		e := t.Happening(seq)
		if e == nil || e.outcomes&didReturn == 0 {
			continue
		}
		answer := t.answerOf(e)
		if answer == nil || e.Kind == sim.Closed {
			continue
		}
		answer.rank = max(answer.rank, rankStep)
		if answer.outcomeText() == "" {
			answer.Said = append(answer.Said, answers(e.Node))
		}
		for step := answer; step != nil && !step.Node.IsClient() && !step.serves; step = t.Happening(step.SentBy) {
			step.serves = true
		}
	}
}

// raiseSimilar makes sure that e is shown, together with all earlier events of the same node whose input is of the same
// kind: for a WatchResponse, all earlier ones that the client received.
func (t *causalTrace) raiseSimilar(e *event) {
	kind, _, _ := strings.Cut(e.input, " ")
	for seq := e.Seq; seq > 0; seq = t.Events[seq].Before {
		if earlier := &t.Events[seq]; strings.HasPrefix(earlier.input, kind+" ") {
			earlier.rank = max(earlier.rank, rankStep)
		}
	}
}

// namedNodes returns the nodes that a text names, in order.
func namedNodes(text string) (nodes []sim.NodeID) {
	for word := range strings.FieldsFuncSeq(text, notInNodeName) {
		if n, ok := sim.ParseNodeID(word); ok && n != 0 {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// notInNodeName reports whether c cannot be part of a node's name, such as "n1".
func notInNodeName(c rune) bool {
	return (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z')
}
