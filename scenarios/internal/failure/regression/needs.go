package regression

import (
	"fmt"
	"slices"

	"schism/scenarios/harness"
	"schism/sim/printable"
)

// maxListed is the number of faults without an effect that Weaknesses lists.
const maxListed = 5

// Weaknesses returns the needs of c that none of its runs has met, one sentence for each. Stalls that have missed their
// statements come first.
func (r *Result) Weaknesses(c *harness.Case) []string {
	var lines []string
	for _, n := range r.missed {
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

// Attainable returns the guard of c without the needs that no run has met, and a sentence for each need that it has
// dropped. Right after a fix, these are consequences of the bug, such as a second leader.
//
// A stall at a line is different. If it no longer happens, the runs have not tested the fix at that line, so its need
// stays. The same holds for the last effective fault of a case.
func (r *Result) Attainable(c *harness.Case) (_ *harness.Guard, dropped []string) {
	g := *c.Guard
	g.Marks = nil
	for _, mark := range c.Guard.Marks {
		if r.marks[mark] {
			g.Marks = append(g.Marks, mark)
		} else {
			dropped = append(dropped, "it never reaches the mark "+mark)
		}
	}

	idle := r.idleFaults(c)
	bare := c.Places.Bare(c.Schedule)
	others := slices.DeleteFunc(slices.Clone(idle), func(i int) bool {
		return r.hasMissed(i) || slices.Contains(bare, i)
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
