package gotest

import (
	"context"
	"fmt"
	"slices"

	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim/lazyregexp"
)

// target is a need of a case in the current source.
//
// A fix often removes the statement of a need, and the bug can return in other words, or in a helper. So the variants
// of such a need also aim below its function.
type target struct {
	need
	// lines holds the lines of its function, and is nil if that is gone.
	lines []sites.Line
	// If its statement is gone, below holds the lines that may yield in the functions that its function calls. alike
	// holds those of them that have the same text, or call a function of the same name.
	below, alike []sites.Line
}

// targetOf returns the target for n, whose function may have been renamed.
func (s *sources) targetOf(n need) target {
	n.site = s.follow(n.site)
	t := target{need: n, lines: s.Function(n.Function)}
	if t.place() != "" {
		return t
	}

	t.below = yielding(s.Below(n.Function))
	called := callPattern.FindAllString(n.Statement, -1)
	isCalled := func(name string) bool { return slices.Contains(called, name) }
	for _, line := range t.below {
		sharesCall := slices.ContainsFunc(callPattern.FindAllString(line.Statement, -1), isCalled)
		if sharesCall || line.Statement == n.Statement {
			t.alike = append(t.alike, line)
		}
	}
	return t
}

var callPattern = lazyregexp.New(`\w+\(`)

// yielding returns a new slice with the lines that may have a scheduling point.
func yielding(lines []sites.Line) []sites.Line {
	return slices.DeleteFunc(slices.Clone(lines), func(line sites.Line) bool { return !line.MayYield })
}

// place returns the line of the statement of t, or "" if that is gone.
func (t target) place() string {
	if i := slices.IndexFunc(t.lines, func(line sites.Line) bool { return line.Site == t.site }); i >= 0 {
		return t.lines[i].Place
	}
	return ""
}

// findTargets gives c its targets.
func (s *sources) findTargets(c *savedCase) {
	for i, n := range c.needs {
		t := s.targetOf(n)
		c.needs[i] = t.need
		c.targets = append(c.targets, t)
	}
	// Most seeds have a hold, so that of a test which has failed with every seed means nothing.
	if len(c.needs) == 0 && c.rate.passed > 0 && s.hasLost(c.hold) {
		c.lostHold = new(s.targetOf(need{pass: c.hold.pass, site: c.hold.site}))
	}
}

// hasLost reports whether h is a hold whose line is gone.
func (s *sources) hasLost(h savedHold) bool { return h != savedHold{} && s.findHold(h) == wire.Hold{} }

// narrowTargets keeps only those lines below the targets of t at which a survey has found a scheduling point. A survey
// misses those in child processes and in the standard library, so a target keeps all its lines if it finds none.
func (s *suite) narrowTargets(ctx context.Context, t *test) {
	var wide []*target
	for i := range t.saved.targets {
		wide = append(wide, &t.saved.targets[i])
	}
	wide = append(wide, t.saved.lostHold)
	wide = slices.DeleteFunc(wide, func(t *target) bool { return t == nil || len(t.below) == 0 })
	if len(wide) == 0 {
		return
	}

	holds, _ := s.survey(ctx, t, t.skip) // the variants will meet the same error
	isReached := map[string]bool{}
	for _, h := range holds {
		isReached[h.At] = true
	}
	for _, target := range wide {
		reached := slices.DeleteFunc(slices.Clone(target.below), func(l sites.Line) bool { return !isReached[l.Place] })
		if len(reached) > 0 {
			target.below = reached
		}
	}
}

// hasHitTarget reports whether a stall at a given line has paused a goroutine in the run.
func (o *outcome) hasHitTarget() bool {
	return slices.ContainsFunc(o.config.Stalls, func(stall wire.GoroutineStall) bool {
		return slices.ContainsFunc(o.Interruptions, func(i interruptions.Interruption) bool {
			return stall.At != "" && i.Delay > 0 && i.Place == "at "+stall.At
		})
	})
}

// missedTargets returns the reason for which the variants of c have not tried its bug, with the remedy; or "".
func (c *savedCase) missedTargets() string {
	const format = "no variant has paused a goroutine in or below %s; " +
		"write the new place of that code into the file's line %q, or delete the file"
	switch {
	case c.hasHitTarget:
		return ""
	case len(c.targets) > 0:
		return fmt.Sprintf(format, c.targets[0].Function, "needs")
	case c.lostHold != nil:
		return fmt.Sprintf(format, c.lostHold.Function, "hold")
	}
	return ""
}
