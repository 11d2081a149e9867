// Package picture draws histories of clients as a page for browsers. Time runs to the right, and each client has a
// lane:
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
	_ "embed"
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
	// Order is its place, from 1, in an order that is legal without the blocked reply; 0 is none.
	Order int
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

//go:embed style.css
var style string

// legend explains a diagram.
const legend = `<p class="legend">Time runs to the right, not to scale. A frame is an operation, from its call to its
return; dashed: unknown outcome; struck out: failed. Yellow: part of the counterexample. Red: no order allows its reply.
Numbers: an order that is legal without that reply.</p>
`

// Write writes a page with histories.
func Write(w io.Writer, histories ...History) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>Histories</title>\n"+
		"<style>%s</style>\n<main>\n", style)
	for i := range histories {
		histories[i].write(b)
	}
	b.WriteString("</main></html>\n")
	return b.Flush()
}

// write writes the verdict, the counterexample alone if there is one, and all operations.
func (h *History) write(b *bufio.Writer) {
	first, details, _ := strings.Cut(strings.TrimPrefix(h.Verdict, h.Title+": "), "\n")
	verdict, reason, _ := strings.Cut(first, ": ")
	fmt.Fprintf(b, "<section><p><strong class=\"%s\">%[1]s</strong> %s</p>\n<h1>%s</h1>\n", html.EscapeString(verdict),
		html.EscapeString(h.Title), html.EscapeString(reason))
	core := slices.DeleteFunc(slices.Clone(h.Ops), func(op Op) bool { return !op.Core })
	if len(core) > 0 {
		newDiagram(core, nil, true).write(b)
	}
	fmt.Fprintf(b, "%s<pre>%s</pre>\n", legend, html.EscapeString(details))
	if len(core) < h.Total || len(h.Notes) > 0 {
		fmt.Fprintf(b, "<h2>The history: %d of %s</h2>\n", len(h.Ops), printable.Count(h.Total, "operation"))
		newDiagram(h.Ops, h.Notes, false).write(b)
	}
	b.WriteString("</section>\n")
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
