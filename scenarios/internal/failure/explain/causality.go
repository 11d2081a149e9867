package explain

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// event is one event of a run, a step of a node or a fault, as a [causalTrace] records it.
type event struct {
	seq  uint64
	at   sim.Time
	Node sim.NodeID
	rank rank
	// input describes the message that the node received, "RequestVote t2 last 1^1", or the channel that was opened or
	// closed, or the write that failed. It is empty if the outcomes include it.
	input string
	// message is the input without remarks, such as on its age.
	message string
	// content is the whole text of the message of a machine, which message may have cut.
	content string
	kind    sim.EventKind
	// from is the node that sent the input; 0 if no node did, as for a timer.
	from sim.NodeID
	// Said lists the outcomes in words: "its log is up to date -> grant". Outcomes that appended, committed, learned
	// and violation hold are not among them. For a fault it starts with the text of the fault.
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
	details []string
	// exit is the reason with which the step has ended its process, and diskError the error that its disk has returned.
	exit, diskError string
	// finally lists the outcomes that are shown only for the violating step and its context.
	finally []string
	// pinned is set for evidence, which is always shown. breaks is set for a fault that does not only undo others.
	pinned, breaks bool
	// action is the fault, if the event is one. hit lists the nodes that it has hit, apart from their links.
	action sim.Action
	hit    []sim.NodeID
	// undone lists the effects of a power failure before a start, and lost holds the data of the undone writes.
	undone []string
	lost   [][]byte
	// losses lists those of Said that are about a lost message, and belong into a numbered step.
	losses []string
	// forgotten lists the fields of a machine that a restart has changed.
	forgotten []string
	// sends is the number of messages that the step has sent.
	sends int
	// wrote reports whether the node wrote to its disk.
	wrote bool
	// disk describes these writes. waits is set if a reply to a client waits until they are durable.
	disk  string
	waits bool
	// sendsSafely is set if a message of the step to a server waits until these writes are durable.
	sendsSafely bool
	// hasTimer is set if a timer of a machine is running after the step.
	hasTimer bool
	// program is set for the step of a whole program.
	program *programStep
	// isAnswer reports whether the input answers a message that the node itself had sent.
	isAnswer bool
	// leads reports whether the node is a server that leads after the step. asks is the number of other servers to
	// which the step sends a message; see countAsked.
	leads bool
	asks  int
	// toPeer describes the first request that the step of a server sends to another one, or is ""; see requestIn.
	toPeer string
	// ofRead reports whether the event belongs to a client with a read in progress, or receives from such a client.
	ofRead bool
	// duplicate reports whether the node has received the same message of the same step before.
	duplicate bool
	// serves reports whether the server sent the answer to an operation that the violation is about, or the message
	// that led to it, and so on. It is also set for a last reply before a restart. Such a step is never pruned.
	serves bool
	// appended are the entries that the server appended, committed those that it was the first server to commit, and
	// learned those that it learned to be committed after another server had committed them.
	appended, committed, learned span
	// newEntries and committedEntries show the operations in appended and committed: " (put x 1)".
	newEntries, committedEntries string
	// holders are the other running servers that had the committed entries at that time.
	holders []sim.NodeID
	// merged are other events that are not shown because this one stands for them as well.
	merged []*event
	// violation is the ID of the violation that ended the run at this event.
	violation string
	// target is " (n1)" for a fault that hit only n1 and whose own text does not name it.
	target string

	// The causes, by event number, 0 for none: Before is the previous event of the node, SentBy the event that sent the
	// input, and Faults are the faults that hit the node or its links since the event Before.
	Before, SentBy uint64
	Faults         []uint64
}

