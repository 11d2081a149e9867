package picture

import (
	"cmp"
	"fmt"
	"html"
	"io"
	"slices"
	"unicode/utf8"
)

// The measures of a diagram, in pixels, and the greatest number of characters in a frame.
const (
	laneHeight, topMargin = 44, 26
	eventWidth, letter    = 30, 8
	maxLetters            = 40
)

// diagram places operations on lanes. Its axis keeps the order of events, and gives each text the room that it needs.
type diagram struct {
	ops   []Op
	notes []Note
	// ends holds the event at which the frame of each operation ends, and lanes its lane.
	ends  []uint64
	lanes []int
	names []string
	// x maps an event to its place.
	x     map[uint64]int
	width int
}

// newDiagram returns the diagram of ops. If open is set, an operation with an unknown outcome extends to the end.
func newDiagram(ops []Op, notes []Note, open bool) *diagram {
	d := &diagram{ops: ops, notes: notes, x: map[uint64]int{}}
	var events []uint64
	ending := map[uint64][]Op{}
	for _, op := range ops {
		end := op.Return
		if end == Never && !open {
			end = op.Call + 1
		}
		d.ends, events, ending[end] = append(d.ends, end), append(events, op.Call, end), append(ending[end], op)
	}
	for _, n := range notes {
		events = append(events, n.Seq)
	}
	slices.Sort(events)
	for _, event := range slices.Compact(events) {
		for _, op := range ending[event] {
			d.width = max(d.width, d.x[op.Call]+widthOf(op.Text))
		}
		d.x[event], d.width = d.width, d.width+eventWidth
	}
	d.assignLanes()
	return d
}

// widthOf returns the width of a frame for text.
func widthOf(text string) int { return letter * (2 + min(maxLetters, utf8.RuneCountInString(text))) }

// fitted returns as much of text as fits a frame of the given width, as HTML.
func fitted(text string, width int) string {
	if room := max(1, width/letter-2); utf8.RuneCountInString(text) > room {
		text = fmt.Sprintf("%.*s…", room-1, text)
	}
	return html.EscapeString(text)
}

// assignLanes gives each client a lane, and more than one if its operations overlap.
func (d *diagram) assignLanes() {
	free := map[string][]uint64{} // the event from which each lane of a client is free
	for i, op := range d.ops {
		lane := slices.IndexFunc(free[op.Client], func(from uint64) bool { return from <= op.Call })
		if lane < 0 {
			lane, d.names = len(free[op.Client]), append(d.names, op.Client)
			free[op.Client] = append(free[op.Client], 0)
		}
		free[op.Client][lane], d.lanes = d.ends[i], append(d.lanes, lane)
	}
	slices.SortFunc(d.names, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	for i, op := range d.ops {
		d.lanes[i] += slices.Index(d.names, op.Client)
	}
}

// middle returns the height of the line of a lane.
func middle(lane int) int { return topMargin + laneHeight*lane + laneHeight/3 }

// write writes the diagram.
func (d *diagram) write(w io.Writer) {
	height, margin := topMargin+laneHeight*len(d.names), 0
	for _, name := range d.names {
		margin = max(margin, widthOf(name))
	}
	fmt.Fprintf(w, `<div class="diagram" tabindex="0"><svg class="names" width="%d" height="%d">`, margin, height)
	for lane, name := range d.names {
		fmt.Fprintf(w, `<text y="%d">%s</text>`, middle(lane), fitted(name, margin))
	}
	right := d.width + letter*maxLetters*min(1, len(d.notes))
	fmt.Fprintf(w, "</svg>\n"+`<svg width="%d" height="%d">`, right, height)
	for lane := range d.names {
		fmt.Fprintf(w, `<path d="M0 %dH%d"/>`, middle(lane), right)
	}
	for _, n := range slices.Backward(d.notes) {
		x := d.x[n.Seq]
		fmt.Fprintf(w, `<g class="note"><title>%s</title><path d="M%d 4V%d"/><text x="%d" y="12">%s</text></g>`+"\n",
			html.EscapeString(n.Text), x, height, x+4, fitted(n.Text, right-x))
		right = x
	}
	for i, op := range d.ops {
		x, y, width := d.x[op.Call], middle(d.lanes[i]), d.x[d.ends[i]]-d.x[op.Call]
		fmt.Fprintf(w, `<g class="%s"><title>line %d: %s</title><rect x="%d" y="%d" width="%d" height="22" rx="3"/>`+
			`<text x="%d" y="%d">%s</text></g>`+"\n", op.class(), op.Line, html.EscapeString(op.Text), x, y-11, width,
			x+letter, y, fitted(op.Text, width))
	}
	d.writeOrder(w)
	fmt.Fprint(w, "</svg></div>\n")
}

// writeOrder writes a numbered point within each operation that has an Order, and a line through these points.
func (d *diagram) writeOrder(w io.Writer) {
	var line, points string
	for n, x := 1, 0; ; n++ {
		i := slices.IndexFunc(d.ops, func(op Op) bool { return op.Order == n })
		if i < 0 {
			break
		}
		x = max(x, min(max(x, d.x[d.ops[i].Call])+2*letter, d.x[d.ends[i]]))
		y := middle(d.lanes[i]) + 17
		line += fmt.Sprintf(" %d %d", x, y)
		points += fmt.Sprintf(`<circle cx="%d" cy="%d" r="8"/><text x="%[1]d" y="%[2]d">%d</text>`, x, y, n)
	}
	if line != "" {
		fmt.Fprintf(w, `<path class="order" d="M%s"/><g class="order">%s</g>`, line, points)
	}
}
