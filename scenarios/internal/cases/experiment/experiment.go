// Package experiment describes the servers, faults and settings that a user gives a scenario in place of its own, by
// the flags --servers, --faults and --set or by the methods WithServers, WithFaults and WithSetting. It reads their
// notation, and fits a workload to the faults. Package harness applies the changes to a scenario.
package experiment

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/sim/printable"
)

// Changes holds the parts of a scenario that a user has replaced. The zero value means none.
type Changes struct {
	// Sizes lists the numbers of servers from which each run draws one, or is nil.
	Sizes Sizes
	// Settings lists the settings that no run draws, or is nil.
	Settings Settings
	// Script is nil if the scenario keeps its plan.
	Script Script
	// Without holds the kinds of fault that are taken out of each drawn schedule. That replaces nothing, so the run is
	// set up and judged like any other of its scenario.
	Without classify.Kinds
	// IsPast is set if each run continues after a broken invariant. That replaces nothing either.
	IsPast bool
	// FormerHealAt is the end of the plan that Script has replaced. The usual workload may last until then.
	FormerHealAt time.Duration
	// Row tells the copies of one scenario apart if a hunt compares several; see [RowsOf]. No run depends on it.
	Row string
	// Line is the line of Script that a sweep has put in place of one with a range, or "".
	Line string
	// Err, if not nil, means that the script names a server that the runs lack. Other Sizes can still correct that.
	Err error
}

// IsZero reports whether nothing is replaced.
func (c Changes) IsZero() bool { return !c.FixesSizes() && c.Settings == nil }

// FixesSizes reports whether the runs no longer draw the scenario's own numbers of servers.
func (c Changes) FixesSizes() bool { return c.Sizes != nil || c.Script != nil }

// Flags returns the arguments of a subcommand that make the changes.
func (c Changes) Flags() (args []string) {
	if c.Sizes != nil {
		args = append(args, "--servers", c.Sizes.String())
	}
	for _, s := range c.Settings {
		args = append(args, "--set", s.String())
	}
	if c.Without != 0 {
		args = append(args, "--without", c.Without.Words())
	}
	if c.IsPast {
		args = append(args, "--past-violations")
	}
	if c.Script != nil {
		args = append(args, "--faults", c.Script.String())
	}
	return args
}

// CommandSuffix returns Flags as the end of a shell command, with a space before each word.
func (c Changes) CommandSuffix() string {
	text := ""
	for _, arg := range c.Flags() {
		text += " " + printable.ShellWord(arg)
	}
	return text
}

// maxTitled is the number of faults that a title lists.
const maxTitled = 6

// Title describes the runs, which have the given sizes.
func (c Changes) Title(sizes Sizes) string {
	if c.Script == nil {
		return "The scenario's usual plan of faults, with " + sizes.InWords()
	}

	faults := c.Script[:min(len(c.Script), maxTitled)].joined(asInTimeline)
	if more := len(c.Script) - maxTitled; more > 0 {
		faults += fmt.Sprintf("; %d more", more)
	}
	return fmt.Sprintf("%s with the faults %s; %v recover", sizes.InWords(), faults, c.Script.Recovery())
}

// Sizes lists numbers of servers.
type Sizes []int

// ParseSizes reads the result of [Sizes.String].
func ParseSizes(text string) (Sizes, error) {
	var sizes Sizes
	for word := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if err != nil {
			return nil, fmt.Errorf("want a number of servers such as 4, not %s", printable.Excerpt(text))
		}
		sizes = append(sizes, n)
	}
	return sizes, nil
}

// String returns "3,4,5".
func (s Sizes) String() string { return s.joined(",") }

// InWords returns "3, 4 or 5 servers". s must not be empty.
func (s Sizes) InWords() string {
	last := len(s) - 1
	if last == 0 {
		return printable.Count(s[0], "server")
	}
	return fmt.Sprintf("%s or %d servers", s[:last].joined(", "), s[last])
}

func (s Sizes) joined(separator string) string {
	words := make([]string, len(s))
	for i, n := range s {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, separator)
}