// causalTrace is a [sim.Tracer] that records the outcomes and the causes of each event. Event A is a cause of event B
//
//   - if both are events of the same node and A comes first: timers, tasks, syncs and calls thus come before the events
//     that they lead to;
//   - if A sent the message that B receives, or opened or closed the channel whose opening or closing B reports;
//   - if A is a fault that hit the node of B, or a link to it, and comes first: a message that does not arrive leaves
//     no other trace. A fault that stops or slows a node is a cause for every other node too, since they notice its
//     silence.
//
// If a message leaves only once the disk has synced, its sender is the step that asked for the sync.
type causalTrace struct {
	Words words
	// Events holds the event with number n at index n. Numbers start at 1.
	Events []event
	// last is the number of each node's last event.
	last map[sim.NodeID]uint64
	// pendingFaults lists for each node the faults that will be causes of its next event.
	pendingFaults map[sim.NodeID][]uint64
	faults        faultLog
	programs      programLog
	// chanceLosses holds a pin for each message or segment that the loss rate of its link has dropped.
	chanceLosses []sim.Pin
	// requests lists the operator's requests that were sent, in order.
	requests []*request
	// writes lists all writes to files, and unsynced those of each machine that may not be durable.
	writes   []*fileWrite
	unsynced map[sim.NodeID][]machineWrite
	// undoing caches the result of undoingStarts.
	undoing []*event
	// timers lists the running timers of each machine.
	timers map[sim.NodeID][]sim.TimerID
	// view is the world of the run, nil unless the trace also observes it.
	view *sim.View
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
	// highestCommit is the highest position that any server has committed. FurthestAt is the event that committed it
	// first.
	highestCommit checker.Position
	FurthestAt    uint64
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
		Words: w, Events: make([]event, 1), last: map[sim.NodeID]uint64{}, pendingFaults: map[sim.NodeID][]uint64{},
		faults: faultLog{outages: map[sim.Touch]*outage{}, byFault: map[uint64][]*outage{},
			lastDropped: map[string]loss{}},
		entries: map[entryKey]string{}, decided: map[checker.Position]string{}, voters: map[ballot][]sim.NodeID{},
		marks: map[string]int{}, arrived: map[arrival]bool{}, unsynced: map[sim.NodeID][]machineWrite{},
		states: map[sim.NodeID]*serverState{}, openCalls: map[sim.NodeID]operation{}, returns: map[uint64]operation{},
		timers: map[sim.NodeID][]sim.TimerID{},
	}
}

// Observe implements [sim.Observer].
func (t *causalTrace) Observe(v sim.View, _ *sim.StepInfo) error {
	if t.view == nil {
		t.view = new(v)
	}
	return nil
}

// Trace implements [sim.Tracer].
func (t *causalTrace) Trace(r *sim.Record) {
	if r.Lost != "" {
		t.faults.addLoss(r)
		return
	}
	e := event{seq: r.Seq, at: r.At, Node: r.Node, SentBy: r.SentBy}
	if r.Action != nil {
		t.traceFault(&e, r)
	} else {
		e.kind = r.Event.Kind
		e.from = r.Event.From
		e.Before = t.last[r.Node]
		e.Faults = t.pendingFaults[r.Node]
		t.last[r.Node] = r.Seq
		t.pendingFaults[r.Node] = nil
		if sent := t.Happening(r.SentBy); sent != nil {
			e.isAnswer = sent.from == r.Node && !sent.isAnswer
		}
		t.faults.addStep(r)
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

// traceFault records which nodes and links a fault hit. A fault that stops or slows a node becomes a cause of the next
// event of every node, since all of them notice the silence.
func (t *causalTrace) traceFault(e *event, r *sim.Record) {
	e.rank = RankPlot
	e.action = r.Action
	t.noteForced(r.Action)
	e.Said = []string{nemesis.Happened(r.When, r.Action)}
	broken := brokenBy(r.Action)
	e.breaks = broken != 0
	if t.view != nil {
		t.faults.addFault(*t.view, r)
	}
	var nodes []sim.NodeID
	for _, touch := range r.Touched {
		switch {
		case touch.To != 0:
			t.addPendingFault(touch.To, r.Seq)
			continue
		case broken&(nemesis.TakesProcesses|nemesis.TakesSpeed) != 0:
			for n := range t.last { // order: each node has its own list
				t.addPendingFault(n, r.Seq)
			}
		}
		t.addPendingFault(touch.From, r.Seq)
		if !slices.Contains(nodes, touch.From) {
			nodes = append(nodes, touch.From)
		}
	}
	e.hit = nodes
	if text := r.Action.String(); len(nodes) == 1 && !strings.Contains(text, nodes[0].String()) {
		e.target = " (" + nodes[0].String() + ")"
		if t.isNoKnownLeader(nodes[0]) && slices.Contains(strings.Fields(text), "leader") {
			e.target = " (" + nodes[0].String() + ", which is not known to lead)"
		}
	}
}

// isNoKnownLeader reports whether n is a server that reports its role, and has not reported that it leads. A program
// without Log.Leads reports no role, so it may well be the leader.
func (t *causalTrace) isNoKnownLeader(n sim.NodeID) bool {
	s := t.states[n]
	return s != nil && s.hasRole && !s.Leads
}

// addPendingFault makes a fault a cause of the next event of node n.
func (t *causalTrace) addPendingFault(n sim.NodeID, fault uint64) {
	if !slices.Contains(t.pendingFaults[n], fault) {
		t.pendingFaults[n] = append(t.pendingFaults[n], fault)
	}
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
			roots[t.last[n]] = rankNone
		}
		roots[t.FurthestAt] = RankTurn
		roots[v.Seq] = RankPlot
		return roots
	}
	judged := r.Judged()
	if len(judged.Core) == 0 || judged.Seen == sim.StillOpen {
		for _, seq := range t.last { // order: a set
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
		roots[e.seq] = RankPlot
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
		if answer == nil || e.kind == sim.Closed {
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
	for seq := e.seq; seq > 0; seq = t.Events[seq].Before {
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
