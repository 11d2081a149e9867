package recording

import (
	"bufio"
	"encoding/json"
	"io"
	"slices"
)

// WriteShiViz writes the events with vector clocks, as ShiViz reads them with its standard expression: the event on one
// line, the node and its clock on the next. Only messages order the events of different nodes.
func (r *Recording) WriteShiViz(w io.Writer) error {
	b := bufio.NewWriter(w)
	clocks := make([][]uint64, len(r.Nodes)) // the last one of each node
	for i := range clocks {
		clocks[i] = make([]uint64, len(r.Nodes))
	}
	sent := r.clocksSent()
	for i, node := range r.Events.Node {
		event, clock := uint64(i+1), clocks[node]
		clock[node]++
		if before := sent[r.Events.Cause[i]]; before != nil {
			for n := range clock {
				clock[n] = max(clock[n], before[n])
			}
		}
		if _, sends := sent[event]; sends {
			sent[event] = slices.Clone(clock)
		}
		b.WriteString(r.told(event) + "\n" + r.host(node) + " " + r.clock(clock) + "\n")
	}
	return b.Flush()
}

// clocksSent returns a map with a key for each event that has sent a message which arrived.
func (r *Recording) clocksSent() map[uint64][]uint64 {
	sent := map[uint64][]uint64{}
	for _, cause := range r.Events.Cause {
		if cause != 0 {
			sent[cause] = nil
		}
	}
	return sent
}

// clock returns a vector clock as JSON, without the nodes of which nothing is known.
func (r *Recording) clock(clock []uint64) string {
	known := map[string]uint64{}
	for node, count := range clock {
		if count > 0 {
			known[r.host(node)] = count
		}
	}
	text, _ := json.Marshal(known) // a map of numbers has no error
	return string(text)
}
