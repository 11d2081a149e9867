package sweep

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// Tally records the lines of a list at which runs have crashed. Summaries of hunts store it as JSON. The zero value has
// no runs.
type Tally struct {
	// Crashed has each of List.Lines as a key. Its value is set if a run has crashed there.
	Crashed map[string]bool `json:"crashed,omitempty"`
	// Forming is List.Forming.
	Forming []string `json:"forming,omitempty"`
}

// Tally returns the tally of a run with the given stalls. A line counts only if a process has really ended there.
func (l *List) Tally(stalls []sim.Stalled) Tally {
	t := Tally{Crashed: map[string]bool{}, Forming: l.Forming}
	for _, line := range l.Lines {
		t.Crashed[line] = slices.ContainsFunc(stalls, func(s sim.Stalled) bool { return s.At == line && s.Crashed })
	}
	return t
}

// Add adds the runs of other. It keeps no reference to other.
func (t *Tally) Add(other Tally) {
	if t.Crashed == nil && len(other.Crashed) > 0 {
		t.Crashed = map[string]bool{}
	}
	for line, hasCrashed := range other.Crashed { // order: fills a map
		t.Crashed[line] = t.Crashed[line] || hasCrashed
	}
	t.Forming = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.Forming, other.Forming))))
}

// Figure returns "crashed at 9 of 11 lines that change files", or "" if there are no such lines.
func (t *Tally) Figure() string {
	all := len(t.Crashed)
	if all == 0 {
		return ""
	}
	return fmt.Sprintf("crashed at %d of %d %s files", all-len(t.left()), all,
		printable.Plural(all, "line that changes", "lines that change"))
}

// Gaps returns the texts that name the lines without a crash.
func (t *Tally) Gaps() (gaps []string) {
	if left := t.left(); len(left) > 0 {
		gaps = append(gaps, "no crash at these lines, which change files: "+strings.Join(left, ", "))
	}
	if len(t.Forming) > 0 {
		gaps = append(gaps, "not swept, since they change files only while the cluster forms: "+
			strings.Join(t.Forming, ", "))
	}
	return gaps
}

// left returns the lines at which no run has crashed, in sorted order.
func (t *Tally) left() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.Crashed)), func(line string) bool { return t.Crashed[line] })
}
