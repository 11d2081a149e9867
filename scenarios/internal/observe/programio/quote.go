package programio

import (
	"fmt"
	"slices"

	"schism/sim"
	"schism/sim/printable"
)

// StallLogger is a program that can quote its log for the report of a stall.
type StallLogger interface {
	// LogDuring returns the lines that may explain a stall which has begun at the given time.
	LogDuring(since sim.Time) []Quote
}

// QuoteKind is the reason for which a report quotes a line.
type QuoteKind uint8

const (
	// LastLine ends the log of a server that repeats nothing unusual.
	LastLine QuoteKind = iota
	// RepeatedLine is the most frequent one during the stall.
	RepeatedLine
	// RareLine would be lost among the repeated ones.
	RareLine
)

// AlsoLogged follows the name of the server in the description of a RareLine.
const AlsoLogged = "has also logged"

// Quote is a line of the log of a stalled server.
type Quote struct {
	Kind   QuoteKind
	Server sim.NodeID
	At     sim.Time
	// Statement is equal for texts that differ only in their numbers, times and IDs.
	Text, Statement string
	// Count is a lower bound for the number of the server's lines with that statement. A LastLine does not need it.
	Count int
}

// DescribeQuotes returns a line, after a newline, for each quote. If several servers have logged one statement, it
// quotes only the first. Last lines stay apart, since their times show when each server has become silent.
func DescribeQuotes(quotes []Quote) (text string) {
	for i, q := range quotes {
		isAlike := func(other Quote) bool {
			return q.Kind != LastLine && other.Kind == q.Kind && other.Statement == q.Statement
		}
		if slices.ContainsFunc(quotes[:i], isAlike) {
			continue
		}

		var others []string
		for _, other := range quotes[i+1:] {
			if isAlike(other) {
				others = append(others, other.Server.String())
			}
		}
		text += "\n    " + q.heading() + ": " + q.Text
		if others != nil {
			text += " (similar on " + printable.List(others) + ")"
		}
	}
	return text
}

func (q Quote) heading() string {
	switch {
	case q.Kind == LastLine:
		return fmt.Sprintf("%s has logged last, at %s", q.Server, q.At)
	case q.Kind == RepeatedLine:
		return fmt.Sprintf("%s keeps logging, at least %d times, last at %s", q.Server, q.Count, q.At)
	case q.Count > 1:
		return fmt.Sprintf("%s %s, at least %d times, last at %s", q.Server, AlsoLogged, q.Count, q.At)
	}
	return fmt.Sprintf("%s %s, at %s", q.Server, AlsoLogged, q.At)
}
