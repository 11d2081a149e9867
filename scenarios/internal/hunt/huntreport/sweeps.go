package huntreport

import (
	"fmt"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/tool/ending"
	"schism/sim"
	"schism/sim/printable"
)

// shownSweeps is the number of seeds whose tables a result shows even if they have no violation.
const shownSweeps = 3

// foldedSweeps counts swept seeds, and those of them whose runs were all valid.
type foldedSweeps struct {
	Seeds int `json:"seeds"`
	Valid int `json:"valid"`
}

// FoldSweeps keeps those tables of s that a result shows or fails by, and only counts the others. So s no longer grows
// with its seeds. No other summary may have runs of the same sweeps, as a shard would.
func FoldSweeps(s *HuntSummary) {
	var kept []ranges.Table
	hasViolation, isIncomplete := false, false
	for i, table := range s.Sweeps {
		n := table.Counts()
		switch {
		case n.Violations > 0 && !hasViolation:
			hasViolation = true
		case n.Violations == 0 && !n.IsComplete && !isIncomplete:
			isIncomplete = true
		case i >= shownSweeps:
			s.Folded.Seeds++
			s.Folded.Valid += int(sim.Bit(n.IsComplete))
			continue
		}
		kept = append(kept, table)
	}
	s.Sweeps = kept
}

// addSweeps adds the sweeps of the scenario with an index to the result, and to its check c the first one that is
// incomplete. It shows the tables of the first seeds, and that of the first with a violation.
func (r *HuntReport) addSweeps(res *result.Result, c *result.Check, index int, o *ResultOptions) {
	s := r.Tallies[index].Scenario
	hasViolation, isIncomplete := false, false
	for i, table := range r.Summaries[index].Sweeps {
		n := table.Counts()
		// Under a time limit, some shards get to more seeds than others. Their sum has only a part of those sweeps.
		isBeyondLimit := r.End == ending.TimeLimit && i > 0 && !n.IsComplete && !r.IsShard
		if isBeyondLimit && n.Violations+n.Strayed+n.Unjudged == 0 && !table.Differs {
			continue
		}
		sweep := result.Sweep{Table: table}
		if len(r.Tallies) > 1 {
			sweep.Scenario = c.Scenario
		}
		if i < shownSweeps || n.Violations > 0 && !hasViolation {
			sweep.Commands = commandsOf(s, &table, o)
		}
		res.Sweeps = append(res.Sweeps, sweep)
		hasViolation = hasViolation || n.Violations > 0

		// A shard has only some of the runs. It answers for these, since the shards of a Go test are never merged.
		isShare := r.IsShard && r.End != ending.Interrupt && n.Strayed+n.Unjudged == 0
		if !n.IsComplete && n.Violations == 0 && !isShare && !isIncomplete {
			isIncomplete = true
			command := o.Command("run", c.Scenario, "--seed", fmt.Sprint(table.Seed))
			c.Fail(NewProblem(result.Unknown, "incomplete sweep", table.Shortfall(), command))
		}
	}

	sum := &r.Summaries[index]
	if sum.Folded.Seeds > 0 {
		res.Figures = append(res.Figures, fmt.Sprintf("%s: %s swept, %d with only valid runs", c.Scenario,
			printable.Count(sum.Folded.Seeds, "further seed"), sum.Folded.Valid))
	}
	if sum.Refusal != "" {
		command := o.Command("run", c.Scenario, "--seed", fmt.Sprint(sum.RefusedSeed))
		c.Fail(NewProblem(result.Unknown, "sweep refused", fmt.Sprintf("seed %d: %s", sum.RefusedSeed, sum.Refusal),
			command))
	}
}

// commandsOf returns the result.Sweep.Commands for a table of s.
func commandsOf(s *harness.Scenario, table *ranges.Table, o *ResultOptions) map[string]string {
	commands := map[string]string{}
	for _, row := range table.Rows {
		for _, cell := range row.Cells {
			f := Finding{Scenario: harness.KeyOf(s), Seed: table.Seed, Line: cell.Line}
			commands[cell.Line] = o.Command("run", f.arguments(s)...)
		}
	}
	return commands
}

// arguments returns those of a subcommand that repeats the run of f, which belongs to s. The caller's command adds the
// flags of s, except for those that the result has.
func (f *Finding) arguments(s *harness.Scenario) []string {
	args := []string{f.Scenario, "--seed", fmt.Sprint(f.Seed)}
	if f.Line != "" {
		args = append(args, harness.FlagsOfLine(s, f.Line)...)
	}
	return args
}
