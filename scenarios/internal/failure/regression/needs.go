package regression

import (
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/sim"
)

// maxListed is the number of faults without an effect that Weaknesses lists.
const maxListed = 5

// Blindness returns the reasons why the runs of c could pass even with its bug, whatever its faults have hit: the test
// has lost a setting or a check, its operations have a new field, or failures or waits end the runs early.
func (r *Result) Blindness(c *harness.Case) []doubt.Doubt {
	doubts := slices.Concat(doubt.Each(doubt.UnreadSetting, r.unread), doubt.Each(doubt.LostConstant, r.lost), r.gained)

	few := doubt.Doubt{Kind: doubt.FewJudged, Count: r.judged, Total: r.judged + r.unjudged}
	switch {
	case r.IsKnown():
		doubts = append(doubts, doubt.Doubt{Kind: doubt.HiddenByKnown, Subject: c.Guard.Violation})
	case r.hasTooFewRuns(c):
		if r.Others == 0 {
			few.Subject = r.hidden[0].ID
		}
		doubts = append(doubts, few)
	case !r.hasWholeVariant && r.unsafe+r.stopped > 0 && !harness.Awaited(c).Waits.AreRepeatable():
		// If the case itself repeats its waits, its variants have only been unlucky, as with other leaders.
		doubts = append(doubts, doubt.Doubt{Kind: doubt.NoWholeVariant})
	}

	if r.hasTooFewRuns(c) {
		return doubts
	}
	return append(doubts, r.checks.Lacks(c.Guard.Violation, c.Guard.Checks)...)
}

// IsKnown reports whether a known finding has matched the guarded violation in the saved run or a variant.
func (r *Result) IsKnown() bool {
	return slices.ContainsFunc(r.hidden, func(v *sim.Violation) bool { return v.ID == r.guarded })
}

// hasTooFewRuns reports whether other failures have left less than half of the variants of c judged. The other needs
// of c may then be unmet for that reason alone.
func (r *Result) hasTooFewRuns(c *harness.Case) bool {
	return r.unjudged > 0 && r.judged < variants(c)/2
}

// Caveats returns the parts that the runs of c have not tested, although they do not weaken it.
func (r *Result) Caveats(c *harness.Case) (caveats []doubt.Doubt) {
	if r.Known > 0 {
		caveats = append(caveats, doubt.Doubt{Kind: doubt.KnownRuns, Count: r.Known})
	}
	if n := len(r.missed) - len(r.neededMisses(c)); n > 0 {
		caveats = append(caveats, doubt.Doubt{Kind: doubt.TentativeStalls, Count: n})
	}
	if r.unclaimed > 0 {
		caveats = append(caveats, doubt.Doubt{Kind: doubt.FormerRuns, Count: r.unclaimed,
			Subject: r.former[0].String()})
	}
	if r.unsafe > 0 {
		caveats = append(caveats, doubt.Doubt{Kind: doubt.UnsafeRuns, Count: r.unsafe})
	}
	if r.stopped > 0 {
		caveats = append(caveats, doubt.Doubt{Kind: doubt.StoppedRuns, Count: r.stopped})
	}
	if r.lacksCombinations {
		caveats = append(caveats, doubt.Doubt{Kind: doubt.Combinations})
	}
	return caveats
}

// neededMisses returns the stalls that have missed, without the tentative ones. These count too if no fault of c has
// had an effect.
func (r *Result) neededMisses(c *harness.Case) targets {
	hasOtherFaults := c.Guard.Faults > 1 && len(r.faults) > 0
	return slices.DeleteFunc(slices.Clone(r.missed), func(t *target) bool { return t.IsTentative && hasOtherFaults })
}

// Weaknesses returns the needs of c that none of its runs has met. Those of Blindness come first, and then the stalls
// that have missed their statements.
func (r *Result) Weaknesses(c *harness.Case) []doubt.Doubt {
	doubts := r.Blindness(c)
	if r.hasTooFewRuns(c) {
		return doubts
	}

	for _, n := range r.neededMisses(c) {
		if d := (doubt.Doubt{Kind: doubt.MissedStall, Subject: n.Missed()}); !slices.Contains(doubts, d) {
			doubts = append(doubts, d)
		}
	}
	doubts = append(doubts, doubt.Each(doubt.OrphanFault, c.Places.Orphans(c.Schedule))...)

	idle := r.idleFaults(c)
	unexplained := slices.DeleteFunc(slices.Clone(idle), r.hasMissed)
	if explained := len(idle) - len(unexplained); len(r.faults)+explained < c.Guard.Faults {
		doubts = append(doubts, r.fewFaults(c, unexplained[:min(len(unexplained), maxListed)])...)
	}

	for _, mark := range c.Guard.Marks {
		if !r.marks[mark] {
			doubts = append(doubts, doubt.Doubt{Kind: doubt.LostMark, Subject: mark})
		}
	}
	return doubts
}

// fewFaults returns the doubts of a case with too few effective faults. idle holds the indices of those to name.
func (r *Result) fewFaults(c *harness.Case, idle []int) []doubt.Doubt {
	doubts := []doubt.Doubt{{Kind: doubt.FewFaults, Count: len(r.faults), Total: c.Guard.Faults}}
	for _, i := range idle {
		doubts = append(doubts, doubt.Doubt{Kind: doubt.IdleFault, Subject: c.Schedule[i].String()})
	}
	return doubts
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

// Attainable returns the guard of c without the needs that no run has met, and those needs. Right after a fix, they are
// consequences of the bug.
//
// A stall at a line is different. If it no longer happens, the runs have not tested the fix at that line, so its need
// stays. The same holds for a check, and for the last effective fault of a case.
func (r *Result) Attainable(c *harness.Case) (_ *harness.Guard, dropped []doubt.Doubt) {
	g := *c.Guard
	g.Checks = r.checks.Refine(g.Violation, g.Checks)
	g.Marks = nil
	for _, mark := range c.Guard.Marks {
		switch {
		case !r.marks[mark] && !r.hiddenMarks[mark]:
			dropped = append(dropped, doubt.Doubt{Kind: doubt.LostMark, Subject: mark})
		case isMarkOfKnownBug(c, mark):
			dropped = append(dropped, doubt.Doubt{Kind: doubt.KnownMark, Subject: mark})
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
		dropped = append(dropped, r.fewFaults(c, others)...)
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
// It returns these settings. own is the report of the run of c, which stays the same without them.
func (r *Result) DropLostSettings(c *harness.Case, own *harness.Report) (dropped []harness.Setting) {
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
		dropped = append(dropped, lost)
	}
	return dropped
}
