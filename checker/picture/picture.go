// Package picture draws histories of clients as a page for browsers. Time goes down, and each client has a column:
//
//	h := picture.History{Title: "stale.edn", Verdict: "invalid: ...", Ops: ops, Notes: notes}
//	err := picture.Write(file, h)
//
// Equal histories give equal pages. A page has no scripts and loads nothing, and all texts in it stay texts.
//
// This package serves schism's other packages, and is not stable API.
package picture

import (
	"bufio"
	"cmp"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"

	"schism/sim/printable"
)

// History is a history as it is drawn.
type History struct {
	Title string
	// Verdict has lines for people.
	Verdict string
	// Ops has the operations of the [Window] in the order of their calls, and Total is the number of all.
	Ops   []Op
	Total int
	// Notes has faults and other events, in their order.
	Notes []Note
}

// Op is an operation.
type Op struct {
	Client, Text string
	// Line is the line of the operation in its file.
	Line int
	// Call and Return order it among the other events of the history. An unknown outcome has the Return Never.
	Call, Return uint64
	// Failed is set if the operation did not happen.
	Failed bool
	// Core is set if the operation is part of a violation, and Blocked if it cannot be explained.
	Core, Blocked bool
}

// Never is the return of an operation with an unknown outcome.
const Never = ^uint64(0)

// Note is a fault or another event.
type Note struct {
	Seq  uint64
	Text string
}

// maxDrawn is the number of operations that a page shows of a history. Browsers are slow with more.
const maxDrawn = 4000

// The measures of a page, in pixels.
const (
	rowHeight   = 20
	columnWidth = 190
	noteWidth   = 260
)

// style has the colours of a page.
const style = `body{font:13px system-ui,sans-serif;color:#11171c;margin:16px}
pre{white-space:pre-wrap}
.history{position:relative;border-top:1px solid #c9d1d6}
.history>*{position:absolute;box-sizing:border-box;overflow:hidden;white-space:nowrap;text-overflow:ellipsis}
.client{font-weight:600;top:2px}
.op{width:180px;padding:0 6px;line-height:15px;border:1px solid #7b8a95;border-radius:3px;background:#dbe5ec}
.unknown{border-style:dashed;background:#fff}
.failed{color:#4a5761;background:#fff}
.core{border:2px solid #11171c;background:#ffe9a8}
.blocked{border:2px solid #b3261e;background:#f9d6d3}
.op:hover{width:auto;z-index:1;overflow:visible}
.note{left:0;right:0;border-top:1px dashed #4a5761;color:#4a5761}
`

// Write writes a page with histories.
func Write(w io.Writer, histories ...History) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>Histories</title>\n"+
		"<style>%s</style>\n<p>Time goes down. The frames are operations, from their call to their return. Dashed\n"+
		"ones have an unknown outcome, and grey ones did not happen. A violation needs the yellow ones, and the\n"+
		"red one cannot be explained.\n", style)
	for i := range histories {
		histories[i].write(b)
	}
	b.WriteString("</html>\n")
	return b.Flush()
}

// write writes the history.
func (h *History) write(b *bufio.Writer) {
	fmt.Fprintf(b, "<h2>%s</h2>\n<pre>%s</pre>\n", html.EscapeString(h.Title), html.EscapeString(h.Verdict))
	if len(h.Ops) < h.Total {
		fmt.Fprintf(b, "<p>The picture has %d of %s.\n", len(h.Ops), printable.Count(h.Total, "operation"))
	}
	rows := rowsOf(h.Ops, h.Notes)
	columns, names := columnsOf(h.Ops)
	fmt.Fprintf(b, `<div class="history" style="width:%dpx;height:%dpx">`+"\n", noteWidth+columnWidth*len(names),
		rowHeight*(len(rows)+2))
	for i, name := range names {
		fmt.Fprintf(b, `<div class="client" style="left:%dpx">%s</div>`+"\n", noteWidth+columnWidth*i,
			html.EscapeString(name))
	}
	for _, n := range h.Notes {
		text := html.EscapeString(n.Text)
		fmt.Fprintf(b, `<div class="note" style="top:%dpx" title="%s">%s</div>`+"\n", rowHeight*rows[n.Seq], text, text)
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		top, height := rowHeight*rows[op.Call], rowHeight
		if op.Return != Never {
			height = max(1, rows[op.Return]-rows[op.Call]) * rowHeight
		}
		fmt.Fprintf(b, `<div class="%s" style="left:%dpx;top:%dpx;height:%dpx" title="line %d">%s</div>`+"\n",
			op.class(), noteWidth+columnWidth*columns[i], top, height-2, op.Line, html.EscapeString(op.Text))
	}
	b.WriteString("</div>\n")
}

// class returns the classes of the frame of an operation.
func (o *Op) class() string {
	classes := []string{"op"}
	if o.Return == Never {
		classes = append(classes, "unknown")
	}
	if o.Failed {
		classes = append(classes, "failed")
	}
	if o.Blocked {
		classes = append(classes, "blocked")
	} else if o.Core {
		classes = append(classes, "core")
	}
	return strings.Join(classes, " ")
}

// Window returns the indexes from the first up to the last operation that a page should show of so many: all, or those
// before the end of the violation. lastCore is the index of the last operation that the violation needs.
func Window(total, lastCore int) (first, last int) {
	last = min(total, max(maxDrawn, lastCore+1+maxDrawn/20))
	return max(0, last-maxDrawn), last
}

// rowsOf returns the row of each event, from 1.
func rowsOf(ops []Op, notes []Note) map[uint64]int {
	var events []uint64
	for i := range ops {
		if events = append(events, ops[i].Call); ops[i].Return != Never {
			events = append(events, ops[i].Return)
		}
	}
	for _, n := range notes {
		events = append(events, n.Seq)
	}
	slices.Sort(events)
	rows := make(map[uint64]int, len(events))
	for i, event := range slices.Compact(events) {
		rows[event] = i + 2
	}
	return rows
}

// columnsOf returns the column of each operation, and the names of the columns. A client has more than one if its
// operations overlap.
func columnsOf(ops []Op) (columns []int, names []string) {
	type column struct {
		name string
		free uint64
	}
	var all []column
	byName := make(map[string][]int)
	columns = make([]int, len(ops))
	for i := range ops {
		op, at := &ops[i], -1
		for _, c := range byName[op.Client] {
			if all[c].free <= op.Call {
				at = c
				break
			}
		}
		if at < 0 {
			at = len(all)
			all, byName[op.Client] = append(all, column{name: op.Client}), append(byName[op.Client], at)
		}
		all[at].free, columns[i] = op.Return, at
		if op.Return == Never {
			all[at].free = op.Call + 1 // its frame has one row
		}
	}
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Or(cmp.Compare(len(all[i].name), len(all[j].name)), cmp.Compare(all[i].name, all[j].name))
	})
	places := make([]int, len(all))
	for place, at := range order {
		places[at], names = place, append(names, all[at].name)
	}
	for i := range columns {
		columns[i] = places[columns[i]]
	}
	return columns, names
}
