package recording

import (
	"bufio"
	"fmt"
	"html"
	"io"

	"schism/sim"
)

// The measures of the picture, in pixels.
const (
	svgWidth  = 1200
	svgLeft   = 70  // where the lines of the nodes begin
	svgRight  = 24  // the room behind their ends
	svgTop    = 150 // the room for the names of the faults, which stand slanted
	svgLane   = 54  // the distance between two nodes
	svgThick  = 14  // the height of a bar
	svgBottom = 40
)

// svgMessages is the greatest number of messages that the picture shows. If there are more, it shows only those that a
// violation needed.
const svgMessages = 600

// svgStyle has the colours of the picture.
const svgStyle = `
text { font: 12px system-ui, sans-serif; fill: #11171c }
.name { font-weight: 600 }
.soft { fill: #4a5761 }
.lane { stroke: #c9d1d6 }
.leads { fill: #ffd02e }
.down { fill: #dbe5ec }
.paused { fill: #dbe5ec; stroke: #4a5761; stroke-dasharray: 3 }
.op { fill: #11171c }
.unknown { fill: none; stroke: #11171c; stroke-dasharray: 4 }
.fault { stroke: #4a5761; stroke-dasharray: 2 3 }
.message { stroke: #7b8a95; stroke-width: .7 }
.needed { stroke: #11171c; stroke-width: 1.6 }
.wrong { stroke: #b3261e; stroke-width: 2 }
`

// spanClasses has the class of each kind of span.
var spanClasses = [...]string{spanLeads: "leads", spanDown: "down", spanPaused: "paused", spanOp: "op",
	spanUnknown: "unknown"}

// WriteSVG writes the run as a picture: time goes to the right, and each node has a line.
func (r *Recording) WriteSVG(w io.Writer) error {
	b := bufio.NewWriter(w)
	height := svgTop + svgLane*(len(r.Nodes)-1) + svgBottom
	fmt.Fprintf(b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" role="img"><title>%s</title>`+
		"<style>%s</style>\n"+`<rect width="100%%" height="100%%" fill="#fff"/>`+"\n", svgWidth, height,
		html.EscapeString(r.Name), svgStyle)
	for node := 1; node < len(r.Nodes); node++ {
		fmt.Fprintf(b, `<text class="name" x="16" y="%d">%s</text><path class="lane" d="M%d %dH%d"/>`+"\n",
			lane(node)+4, r.Nodes[node], svgLeft, lane(node), svgWidth-svgRight)
	}
	r.svgArrows(b)
	for _, s := range r.spans() {
		x := r.across(s.from)
		fmt.Fprintf(b, `<rect class="%s" x="%.1f" y="%d" width="%.1f" height="%d"><title>%s</title></rect>`+"\n",
			spanClasses[s.kind], x, lane(s.node)-svgThick/2, max(1.5, r.across(s.to)-x), svgThick,
			html.EscapeString(s.text))
	}
	r.svgFaults(b)
	fmt.Fprintf(b, `<text class="soft" x="%d" y="%d">0 s</text><text class="soft" text-anchor="end" x="%d" y="%d">%s`+
		"</text>\n</svg>\n", svgLeft, height-14, svgWidth-svgRight, height-14, r.End)
	return b.Flush()
}

// lane returns the y coordinate of the line of a node.
func lane(node int) int { return svgTop + svgLane*(node-1) + svgLane/2 }

// across returns the x coordinate of a time.
func (r *Recording) across(t sim.Time) float64 {
	return svgLeft + float64(t)/float64(max(1, r.End))*(svgWidth-svgLeft-svgRight)
}

// svgArrows draws the messages.
func (r *Recording) svgArrows(b *bufio.Writer) {
	needed := map[uint64]bool{}
	for _, c := range r.Needed {
		needed[c.Event] = true
	}
	e := &r.Events
	messages := 0
	for _, from := range e.From {
		if from != 0 {
			messages++
		}
	}
	for i, from := range e.From {
		event, cause, class := uint64(i+1), e.Cause[i], "message"
		if needed[event] {
			class = "needed"
		}
		if from == 0 || cause == 0 || messages > svgMessages && !needed[event] {
			continue
		}
		fmt.Fprintf(b, `<path class="%s" d="M%.1f %dL%.1f %d"><title>%s</title></path>`+"\n", class,
			r.across(r.timeOf(cause)), lane(from), r.across(e.At[i]), lane(e.Node[i]), html.EscapeString(r.told(event)))
	}
}

// svgFaults draws the faults and the violations, with their names above.
func (r *Recording) svgFaults(b *bufio.Writer) {
	last := -1.0 // where the last name stands, so that none covers another
	mark := func(at sim.Time, class, text string) {
		x := r.across(at)
		fmt.Fprintf(b, `<path class="%s" d="M%.1f %dV%d"><title>%s</title></path>`, class, x, svgTop,
			lane(len(r.Nodes)-1)+svgLane/2, html.EscapeString(text))
		if x >= last+14 || last < 0 {
			fmt.Fprintf(b, `<text transform="translate(%.1f %d) rotate(-38)">%s</text>`, x+4, svgTop-6,
				html.EscapeString(shortened(text)))
			last = x
		}
		b.WriteByte('\n')
	}
	for _, m := range r.Moments {
		if m.Kind == "fault" {
			mark(m.At, "fault", m.Text)
		}
	}
	for _, v := range r.Found {
		last = -1
		mark(v.At, "wrong", v.ID)
	}
}

// longestLabel is the greatest number of characters of the name of a fault in the picture.
const longestLabel = 36

// shortened returns a text that fits above the picture.
func shortened(text string) string {
	if runes := []rune(text); len(runes) > longestLabel {
		return string(runes[:longestLabel-1]) + "…"
	}
	return text
}
