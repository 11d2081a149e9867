package writegap

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// Timing holds the times that a reader needs before carrying the length of a gap over to a real cluster.
type Timing struct {
	// Timeouts describes the timeouts of the servers. It is empty if they are unknown.
	Timeouts string `json:"timeouts,omitempty"`
	// Median and Slowest are latencies of the successful writes that were called under a fault, or 0 if there are none.
	Median  time.Duration `json:"median_ns,omitempty"`
	Slowest time.Duration `json:"slowest_ns,omitempty"`
	// From and To bound the calls of those writes. Both are 0 if the run had no fault; then all writes count.
	From time.Duration `json:"from_ns,omitempty"`
	To   time.Duration `json:"to_ns,omitempty"`
}

// Latencies returns the latencies of the successful ones among writes, from the shortest to the longest.
func Latencies(writes []sim.Op) (latencies []time.Duration) {
	for i := range writes {
		if op := &writes[i]; op.Outcome == sim.OK {
			latencies = append(latencies, op.Return.Sub(op.Call))
		}
	}
	slices.Sort(latencies)
	return latencies
}

// TimingOf returns the timing of writes that were called between two times, without the timeouts. It takes their
// [Latencies]. Of two middle values, the median is the lower.
func TimingOf(latencies []time.Duration, from, to sim.Time) Timing {
	if len(latencies) == 0 {
		return Timing{}
	}
	last := len(latencies) - 1
	return Timing{Median: latencies[last/2], Slowest: latencies[last], From: time.Duration(from), To: time.Duration(to)}
}

// String returns the known parts of t on one line, or "".
func (t Timing) String() string {
	var parts []string
	if t.Timeouts != "" {
		parts = append(parts, t.Timeouts)
	}
	if t.Slowest > 0 {
		writes := "answered writes"
		if t.To > 0 {
			writes += fmt.Sprintf(" under the faults from %v to %v", rounded(t.From), rounded(t.To))
		}
		parts = append(parts, fmt.Sprintf("%s: median %v, slowest %v", writes, rounded(t.Median), rounded(t.Slowest)))
	}
	return strings.Join(parts, "; ")
}
