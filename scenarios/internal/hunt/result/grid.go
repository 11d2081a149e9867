package result

import "slices"

// grid is the table of the scenarios by ranges of seeds. All its rows have the same ranges, and those with
// failures come first.
type grid struct {
	// frame has the seeds of all scenarios, and no runs.
	frame Spread
	rows  []gridRow
}

// gridRow is a scenario. Its total covers all its cells.
type gridRow struct {
	check *Check
	cells []gridCell
	total gridCell
}

// gridCell counts runs by their outcomes.
type gridCell struct {
	runs, failing, unjudged, accepted int
	// findings holds the sorted indexes of the findings that have their example or a shrunk run among the failing runs.
	// The other failing runs have not been examined, so the grid does not assign them to any finding.
	findings []int
}

// gridOf returns the grid of a result with the given findings. It has no row for a scenario whose spread lacks runs,
// since such a row would show too few failures.
func gridOf(r *Result, findings []*Finding) grid {
	var g grid
	for _, c := range r.Checks {
		if c.File != "" || !c.Spread.isUsable() || c.Spread.runs() != c.Runs {
			continue
		}
		if len(g.rows) == 0 || c.Spread.Low < g.frame.Low {
			g.frame.Low = c.Spread.Low
		}
		g.frame.High = max(g.frame.High, c.Spread.High)
		g.rows = append(g.rows, gridRow{check: c})
	}
	for i := range g.rows {
		g.rows[i].fill(g.frame, findings)
	}
	slices.SortStableFunc(g.rows, func(a, b gridRow) int {
		return trueFirst(a.total.failing+a.total.unjudged > 0, b.total.failing+b.total.unjudged > 0)
	})
	return g
}

// fill counts the runs of the row in the ranges of frame.
func (row *gridRow) fill(frame Spread, findings []*Finding) {
	frame.count(&row.check.Spread)
	row.cells = make([]gridCell, frame.ranges())
	for i := range row.cells {
		cell := &row.cells[i]
		for _, outcome := range frame.Rows {
			cell.add(outcome.Outcome, outcome.Runs[i])
			row.total.add(outcome.Outcome, outcome.Runs[i])
		}
		first, last := frame.seedsOf(i)
		cell.findings = examinedFindings(row.check, findings, first, last)
	}
	row.total.findings = examinedFindings(row.check, findings, frame.Low, frame.High)
}

// add counts runs with one outcome.
func (c *gridCell) add(o Outcome, runs int) {
	runs = max(runs, 0) // a file may be damaged
	c.runs += runs
	switch {
	case o.IsAccepted:
		c.accepted += runs
	case o.ID == Unknown.String():
		c.unjudged += runs
	case o.ID != "":
		c.failing += runs
	}
}

// examinedFindings returns the indexes of the findings that have their example or a shrunk run among the seeds from
// first to last of a check.
func examinedFindings(c *Check, findings []*Finding, first, last uint64) (indexes []int) {
	isInRange := func(l Located) bool { return l.Check == c && l.HasSeed && first <= l.Seed && l.Seed <= last }
	// Runs without a verdict are never shrunk, and all belong to one finding.
	isShrunkInRange := func(l Located) bool { return (l.Shrunk != nil || l.Status == Unknown) && isInRange(l) }
	for i, f := range findings {
		if isInRange(f.Located) || slices.ContainsFunc(f.Members, isShrunkInRange) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
