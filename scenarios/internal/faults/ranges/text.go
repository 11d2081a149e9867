package ranges

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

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
	if t.isInstant() {
		g.Columns = []string{t.From.String()}
	}

	if len(g.Columns) > maxColumns {
		g.mergeColumns()
	}
	for _, s := range signs {
		hasSign := func(c Cell) bool { return c.Sign() == s.sign }
		if slices.ContainsFunc(t.Rows, func(row Row) bool { return slices.ContainsFunc(row.Cells, hasSign) }) {
			g.Legend = append(g.Legend, s.sign+" "+s.legend)
		}
	}
	if t.showsSurvivors() {
		g.Legend = append(g.Legend, "n1 [1 2]: the last new leader during the fault, and the terms of the declared "+
			"entries that end up committed")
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
	outcome Outcome
	// upTo, if not 0, limits the sign to the runs whose Result.NoLeader is shorter.
	upTo         time.Duration
	sign, legend string
}{
	{Acknowledged, 0, "A", "acknowledged"},
	{Kept, 0, "k", "not acknowledged, yet kept"},
	{Gone, 0, "-", "not acknowledged, and gone"},
	{Unread, 0, "u", "not acknowledged, and no read shows its fate"},
	{Valid, 1, ".", "none"},
	{Valid, time.Second, "<1", "under 1s"},
	{Valid, 10 * time.Second, "<10", "under 10s"},
	{Valid, math.MaxInt64, "10+", "10s or more"},
	{Valid, 0, "v", "valid"},
	{Violation, 0, "X", "violation"},
	{NoVerdict, 0, "?", "no verdict, or a known finding"},
	{Strayed, 0, "!", "differs from the base run before its fault"},
	{NotRun, 0, "_", "not run"},
}

// Sign returns the short text of a cell, which may be nil.
func (c *Cell) Sign() string {
	if c == nil {
		return " "
	}
	if c.showsSurvivors() && c.Leader == 0 {
		return "no new leader " + printable.Line(c.Survivors)
	}
	if c.showsSurvivors() {
		return c.Leader.String() + " " + printable.Line(c.Survivors)
	}
	for _, s := range signs {
		if s.outcome == c.Outcome && (s.upTo == 0 || c.NoLeader != nil && min(*c.NoLeader, time.Hour) < s.upTo) {
			return s.sign
		}
	}
	return "?"
}

// showsSurvivors reports whether the sign of c is its leader with the declared entries that survive.
func (c Cell) showsSurvivors() bool { return c.Outcome == Valid && c.Survivors != "" }

func (t *Table) showsSurvivors() bool {
	shows := func(row Row) bool { return slices.ContainsFunc(row.Cells, Cell.showsSurvivors) }
	return slices.ContainsFunc(t.Rows, shows)
}

// Worst returns the first of the valid runs with the longest time without a leader. It returns nil if the cells show
// no such time.
func (t *Table) Worst() (worst *Cell) {
	for _, row := range t.Rows {
		for i, c := range row.Cells {
			if c.Outcome == Valid && c.Survivors == "" && c.NoLeader != nil &&
				(worst == nil || *c.NoLeader > *worst.NoLeader) {
				worst = &row.Cells[i]
			}
		}
	}
	return worst
}

// WorstText describes the result of Worst, or returns "" if no run has lacked a leader.
func (t *Table) WorstText() string {
	switch worst := t.Worst(); {
	case worst == nil || *worst.NoLeader == 0:
		return ""
	case *worst.NoLeader == math.MaxInt64:
		return fmt.Sprintf("with %q, no leader had a quorum in the end", worst.Line)
	default:
		return fmt.Sprintf("the longest time without a leader is %v, with %q", worst.NoLeader.Round(time.Millisecond),
			worst.Line)
	}
}

