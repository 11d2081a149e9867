package experiment

import (
	"strings"

	"schism/nemesis"
	"schism/sim"
)

// title is like String, but spells the faults as a timeline does.
func (s Script) title() string {
	lines := make([]string, len(s))
	for i, e := range s {
		lines[i] = strings.TrimSuffix(e.String(), e.Do.String()) + nemesis.Happened(sim.Trigger{}, e.Do)
	}
	return strings.Join(lines, "; ")
}
