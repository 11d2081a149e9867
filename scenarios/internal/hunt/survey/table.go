package survey

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/hunt/result"
	"schism/sim/printable"
)

// Text returns the result for people: the table, the commands that show its runs, and the lines for the test.
func (r *Result) Text() string {
	return (&result.Result{Guarantees: r.table(), Notices: r.Notices}).Notes()
}

func (r *Result) table() *result.Table {
	runs := printable.Count(r.Runs, "run")
	t := &result.Table{
		Title:  fmt.Sprintf("What %s guaranteed in %s of the model %s", r.System, runs, r.Model),
		Header: []string{"faults", "claim", "judged", "level", "lost updates", "panics, failed starts"},
	}
	hasFailovers := slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.Failovers > 0 })
	if hasFailovers {
		t.Header = append(t.Header, "writes with a server down")
	}
	for _, row := range r.Rows {
		cells := []string{"+ " + row.Class.String(), row.claim(), fmt.Sprintf("%d/%d", row.Judged, row.Runs),
			row.level(), row.losses(), row.failures()}
		if row.Class == promise.NoFaults {
			cells[0] = row.Class.String()
		}
		if hasFailovers {
			cells = append(cells, row.failovers())
		}
		t.Rows = append(t.Rows, cells)
	}
	t.Below = slices.Concat(r.comparison(), r.reasons(), r.examples(), r.advice())
	return t
}

func (row *Row) claim() string {
	if row.ClaimStatus == broken {
		return "BROKEN in " + printable.Count(row.brokenRuns, "run")
	}
	return row.ClaimStatus
}

func (row *Row) level() string {
	switch {
	case row.Status == assumed || row.Status == notRun:
		return "not tested: " + row.Status
	case row.Status != measured:
		return "NO VERDICT: " + row.Status
	case row.Level == "":
		return "NONE"
	}
	return row.Level
}

func (row *Row) losses() string {
	switch {
	case row.Level == "" && row.OldestLoss == 0: // a loss that was seen counts even if most runs have no verdict
		return "-"
	case row.Level == promise.Convergent:
		return "NOT BOUNDED"
	case row.AnyAge:
		return fmt.Sprintf("OF ANY AGE (%v of %v tried)", promise.Round(row.OldestLoss), promise.Round(row.OldestTried))
	case row.LosesSaved:
		return fmt.Sprintf("EVEN SAVED ONES (%v old)", promise.Round(row.OldestLoss))
	case row.losesOldestTried():
		return fmt.Sprintf("up to %v old, the oldest tried", promise.Round(row.OldestLoss))
	case row.OldestLoss > 0:
		return fmt.Sprintf("up to %v old", promise.Round(row.OldestLoss))
	case row.DirtyReads:
		return "only dirty reads"
	}
	return "none seen"
}

// failures returns the cell with the failures of the row. The IDs of exits can be long, so they follow the table.
func (row *Row) failures() string {
	var exits int
	var others []string
	for _, e := range row.Failures {
		switch {
		case isExit(e.What):
			exits++
		case e.What != noWrite || row.FailoversStopped < e.Runs:
			others = append(others, e.What)
		}
	}
	var parts []string
	if exits > 0 {
		parts = append(parts, printable.Count(exits, "kind")+" of panic or exit")
	}
	if row.KeptDown > 0 {
		parts = append(parts, "down for good in "+printable.Count(row.KeptDown, "run"))
	}
	if len(others) > 0 {
		parts = append(parts, others[0])
	}
	if len(others) > 1 {
		parts = append(parts, printable.Count(len(others)-1, "other violation"))
	}
	switch {
	case row.Runs == 0:
		return "-"
	case parts == nil:
		return "none seen"
	}
	return strings.Join(parts, ", ")
}

// hasBugs reports whether the row has failures other than writes that stopped while a server was down.
func (row *Row) hasBugs() bool {
	return slices.ContainsFunc(row.Failures, func(e Example) bool { return e.What != noWrite })
}

// isSpoiledByExits reports whether panics or exits are the likely reason why the row has no verdict.
func (row *Row) isSpoiledByExits() bool {
	exits := 0
	for _, e := range row.Failures {
		if isExit(e.What) && !isRecovered(e.Detail) {
			exits += e.Runs
		}
	}
	hasExits := 2*(row.Judged+exits) > row.Runs // without them, enough runs might have been judged
	return row.Status == unjudged && hasExits && (row.Reason == "" || row.KeptDown > 0)
}

func (row *Row) failovers() string {
	switch {
	case row.Failovers == 0:
		return "-"
	case row.FailoversStopped == 0:
		return "continued"
	}
	return fmt.Sprintf("STOPPED in %d of %s", row.FailoversStopped, printable.Count(row.Failovers, "run"))
}

// clipped returns the beginning of a text that may quote the system, safe for a terminal.
func clipped(text string) string {
	const limit = 300
	if runes := []rune(text); len(runes) > limit {
		text = string(runes[:limit]) + "..."
	}
	return printable.Text(text)
}

// reasons returns the lines that explain the first row with a Reason. A question comes first, and is not clipped, since
// it ends with its answers.
func (r *Result) reasons() []string {
	for _, row := range r.Rows {
		if row.Status == inDoubt {
			return []string{"", fmt.Sprintf("With %s, a run had no verdict: %s", row.Class, printable.Text(row.Reason))}
		}
	}
	for _, row := range r.Rows {
		if row.Reason != "" {
			return []string{"", fmt.Sprintf("With %s, a run had no verdict: %s", row.Class, clipped(row.Reason))}
		}
	}
	return nil
}

// examples returns the commands that show why rows are weakened. A failure is listed for its mildest class only.
func (r *Result) examples() (lines []string) {
	var listed []string
	add := func(row *Row, e Example) {
		lines = append(lines, fmt.Sprintf("  with %s: %s, in %s", row.Class, e.What, printable.Count(e.Runs, "run")))
		if !strings.Contains(e.Detail, e.Place) {
			lines = append(lines, "    "+clipped("at "+e.Place+", "+e.Detail))
		} else if e.Detail != "" {
			lines = append(lines, "    "+clipped(e.Detail))
		}
		lines = append(lines, "    "+e.Command)
	}
	for _, row := range r.Rows {
		for _, e := range row.Weaknesses {
			add(row, e)
		}
		for _, e := range row.Failures {
			if !slices.Contains(listed, e.What) {
				listed = append(listed, e.What)
				add(row, e)
			}
		}
	}
	if lines == nil {
		return nil
	}
	return append([]string{"", "These commands show a run of each finding:"}, lines...)
}
