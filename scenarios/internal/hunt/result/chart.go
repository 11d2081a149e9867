package result

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"schism/scenarios/internal/observe/writegap"
)

// Chart shows the distribution of one duration in several scenarios.
type Chart struct {
	Title string
	// Meaning defines the duration in one sentence, for the page.
	Meaning string `json:",omitempty"`
	// Counted says what ChartRow.Count counts, or is "".
	Counted string `json:",omitempty"`
	// End is the end of the axis, which begins at 0.
	End  time.Duration
	Rows []ChartRow
	// IsDetail makes [Result.ShortText] leave the chart out.
	IsDetail bool `json:",omitempty"`
}

// ChartRow is the distribution in one scenario.
type ChartRow struct {
	Scenario string
	// Each of these may be [writegap.Never].
	Median, P90, Worst time.Duration
	// Seed is that of the run with Worst.
	Seed uint64
	// Bars holds the counts in equal parts of the axis.
	Bars []int
	// Count is nil if it is not known.
	Count *int `json:",omitempty"`
	// IsEmpty is set if the row has only its Count.
	IsEmpty bool `json:",omitempty"`
	// IsOfScript is set if the figures come from the few writes of a script.
	IsOfScript bool `json:",omitempty"`
}

// ticks is the number of the parts of an axis between its labels.
const ticks = 4

// Cover extends the axis beyond d, so that each of its labels is a round number.
func (c *Chart) Cover(d time.Duration) {
	for unit := 100 * time.Microsecond; ; unit *= 10 {
		for _, step := range []time.Duration{10, 15, 20, 25, 30, 40, 50, 75} {
			if end := ticks * step * unit; end > d {
				c.End = max(c.End, end)
				return
			}
		}
	}
}

// heights lists the characters of a histogram in text, from an empty bar to the tallest.
var heights = []rune("·▁▂▃▄▅▆▇█")

// scaled returns the heights of the bars, from 0 to top. Only an empty bar gets 0, and any other at least least, since
// the tail matters most.
func (r *ChartRow) scaled(least, top int) (all []int) {
	tallest := max(slices.Max(r.Bars), 1)
	for _, count := range r.Bars {
		all = append(all, max((count*top+tallest-1)/tallest, min(count, 1)*least))
	}
	return all
}

// columns returns the titles of the figures of a row.
func (c *Chart) columns() []string { return []string{"median", "90 %", "worst", "seed", c.Counted} }

// figures returns a text for each of [Chart.columns], which is a dash if the row has no such figure.
func (r *ChartRow) figures() []string {
	all := []string{lengthText(r.Median), lengthText(r.P90), lengthText(r.Worst), fmt.Sprint(r.Seed), "-"}
	if r.IsEmpty {
		all = slices.Repeat([]string{"-"}, len(all))
	}
	if r.Count != nil {
		all[len(all)-1] = fmt.Sprint(*r.Count)
	}
	return all
}

// name returns the title of the row.
func (r *ChartRow) name() string {
	if r.IsOfScript {
		return r.Scenario + " *"
	}
	return r.Scenario
}

// footnotes explains the marks of the rows.
func footnotes(charts ...Chart) []string {
	for _, c := range charts {
		if slices.ContainsFunc(c.Rows, func(row ChartRow) bool { return row.IsOfScript }) {
			return []string{"* only the script's writes were tried, so this row is not comparable with one that has " +
				"a workload"}
		}
	}
	return nil
}

// lengthText returns a duration with three significant digits, which is the precision of the percentiles.
func lengthText(d time.Duration) string {
	if d == writegap.Never {
		return "never"
	}
	unit := time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit).String()
}

// chartsText returns all charts as one table.
func (r *Result) chartsText() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, c := range r.Charts {
		fmt.Fprintf(w, "%s\t%s\t0 to %s\n", c.Title, strings.Join(c.columns(), "\t"), lengthText(c.End))
		for _, row := range c.Rows {
			var bars []rune
			for _, height := range row.scaled(1, len(heights)-1) {
				bars = append(bars, heights[height])
			}
			fmt.Fprintf(w, "  %s\t%s\t%s\n", row.name(), strings.Join(row.figures(), "\t"), string(bars))
		}
	}
	w.Flush()
	return b.String() + lines("", footnotes(r.Charts...))
}

// The parts of the picture of a row, from its top, in pixels: the counts, the bars, and the labels of the axis.
const countHeight, barHeight, axisHeight = 14, 32, 16

// element returns the table of the chart, and a picture of each row. These stand below it, so that each has the whole
// width of a phone.
func (c *Chart) element() markup {
	table := Table{Title: c.Title, Header: append([]string{"row"}, c.columns()...)}
	for _, row := range c.Rows {
		table.Rows = append(table.Rows, append([]string{row.name()}, row.figures()...))
	}
	all := htmlf("<p>%v The seed is that of the worst run.</p>\n<div class=\"figures\">%v</div>\n%v", c.Meaning,
		table.element(), listElement(footnotes(*c)))

	for _, row := range c.Rows {
		if row.IsEmpty {
			continue
		}
		all += htmlf("<div class=\"distribution\"><b>%v</b>\n"+
			`<svg class="histogram" role="img" aria-label="histogram of %v" height="%v">%v%v</svg></div>`+"\n",
			row.name(), row.Scenario, countHeight+barHeight+axisHeight, c.axis(), row.bars())
	}
	return all
}

// axis returns the lines and the labels of the axis. Positions are in percent of the width.
func (c *Chart) axis() markup {
	const base = countHeight + barHeight
	axis := htmlf(`<line x1="0" x2="100%%" y1="%v" y2="%[1]v"/>`, base)
	for i, anchor := range [ticks + 1]string{"start", "middle", "middle", "middle", "end"} {
		axis += htmlf(`<line x1="%v%%" x2="%[1]v%%" y1="%v" y2="%v"/>`+
			`<text class="tick" x="%[1]v%%" y="%[4]v" text-anchor="%v">%v</text>`,
			100*i/ticks, countHeight, base+3, base+axisHeight-2, anchor, lengthText(c.End/ticks*time.Duration(i)))
	}
	return axis
}

// bars returns the bars of the row, each below its count.
func (r *ChartRow) bars() (all markup) {
	const leastHeight, mostShown = 4, 999 // a longer count would cover its neighbours on a phone
	width := 100 / float64(len(r.Bars))
	for i, height := range r.scaled(leastHeight, barHeight) {
		left := float64(i) * width
		top := countHeight + barHeight - height
		all += htmlf(`<rect x="%v%%" y="%v" width="%v%%" height="%v"><title>%v</title></rect>`, left+width/20, top,
			width*9/10, height, r.Bars[i])
		if count := r.Bars[i]; count > 0 && count <= mostShown {
			all += htmlf(`<text x="%v%%" y="%v" text-anchor="middle">%v</text>`, left+width/2, top-3, count)
		}
	}
	return all
}
