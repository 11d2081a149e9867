package ranges

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"schism/sim"
	"schism/sim/printable"
)

// This file prints a table and its claim.

// Grid is a table in the form in which it is shown.
type Grid struct {
	// Columns describes each column. The fault begins just before that moment.
	Columns []string
	Rows    []GridRow
	// Legend explains the signs that the cells have.
	Legend []string
}

// GridRow has a cell for each column, which is nil if no run stands for it.
type GridRow struct {
	Title string
	Cells []*Cell
}

// maxColumns is the number of columns beyond which equal neighbours are merged. A text has no more side by side.
const maxColumns = 30

// Grid returns t with a cell in each column.
func (t *Table) Grid() Grid {
	var g Grid
	for _, row := range t.Rows {
		shown := GridRow{Title: row.Fault, Cells: make([]*Cell, len(t.Columns))}
		next := 0
		for i := range row.Cells {
			for ; next <= min(row.Cells[i].Column, len(t.Columns)-1); next++ {
				shown.Cells[next] = &row.Cells[i]
			}
		}
		g.Rows = append(g.Rows, shown)
	}
	for _, c := range t.Columns {
		g.Columns = append(g.Columns, c.String())
	}

	if len(g.Columns) > maxColumns {
		g.mergeColumns()
	}
	for _, s := range signs {
		hasOutcome := func(c Cell) bool { return c.Outcome == s.outcome }
		if slices.ContainsFunc(t.Rows, func(row Row) bool { return slices.ContainsFunc(row.Cells, hasOutcome) }) {
			g.Legend = append(g.Legend, strings.Split(s.legend, "\n")...)
		}
	}
	return g
}

// mergeColumns keeps the last of each series of columns with equal signs.
func (g *Grid) mergeColumns() {
	kept, merged := 0, 0
	for i, title := range g.Columns {
		differs := func(row GridRow) bool { return row.Cells[i].Sign() != row.Cells[i+1].Sign() }
		if i+1 < len(g.Columns) && !slices.ContainsFunc(g.Rows, differs) {
			merged++
			continue
		}

		if merged > 0 {
			title += fmt.Sprintf(", and %d earlier", merged)
		}
		g.Columns[kept] = title
		for _, row := range g.Rows {
			row.Cells[kept] = row.Cells[i]
		}
		kept++
		merged = 0
	}

	g.Columns = g.Columns[:kept]
	for i := range g.Rows {
		g.Rows[i].Cells = g.Rows[i].Cells[:kept]
	}
}

// String returns "n5>n2 AppendEntries".
func (c Column) String() string {
	switch {
	case c.IsEnd:
		return "the end of the range"
	case c.Kind == sim.MomentFault:
		return "a call, step or fault"
	case c.Kind == sim.MomentDue:
		return "an event at " + c.To.String()
	}
	return strings.TrimSpace(fmt.Sprintf("%s>%s %s", c.From, c.To, printable.Line(c.Message)))
}

var signs = []struct {
	outcome      Outcome
	sign, legend string
}{
	{Acknowledged, "A", "A acknowledged"},
	{Kept, "k", "k not acknowledged, yet kept"},
	{Gone, "-", "- not acknowledged, and gone"},
	{Unread, "u", "u not acknowledged, and no read shows its fate"},
	{Valid, ".", "a server: it won the last election before the fault ended\n. no election succeeded"},
	{Violation, "X", "X violation"},
	{NoVerdict, "?", "? no verdict, or a known finding"},
	{Strayed, "!", "! differs from the base run before its fault"},
	{NotRun, "_", "_ not run"},
}

// Sign returns the short text of a cell, which may be nil.
func (c *Cell) Sign() string {
	if c == nil {
		return " "
	}
	if c.Outcome == Valid && c.Leader != 0 {
		return c.Leader.String()
	}
	for _, s := range signs {
		if s.outcome == c.Outcome {
			return s.sign
		}
	}
	return "?"
}

// Heading says what the cells describe.
func (t *Table) Heading() string {
	hasLeader := func(r Row) bool { return slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Leader != 0 }) }
	subject := "the result"
	switch {
	case t.Write != "":
		subject = fmt.Sprintf("the fate of %q", t.Write)
	case slices.ContainsFunc(t.Rows, hasLeader):
		subject = "the new leader"
	}
	return subject + ", if the fault begins just before"
}

