package command

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/scenarios/harness"
)

// writeCoverage prints the number of times that each kind of fault happened, that it had an effect, and that it hit the
// cluster in each state. A dot stands for 0, so that gaps are seen. The states that do not fit the given number of
// columns follow in further tables; 0 is no limit.
func writeCoverage(w io.Writer, c *harness.Coverage, columns int) error {
	rows := [][]string{append([]string{"fault", "times", "met"}, c.States...)}
	for _, row := range c.Rows {
		cells := []string{row.Fault, strconv.Itoa(row.Times), count(row.Met)}
		for _, n := range row.In {
			cells = append(cells, count(n))
		}
		rows = append(rows, cells)
	}
	widths := make([]int, len(rows[0]))
	for _, cells := range rows {
		for i, cell := range cells {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	var tables []string
	for from, to := 1, 1; from < len(widths); from = to {
		for used := 2 + widths[0]; to < len(widths); to++ {
			if used += 2 + widths[to]; columns > 0 && used > columns && to > from {
				break
			}
		}
		var b strings.Builder
		for _, cells := range rows {
			fmt.Fprintf(&b, "  %-*s", widths[0], cells[0])
			for i := from; i < to; i++ {
				fmt.Fprintf(&b, "  %*s", widths[i], cells[i])
			}
			b.WriteByte('\n')
		}
		tables = append(tables, b.String())
	}
	_, err := io.WriteString(w, strings.Join(tables, "\n"))
	return err
}

// count returns n, or a dot for none.
func count(n int) string {
	if n == 0 {
		return "·"
	}
	return strconv.Itoa(n)
}
