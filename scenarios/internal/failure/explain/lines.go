package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/sim"
)

// lineKey is the key by which events are put on one line: the line shows several nodes that received and did the same.
// Events on one line have the same text, and their inputs were sent by the same event. Events without a sender share a
// line if they happened at the same instant. Decisions that led to nothing but messages share a line if their
// inputs came from the same node, as long as there is no turning point between them.
type lineKey struct {
	sentBy uint64
	from   sim.NodeID
	at     sim.Time
	// turns is the number of turning points before the event.
	turns       int
	input, text string
}

// lineBuilder distributes events among lines.
type lineBuilder struct {
	// lines holds the events of each line.
	lines [][]*event
	// byKey is the index of the latest line with a key, byEvent that of the line of an event, and lastOfNode that of
	// the last line with an event of a node.
	byKey      map[lineKey]int
	byEvent    map[uint64]int
	lastOfNode map[sim.NodeID]int
	// turns is the number of turning points so far.
	turns int
	// lastFault is the index of the line of the last fault.
	lastFault int
}

// linesOf returns the lines that show the events, which are in order.
func linesOf(events []*event) []sliceLine {
	t := &lineBuilder{byKey: make(map[lineKey]int), byEvent: make(map[uint64]int), lastOfNode: make(map[sim.NodeID]int)}
	for _, e := range events {
		t.place(e)
	}
	all := make([]sliceLine, 0, len(t.lines))
	for _, alike := range t.lines {
		l := newLine(alike)
		if n := len(all); n > 0 && all[n-1].continuesWith(&l) {
			last := &all[n-1]
			last.Text = strings.Trim(last.Text+"; "+l.Text, "; ")
			last.rank = max(last.rank, l.rank)
			last.pinned = last.pinned || l.pinned
			last.Until = max(last.Until, l.Until)
			last.Steps = append(last.Steps, l.Steps...)
			continue
		}
		all = append(all, l)
	}
	return all
}

// place puts e on the latest line with the same key, or on a new line. It starts a new line where the order of the
// lines would otherwise mislead: if a later line already shows a fault, an event of the same node, or the event that
// sent the input of e. Faults and events of clients never share a line.
func (t *lineBuilder) place(e *event) {
	key := lineKey{sentBy: e.SentBy, from: e.From, input: e.input, text: e.outcomeText()}
	switch {
	case e.outcomes == didDecide && e.reasons != "" && e.From != 0 && e.rank < RankTurn:
		key.sentBy = 0
		key.turns = t.turns
	case e.SentBy == 0:
		key.at = e.At
	}
	if e.rank >= RankTurn {
		t.turns++
	}
	i, ok := t.byKey[key]
	earliest := max(t.lastFault, t.lastOfNode[e.Node], t.byEvent[e.SentBy])
	if !ok || i < earliest || e.Node == 0 || e.Node.IsClient() {
		i = len(t.lines)
		t.byKey[key] = i
		t.lines = append(t.lines, nil)
	}
	if e.Node == 0 {
		t.lastFault = i
	}
	t.lines[i] = append(t.lines[i], e)
	t.lastOfNode[e.Node] = i
	t.byEvent[e.Seq] = i
}

// continuesWith reports whether next can be appended to the text of l, because the same node went on without a further
// input: at the same instant, or to commit the entries that it appended in l, for which it only had to wait for its
// disk.
func (l *sliceLine) continuesWith(next *sliceLine) bool {
	return len(l.Nodes) == 1 && slices.Equal(l.Nodes, next.Nodes) && next.From == nil && next.What == "" &&
		(l.At == next.At || next.first.outcomes == didCommit && next.first.Committed.To <= l.first.Appended.To)
}

// newLine returns the line for events with the same key.
func newLine(events []*event) sliceLine {
	first := events[0]
	l := sliceLine{first: first, SliceLine: harness.SliceLine{
		Seq: first.Seq, At: first.At, Since: first.At, What: first.input, Text: first.outcomeText(),
	}}
	for _, e := range slices.Concat(events, first.merged) {
		l.rank = max(l.rank, e.rank)
		l.pinned = l.pinned || e.pinned
		l.Steps = append(l.Steps, e.Seq)
		l.Since = min(l.Since, e.At)
		l.Until = max(l.Until, e.At)
		if e.Node != 0 {
			l.Nodes = append(l.Nodes, e.Node)
		}
		if e.From != 0 {
			l.From = append(l.From, e.From)
		}
	}
	l.Nodes = union(l.Nodes, nil)
	l.From = union(l.From, nil)
	return l
}

// outcomeText returns the outcomes of the event: "leads term 1; appends 1".
func (e *event) outcomeText() string {
	said := slices.Clone(e.Said)
	if e.Appended.To > 0 {
		verb := "appends "
		if e.Kind == sim.Start {
			verb = "restores "
		}
		said = append(said, verb+e.Appended.String()+e.newEntries)
	}
	switch text := e.Committed.String() + e.committedEntries; {
	case e.Committed.To == 0:
	case len(e.holders) > 0:
		said = append(said, fmt.Sprintf("commits %s with %s", text, harness.Names(e.holders)))
	default:
		said = append(said, "commits "+text)
	}
	switch text := e.Learned.String(); {
	case e.Learned.To == 0:
	case e.Learned.From == e.Learned.To:
		said = append(said, fmt.Sprintf("learns that %s is committed", text))
	default:
		said = append(said, fmt.Sprintf("learns that %s are committed", text))
	}
	said = append(said, e.finally...)
	if e.violation != "" {
		said = append(said, "VIOLATION "+e.violation)
	}
	return strings.Join(said, "; ")
}

// The maximum lengths of texts in a slice, in characters: maxSliceText for an input and for each outcome, and
// MaxSliceCall for the operation within the outcome of its return.
const (
	maxSliceText = 160
	MaxSliceCall = 80
)

// Shortened returns text, cut after limit characters. A cut text ends with "…".
func Shortened(text string, limit int) string {
	if letters := []rune(text); len(letters) > limit {
		return string(letters[:limit]) + "…"
	}
	return text
}
