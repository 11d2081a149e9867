package regression

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/constants"
	"schism/sim"
	"schism/sim/printable"
)

// maxListed is the number of faults without an effect that Weaknesses lists.
const maxListed = 5

// DeleteConstants returns the edit after which a regression case no longer asks for the given former constants.
func DeleteConstants(former ...constants.Constant) string {
	var lines []string
	for _, c := range former {
		lines = append(lines, strconv.Quote("constant "+c.String()))
	}
	return fmt.Sprintf("delete the %s %s from the case", printable.Plural(len(lines), "line", "lines"),
		strings.Join(lines, " and "))
}

// Blindness returns the reasons why the runs of c could pass even with its bug, whatever its faults have hit: the test
// has lost a setting or a check, its operations have a new field, or known findings hide the runs.
func (r *Result) Blindness(c *harness.Case) []string {
	if r.hasTooFewRuns(c) {
		return r.obstacles(c)
	}
	return append(r.obstacles(c), r.checks.Lacks(c.Guard.Violation, c.Guard.Checks)...)
}

// obstacles returns the first lines of Blindness, which concern no line "needs" of c.
func (r *Result) obstacles(c *harness.Case) (lines []string) {
	for _, s := range r.unread {
		line := LostSetting(s)
		if c.Regression() { // save keeps this need, since the setting may only have a new name
			line += `; if the bug does not need it, delete that line "setting" from the case`
		}
		lines = append(lines, line)
	}
	for _, s := range r.lost {
		lines = append(lines, LostSetting(harness.Setting{Name: s.Name, Value: s.Value})+
			"; if the bug does not need it, "+DeleteConstants(s))
	}
	if r.gained != "" {
		lines = append(lines, r.gained)
	}

	id := c.Guard.Violation
	switch {
	case r.IsKnown():
		lines = append(lines, fmt.Sprintf("a known finding hides %s in its runs, and that may be its own bug", id))
	case r.hasTooFewRuns(c) && r.Others > 0:
		lines = append(lines, fmt.Sprintf("other failures leave only %d of its %s judged", r.judged,
			printable.Count(r.judged+r.unjudged, "run")))
	case r.hasTooFewRuns(c):
		lines = append(lines, fmt.Sprintf("the known finding %s leaves only %d of its %s judged", r.hidden[0].ID,
			r.judged, printable.Count(r.judged+r.unjudged, "run")))
	}
	return lines
}

// AddAdvice completes the result of Weaknesses for the regression case c with the edits that end them. The lines on
// settings and fields have theirs already, and the unmet needs share one.
func (r *Result) AddAdvice(c *harness.Case, weaknesses []string) {
	firstNeed := len(r.obstacles(c))
	if r.IsKnown() || r.hasTooFewRuns(c) {
		weaknesses[firstNeed-1] += "; fix that bug, or narrow its entry in Known or Finds"
	}
	switch {
	case firstNeed == len(weaknesses):
	case len(r.checks.Lacks(c.Guard.Violation, nil)) > 0 && len(r.Blindness(c)) > firstNeed:
		// The violation itself implies this need, so it would outlast its line.
		weaknesses[firstNeed] += "; restore that check in the test, or delete the case"
	default:
		weaknesses[firstNeed] += `; if the case still fails with its fix undone, delete or lower its line "needs", ` +
			"and otherwise replace the case"
	}
}

// IsKnown reports whether a known finding has matched the guarded violation in the saved run or a variant.
func (r *Result) IsKnown() bool {
	return slices.ContainsFunc(r.hidden, func(v *sim.Violation) bool { return v.ID == r.guarded })
}

// LostSetting returns the sentence for an element of Report.Unread.
func LostSetting(s harness.Setting) string {
	return "the test no longer has its setting " + printable.Excerpt(s.String())
}

// hasTooFewRuns reports whether other failures have left less than half of the variants of c judged. The other needs
// of c may then be unmet for that reason alone.
func (r *Result) hasTooFewRuns(c *harness.Case) bool {
	return r.unjudged > 0 && r.judged < variants(c)/2
}

// Caveats returns the parts that the runs of c have not tested, although they do not weaken it, as clauses.
func (r *Result) Caveats(c *harness.Case) (clauses []string) {
	if r.Known > 0 {
		clauses = append(clauses, printable.Count(r.Known, "further run")+" had a known finding")
	}
	if n := len(r.missed) - len(r.neededMisses(c)); n > 0 {
		clauses = append(clauses, printable.Count(n, "stall")+" that the failure may not need no longer happened")
	}
	if r.unclaimed > 0 {
		clauses = append(clauses, fmt.Sprintf("%s with the former setting %s had another violation or no verdict",
			printable.Count(r.unclaimed, "further run"), printable.Excerpt(r.former[0].String())))
	}
	if r.lacksCombinations {
		clauses = append(clauses, "of the settings that the case lacks, it had each value, but not each combination")
	}
	return clauses
}

// neededMisses returns the stalls that have missed, without the tentative ones. These count too if no fault of c has
// had an effect.
func (r *Result) neededMisses(c *harness.Case) targets {
	hasOtherFaults := c.Guard.Faults > 1 && len(r.faults) > 0
	return slices.DeleteFunc(slices.Clone(r.missed), func(t *target) bool { return t.IsTentative && hasOtherFaults })
}

