package huntreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/sim/printable"
)

// writtenTally maps the text of each fault in a script to its effects. The results of earlier releases have none.
type writtenTally map[string]writtenLine

// writtenLine adds up the effects of one line of a script.
type writtenLine struct {
	experiment.Tries
	// Reason is that of one miss: the first in sorted order, so that the order of the runs has no effect.
	Reason string `json:"reason,omitempty"`
}

// writtenTallyOf returns the tally of one run.
func writtenTallyOf(r *harness.Report, isValid bool) (t writtenTally) {
	for _, effect := range harness.EffectsOfScript(r) {
		line := writtenLine{Tries: experiment.TriesOf(effect, isValid)}
		if line.Misses > 0 {
			line.Reason = effect.Missed
		}
		t = t.add(writtenTally{effect.Line: line})
	}
	return t
}

// add returns t with the effects of other runs. It keeps no reference to other.
func (t writtenTally) add(other writtenTally) writtenTally {
	if t == nil && len(other) > 0 {
		t = writtenTally{}
	}
	for text, more := range other { // order: fills a map
		line := t[text]
		line.Add(more.Tries)
		line.Reason = min(cmp.Or(line.Reason, more.Reason), cmp.Or(more.Reason, line.Reason))
		t[text] = line
	}
	return t
}

// mistakes returns the reason why the script proves less than it says, or "" if none of its lines is a mistake.
func (t writtenTally) mistakes() string {
	isFine := func(text string) bool { return !t[text].IsMistake() }
	texts := slices.DeleteFunc(slices.Sorted(maps.Keys(t)), isFine)
	if len(texts) == 0 {
		return ""
	}

	first := t[texts[0]]
	reason := fmt.Sprintf("%q has had no effect in %d tries (in one, %s); correct that line, or delete it", texts[0],
		first.Misses, first.Reason)
	if more := len(texts) - 1; more > 0 {
		reason += "; the same holds for " + printable.Count(more, "more line")
	}
	return reason
}
