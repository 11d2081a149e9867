package gotest

import (
	"context"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// The simulation can keep a check from ever failing: it counts no allocations, runs no finalizers, and lets the clock
// outrun a long loop. To give such a test no verdict would fail every correct stress test. So one real run decides.

// namedLoops is the number of lines that the cause of a disarming lists.
const namedLoops = 4

// disarming is the first reason for which the passes of a test may prove nothing.
type disarming struct {
	// kind is TestCountsMemory, TestCollects or TestIsSlowed. The last has loops, the lines of busy goroutines.
	kind  wire.TestKind
	loops []string
	// test is the name of the affected test or subtest in the given seed.
	test string
	seed uint64
}

// addDisarming records whether the simulation has disarmed t in a seed.
func (t *test) addDisarming(a *attempt) {
	for _, o := range a.outrun {
		if t.disarmed == nil {
			t.disarmed = &disarming{kind: wire.TestIsSlowed, test: t.name, seed: a.seed}
		}
		for _, line := range o.tests.loops {
			if d := t.disarmed; !slices.Contains(d.loops, line) && len(d.loops) < namedLoops {
				d.loops = append(d.loops, line)
			}
		}
	}

	for _, o := range a.runs {
		for _, sub := range o.tests.all {
			if t.disarmed == nil && sub.heapUse != nil {
				t.disarmed = &disarming{kind: sub.heapUse.Kind, test: sub.name, seed: a.seed}
			}
		}
	}
}

// describe returns a clause about d, in which subject stands for the affected tests.
func (d *disarming) describe(subject string) string {
	switch d.kind {
	case wire.TestCountsMemory:
		return "the statistics of memory are constant, so no allocation was counted in " + subject
	case wire.TestCollects:
		return "the garbage collector has run no finalizers and cleared no weak pointers in " + subject
	}
	loop := "a loop"
	if d.loops != nil {
		loop = "the loop at " + strings.Join(d.loops, ", ")
	}
	return "the clock has outrun " + loop + " in " + subject + ", so a time limit may have ended its work early"
}

// confirmPasses runs t under go test if the simulation has disarmed it. Each part of top that has passed in the
// simulation and fails there becomes a failure. If that run has no result, the passes stand with a warning.
func (s *suite) confirmPasses(ctx context.Context, t *test, top *verdict) {
	if t.disarmed == nil || top.status.isFailure() || !top.hasPass() {
		return
	}
	if obstacle := s.plainObstacle(t); obstacle != "" {
		s.warnings.addUnconfirmed(t.disarmed, obstacle)
		return
	}

	actual := s.plainOutputOf(ctx, t)
	switch {
	case ctx.Err() != nil:
		s.warnings.addUnconfirmed(t.disarmed, "go test was interrupted")
	case actual.hasTimedOut():
		s.warnings.addUnconfirmed(t.disarmed, s.describePlainTimeout())
	case actual.hasResult("PASS", top.name):
	case actual.hasResult("SKIP", top.name):
		s.warnings.addUnconfirmed(t.disarmed, "go test skips it")
	default:
		s.adoptFailures(t, top, actual)
		if !top.status.isFailure() && !actual.hasResult("PASS", t.disarmed.test) {
			s.warnings.addUnconfirmed(t.disarmed, "this command has not confirmed the pass: "+s.plainCommand(t))
		}
	}
}

// hasPass reports whether v or a test below it has passed.
func (v *verdict) hasPass() bool {
	return v.status == passed || slices.ContainsFunc(v.subtests, (*verdict).hasPass)
}

// adoptFailures fails the parts of v that have passed only in the simulation. It reports whether go test has failed v.
func (s *suite) adoptFailures(t *test, v *verdict, actual *plainOutput) bool {
	if !actual.hasResult("FAIL", v.name) && !actual.hasCrashedIn(v.name) {
		return false
	}

	// The failure of a subtest is that of its parent too, even if it is a known one.
	hasFailedBelow := false
	for _, sub := range v.subtests {
		if s.adoptFailures(t, sub, actual) {
			hasFailedBelow = true
		}
		if sub.status.isFailure() {
			v.status = failed
		}
	}
	// The seeds of this call may all have missed a known flaky failure, which the real run has met.
	mayBeKnown := slices.ContainsFunc(s.cases, func(c *savedCase) bool { return !c.fixed && c.test == v.name })
	if hasFailedBelow || v.status != passed || mayBeKnown {
		return true
	}

	v.status = failed
	v.notes = append(notes{"it passes in the simulation, but fails under go test:"}, actual.excerpt(v.name)...)
	v.notes.add("reason", "%s", t.disarmed.describe(t.disarmed.test))
	v.notes.add("replay", "%s", s.plainCommand(t))
	return true
}