// Weaknesses returns the needs of c that none of its runs has met, one sentence for each. Those of Blindness come
// first, and then the stalls that have missed their statements.
func (r *Result) Weaknesses(c *harness.Case) []string {
	lines := r.Blindness(c)
	if r.hasTooFewRuns(c) {
		return lines
	}

	for _, n := range r.neededMisses(c) {
		if !slices.Contains(lines, n.Missed()) {
			lines = append(lines, n.Missed())
		}
	}
	for _, e := range c.Places.Orphans(c.Schedule) {
		lines = append(lines, fmt.Sprintf("it needs the fault %q, which its schedule lacks", e.String()))
	}

	idle := r.idleFaults(c)
	unexplained := slices.DeleteFunc(slices.Clone(idle), r.hasMissed)
	if explained := len(idle) - len(unexplained); len(r.faults)+explained < c.Guard.Faults {
		lines = append(lines, fmt.Sprintf("it needs %s with an effect, and has %d",
			printable.Count(c.Guard.Faults, "fault"), len(r.faults)))
		for _, i := range unexplained[:min(len(unexplained), maxListed)] {
			lines = append(lines, neverHits(c, i))
		}
	}

	for _, mark := range c.Guard.Marks {
		if !r.marks[mark] {
			lines = append(lines, "it never reaches the mark "+mark)
		}
	}
	return lines
}

func neverHits(c *harness.Case, fault int) string {
	return fmt.Sprintf("the fault %q never hits its target", c.Schedule[fault].String())
}

// idleFaults returns the indices of the faults of c that had no effect in any run.
func (r *Result) idleFaults(c *harness.Case) (indices []int) {
	for i, e := range c.Schedule {
		if e.Do.Takes() != 0 && !r.faults[i] {
			indices = append(indices, i)
		}
	}
	return indices
}

// hasMissed reports whether the fault with the given index is a stall that has missed its statement.
func (r *Result) hasMissed(fault int) bool {
	return slices.ContainsFunc(r.missed, func(t *target) bool { return t.Index == fault })
}

// WithLevel returns the guard of c with the level that has judged its runs, if its violation is one of that level. It
// is for a regression case that has never failed, and so has no other source for its needs.
func (r *Result) WithLevel(c *harness.Case) *harness.Guard {
	g := *c.Guard
	g.Checks = r.checks.Refine(g.Violation, g.Checks)
	return &g
}

// Attainable returns the guard of c without the needs that no run has met, and a sentence for each need that it has
// dropped. Right after a fix, these are consequences of the bug, such as a second leader.
//
// A stall at a line is different. If it no longer happens, the runs have not tested the fix at that line, so its need
// stays. The same holds for a check, and for the last effective fault of a case.
func (r *Result) Attainable(c *harness.Case) (_ *harness.Guard, dropped []string) {
	g := *c.Guard
	g.Checks = r.checks.Refine(g.Violation, g.Checks)
	g.Marks = nil
	for _, mark := range c.Guard.Marks {
		switch {
		case !r.marks[mark] && !r.hiddenMarks[mark]:
			dropped = append(dropped, "it never reaches the mark "+mark)
		case isMarkOfKnownBug(c, mark):
			dropped = append(dropped, "the mark "+mark+" belongs to a known finding")
		default:
			g.Marks = append(g.Marks, mark)
		}
	}
	if r.hasTooFewRuns(c) { // its faults may come after the known finding
		return &g, dropped
	}

	idle := r.idleFaults(c)
	bare := c.Places.Bare(c.Schedule)
	others := slices.DeleteFunc(slices.Clone(idle), func(i int) bool {
		return r.hasMissed(i) || r.hiddenFaults[i] || slices.Contains(bare, i)
	})
	g.Faults = min(g.Faults, max(1, len(r.faults)+len(idle)-len(others)))
	if g.Faults < c.Guard.Faults {
		dropped = append(dropped, fmt.Sprintf("it needed %s with an effect, and has %d",
			printable.Count(c.Guard.Faults, "fault"), len(r.faults)))
		for _, i := range others {
			dropped = append(dropped, neverHits(c, i))
		}
	}
	return &g, dropped
}

// isMarkOfKnownBug reports whether a known finding recognizes its bug by the mark. A case that needed such a mark would
// be weakened by the fix of that other bug.
func isMarkOfKnownBug(c *harness.Case, mark string) bool {
	return slices.ContainsFunc(c.Scenario.Known, func(k harness.KnownFinding) bool {
		return slices.Contains(k.Marks, mark) || slices.Contains(k.NodeMarks, mark)
	})
}

// DropLostSettings removes the settings from c that the test no longer reads at all, since a fix can remove an option.
// It returns a sentence for each. own is the report of the run of c, which stays the same without them.
func (r *Result) DropLostSettings(c *harness.Case, own *harness.Report) (dropped []string) {
	r.unread = nil
	for _, lost := range own.Unread {
		isLost := func(s harness.Setting) bool { return s.Name == lost.Name }
		if slices.ContainsFunc(own.Settings, isLost) { // only its value is unknown, and the system still gets that
			r.unread = append(r.unread, lost)
			continue
		}

		c.Settings = slices.DeleteFunc(slices.Clone(c.Settings), isLost)
		if lost.Name == harness.SnapshotEvery {
			c.SnapshotEvery = 0
		}
		dropped = append(dropped, LostSetting(lost))
	}
	return dropped
}
