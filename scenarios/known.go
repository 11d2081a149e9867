package scenarios

import (
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/sim/printable"
)

// KnownFinding describes the violations of a bug that is not fixed yet, by their ID and by conditions such as
// Subkind and Marks that narrow it, with a Reason. See [harness.KnownFinding] for the fields, and [Table.WithKnown].
type KnownFinding = harness.KnownFinding

// WithKnown returns a copy of the table in which every scenario also has the given known findings. [Hunt], [HuntAll]
// and the subcommands hunt and ci count the runs that match one of them, and do not fail. WithKnown panics if a finding
// is not valid.
func (t Table) WithKnown(known ...KnownFinding) Table {
	table := make(Table, len(t))
	for i, s := range t {
		c := *s
		c.Known = slices.Concat(s.Known, known)
		table[i] = Hosting(c, c.System)
	}
	return table
}

// KnownSummary returns a line for each known finding that runs of the hunt have matched, with the number of these runs
// and the first of them: "known: store/dense seed 7: dual-serve: issue 12 (3 runs)".
func (r *HuntReport) KnownSummary() []string {
	type bug struct{ id, reason string }
	var firsts []Finding
	runs := make(map[bug]int)
	for _, f := range r.Findings {
		if b := (bug{f.ID, f.Reason}); f.Known {
			if runs[b]++; runs[b] == 1 {
				firsts = append(firsts, f)
			}
		}
	}
	var lines []string
	for _, f := range firsts {
		lines = append(lines, fmt.Sprintf("%v (%s)", f, printable.Count(runs[bug{f.ID, f.Reason}], "run")))
	}
	return lines
}

// knownFinding returns the finding of a run whose violations are known.
func knownFinding(r *harness.Report) *Finding {
	return &Finding{Scenario: r.Scenario.Name, Seed: r.Seed, ID: r.ID(), Known: true, Reason: r.Known.Reason}
}