// Text returns the lines of the table.
func (t *Table) Text() string {
	g := t.Grid()
	rows := t.withMajoritiesJoined(g.Rows)
	var b strings.Builder
	b.WriteString(t.Heading() + "\n")
	w := tabwriter.NewWriter(&b, 0, 0, 1, ' ', 0)
	const perLine = 3
	for i, title := range g.Columns {
		end := "  \t"
		if i%perLine == perLine-1 || i == len(g.Columns)-1 {
			end = "\n"
		}
		fmt.Fprintf(w, "  %2d %s%s", i+1, title, end)
	}

	for first := 0; first < len(g.Columns); first += maxColumns {
		last := min(first+maxColumns, len(g.Columns))
		var numbers []string
		for i := first; i < last; i++ {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
		fmt.Fprintf(w, "\n\t%s\n", strings.Join(numbers, "\t"))
		for _, row := range rows {
			fmt.Fprintf(w, "  %s  \t%s\n", row.Title, strings.Join(row.signs()[first:last], "\t"))
		}
	}
	w.Flush()
	return b.String() + "\n  " + strings.Join(g.Legend, "   ") + "\n"
}

func (row GridRow) signs() (all []string) {
	for _, c := range row.Cells {
		all = append(all, c.Sign())
	}
	return all
}

// withMajoritiesJoined returns the rows of the grid of t with a single one for the splits that leave the leader with a
// majority, if these all have the same signs.
func (t *Table) withMajoritiesJoined(rows []GridRow) []GridRow {
	var joined, others []GridRow
	for i, row := range rows {
		if t.Rows[i].KeepsLeader {
			joined = append(joined, row)
		} else {
			others = append(others, row)
		}
	}
	differs := func(row GridRow) bool { return !slices.Equal(row.signs(), joined[0].signs()) }
	if len(joined) < 2 || slices.ContainsFunc(joined, differs) {
		return rows
	}
	title := fmt.Sprintf("%d splits with %s in the majority", len(joined), t.Leader)
	return append([]GridRow{{title, joined[0].Cells}}, others...)
}

// Claim returns the lines that say what the sweep has shown.
func (t *Table) Claim() []string {
	n := t.Counts()
	if !n.IsComplete {
		return []string{t.Shortfall()}
	}

	faults := t.Fault
	if t.Fault == "split any" {
		faults = fmt.Sprintf("every split of %d servers (%d)", t.Servers, len(t.Rows))
	} else if len(t.Rows) > 1 {
		faults = fmt.Sprintf("every %q (%d)", t.Fault, len(t.Rows))
	}
	instants := "at every instant"
	limit := "the claim covers safety only"
	if !t.IsExact {
		instants = "just before each event that concerns it"
		limit = "this fault is no cut, so other instants can give other runs"
	}
	activity := fmt.Sprintf("during the fault, %s elected a leader, and %d acknowledged a write",
		printable.Count(n.Elected, "run"), n.Acknowledged)
	if n.Elected+n.Acknowledged == 0 {
		activity = "warning: during the fault, no run elected a leader or acknowledged a write, so this shows little"
	}

	return []string{
		fmt.Sprintf("%s, %s from %v to %v: %s, all valid", faults, instants, t.From, t.To,
			printable.Count(n.Runs, "run")),
		fmt.Sprintf("  not varied: the delays, timeouts and ties of seed %d, and the other calls and faults", t.Seed),
		"  " + limit,
		"  " + activity}
}

// Shortfall returns the sentence on a sweep that is not complete.
func (t *Table) Shortfall() string {
	n := t.Counts()
	text := fmt.Sprintf("no claim for %s from %v to %v with seed %d: %d of %s valid", t.Fault, t.From, t.To, t.Seed,
		n.Valid, printable.Count(n.Runs, "run"))
	if n.Violations > 0 {
		text += fmt.Sprintf(", %d with a violation", n.Violations)
	}
	if n.Strayed > 0 {
		text += fmt.Sprintf("; %d did not repeat the base run up to the fault", n.Strayed)
	}
	if t.Differs {
		text += "; the shards have different lists of runs"
	}
	return text
}
