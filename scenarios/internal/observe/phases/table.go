package phases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"schism/sim/printable"
)

// Table lists the phases of a run in order, without gaps.
type Table []Phase

// maxRows is the number of phases that a text has, and maxFaults the number of faults in one row.
const (
	maxRows   = 8
	maxFaults = 4
)

// Text returns the lines of the table for a story, whose labels have the given width.
func (t Table) Text(labelWidth int) string {
	if len(t) == 0 {
		return ""
	}

	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	row := func(label, noLeader string, rest ...string) {
		if t[0].NoLeader != nil {
			rest = slices.Insert(rest, 0, noLeader)
		}
		fmt.Fprintf(w, "  %-*s\t%s\n", labelWidth-1, label, strings.Join(rest, "\t"))
	}

	row("phase", "no leader with quorum", "writes answered", "median", "faults")
	for _, p := range t.worst() {
		row(seconds(p.From)+" to "+seconds(p.To), length(p.noLeader()), p.writes(), length(p.Median), p.faults())
	}
	w.Flush()

	if len(t) > maxRows {
		fmt.Fprintf(&b, "  %-*s these are the worst %d of %d phases; --json has all\n", labelWidth, "", maxRows, len(t))
	}
	return b.String()
}

// worst returns up to maxRows phases in order. It prefers a long time without a leader, and then unsuccessful writes.
func (t Table) worst() Table {
	rows := slices.SortedStableFunc(slices.Values(t), func(a, b Phase) int {
		return cmp.Or(cmp.Compare(b.noLeader(), a.noLeader()), cmp.Compare(b.Tried-b.Succeeded, a.Tried-a.Succeeded),
			cmp.Compare(b.Median, a.Median))
	})
	rows = rows[:min(len(rows), maxRows)]
	slices.SortFunc(rows, func(a, b Phase) int { return cmp.Compare(a.From, b.From) })
	return rows
}

func (p *Phase) noLeader() time.Duration {
	if p.NoLeader == nil {
		return 0
	}
	return *p.NoLeader
}

// writes returns a text such as "3 of 9, +2 later".
func (p *Phase) writes() string {
	switch {
	case p.Tried == 0 && p.Waiting > 0:
		return fmt.Sprintf("%d waiting", p.Waiting)
	case p.Tried == 0:
		return "none tried"
	case p.Late > 0:
		return fmt.Sprintf("%d of %d, +%d later", p.Succeeded, p.Tried, p.Late)
	}
	return fmt.Sprintf("%d of %d", p.Succeeded, p.Tried)
}

// faults returns a text such as "split 2|3: {n1 n2} acknowledged 0, {n3 n4 n5} 9".
func (p *Phase) faults() string {
	hidden := max(0, len(p.Faults)-maxFaults)
	text := cmp.Or(printable.Line(strings.Join(p.Faults[hidden:], "; ")), "none")
	if hidden > 0 {
		text = fmt.Sprintf("%d more; %s", hidden, text)
	}
	if p.Tried == 0 {
		return text
	}

	format := ": {%s} acknowledged %d"
	for _, side := range p.Sides {
		text += fmt.Sprintf(format, strings.Join(side.Servers, " "), side.Acknowledged)
		format = ", {%s} %d"
	}
	return text
}

// seconds returns a time of the run with up to three decimals.
func seconds(d time.Duration) string {
	ms := d.Round(time.Millisecond).Milliseconds()
	return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%03d", ms/1000, ms%1000), "0"), ".") + "s"
}

// length returns a rounded duration, or a dash for 0.
func length(d time.Duration) string {
	switch {
	case d == 0:
		return "-"
	case d >= time.Second:
		return seconds(d)
	case d < time.Millisecond:
		return d.Round(time.Microsecond).String()
	}
	return d.Round(time.Millisecond).String()
}
