package result

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// Chart shows the distribution of one duration in several scenarios.
type Chart struct {
	Title string
	// End is the end of the axis, which begins at 0.
	End  time.Duration
	Rows []ChartRow
	// IsDetail makes [Result.ShortText] leave the chart out.
	IsDetail bool `json:",omitempty"`
}

// ChartRow is the distribution in one scenario.
type ChartRow struct {
	Scenario           string
	Median, P90, Worst time.Duration
	// Seed is that of the run with Worst.
	Seed uint64
	// Bars holds the counts in equal parts of the axis.
	Bars []int
}

// heights lists the characters of a histogram in text, from an empty bar to the tallest.
var heights = []rune("·▁▂▃▄▅▆▇█")

// scaled returns the heights of the bars, from 0 to top. Only an empty bar gets 0, since the tail matters most.
func (r *ChartRow) scaled(top int) (all []int) {
	tallest := max(slices.Max(r.Bars), 1)
	for _, count := range r.Bars {
		all = append(all, (count*top+tallest-1)/tallest)
	}
	return all
}

// header returns the titles of the columns.
func (c *Chart) header() []any {
	return []any{c.Title, "median", "90 %", "worst", "seed", fmt.Sprintf("0 to %v", threeDigits(c.End))}
}

// cells returns the columns of a row before its histogram.
func (r *ChartRow) cells() []any {
	return []any{r.Scenario, threeDigits(r.Median), threeDigits(r.P90), threeDigits(r.Worst), r.Seed}
}

// threeDigits rounds a duration to three significant digits, which is the precision of the percentiles.
func threeDigits(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit)
}

// chartsText returns all charts as one table.
func (r *Result) chartsText() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, c := range r.Charts {
		fmt.Fprintf(w, "%v\t%v\t%v\t%v\t%v\t%v\n", c.header()...)
		for _, row := range c.Rows {
			var bars []rune
			for _, height := range row.scaled(len(heights) - 1) {
				bars = append(bars, heights[height])
			}
			fmt.Fprintf(w, "  %v\t%v\t%v\t%v\t%v\t%v\n", append(row.cells(), string(bars))...)
		}
	}
	w.Flush()
	return b.String()
}

// element returns the chart as a table with a picture in each row.
func (c *Chart) element() markup {
	const top, width = 32, 10 // of a bar, in pixels
	header := c.header()
	header[0] = "scenario"
	table := htmlf("<tr><th>%v</th><th>%v</th><th>%v</th><th>%v</th><th>%v</th><th>%v</th></tr>\n", header...)
	for _, row := range c.Rows {
		var bars markup
		part := c.End / time.Duration(len(row.Bars))
		for i, height := range row.scaled(top) {
			from := time.Duration(i) * part
			bars += htmlf(`<rect x="%v" y="%v" width="%v" height="%v"><title>%v from %v to %v</title></rect>`, i*width,
				top-height, width-1, height, row.Bars[i], threeDigits(from), threeDigits(from+part))
		}
		picture := htmlf(`<svg class="histogram" role="img" aria-label="histogram of %v" `+
			`width="%v" height="%v">%v</svg>`, row.Scenario, len(row.Bars)*width, top, bars)
		table += htmlf("<tr><td>%v</td><td>%v</td><td>%v</td><td>%v</td><td>%v</td><td>%v</td></tr>\n",
			append(row.cells(), picture)...)
	}
	return htmlf("<div class=\"table\" tabindex=\"0\"><table>\n%v</table></div>\n", table)
}
