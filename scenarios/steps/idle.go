package steps

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"schism/scenarios/internal/cases/experiment"
	"schism/sim/printable"
)

// idleFaults counts the faults without an effect in the runs of a test, whose author would otherwise believe that the
// system has survived them.
type idleFaults struct {
	// areDrawn is set if rapid draws the steps. Many of them then miss, such as the crash of a server that is down, so
	// only a fault that never has an effect is a mistake.
	areDrawn bool
	lines    map[string]faultCount
}

// faultCount counts the steps with one text. reason is that of the first one without an effect.
type faultCount struct {
	steps, missed int
	reason        string
}

// add adds the faults of one run.
func (f *idleFaults) add(effects []experiment.Effect) {
	if f.lines == nil {
		f.lines = map[string]faultCount{}
	}
	for _, effect := range effects {
		count := f.lines[effect.Line]
		count.steps++
		if effect.Missed != "" {
			count.missed++
			count.reason = cmp.Or(count.reason, effect.Missed)
		}
		f.lines[effect.Line] = count
	}
}

// sentences returns a sentence for each fault that is worth a notice, up to maxNotices, and one for the rest.
func (f *idleFaults) sentences() []string {
	var all []string
	for _, line := range slices.Sorted(maps.Keys(f.lines)) {
		switch count := f.lines[line]; {
		case count.missed == 0, f.areDrawn && count.missed < count.steps:
		case count.steps == 1:
			all = append(all, fmt.Sprintf("%q had no effect: %s", line, count.reason))
		default:
			all = append(all, fmt.Sprintf("%q had no effect in %d of its %d steps; in the first, %s", line,
				count.missed, count.steps, count.reason))
		}
	}

	if more := len(all) - maxNotices; more > 0 {
		all = append(all[:maxNotices], printable.Count(more, "more fault")+" had no effect")
	}
	return all
}
