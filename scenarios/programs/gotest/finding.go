package gotest

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/sim/lazyregexp"
)

// kind is the kind of a failure. It begins its symptom.
type kind string

const (
	assertion kind = "a failure"
	dataRace  kind = "a data race"
	crash     kind = "a panic"
	deadlock  kind = "a deadlock"
	hang      kind = "a hang"
	leak      kind = "a leak"
)

// finding is the result of a test or subtest in one run, apart from the results of its own subtests.
type finding struct {
	run    *outcome
	test   *subtest
	status status
	// kind and location describe a failure. isExit is set for one that has ended the process without a panic.
	kind     kind
	location location
	isExit   bool
	// inner is the innermost line of a failed check. It differs from location in a function that calls t.Helper.
	inner location
	// text is its message, and message the gist of that. Only a failed check, an exit and a panic have one.
	text    string
	message gist
	// known holds its cases if it is a known failure.
	known []*savedCase
	// blamed is set if the test has kept the run from reaching its regular end.
	blamed bool
	// isUnconfirmed is set if it has no verdict, since it is a failure that has occurred only under -pointtime.
	isUnconfirmed bool
	// metTimeout is set if the failure has followed a timer of the test that expired during a delay. wasLate is set if
	// such a timer has ended any earlier wait of the failing goroutine, such as a sleep.
	metTimeout, wasLate bool
	// before holds the interruptions that have preceded a failure.
	before []interruptions.Interruption
}

// symptom names the kind and the place of a failure.
func (f *finding) symptom() string { return string(f.kind) + f.location.suffix() }

func (f *finding) isFailure() bool { return f.status.isFailure() }

// isLike reports whether two findings count as one failure in a report. A new failure never is like a known one, even
// at the same line.
func (f *finding) isLike(other *finding) bool {
	return f.test.name == other.test.name && f.kind == other.kind && f.location.place == other.location.place &&
		slices.Equal(f.known, other.known)
}

func (f *finding) setMessage(text string) {
	f.text = strings.TrimSpace(text)
	f.message = gistOf(text, f.test.name)
}

var rapidDraw = lazyregexp.New(`\[rapid\] draw .*`)

// inputSize measures the input that rapid has printed, or is 0. With fewer switches it can shrink that less far.
func inputSize(output string) int { return len(strings.Join(rapidDraw.FindAllString(output, -1), "")) }

// compare orders failures by their use as an example: small inputs first, and then short delays.
func (f *finding) compare(other *finding) int {
	return cmp.Or(cmp.Compare(f.run.inputSize, other.run.inputSize), cmp.Compare(f.run.delay(), other.run.delay()))
}

// judge returns the findings of a run, apart from leaks. A test that another one has kept from ending has none.
func (s *suite) judge(o *outcome) (all []*finding) {
	if o.Races != "" && !slices.ContainsFunc(o.tests.all, func(t *subtest) bool { return t.raced }) {
		o.tests.main().raced = true
		o.tests.main().racesTo = len(o.Races)
	}
	// A test that gives up can leave a state in which later ones fail.
	gaveUp := false
	followsTimeout := map[*solo.Event]bool{}
	for i, e := range o.Events {
		if e.Kind == wire.TestFailing {
			gaveUp = gaveUp || e.Timeout
			followsTimeout[&o.Events[i]] = gaveUp
		}
	}
	blamed := o.tests.blamed(o.Result)
	for _, t := range o.tests.all {
		f := &finding{run: o, test: t, status: failed, blamed: slices.Contains(blamed, t), before: o.Interruptions}
		if failures := s.failuresOf(*f, followsTimeout); len(failures) > 0 {
			all = append(all, s.leading(failures)...)
			continue
		}
		switch {
		case t.end == nil:
			continue
		case t.end.Kind == wire.TestFailed && !t.failedBelow: // an example
			f.failCheck(t.end, t.end.Late)
			f.known = s.knownCases(f)
		case t.end.Kind != wire.TestSkipped:
			f.status = passed
		case t.lookOutside() != nil:
			f.status = notSimulated
		default:
			f.status = skipped
		}
		all = append(all, f)
	}
	return all
}

