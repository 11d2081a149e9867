package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/faults/interruptions"
)

// namedTests is the number of tests that a warning lists.
const namedTests = 3

// warnings holds the observations in a package that change no result. One cause has one warning for all its tests.
//
// Most are about correct tests, which cannot be blamed for a long pause or for an idle connection. The line of the
// package only counts those, and -v lists them.
type warnings struct {
	// These are grouped by their places. lateLockedOut holds the waits for a lock that late timers have caused.
	pauses, leaks, lockedOut, lateLockedOut []*warning
	// crashes holds those of child processes, and ownCrashes those of children that run the binary of the tests.
	crashes, ownCrashes []*warning
	// unconfirmed holds the disarmed passes on which go test has given no result.
	unconfirmed []*unconfirmedPass
	// outside holds the tests that pass without a program or host that they have looked for.
	outside warning
	// differences holds the tests with a seed that has not repeated.
	differences warning
}

type warning struct {
	place string
	// tests holds the names of the tests, and seeds the first seed of each.
	tests []string
	seeds []uint64
	// pause is the longest delay, and details holds the lines below the warning, such as a stack.
	pause   time.Duration
	details []string
}

func (w *warning) add(test string, seed uint64) {
	if !slices.Contains(w.tests, test) {
		w.tests = append(w.tests, test)
		w.seeds = append(w.seeds, seed)
	}
}

// warningAt returns the warning for a place, and adds it if it is new.
func warningAt(list *[]*warning, place string) *warning {
	if i := slices.IndexFunc(*list, func(w *warning) bool { return w.place == place }); i >= 0 {
		return (*list)[i]
	}
	w := &warning{place: place}
	*list = append(*list, w)
	return w
}

// addWarnings adds the warnings of a seed.
func (s *suite) addWarnings(a *attempt) {
	for i, f := range a.excused {
		if slices.ContainsFunc(a.excused[:i], f.isLike) { // it has failed again with a shorter pause
			continue
		}
		pause := s.excuse(f)
		w := warningAt(&s.warnings.pauses, cmp.Or(pause.Place, "in the standard library"))
		w.add(f.test.name, a.seed)
		w.pause = max(w.pause, pause.Delay)
	}
	for _, o := range a.runs {
		s.addCrashes(o)
		if s.leakRule != noLeaks {
			s.addLeaks(o)
		}
	}
}

// addLeaks adds the warnings for the goroutines that a run has left behind.
func (s *suite) addLeaks(o *outcome) {
	for _, l := range o.tolerated {
		w := warningAt(&s.warnings.leaks, l.place())
		w.add(l.test.name, o.seed)
		if w.details == nil {
			w.details = describeLeaks(slices.DeleteFunc(slices.Clone(o.tolerated), func(other leaked) bool {
				return other.place() != w.place
			}))
		}
	}
	for _, l := range o.lockedOut() {
		list := &s.warnings.lockedOut
		if l.isLate {
			list = &s.warnings.lateLockedOut
		}
		w := warningAt(list, l.place())
		w.add(l.test.name, o.seed)
		if w.details == nil {
			isUninvolved := func(g *goroutine) bool { return g != l.goroutine && !l.isHeldBy(g) }
			w.details = slices.DeleteFunc(slices.Clone(o.goroutines), isUninvolved).lines(true)
		}
	}
}

// unconfirmedPass is the warning for the tests that are disarmed alike, and that one obstacle has kept unconfirmed.
type unconfirmedPass struct {
	warning
	cause    *disarming
	obstacle string
}

func (all *warnings) addUnconfirmed(d *disarming, obstacle string) {
	i := slices.IndexFunc(all.unconfirmed, func(w *unconfirmedPass) bool {
		return w.cause.describe("") == d.describe("") && w.obstacle == obstacle
	})
	if i < 0 {
		i = len(all.unconfirmed)
		all.unconfirmed = append(all.unconfirmed, &unconfirmedPass{cause: d, obstacle: obstacle})
	}
	all.unconfirmed[i].add(d.test, d.seed)
}

// subject returns "TestA (seed 3), TestB (seed 7) and 2 more".
func (w *warning) subject(withSeeds bool) string {
	var names []string
	for i, name := range w.tests[:min(len(w.tests), namedTests)] {
		if withSeeds {
			name += fmt.Sprintf(" (seed %d)", w.seeds[i])
		}
		names = append(names, name)
	}
	text := strings.Join(names, ", ")
	if more := len(w.tests) - namedTests; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

func indented(details []string) (lines []string) {
	for _, line := range details {
		lines = append(lines, indent+line)
	}
	return lines
}

// countMinor returns the number of the warnings that only -v lists.
func (all *warnings) countMinor() int {
	byPlace := len(all.pauses) + len(all.leaks) + len(all.lateLockedOut) + len(all.ownCrashes)
	return byPlace + len(all.outside.tests)
}

// minorLines returns the warnings that only -v lists. Those about the outside are notes of their tests.
func (all *warnings) minorLines() (lines []string) {
	for _, w := range all.pauses {
		lines = append(lines, fmt.Sprintf(
			"warning: after a pause of up to %v %s, %s did not pass; -delay %v counts that",
			interruptions.Round(w.pause), w.place, w.subject(true), longestDelay))
	}
	for _, w := range all.leaks {
		lines = append(lines, fmt.Sprintf("warning: a goroutine leaks at %s in %s; -leaks all counts that",
			w.place, w.subject(true)))
		lines = append(lines, indented(w.details)...)
	}
	lines = append(lines, describeLockedOut(all.lateLockedOut)...)
	return append(lines, describeCrashes(all.ownCrashes)...)
}

func describeLockedOut(all []*warning) (lines []string) {
	for _, w := range all {
		lines = append(lines, fmt.Sprintf("warning: a goroutine still waits for a lock at %s after %s, "+
			"and no other can run", w.place, w.subject(true)))
		lines = append(lines, indented(w.details)...)
	}
	return lines
}

// lines returns the warnings that are always printed.
func (all *warnings) lines() []string {
	lines := append(describeLockedOut(all.lockedOut), describeCrashes(all.crashes)...)
	for _, w := range all.unconfirmed {
		lines = append(lines, "warning: "+w.cause.describe(w.subject(true))+"; "+w.obstacle)
	}
	if w := all.differences; len(w.tests) > 0 {
		lines = append(lines, "warning: two runs of one seed differ in "+w.subject(true)+
			", so a failure may not replay; see the limits in docs/reference/host.md")
		lines = append(lines, indented(w.details)...)
	}
	return lines
}
