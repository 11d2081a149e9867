package promise

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/sim/printable"
)

// Excuses counts the duties that runs have waived, so that the result of a hunt can list them as not tested. Each map
// holds a number of runs for the name of a server.
type Excuses struct {
	// InDoubt has the servers that were exempt at the end of a run since an operator's request may have taken their
	// membership or their data, and Removed those that had left the cluster.
	InDoubt map[string]int `json:"in_doubt,omitempty"`
	Removed map[string]int `json:"removed,omitempty"`
	// Unread has the servers that have answered reads with errors, and never with a value.
	Unread map[string]int `json:"unread,omitempty"`
	// Elements counts the missing elements that were put down to dequeues without an answer, in ElementRuns runs.
	Elements    int `json:"elements,omitempty"`
	ElementRuns int `json:"element_runs,omitempty"`
}

// Add adds the counts of other to e. It keeps no reference to other.
func (e *Excuses) Add(other Excuses) {
	e.InDoubt = addCounts(e.InDoubt, other.InDoubt)
	e.Removed = addCounts(e.Removed, other.Removed)
	e.Unread = addCounts(e.Unread, other.Unread)
	e.Elements += other.Elements
	e.ElementRuns += other.ElementRuns
}

func addCounts(sum, more map[string]int) map[string]int {
	if sum == nil {
		return maps.Clone(more)
	}
	for name, n := range more { // order: fills a map
		sum[name] += n
	}
	return sum
}

// Lines returns a line for each kind of excuse that has occurred.
func (e *Excuses) Lines() (lines []string) {
	list := func(label string, runs map[string]int) {
		var counts []string
		for _, name := range slices.Sorted(maps.Keys(runs)) {
			counts = append(counts, printable.Text(name)+" in "+printable.Count(runs[name], "run"))
		}
		if counts != nil {
			lines = append(lines, label+": "+strings.Join(counts, ", "))
		}
	}
	list("the recovery of servers that an operator's request has left in doubt", e.InDoubt)
	list("the recovery of servers that were removed", e.Removed)
	list("reads at servers that returned errors and never a value", e.Unread)

	if e.Elements > 0 {
		lines = append(lines, fmt.Sprintf("%s in %s, which dequeues without an answer may have taken",
			printable.Count(e.Elements, "missing element"), printable.Count(e.ElementRuns, "run")))
	}
	return lines
}
