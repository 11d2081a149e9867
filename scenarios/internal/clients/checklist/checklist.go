// Package checklist records which of a test's optional checks a run has exercised. A run passes a check that is off, or
// that has had nothing to examine, so such a pass proves nothing. For example, a server that hangs after SIGTERM passes
// every run with Program.MayIgnoreSIGTERM, and every run in which it gets no SIGTERM.
//
// A hunt therefore names the declared checks that no run has exercised, and a saved case needs the checks that have
// found its violation. The package judges nothing, and changes no run.
package checklist

import (
	"slices"
	"strings"
	"time"
)

// Check is a check with its tolerance.
type Check struct {
	// Name is one of the constants of this package, a result of [Define] or [Level], or the ID in a judge's report.
	Name string
	// Allows is the delay or the loss that the check tolerates, such as the value of Program.StopsWithin. A check with
	// a greater tolerance may miss the same bug.
	Allows time.Duration
}

// String returns the form that cases have: "Program.StopsWithin 3s".
func (c Check) String() string {
	if c.Allows == 0 {
		return c.Name
	}
	return c.Name + " " + c.Allows.String()
}

// Parse reads the result of [Check.String].
func Parse(text string) (_ Check, ok bool) {
	switch words := strings.Fields(text); len(words) {
	case 1:
		return Check{Name: words[0]}, true
	case 2:
		allows, err := time.ParseDuration(words[1])
		return Check{words[0], allows}, err == nil && allows >= 0
	}
	return Check{}, false
}

// Log lists the checks of one run, or of several. It has each [Check] once. The zero value is empty.
type Log struct {
	uses    []use
	waivers []waiver
}

// waiver holds the arguments of [Log.Waive].
type waiver struct{ field, id string }

type use struct {
	Check
	isExercised bool
	// isDefault is set if the test has not asked for the check.
	isDefault bool
}

// Declare records that the test has a check. A check that applies to every run is exercised at once.
func (l *Log) Declare(name string, allows time.Duration) {
	l.add(use{Check: Check{name, allows}, isExercised: rowOf(name).Witness == ""})
}

// DeclareDefault is Declare for a check that the test has without asking for it. A case can need such a check, but a
// hunt that does not exercise it has no gap to report.
func (l *Log) DeclareDefault(name string, allows time.Duration) {
	l.add(use{Check: Check{name, allows}, isExercised: rowOf(name).Witness == "", isDefault: true})
}

// DeclareIf declares a check without a tolerance if isOn is set.
func (l *Log) DeclareIf(isOn bool, name string) {
	if isOn {
		l.Declare(name, 0)
	}
}

func (l *Log) add(u use) {
	if i := slices.IndexFunc(l.uses, func(other use) bool { return other.Check == u.Check }); i >= 0 {
		l.uses[i].isExercised = l.uses[i].isExercised || u.isExercised
		return
	}
	l.uses = append(l.uses, u)
}

// DropPartsOfMissing takes back the checks that are part of one which the run lacks. For example, Log.Leads only shows
// the roles to the check of the leaders, which Outside turns off.
func (l *Log) DropPartsOfMissing() {
	declared := slices.Clone(l.uses)
	l.uses = slices.DeleteFunc(l.uses, func(u use) bool {
		whole := rowOf(u.Name).PartOf
		return whole != "" && !slices.ContainsFunc(declared, func(other use) bool { return other.Name == whole })
	})
}

// Witness records an event of the run, such as a mark or the report of a judge. It exercises the declared checks that
// wait for that event.
func (l *Log) Witness(event string) {
	for i := range l.uses {
		if u := &l.uses[i]; !u.isExercised && rowOf(u.Name).Witness == event {
			u.isExercised = true
		}
	}
}

// EndedBy records the violation that has ended the run. It exercises the declared checks that can report it.
func (l *Log) EndedBy(id string) {
	for i := range l.uses {
		if u := &l.uses[i]; rowOf(u.Name).canReport(id) {
			u.isExercised = true
		}
	}
}

// Waive records that a field of the test, such as Program.MayExit, has excused a violation. The declared checks cannot
// show that, since the field may be set for only one of several programs. An id that ends in a colon is a prefix.
func (l *Log) Waive(field, id string) {
	if w := (waiver{field, id}); !slices.Contains(l.waivers, w) {
		l.waivers = append(l.waivers, w)
	}
}

// Add adds the checks of further runs.
func (l *Log) Add(other Log) {
	for _, u := range other.uses {
		l.add(u)
	}
	l.AddWaivers(other)
}

// AddWaivers adds only the waivers of another run.
func (l *Log) AddWaivers(other Log) {
	for _, w := range other.waivers {
		l.Waive(w.field, w.id)
	}
}

// Tally calls note for each declared check that a hunt must name unless some run exercises it. line is the text for
// that gap.
func (l Log) Tally(note func(line string, isExercised bool)) {
	for _, u := range l.uses {
		if idle := rowOf(u.Name).Idle; idle != "" && !u.isDefault {
			note(u.Name+": "+idle, u.isExercised)
		}
	}
}
