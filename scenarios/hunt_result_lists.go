package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim/printable"
)

// This file words the lists of a [Result]. Every format shows their lines as they are.

// figures returns the lines on the work of the hunt.
func (r *HuntReport) figures() (lines []string) {
	const mostMutants = 20
	for _, g := range r.Groups() {
		if g.Best.Expected && len(lines) < mostMutants {
			lines = append(lines, g.Best.String())
		}
	}
	if r.Mutants > 0 {
		lines = append(lines, printable.Count(r.Mutants, "mutant")+" found, as expected")
	}
	lines = append(lines, r.work()...)
	if e := r.Elections; e.Count() > 1 {
		lines = append(lines, fmt.Sprintf("a new leader: half of %s within %v, 99 %% within %v, all within %v",
			printable.Count(e.Count(), "election"), e.Within(0.5), e.Within(0.99), e.Within(1)))
	}
	var sum checker.Obligations
	for _, t := range r.Tallies {
		for _, o := range t.Obligations {
			sum.Add(o.Obligations)
		}
	}
	sum.Waivers = nil
	if sum.Met+sum.Waived+sum.Missed > 0 {
		lines = append(lines, fmt.Sprintf("obligations (deadlines for progress) in valid runs: %v", sum))
	}
	if sum.Waived > 0 {
		lines = append(lines, "a deadline is waived if the servers have an excuse, such as a fault or a lost message")
	}
	if sum.Missed > 0 {
		lines = append(lines, "a missed deadline fails a hunt only if the system is stuck, or misses it too often")
	}
	return lines
}

// runsForMarks is the mean number of runs of a scenario from which a mark that none has reached is worth a line.
const runsForMarks = 30

// maxMarks is the number of marks, and of faults that never fired, that are listed without a table of coverage.
const maxMarks = 5

// notTested returns the lines on the gaps of the hunt.
func (r *HuntReport) notTested(o *ResultOptions) []string {
	lines := r.withoutRuns()
	for _, t := range r.Tallies {
		if slices.Contains(r.Pending, t.Scenario.Name) && !r.Interrupted {
			lines = append(lines, fmt.Sprintf("not found yet: the known bug of %s (%s; a rare bug takes up to %d)",
				t.Scenario.Name, printable.Count(t.Runs, "seed"), MutantRuns))
		}
	}
	for _, text := range r.ChecksOff {
		lines = append(lines, "check off: "+text)
	}
	list := func(label string, items []string) {
		for i, item := range items {
			if left := len(items) - i; i == maxMarks && left > 1 && r.Coverage == nil {
				lines = append(lines, fmt.Sprintf("and %d more, which hunt --coverage lists", left))
				return
			}
			lines = append(lines, label+": "+item)
		}
	}
	if o.ListMarks || o.RequireMarks || r.Coverage != nil || r.Runs >= runsForMarks*len(r.Tallies) {
		list("not reached by any run", r.Unreached)
	}
	list("never fired", r.NeverFired)
	return append(lines, r.Code.neverRan()...)
}

// withoutRuns returns a line with the scenarios that have had no run, or nil if there are none.
func (r *HuntReport) withoutRuns() []string {
	const mostNames = 10
	var names []string
	for _, t := range r.Tallies {
		if t.Runs == 0 {
			names = append(names, t.Scenario.Name)
		}
	}
	count := len(names)
	if count == 0 {
		return nil
	}
	if count > mostNames {
		names = append(names[:mostNames], "…")
	}
	return []string{fmt.Sprintf("%d of %s had no run: %s", count, printable.Count(len(r.Tallies), "scenario"),
		strings.Join(names, ", "))}
}