// AnswersText returns the lines on Answers, or nil.
func (t *Table) AnswersText() (lines []string) {
	for _, answer := range t.Answers {
		lines = append(lines, "with the fault at the end of the range, call "+answer)
	}
	return lines
}

// Heading says what the cells describe.
func (t *Table) Heading() string {
	subject := "the result"
	switch {
	case t.Write != "":
		subject = fmt.Sprintf("the fate of %q", t.Write)
	case t.showsSurvivors():
		subject = "the leader and the declared entries that survive"
	case t.Worst() != nil:
		subject = "the time without a leader that has a quorum"
	}
	if t.isInstant() {
		return subject + ", if the fault begins at"
	}
	return subject + ", if the fault begins just before"
}

// Text returns the lines of the table.
func (t *Table) Text() string {
	g := t.Grid()
	rows := t.withMajoritiesJoined(g.Rows)
	var b strings.Builder
	for _, line := range t.AnswersText() {
		b.WriteString(line + "\n")
	}

	w := tabwriter.NewWriter(&b, 0, 0, 1, ' ', 0)
	if t.isInstant() {
		fmt.Fprintf(w, "%s %v\n\n", t.Heading(), t.From)
		for _, row := range rows {
			fmt.Fprintf(w, "  %s  \t%s\n", row.Title, row.Cells[0].Sign())
		}
	} else {
		fmt.Fprintln(w, t.Heading())
		writeColumns(w, g.Columns, rows)
	}
	w.Flush()

	b.WriteString("\n  " + strings.Join(g.Legend, "   ") + "\n")
	if worst := t.WorstText(); worst != "" {
		b.WriteString("  " + worst + "\n")
	}
	return b.String()
}

// writeColumns writes the numbered titles of the columns, and then the rows below these numbers.
func writeColumns(w *tabwriter.Writer, columns []string, rows []GridRow) {
	const perLine = 3
	for i, title := range columns {
		end := "  \t"
		if i%perLine == perLine-1 || i == len(columns)-1 {
			end = "\n"
		}
		fmt.Fprintf(w, "  %2d %s%s", i+1, title, end)
	}

	for first := 0; first < len(columns); first += maxColumns {
		last := min(first+maxColumns, len(columns))
		var numbers []string
		for i := first; i < last; i++ {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
		fmt.Fprintf(w, "\n\t%s\n", strings.Join(numbers, "\t"))
		for _, row := range rows {
			fmt.Fprintf(w, "  %s  \t%s\n", row.Title, strings.Join(row.signs()[first:last], "\t"))
		}
	}
}

// span returns "from 2s to 2.02s", or "at 2s".
func (t *Table) span() string {
	if t.isInstant() {
		return fmt.Sprintf("at %v", t.From)
	}
	return fmt.Sprintf("from %v to %v", t.From, t.To)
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
	instants := "at every instant " + t.span()
	limit := "the claim covers safety only"
	switch {
	case t.isInstant():
		instants = t.span()
	case !t.IsExact:
		instants = "just before each event that concerns it " + t.span()
		limit = "this fault is no cut, so other instants can give other runs"
	}
	activity := fmt.Sprintf("during the fault, %s elected a leader, and %d acknowledged a write",
		printable.Count(n.Elected, "run"), n.Acknowledged)
	if n.Elected+n.Acknowledged == 0 {
		activity = "warning: during the fault, no run elected a leader or acknowledged a write, so this shows little"
	}

	return []string{
		fmt.Sprintf("%s, %s: %s, all valid", faults, instants, printable.Count(n.Runs, "run")),
		fmt.Sprintf("  not varied: the delays, timeouts and ties of seed %d, and the other calls and faults", t.Seed),
		"  " + limit,
		"  " + activity}
}

// Shortfall returns the sentence on a sweep that is not complete.
func (t *Table) Shortfall() string {
	n := t.Counts()
	text := fmt.Sprintf("no claim for %s %s with seed %d: %d of %s valid", t.Fault, t.span(), t.Seed,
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
