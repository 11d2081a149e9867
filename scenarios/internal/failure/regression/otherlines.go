package regression

import (
	"context"
	"math"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// This file moves a stall to the changes of files that today's build makes. An edit can move the harmful moment without
// touching the statement of the stall or that of its caller:
//
//   - A new call further up the stack passes the line first, so that the stall comes too early.
//   - A wrong fix writes a new file safely, and its caller then removes the old file before the rename.

// moveStalls runs the case with its own seed and times, and with each stall at some other changes of files in turn. It
// returns the number of runs. They can find the bug, but meet no need, since they may test other code.
func (s *series) moveStalls(ctx context.Context) (runs int, err error) {
	needed := slices.DeleteFunc(slices.Clone(s.targets), func(t *target) bool { return t.IsTentative })
	limit := max(variants(s.of)/2, leastAimed)
	for _, t := range needed[:min(len(needed), maxMovedStalls)] {
		if s.isOver(ctx) {
			break
		}
		changes, err := t.changesIn(s.of)
		if err != nil {
			return runs, err
		}

		forms := t.formsAt(changes)
		forms = forms[:min(len(forms), limit/min(len(needed), maxMovedStalls))]
		for n := range forms {
			if s.isOver(ctx) {
				break
			}
			moved := func(i int) *harness.Case {
				v := redrawn(s.of)
				v.Schedule[t.Index] = places.WithStall(v.Schedule[t.Index], forms[n+i])
				return v
			}
			v, report, err := s.runs.run(moved(0), len(forms)-n, moved)
			if err == nil && !s.isUnclaimed(v, report) && !s.isReplaced(report) {
				s.judge(v, report)
				s.noteHiddenBug(report)
				runs++
			}
		}
	}
	return runs, nil
}

// noteHiddenBug records a known finding that has the violation of the case. After an edit, a run with a moved stall may
// be the only one that still reaches the bug.
func (s *series) noteHiddenBug(report *harness.Report) {
	for _, v := range report.Violations {
		if report.Known != nil && v.ID == s.of.Guard.Violation {
			s.hidden = append(s.hidden, v)
		}
	}
}

// maxMovedStalls is the number of stalls of a case that moveStalls moves.
const maxMovedStalls = 3

// changesIn returns the changes of files that follow the fault of t, in a run of c in which its stall does not happen.
func (t *target) changesIn(c *harness.Case) ([]programio.ChangingCall, error) {
	v := redrawn(c)
	never := t.Stall
	never.Pass = math.MaxInt32
	entry := places.WithStall(v.Schedule[t.Index], never)
	v.Schedule[t.Index] = entry

	reached := &programio.Observation{MaxChanges: maxObserved}
	report, err := caseedit.Observed(v, reached).Run(harness.Options{NoDigest: true})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(report.Applied, func(f sim.AppliedFault) bool { return places.IsFaultOf(entry, f) })
	if i < 0 {
		return nil, nil
	}
	return slices.DeleteFunc(reached.Changes, func(change programio.ChangingCall) bool {
		isOfOtherServer := t.server != 0 && change.Node != t.server
		return change.At < report.Applied[i].At || len(change.Lines) == 0 || isOfOtherServer
	}), nil
}

// formsAt returns the stalls of t at the given changes, the most promising first. It returns none if the stall has
// nothing to do with files.
//
// The first forms are at the stall's own line: for each stack, the pass that the stall would have if no other stack
// led there. The changes that follow and precede the last of these come next, the nearest first.
func (t *target) formsAt(changes []programio.ChangingCall) (forms []sim.Stall) {
	type counted struct {
		node        sim.NodeID
		incarnation int
		lines       string
	}
	passes := map[counted]int{}
	stacks := map[counted]int{}
	add := func(stall sim.Stall) {
		if !slices.Contains(forms, stall) {
			forms = append(forms, stall)
		}
	}

	all := make([]sim.Stall, len(changes))
	centre := -1
	for i, change := range changes {
		line := counted{change.Node, change.Incarnation, change.Lines[0]}
		stack := counted{change.Node, change.Incarnation, strings.Join(change.Lines, " ")}
		passes[line]++
		stacks[stack]++

		all[i] = t.Stall
		all[i].At = change.Lines[0]
		all[i].From = ""
		all[i].Pass = passes[line]
		if all[i].At == t.Stall.At && stacks[stack] == max(1, t.Stall.Pass) {
			add(all[i])
			centre = i
		}
	}
	if centre < 0 {
		centre = slices.IndexFunc(changes, t.isNear)
	}
	if centre < 0 {
		return nil
	}

	for distance := range min(len(all), smallVariants) {
		for _, i := range []int{centre + distance, centre - distance} {
			if 0 <= i && i < len(all) {
				add(all[i])
			}
		}
	}
	return forms
}

// isNear reports whether a change happens at or below the statement of t, or at a line that may have replaced it.
func (t *target) isNear(change programio.ChangingCall) bool {
	for _, line := range t.Others {
		if slices.Contains(change.Lines, line.Place) {
			return true
		}
	}
	return slices.Contains(change.Lines, t.Stall.At)
}
