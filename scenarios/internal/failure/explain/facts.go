package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/changes"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
	"schism/sim/printable"
)

// changeKind is the kind of a [change].
type changeKind uint8

const (
	// The server appended, removed, compacted or applied entries, or was the first to commit them.
	entryAppended changeKind = iota
	entryRemoved
	entryCompacted
	entryApplied
	entryCommitted
	// The server began to lead a reign, or entered one or voted in it.
	reignLed
	reignVoted
)

// change is a change of a server's state by which a [sim.Fact] can be traced to its step.
type change struct {
	kind changeKind
	seq  uint64
	node sim.NodeID
	// from and to are the first and the last position of the entries, or both the reign.
	from, to uint64
	// text describes the change, following the name of the node.
	text string
}

// addChange records a change of the entries in s.
func (t *causalTrace) addChange(e *event, kind changeKind, s record.Span, text string) {
	t.changes = append(t.changes, change{kind, e.Seq, e.Node, uint64(s.From), uint64(s.To), text})
}

// changesOf returns the changes of one kind to the given position or reign, the latest first. If node is not 0, it
// returns only those of that node.
func (t *causalTrace) changesOf(kind changeKind, number uint64, node sim.NodeID) (found []change) {
	for _, c := range slices.Backward(t.changes) {
		if c.kind == kind && c.from <= number && number <= c.to && (node == 0 || c.node == node) {
			found = append(found, c)
		}
	}
	return found
}

// lastChange returns the latest change of one kind up to the event seq, or the zero value. If node is not 0, only the
// changes of that node count.
func (t *causalTrace) lastChange(kind changeKind, seq uint64, node sim.NodeID) change {
	for _, c := range slices.Backward(t.changes) {
		if c.kind == kind && c.seq <= seq && (node == 0 || c.node == node) {
			return c
		}
	}
	return change{}
}

// entryKey identifies a log entry.
type entryKey struct {
	position checker.Position
	reign    sim.Reign
}

// maxEntries is the number of entries whose contents are shown for a span: the last ones.
const maxEntries = 3

// contents returns the operations of the given entries of a server, such as " (put x 1)", or "" if none is known.
func (t *causalTrace) contents(s *serverState, entries record.Span) string {
	return t.contentsOf(s.Log.Between(entries.From, entries.To))
}

