package regression

import (
	"math"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// target is the search for the forms in which a needed stall hits today's build.
type target struct {
	places.Need
	// untried lists the forms that have not had a run yet, and hits those that have happened.
	untried, hits []sim.Stall
	// tried lists all forms that have been in untried.
	tried []sim.Stall
	// server is the one on which the stall has happened in the case's own run, or 0.
	server sim.NodeID
}

// targets holds a target for each need of a case.
type targets []*target

// targetsOf returns the targets of c, whose run has the report own. If the code around a statement has changed, it
// makes one run to see which lines of its function the case reaches.
func targetsOf(c *harness.Case, own *harness.Report) (all targets, err error) {
	var reached *programio.Observation
	for _, n := range c.Places.Needs(c.Schedule) {
		t := &target{Need: n}
		all = append(all, t)
		if stalls := places.StallsBy(c.Schedule[n.Index], own.Result); len(stalls) == 1 {
			t.server = stalls[0].Node
		}
		// After an edit, the same draw may select another place, and another caller may reach the line first.
		if planned, _ := places.StallOf(c.Schedule[n.Index]); planned != n.Stall && !n.IsGone() {
			t.try(n.Stall)
		}
		if len(n.Others) == 0 {
			continue
		}

		if reached == nil {
			reached = &programio.Observation{To: math.MaxUint64, MaxPoints: maxObserved, MaxChanges: maxObserved}
			if _, err := caseedit.Observed(c, reached).Run(harness.Options{NoDigest: true}); err != nil {
				return nil, err
			}
		}
		t.tryOthers(reached)
	}
	return all, nil
}

// maxObserved bounds the scheduling points, and the changes of files, that the run in targetsOf lists.
const maxObserved = 50_000

// tryOthers adds a form for each place in the lines t.Others that the observed run has reached.
//
// A line may change a file through helpers. For example, a fix may replace os.WriteFile with a function that writes a
// new file and renames it. The stall then aims at each change within that function, with the line as its caller.
func (t *target) tryOthers(reached *programio.Observation) {
	aimAt := func(at, from string) {
		stall := t.Stall
		stall.At, stall.From = at, from
		t.try(stall)
	}

	for _, line := range t.Others {
		for _, change := range reached.Changes {
			switch depth := slices.Index(change.Lines, line.Place); {
			case depth > 0:
				aimAt(change.Lines[0], line.Place)
			case depth == 0 && slices.Contains(change.Lines[1:], t.Stall.From):
				aimAt(line.Place, t.Stall.From)
			case depth == 0:
				aimAt(line.Place, "")
			}
		}
	}

	isIncomplete := len(reached.Points) >= maxObserved
	for _, line := range t.Others {
		isPassed := slices.ContainsFunc(reached.Points, func(p programio.Point) bool { return p.Place == line.Place })
		isCovered := slices.ContainsFunc(t.tried, func(s sim.Stall) bool {
			return s.At == line.Place || s.From == line.Place
		})
		if (isPassed || isIncomplete) && !isCovered {
			aimAt(line.Place, "")
		}
	}
}

// try adds a form to t.untried, unless it has been there.
func (t *target) try(stall sim.Stall) {
	if !slices.Contains(t.tried, stall) {
		t.tried = append(t.tried, stall)
		t.untried = append(t.untried, stall)
	}
}

// tryLooser adds forms that are more likely to happen than one that has not. An edit may have given the line fewer
// passes. It keeps its caller unless it was extracted: a helper such as fsync has many callers, and a crash under
// another one tests other code.
func (t *target) tryLooser(stall sim.Stall) {
	if t.IsExtracted() && stall.At == t.Stall.At && stall.From != "" {
		fromAnywhere := stall
		fromAnywhere.From = ""
		t.try(fromAnywhere)
	}
	if stall.Pass > 1 {
		stall.Pass = max(1, min(stall.Pass/2, 4))
		t.try(stall)
	}
}

// hasUntried reports whether some form still waits for its run.
func (ts targets) hasUntried() bool {
	return slices.ContainsFunc(ts, func(t *target) bool { return len(t.untried) > 0 })
}

// clone returns targets that can aim variants without using up the untried forms of ts.
func (ts targets) clone() (copies targets) {
	for _, t := range ts {
		copied := *t
		copies = append(copies, &copied)
	}
	return copies
}

// aim sets the needed stalls of v, the n-th variant of its case. Each gets its next untried form, or else one of the
// forms that have hit, in turn.
func (ts targets) aim(v *harness.Case, n uint64) {
	for _, t := range ts {
		stall := t.Stall
		switch {
		case len(t.untried) > 0:
			stall = t.untried[0]
			t.untried = t.untried[1:]
		case len(t.hits) > 0:
			stall = t.hits[n%uint64(len(t.hits))]
		}
		v.Schedule[t.Index] = places.WithStall(v.Schedule[t.Index], stall)
	}
}

// record notes which stalls have happened in a run of v.
func (ts targets) record(v *harness.Case, report *harness.Report) {
	for _, t := range ts {
		stall, _ := places.StallOf(v.Schedule[t.Index])
		isDrawn := stall.At == ""
		if isDrawn {
			stall = t.Stall
		}

		switch {
		case slices.Contains(t.hits, stall):
		case t.IsMetIn(v.Schedule, report.Result):
			t.hits = append(t.hits, stall)
			t.untried = slices.DeleteFunc(t.untried, func(s sim.Stall) bool { return s == stall })
		case stall != t.Stall && places.StallsBy(v.Schedule[t.Index], report.Result) == nil:
			t.tryLooser(stall)
		}
	}
}

// missed returns the targets whose stalls have not happened in any form.
func (ts targets) missed() targets {
	return slices.DeleteFunc(slices.Clone(ts), func(t *target) bool { return len(t.hits) > 0 })
}
