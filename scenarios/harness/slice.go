package harness

import (
	"fmt"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// Slice has the causes of a violation: the events without which it would not have happened, as far as the order of
// events and messages shows. Of these it has only the events that decided or changed something.
type Slice struct {
	// Lines are in the order of their first events.
	Lines []SliceLine
	// Events is the number of events in the run, Past the number of those that are causes of the violation. Left is the
	// number of lines that were left out because there were too many, the least important ones.
	Events, Past, Left int
}

// SliceLine is one event, or several alike: servers that received the same and did the same.
type SliceLine struct {
	Seq   uint64
	At    sim.Time
	Nodes []sim.NodeID
	// From has the senders of the message that the nodes received, and What the message: "RequestVote t2 last 1^1". For
	// an event that is no message, such as an error of the disk, What describes the event and From is empty. What is ""
	// if the result alone is clear enough.
	From []sim.NodeID
	What string
	// Text is the result of the event: "its log is up to date -> grant".
	Text string
	// Times is the number of times that the event happened, if only the last time is shown; else it is 0 or 1. Varied
	// is set if there were other numbers in it the other times.
	Times  int
	Varied bool
}

// String returns the lines, and the number of events that they stand for.
func (s *Slice) String() string {
	var b strings.Builder
	width := 2
	for i := range s.Lines {
		width = max(width, len(s.Lines[i].Who()))
	}
	for i := range s.Lines {
		l := &s.Lines[i]
		times := ""
		switch {
		case l.Times > 1 && l.Varied:
			times = fmt.Sprintf(" (%d times, with other numbers)", l.Times)
		case l.Times > 1:
			times = fmt.Sprintf(" (%d times)", l.Times)
		}
		fmt.Fprintf(&b, "  t=%-11s %-*s  %s%s\n", l.At, width, l.Who(), l.Words(), times)
	}
	left := ""
	if s.Left > 0 {
		left = fmt.Sprintf("%d %s left out; ", s.Left,
			printable.Plural(s.Left, "line that matters less is", "lines that matter less are"))
	}
	fmt.Fprintf(&b, "  (%s%d of %s %s before the violation)\n", left, s.Past, printable.Count(s.Events, "event"),
		printable.Plural(s.Past, "goes", "go"))
	return b.String()
}

// Words returns the text of the line: the senders, the message, and the result.
func (l *SliceLine) Words() string {
	told := l.What
	if len(l.From) > 0 {
		told = strings.TrimSpace("<- " + Names(l.From) + " " + told)
	}
	if told == "" || l.Text == "" {
		return told + l.Text
	}
	return told + ": " + l.Text
}

// Who returns the names of the nodes of the line.
func (l *SliceLine) Who() string { return Names(l.Nodes) }

// Names returns the names of nodes, separated by spaces: "n1 n3". It is exported for schism's own packages only.
func Names(nodes []sim.NodeID) string { return strings.Trim(fmt.Sprint(nodes), "[]") }
