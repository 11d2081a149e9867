// Package brief holds the report of a failure, and writes it as text. Tests, subcommands and pages all show this one
// report, so that a user recognizes a failure wherever it appears:
//
//	An acknowledged write was lost in a power failure
//	VIOLATION linearizability: c1 read "" after "1.2" had replaced it   step 29  t=0.501000s
//	  rule: Each operation must appear to take effect at one instant between its call and its return.
//	  1. at 0.000000s n1 answers c1: put x 1.2 -> 1.2; its write of "1.2" to stored is not synced
//	  2. at 0.001000s fault: crash all losing 100% (n1)
//	  3. at 0.501000s n1 answers c1: get x -> ""
//	replay   schism replay lost-put.txtar
//
// The package does not choose the steps; package explain does. The timeline and the events are no part of the
// report. Its command prints them.
package brief

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Report is the report of a failure. Each part may be empty. The farm stores it as JSON, so its fields keep their
// names.
type Report struct {
	// Headline says in one sentence what has happened.
	Headline string
	// Violations holds the ID, the detail and the time of each violation. Rule, Steps and Passing are about the first.
	Violations []string
	Rule       string
	// Steps holds the text of each numbered step, without its number: "at 0.001000s fault: crash n1".
	Steps []string
	// Passing describes a small change of the faults with which the run passes.
	Passing string
	// Notes holds whole lines about the run and its files. They are never broken, since they may name files.
	Notes string
	// Command repeats the failure. If it does something else, such as comparing two runs, Label is the word before it.
	Command, Label string
	// Width, if not 0, is the number of columns beyond which the lines before Notes continue on the next. If it is
	// 0, only Rule, Steps and Passing are broken, at IndentedWidth.
	Width int
}

// IndentedWidth is the width of a report that fits 120 columns with the deepest usual indentation, that of a subtest.
const IndentedWidth = 120 - 12

// stepIndent is the indentation of the further lines of a step.
const stepIndent = len("  1. ")

// genericHeadline matches a headline that only repeats the ID of the violation, and the faults of the steps.
var genericHeadline = regexp.MustCompile(`^The check "[^"]*" failed($|, after |, during )`)

// timeLabel separates the message of a violation from its time. Shards and the farm have stored whole lines.
const timeLabel = "   step "

// Violation returns an element of Report.Violations.
func Violation(id, detail string, step uint64, at fmt.Stringer) string {
	return fmt.Sprintf("%s: %s%s%d  t=%s", id, detail, timeLabel, step, at)
}

// Message returns the first line of such an element, without its time.
func Message(violation string) string {
	violation, _, _ = strings.CutLast(violation, timeLabel)
	message, _, _ := strings.Cut(violation, "\n")
	return message
}

// String returns the text of the report.
func (r Report) String() string {
	var b strings.Builder
	if r.Headline != "" && !genericHeadline.MatchString(r.Headline) {
		b.WriteString(r.Headline + "\n")
	}
	for i, violation := range r.Violations {
		b.WriteString("VIOLATION " + violation + "\n")
		if i == 0 {
			b.WriteString(r.Cause())
		}
	}
	text := Wrap(b.String(), r.Width, stepIndent) + r.Notes
	if r.Command == "" {
		return text
	}
	return text + fmt.Sprintf("%-8s %s\n", cmp.Or(r.Label, "replay"), r.Command)
}

// WithoutSteps returns the headline, the violations and the command of r. where says which report has the steps.
func (r Report) WithoutSteps(where string) Report {
	r.Rule = ""
	r.Steps = nil
	r.Passing = ""
	r.Notes = "steps    " + where + "\n"
	return r
}

// Cause returns the lines below the first violation.
func (r Report) Cause() string {
	b := new(strings.Builder)
	if r.Rule != "" {
		fmt.Fprintf(b, "  rule: %s\n", r.Rule)
	}
	for i, step := range r.Steps {
		fmt.Fprintf(b, "%3d. %s\n", i+1, step)
	}
	if r.Passing != "" {
		fmt.Fprintf(b, "  %s\n", r.Passing)
	}
	return Wrap(b.String(), cmp.Or(r.Width, IndentedWidth), stepIndent)
}

// Wrap breaks the lines of text that are wider than width, and indents their continuations. A width of 0 is no limit.
func Wrap(text string, width, indent int) string {
	if width == 0 {
		return text
	}
	var b strings.Builder
	indent = min(indent, width/3)
	for line := range strings.Lines(text) {
		for utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) > width {
			end := breakAt(string([]rune(line)[:width]))
			b.WriteString(strings.TrimRight(line[:end], " ") + "\n")
			line = strings.Repeat(" ", indent) + strings.TrimLeft(line[end:], " ")
		}
		b.WriteString(line)
	}
	return b.String()
}

// breakAt returns the best place in the second half of a line at which to break it.
func breakAt(line string) int {
	for _, separator := range []string{"; ", ": ", " -> ", ", ", " "} {
		if i := strings.LastIndex(line, separator); i > len(line)/2 {
			return i + strings.Index(separator, " ")
		}
	}
	return len(line)
}
