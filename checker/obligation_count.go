package checker

import (
	"fmt"
	"slices"
	"strings"

	"schism/sim"
)

// Obligations counts how the obligations of one kind have ended. An obligation is progress that servers owe by a
// deadline while their environment is timely, such as one election or one answer.
type Obligations struct {
	// ID names the kind by the ID of its violation, such as "service-leader".
	ID     string `json:"id"`
	Met    int    `json:"met"`
	Waived int    `json:"waived"`
	Missed int    `json:"missed"`
	// Waivers divides Waived by reason, in alphabetical order.
	Waivers []Waiver `json:"waivers,omitempty"`
	// FirstMiss describes the first obligation that was missed.
	FirstMiss string `json:"first_miss,omitempty"`
	// Baseline is the share of runs that may have a miss; see [Availability].
	Baseline sim.Ratio `json:"baseline_ppm"`
}

// Waiver is the number of obligations that were waived for one reason, such as "lost message".
type Waiver struct {
	Reason string `json:"reason"`
	Count  int    `json:"count"`
}

// waive adds n, which may be negative, to the obligations that were waived for the reason.
func (c *Obligations) waive(reason string, n int) {
	i, found := slices.BinarySearchFunc(c.Waivers, reason, func(w Waiver, reason string) int {
		return strings.Compare(w.Reason, reason)
	})
	if !found {
		c.Waivers = slices.Insert(c.Waivers, i, Waiver{Reason: reason})
	}
	c.Waived += n
	if c.Waivers[i].Count += n; c.Waivers[i].Count == 0 {
		c.Waivers = slices.Delete(c.Waivers, i, i+1)
	}
}

// Add adds the counts of other to c. It keeps the earlier FirstMiss and the greater Baseline.
func (c *Obligations) Add(other Obligations) {
	if c.Missed == 0 {
		c.FirstMiss = other.FirstMiss
	}
	c.Met += other.Met
	c.Missed += other.Missed
	c.Baseline = max(c.Baseline, other.Baseline)
	for _, w := range other.Waivers {
		c.waive(w.Reason, w.Count)
	}
}

// String returns the counts, such as "140 met, 3 waived (fault 2, lost message 1), 0 missed".
func (c Obligations) String() string {
	var reasons []string
	for _, w := range c.Waivers {
		reasons = append(reasons, fmt.Sprintf("%s %d", w.Reason, w.Count))
	}
	why := ""
	if len(reasons) > 0 {
		why = " (" + strings.Join(reasons, ", ") + ")"
	}
	return fmt.Sprintf("%d met, %d waived%s, %d missed", c.Met, c.Waived, why, c.Missed)
}
