package harness

import (
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
	"schism/sim/printable"
)

// Guard describes the failure for which a case was saved. It stays in the case after the bug is fixed, and then makes
// it a regression case. Copies of a case share their Guard, so replace it instead of changing it.
//
// Some needs of a case can be met only while the bug exists, so the first save after the fix removes them. It never
// removes the need for a check, or for a stall at a line. Later saves keep all needs, so a weakened case stays
// weakened.
type Guard struct {
	// Violation is the ID of the failure. Story is the story of the failing run, "" if it was not recorded.
	Violation, Story string
	// Original is the failing run before it was shrunk, without its result; nil if the case was not shrunk.
	Original *Case
	// Aborted is set if the time limit or an interruption has ended the shrinking.
	Aborted bool
	// MayRun, if not nil, reports whether there is time for another run that only adds to the explanation of the case.
	// A case file does not store it. It is exported for schism's own packages only.
	MayRun func() bool `json:"-"`
	// Marks lists the marks that the runs of the case must reach, and Faults is the number of its faults that must have
	// an effect. A regression case that falls short of either is weakened. A symptom, such as two-leaders, is no need
	// unless a fault of the case waits for it.
	Marks  []string
	Faults int
	// Unclaimed holds the assumptions of the system that the failing run has violated, as a test's own script may. A
	// regression case still fails with such faults, but not with the others that its system does not claim to survive.
	Unclaimed nemesis.Takes `json:",omitempty"`
	// Assumed holds the assumptions of the system at the last save, apart from those that the saved run has violated.
	// It is nil in the cases of older releases, and is exported for schism's own packages only.
	Assumed *nemesis.Takes `json:"-"`
	// Checks lists the optional checks that have found the failure, and that the runs of the case must therefore
	// exercise. It is exported for schism's own packages only.
	Checks []checklist.Check `json:"-"`
	// Elections lists the times of the first elections in the failing run, and OriginalElections those in Original.
	// After a change of a timeout, variants move with them. Both are exported for schism's own packages only.
	Elections, OriginalElections []time.Duration `json:"-"`
}

// Regression reports whether c is a regression case: it was saved for a failure, and now expects a clean run.
func (c *Case) Regression() bool { return c.Guard != nil && c.Expect == Clean }

// RunsOf returns c, and then its original run if it has one. It is exported for schism's own packages only.
func RunsOf(c *Case) []*Case {
	if c.Guard == nil || c.Guard.Original == nil {
		return []*Case{c}
	}
	return []*Case{c, c.Guard.Original}
}

// updateGuard sets the guard of a case that was just settled. before is the case as it was until then.
func (c *Case) updateGuard(before *Case) {
	var g Guard
	switch {
	case c.Guard != nil:
		g = *c.Guard
	case c.Expect != Clean:
		g.Violation = c.Expect
	case before.Expect != Clean && before.Expect != "": // a failure of schema 1, after its fix
		g.Violation = before.Expect
		g.Story = before.Story
	default:
		return
	}
	fails := c.Expect == g.Violation
	if fails {
		g.Story = c.Story
		g.Checks = c.Settled.Checklist.Needs(c.Expect, c.Settled.Violation == nil)
	}
	if fails || g.Marks == nil && g.Faults == 0 {
		g.Marks = c.neededMarks(c.Settled.marksBeforeViolation())
		g.Faults = len(c.Settled.EffectiveFaults())
		g.Unclaimed = c.unclaimed()
		g.Elections = ElectionsOf(c.Settled)
	}
	g.Assumed = new(AssumptionsOf(c.Scenario) &^ TakesOf(c))
	c.Guard = &g
}

// marksBeforeViolation returns the sorted names of the marks that the run reached up to its first violation, or up to
// its end. It leaves out names that do not fit on one line of a case.
func (r *Report) marksBeforeViolation() []string {
	var marks []string
	for _, m := range r.Reached {
		if !r.followsViolation(m) && isOneLine(m.Mark) {
			marks = append(marks, m.Mark)
		}
	}
	slices.Sort(marks)
	return slices.Compact(marks)
}

// followsViolation reports whether the run has reached the mark m after its first violation.
func (r *Report) followsViolation(m sim.Reached) bool {
	return len(r.Violations) > 0 && r.Violations[0].Seq > 0 && m.Seq > r.Violations[0].Seq
}

// maxElections is the number of elections that a guard records of one run.
const maxElections = 8

// ElectionsOf returns the distinct times of the first elections of a run, up to its first violation. It is exported for
// schism's own packages only.
func ElectionsOf(r *Report) (times []time.Duration) {
	for _, m := range r.Reached {
		if m.Mark == sim.MarkLeaderElected && !r.followsViolation(m) && len(times) < maxElections {
			times = append(times, m.At.Sub(0))
		}
	}
	return slices.Compact(times)
}

// isOneLine reports whether text can be the value of a keyword in a case.
func isOneLine(text string) bool {
	return text != "" && len(text) <= maxID && text == strings.TrimSpace(text) && printable.Text(text) == text &&
		!strings.ContainsAny(text, "\r\n")
}

// EffectiveFaults returns the indices in r.Schedule of the faults that happened and hit their target. Entries that only
// undo faults do not count. The run must have been made with Options.Story or Options.Coverage.
//
// A provocation hits any server that runs. Whether that server obeys depends on its code, which a fix may well change.
func (r *Report) EffectiveFaults() []int {
	var effective []int
	for _, h := range r.Hits {
		hasHit := (h.Missed == "" || h.hasProvoked) && !h.leaderless
		if hasHit && h.index < len(r.Schedule) && r.Schedule[h.index].Do.Takes() != 0 {
			effective = append(effective, h.index)
		}
	}
	return effective
}