// failuresOf returns the failures of a test in a run, the most telling first. The last may be a limit that the test has
// met; that does not undo a failure. base has the fields that they share.
func (s *suite) failuresOf(base finding, followsTimeout map[*solo.Event]bool) (all []*finding) {
	add := func() *finding {
		all = append(all, new(base))
		return all[len(all)-1]
	}
	t := base.test
	o := base.run
	if t.raced {
		for _, at := range s.raceLocations(o.Races[t.racesFrom:t.racesTo]) {
			f := add()
			f.kind = dataRace
			f.location = at
		}
	}
	crashed := base.blamed && o.End == solo.Crashed
	if crashed {
		f := add()
		f.kind = crash
		f.location = s.parseStacks(o.Stack).innermost()
		f.setMessage(o.Reason)
	}
	for _, e := range t.failures {
		if len(all) > 0 && isEndOfBubble(e) {
			continue
		}
		if !crashed || e.Text != "" { // the package testing marks a test that panics as failed, without a line
			add().failCheck(e, followsTimeout[e])
		}
	}
	if base.blamed && !crashed {
		s.judgeEnd(add())
	}
	return all
}

// isEndOfBubble reports whether e is the call of FailNow with which synctest.Test passes on any failure in its bubble.
// That is no failure of its own: as a regression case, it would keep -save from accepting any other one in the test.
func isEndOfBubble(e *solo.Event) bool {
	return e.File == "" && strings.HasPrefix(e.Text, "synctest.go:")
}

// leading returns those of the failures of a test that count. That is the first, since the others often follow from it.
// But a known failure must not hide a new one, so the next counts too; and -save must make that known as well.
func (s *suite) leading(failures []*finding) []*finding {
	for i, f := range failures {
		f.known = s.knownCases(f)
		if f.known == nil && !s.save || s.excuse(f) != nil {
			return failures[:i+1]
		}
	}
	return failures
}

// failCheck makes f the failure of a check with the event e.
func (f *finding) failCheck(e *solo.Event, metTimeout bool) {
	f.kind = assertion
	f.location = location{e.Text, e.File}
	if e.InnerFile != "" {
		f.inner = location{fmt.Sprint(path.Base(e.InnerFile), ":", e.InnerLine), e.InnerFile}
	}
	f.setMessage(messageOfCheck(e, f.run.Output))
	f.before = f.run.Interruptions[:e.Interruptions]
	f.metTimeout = metTimeout
	f.wasLate = e.Late
	if metTimeout {
		f.status = late
	}
}

// judgeEnd completes the finding of a test that has ended its run without a failed check or a panic.
func (s *suite) judgeEnd(f *finding) {
	switch f.run.End {
	case solo.Unsupported:
		f.status = notSimulated
	case solo.Exhausted:
		f.status = inconclusive
	case solo.Deadlocked:
		f.kind = deadlock
		f.location = f.run.goroutines.of(f.test.goroutine).innermostInTest()
	case solo.TimedOut: // the inner lines of a loop would differ from seed to seed
		f.kind = hang
		f.location = f.run.goroutines.of(f.test.goroutine).outermost()
	default:
		f.kind = assertion
		f.isExit = true
		f.location = s.parseStacks(f.run.Stack).innermost()
		f.setMessage(lastWords(f.run.Output))
	}
}

// obstacle returns the reason for which f is not simulated.
func (s *suite) obstacle(f *finding) string {
	if f.blamed && f.run.End == solo.Unsupported {
		reason := f.run.Reason + s.parseStacks(f.run.Stack).innermost().suffix() + f.run.inChild(f.run.Culprit)
		return strings.TrimSuffix(reason+"; "+f.run.Advice, "; ")
	}
	if f.status.isFailure() {
		return describeGap(f.test.gap)
	}
	return describeGap(f.test.lookOutside())
}
