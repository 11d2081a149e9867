package explain

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// pruner selects the events that a slice shows. It goes from the last event to the first and leaves out those that
// later ones imply:
//
//   - a decision that the same node repeats later for the same reasons, if until then it did nothing but decide, and
//     wrote nothing: votes for one candidate after the other, campaigns without success;
//   - all but the last of a client's moves from server to server, whatever the reasons were;
//   - that a server turned a client away, if a later event of that client is shown;
//   - a decision that led only to a question to other nodes, or to an answer that repeats the reason, if the arrival of
//     that message is shown: a server that receives RequestVote shows that the sender campaigns;
//   - that a server learned of commits, and did nothing else, if it learns of later ones or commits entries itself;
//   - that a server appended entries, if a later commit lists it among the holders, or, for entries that it appended
//     without being sent a message, if it commits them itself;
//   - all but the last of a server's commits with nothing to show between them, and of its appends after equal inputs;
//     the last one then shows the entries of all;
//   - a call whose return is shown, since the text of the return includes the call.
//
// It never leaves out the step that answered an operation that the violation is about.
type pruner struct {
	trace *causalTrace
	// events are the selected events, the last one first.
	events []*event
	// later summarizes for each node the events after the current one.
	later map[sim.NodeID]*laterEvents
	// deliveries holds, by number of the sending event, which of its messages are shown to arrive.
	deliveries map[uint64]delivery
}

// delivery records which messages of one event are shown to arrive: whether any of them was a question, and the text of
// an answer.
type delivery struct {
	question bool
	answer   string
}

// laterEvents summarizes the events of a node that come after the current one.
type laterEvents struct {
	// any reports whether any of them is shown.
	any bool
	// reasons are those of the decisions that the node makes before it does anything else.
	reasons []string
	// learnsCommit reports whether the node learns of commits, or commits entries itself. awaitsCall reports whether an
	// operation returns whose call has not been reached yet.
	learnsCommit, awaitsCall bool
	// held is the highest position that the node holds according to a commit of another server, committed the highest
	// that it commits itself. Both count only up to its next turning point, at which it may lose entries.
	held, committed checker.Position
}

// prune returns the events that a slice shows, in order. Those of the lowest rank are never among them. An event that
// also stands for events that are left out is changed accordingly.
func (t *causalTrace) prune(events []*event) []*event {
	p := &pruner{trace: t, later: make(map[sim.NodeID]*laterEvents), deliveries: make(map[uint64]delivery)}
	for _, e := range slices.Backward(events) {
		if !p.implied(e) {
			p.events = append(p.events, e)
		}
	}
	slices.Reverse(p.events)
	return p.events
}

// implied reports whether events that are already selected imply e. If not, it records what e implies about earlier
// events.
func (t *pruner) implied(e *event) bool {
	later := t.laterOf(e.Node)
	switch {
	case e.rank == rankNone: // it is here only because the node wrote to its disk
		later.addDecision(e)
		return true
	case e.rank > rankDecision || e.serves || e.pinned:
	case e.reasons != "" && (slices.Contains(later.reasons, e.reasons) || e.Node.IsClient() && later.reasons != nil):
		return true
	case e.outcomes == didRedirect && !e.Node.IsClient() && t.laterOf(e.From).any,
		e.outcomes == didLearn && later.learnsCommit, t.appendCovered(e), t.mergeIntoNext(e):
		return true
	case t.decisionCovered(e):
		later.addDecision(e)
		return true
	}
	answered := later.awaitsCall && e.outcomes&didReturn == 0
	if e.outcomes&(didCall|didReturn) != 0 {
		later.awaitsCall = e.outcomes&didReturn != 0
	}
	later.addDecision(e)
	if e.outcomes&didCall != 0 && answered && e.rank <= rankAct {
		return true
	}
	later.any, later.learnsCommit = true, later.learnsCommit || e.outcomes&(didLearn|didCommit) != 0
	if e.outcomes&didTurn != 0 {
		later.held, later.committed = 0, 0
	}
	later.committed = max(later.committed, e.Committed.To)
	for _, n := range e.holders {
		t.laterOf(n).held = max(t.laterOf(n).held, e.Committed.To)
	}
	t.recordDelivery(e)
	return false
}

// addDecision records the reasons of e if the node only decided. If it did more, later decisions cannot stand for
// earlier ones, and the list becomes empty.
func (later *laterEvents) addDecision(e *event) {
	if e.reasons == "" {
		later.reasons = nil
	} else {
		later.reasons = append(later.reasons, e.reasons)
	}
}

// appendCovered reports whether the node only appended entries, and a selected commit shows that it had them.
func (t *pruner) appendCovered(e *event) bool {
	later := t.laterOf(e.Node)
	if e.outcomes&^didLearn != didAppend || e.Appended.To == 0 {
		return false
	}
	return e.Appended.To <= later.held || e.From == 0 && e.Appended.To <= later.committed
}

// decisionCovered reports whether the node only decided to send a message whose arrival is shown.
func (t *pruner) decisionCovered(e *event) bool {
	if e.outcomes != didDecide && e.outcomes != didRedirect || e.From == 0 {
		return false
	}
	arrived, reason := t.deliveries[e.Seq], strings.TrimSpace(e.reasons)
	return arrived.question || reason != "" && strings.Contains(arrived.answer, reason)
}

// recordDelivery records that the message which e received is shown to arrive. If the node adopted the sender's
// decision for the same reason and after the same input, e does not show the sender's decision, and nothing is
// recorded.
func (t *pruner) recordDelivery(e *event) {
	sent := t.trace.Happening(e.SentBy)
	if sent == nil || e.input == sent.input && e.reasons == sent.reasons {
		return
	}
	a := t.deliveries[sent.Seq]
	if e.IsAnswer {
		a.answer = e.input
	} else {
		a.question = true
	}
	t.deliveries[sent.Seq] = a
}

// laterOf returns the summary of the later events of node n.
func (t *pruner) laterOf(n sim.NodeID) *laterEvents {
	if t.later[n] == nil {
		t.later[n] = &laterEvents{}
	}
	return t.later[n]
}

// mergeIntoNext merges e into the next selected event, if both are commits of the same server, or appends of the same
// server after equal inputs. It reports whether it has.
func (t *pruner) mergeIntoNext(e *event) bool {
	if len(t.events) == 0 {
		return false
	}
	next := t.events[len(t.events)-1]
	switch {
	case e.Node != next.Node || e.outcomes != next.outcomes || next.pinned:
		return false
	case e.outcomes == didCommit && e.Committed.To+1 == next.Committed.From &&
		e.committedEntries+next.committedEntries == "":
		next.Event = new(*next.Event) // the record stays as it is
		next.Committed.From = e.Committed.From
		next.merged = append(next.merged, &event{Event: &record.Event{Seq: e.Seq, At: e.At, Node: e.Node}})
		return true
	case e.outcomes == didAppend && e.input != "" && e.input == next.input && next.newEntries == "" &&
		e.Appended.To+1 == next.Appended.From:
		next.Event = new(*next.Event)
		next.Appended.From = e.Appended.From
		next.merged = append(next.merged, e)
		return true
	}
	return false
}

// withoutRepeatedContents removes the operations from the text of each commit whose append by the same server is among
// the events, unless the commit is evidence.
func withoutRepeatedContents(events []*event) []*event {
	appended := map[checker.Position]sim.NodeID{}
	for _, e := range events {
		if e.newEntries != "" || e.From.IsClient() {
			appended[e.Appended.To] = e.Node
		}
		if !e.pinned && appended[e.Committed.To] == e.Node {
			e.committedEntries = ""
		}
	}
	return events
}
