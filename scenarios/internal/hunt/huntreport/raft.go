package huntreport

import (
	"fmt"
	"maps"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/result"
	"schism/sim/printable"
)

// raftTally adds up the results of Raft's rules in the runs of a hunt.
type raftTally struct {
	// Runs counts the runs with the rules, and Messages the messages that they have judged.
	Runs     int    `json:"runs"`
	Messages uint64 `json:"messages"`
	// Gaps counts the runs for each result of harness.DescribeGap.
	Gaps    map[string]int `json:"gaps,omitempty"`
	Sequels result.Sequels `json:"sequels,omitempty"`
}

// raftTallyOf returns the tally of one run.
func raftTallyOf(r *harness.Report) raftTally {
	checked := harness.RaftResultOf(r)
	if checked == nil {
		return raftTally{}
	}
	t := raftTally{Runs: 1, Messages: uint64(checked.Judged)}
	for _, gap := range checked.Gaps {
		t.addGap(harness.DescribeGap(gap), 1)
	}
	if harness.BrokenRuleOf(r) != nil && r.Known == nil {
		for _, kind := range corpus.FurtherViolations(r, nil) {
			t.Sequels = t.Sequels.Add(result.Sequel{Rule: corpus.KindOf(r.Violations[0]), Then: kind, Runs: 1})
		}
	}
	return t
}

func (t *raftTally) addGap(text string, runs int) {
	if t.Gaps == nil {
		t.Gaps = map[string]int{}
	}
	t.Gaps[text] += runs
}

// add adds the counts of other to t. It keeps no reference to other.
func (t *raftTally) add(other raftTally) {
	t.Runs += other.Runs
	t.Messages += other.Messages
	t.Sequels = t.Sequels.Add(other.Sequels...)
	for text, runs := range other.Gaps { // order: fills a map
		t.addGap(text, runs)
	}
}

// figure returns the line on the work of the rules, or "" if they were not turned on.
func (t *raftTally) figure() string {
	if t.Runs == 0 {
		return ""
	}
	return fmt.Sprintf("Raft's rules were checked on %s in %s", printable.Count(t.Messages, "message"),
		printable.Count(t.Runs, "run"))
}

// gapLines returns a line for each reason that has turned rules off.
func (t *raftTally) gapLines() (lines []string) {
	for _, text := range slices.Sorted(maps.Keys(t.Gaps)) {
		lines = append(lines, fmt.Sprintf("Raft's rules, for all or a part of %d of %s: %s", t.Gaps[text],
			printable.Count(t.Runs, "run"), printable.Text(text)))
	}
	return lines
}

// withoutRaftMessages returns the reason why the system has no verdict if its rules have judged nothing, or else "".
func (s *systemRuns) withoutRaftMessages() string {
	t := &s.sum.Raft
	if t.Runs == 0 || t.Messages > 0 || s.hasFound() {
		return ""
	}
	return "the test asks for Raft's rules, but no message of Raft was judged in " + printable.Count(t.Runs, "run")
}