func (t *causalTrace) contentsOf(entries []changes.Entry) string {
	text, shown := "", 0
	for _, e := range slices.Backward(entries) {
		entry := t.entries[entryKey{e.Position, e.Reign}]
		if entry == "" || shown == maxEntries {
			continue
		}
		if len(entries) > 1 {
			entry = fmt.Sprintf("%d: %s", e.Position, entry)
		}
		if shown++; text != "" {
			entry += ", "
		}
		text = entry + text
	}
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

// traceVote records that a server has entered a reign, or has voted.
func (t *causalTrace) traceVote(s *serverState, replica checker.Replica, e *event) {
	var now ballot
	if now.reign, now.candidate = replica.Vote(); now == s.vote {
		return
	}
	s.vote = now
	if t.voters[now] = union(t.voters[now], []sim.NodeID{e.Node}); e.Kind == sim.Start {
		return
	}
	text := fmt.Sprintf("is in %s %d", t.Words.reign, now.reign)
	if now.candidate != 0 {
		text = fmt.Sprintf("votes for %s in %s %d", now.candidate, t.Words.reign, now.reign)
	}
	t.changes = append(t.changes, change{reignVoted, e.Seq, e.Node, uint64(now.reign), uint64(now.reign), text})
}

// ballot is a reign with the candidate that a server has voted for in it, or 0.
type ballot struct {
	reign     sim.Reign
	candidate sim.NodeID
}

// traceElection records that a server has begun to lead, with its supporters as far as their logs show them.
func (t *causalTrace) traceElection(e *event, reign sim.Reign) {
	text := fmt.Sprintf("leads %s %d", t.Words.reign, reign)
	if voters := t.voters[ballot{reign, e.Node}]; voters != nil {
		text += t.describeVotes(e, reign, voters)
	} else if members := t.voters[ballot{reign, 0}]; members != nil {
		text += ", entered by " + t.countFor(e.Node, t.withLeader(e.Node, members))
	}
	t.changes = append(t.changes, change{reignLed, e.Seq, e.Node, uint64(reign), uint64(reign), text})
}

// describeVotes describes the votes with which a server has begun to lead in the event e. It counts only those that can
// have arrived, as the server itself does. If all five servers vote for a candidate that wrongly leads after the second
// vote, "5 of 5" would hide the bug.
func (t *causalTrace) describeVotes(e *event, reign sim.Reign, voters []sim.NodeID) string {
	var arrived, missing []sim.NodeID
	for _, voter := range voters {
		votes := t.changesOf(reignVoted, uint64(reign), voter)
		if voter == e.Node || len(votes) == 0 || t.hasArrived(&t.Events[votes[0].seq], e) {
			arrived = append(arrived, voter)
		} else {
			missing = append(missing, voter)
		}
	}
	if len(arrived) == 0 || len(missing) == 0 {
		return " with votes cast by " + t.countFor(e.Node, voters)
	}
	return fmt.Sprintf(" with votes cast by %s (it has not received the %s of %s)", t.countFor(e.Node, arrived),
		printable.Plural(len(missing), "vote", "votes"), harness.Names(missing))
}

// hasArrived reports whether the candidate has received, in its event e or before, a message that can hold the vote
// cast in the event vote. That is any message which the voter has sent since, except for its answer to another request
// of the candidate, such as a delayed PreVote.
func (t *causalTrace) hasArrived(vote, e *event) bool {
	for ; e.Seq > vote.Seq; e = &t.Events[e.Before] {
		if e.From != vote.Node || e.SentBy < vote.Seq {
			continue
		}
		if sent := &t.Events[e.SentBy]; sent.From != e.Node || sent.message == vote.message {
			return true
		}
	}
	return false
}

// traceApplied records the entries that a server has compacted, applied, or restored from a snapshot.
func (t *causalTrace) traceApplied(s *serverState, replica checker.Replica, e *event) {
	if first := replica.FirstPosition(); first > max(s.first, 1) && e.Kind != sim.Start {
		t.addChange(e, entryCompacted, record.Span{From: s.first, To: first - 1},
			fmt.Sprintf("now has a snapshot in place of its log up to %d", first-1))
	}
	s.first = replica.FirstPosition()
	now := record.Span{From: s.applied + 1, To: replica.AppliedPosition()}
	switch s.applied = now.To; {
	case e.Kind == sim.Start || now.To >= now.From && e.Appended.To >= now.To && replica.FirstPosition() > now.To:
		t.addChange(e, entryApplied, record.Span{From: now.To, To: now.To}, fmt.Sprintf("has the state after entry %d",
			now.To))
	case now.To >= now.From:
		t.addChange(e, entryApplied, now, "applies "+now.String()+t.contents(s, now))
	}
}

// describeDecisions adds the values that a server has decided or applied according to [checker.Decisions].
func (t *causalTrace) describeDecisions(s *serverState, all []checker.Decision, e *event, add addFunc) {
	var fresh []checker.Decision
	for _, d := range all[min(s.decisions, len(all)):] {
		if d.Kind != checker.Hashed {
			fresh = append(fresh, d)
			continue
		}
		if e.program != nil && s.hash != 0 {
			e.program.hash = map[bool]string{true: "stays the same", false: "changes"}[d.State == s.hash]
		}
		s.hash = d.State
	}
	s.decisions = len(all)
	for i, d := range fresh {
		at, value := record.Span{From: d.Position, To: d.Position}, Shortened(d.Value, maxSliceText)
		if strings.HasPrefix(value, "(") && strings.Index(value, ")") == len(value)-1 {
			value = value[1 : len(value)-1]
		}
		text := fmt.Sprintf("decides %d (%s)", d.Position, value)
		switch d.Kind {
		case checker.Restored:
			text = fmt.Sprintf("has the state after entry %d", d.Position)
		case checker.Applied:
			text = fmt.Sprintf("applies %d (%s)", d.Position, value)
		}
		if d.Kind != checker.Decided {
			t.addChange(e, entryApplied, at, text)
		}
		outcome := didLearn
		if first, known := t.decided[d.Position]; d.Kind != checker.Restored && (!known || first != value) {
			t.decided[d.Position], outcome = value, didCommit
			t.addChange(e, entryCommitted, at, text)
		}
		if i == len(fresh)-1 && e.outcomes&didCommit == 0 || outcome == didCommit && len(e.Said) < maxEntries {
			add(outcome, "%s", text)
		}
	}
}

// describeItems adds the items that have left or entered the state of an eventually consistent server.
func describeItems(s *serverState, items []string, add addFunc) {
	items = slices.Sorted(slices.Values(items))
	without := func(list, others []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(item string) bool {
			_, found := slices.BinarySearch(others, item)
			return found
		})
	}
	if gone := without(s.items, items); len(gone) > 0 {
		add(didTurn, "its state loses %v", gone)
	}
	if added := without(items, s.items); len(added) > 0 {
		add(didCommit, "its state gains %v", added)
	}
	s.items = items
}
