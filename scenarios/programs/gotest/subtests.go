package gotest

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// subtest holds the events of a test or subtest in one run. They come from the package testing and from the kernel, so
// no output of the program can add, hide or change a result.
type subtest struct {
	name   string
	parent *subtest
	// goroutine runs its function.
	goroutine int64
	// waits is set while it waits for its turn as a parallel test, or for its parallel subtests.
	waits bool
	// failures holds its failed checks, the first of each line and message. messages maps their lines to these
	// messages, without digits.
	failures []*solo.Event
	messages map[string][]string
	// stop is the failed check that has ended its goroutine, and end is its result. Each may be nil.
	stop, end *solo.Event
	// raced is set if a data race was noticed during it, and failedBelow if one of its subtests has failed.
	raced, failedBelow bool
	// The reports of its races lie between these offsets in those of the run.
	racesFrom, racesTo int
	// gap is the first thing that it has missed on the simulated host before any failure, or nil.
	gap *solo.Event
	// heapUse is its first call for the statistics of memory or for the garbage collector, or nil.
	heapUse *solo.Event
}

// subtests holds the tests of a run by their numbers. The first stands for the code outside any test, such as TestMain.
type subtests struct {
	all []*subtest
	// open lists those that have started and not ended.
	open []*subtest
	// exiter is the one that has ended the process, or nil if that is unknown.
	exiter *subtest
	// slowed is set if the clock has outrun busy goroutines.
	slowed bool
	// loops lists the lines of those goroutines, as far as they are in the program.
	loops []string
	// reachedOutside is set if the process has looked for anything that the real machine may have.
	reachedOutside bool
}

// readEvents returns the tests of a run. Code outside any test gets the name main.
func readEvents(events []solo.Event, main string) *subtests {
	s := &subtests{all: []*subtest{{name: main}}}
	for i := range events {
		if e := &events[i]; e.Kind < wire.TestsEnded {
			s.addOfTesting(e)
		} else {
			s.addOfKernel(e)
		}
	}
	return s
}

func (s *subtests) main() *subtest { return s.all[0] }

func (s *subtests) addOfTesting(e *solo.Event) {
	if e.Kind == wire.TestStarted {
		started := &subtest{name: e.Text, parent: s.all[e.Parent], goroutine: e.Goroutine, racesFrom: e.Races}
		s.all = append(s.all, started)
		s.open = append(s.open, started)
	}
	t := s.all[e.Test]
	if e.Kind == wire.TestFailing && e.Message != "" { // no testing.T has named the test
		t = s.responsible(t)
		e.Test = slices.Index(s.all, t)
	}
	switch e.Kind {
	case wire.TestPaused, wire.TestWaits:
		t.waits = true
	case wire.TestContinued, wire.TestResumed:
		t.waits = false
	case wire.TestRacing:
		t.raced = true
		t.racesTo = e.Races
	case wire.TestFailing:
		t.addFailure(e)
	case wire.TestPassed, wire.TestSkipped, wire.TestFailed:
		t.end = e
		s.open = slices.DeleteFunc(s.open, func(other *subtest) bool { return other == t })
	}
	if e.Kind == wire.TestFailing || e.Kind == wire.TestRacing || e.Kind == wire.TestFailed {
		for above := t.parent; above != nil; above = above.parent {
			above.failedBelow = true
		}
	}
}

// maxMessages is the number of different messages at one line that a run keeps for a test.
const maxMessages = 50

// addFailure adds a failed check, unless it repeats an earlier one. A loop may report a known failure, and then a new
// one at the same line. A failure without a message adds nothing to its line: a library calls Errorf, and then FailNow.
func (t *subtest) addFailure(e *solo.Event) {
	if e.Stops && e.Goroutine == t.goroutine {
		t.stop = cmp.Or(t.stop, e)
	}
	message := strings.Join(strings.FieldsFunc(e.Logged+e.Message, unicode.IsDigit), "")
	earlier := t.messages[e.Text]
	if earlier != nil && (message == "" || len(earlier) == maxMessages || slices.Contains(earlier, message)) {
		return
	}
	if t.messages == nil {
		t.messages = map[string][]string{}
	}
	t.messages[e.Text] = append(earlier, message)
	t.failures = append(t.failures, e)
}

func (s *subtests) addOfKernel(e *solo.Event) {
	t := s.responsible(s.all[e.Test])
	switch e.Kind {
	case wire.TestIsInterrupted:
	case wire.TestIsSlowed:
		s.slowed = true
		if e.Text != "" && !slices.Contains(s.loops, e.Text) {
			s.loops = append(s.loops, e.Text)
		}
	case wire.TestExits:
		s.exiter = t
	case wire.TestMisses:
		s.reachedOutside = true
	default:
		s.reachedOutside = s.reachedOutside || isOutside(e)
		if e.Kind == wire.TestCountsMemory || e.Kind == wire.TestCollects {
			t.heapUse = cmp.Or(t.heapUse, e)
		}
		if t.gap == nil && t.failures == nil {
			t.gap = e
		}
	}
}

// running returns the tests that wait for no other test, or else the main code.
func (s *subtests) running() []*subtest {
	waitsForSubtest := map[*subtest]bool{}
	for _, t := range s.open {
		if !t.waits {
			for above := t.parent; above != nil; above = above.parent {
				waitsForSubtest[above] = true
			}
		}
	}
	running := slices.DeleteFunc(slices.Clone(s.open), func(t *subtest) bool { return t.waits || waitsForSubtest[t] })
	if len(running) == 0 {
		return s.all[:1]
	}
	return running
}

// responsible returns the test for which a goroutine of t acts. That is another one if t has started a server, for
// example, which its subtests use one after the other.
func (s *subtests) responsible(t *subtest) *subtest {
	if running := s.running(); len(running) == 1 && running[0] != s.main() {
		return running[0]
	}
	return t
}

// blamed returns the tests that have kept a run with the given end from reaching its regular end.
func (s *subtests) blamed(r solo.Result) []*subtest {
	complete := len(s.open) == 0
	switch {
	case complete && r.End == solo.Succeeded:
		return nil
	case complete && r.End == solo.Failed && (s.main().failedBelow || r.Races != ""):
		return nil
	case r.HasStalled():
		return s.running()
	case s.exiter != nil:
		return []*subtest{s.exiter}
	}
	// After a fatal error of the runtime it is unknown which of several parallel tests has caused it.
	running := s.running()
	common := running[0]
	for slices.ContainsFunc(running, func(t *subtest) bool { return !t.isWithin(common) }) {
		common = common.parent
	}
	return []*subtest{common}
}

func (t *subtest) isWithin(other *subtest) bool {
	for t != nil && t != other {
		t = t.parent
	}
	return t != nil
}

// isOutside reports whether e is a look for a program or a server.
func isOutside(e *solo.Event) bool {
	return e != nil && (e.Kind == wire.TestLooksOutside || e.Kind == wire.TestIsRefused)
}

// lookOutside returns the look for a program or server that t or a test above it has made, or nil.
func (t *subtest) lookOutside() *solo.Event {
	for ; t != nil; t = t.parent {
		if isOutside(t.gap) {
			return t.gap
		}
	}
	return nil
}

// describeGap returns the reason for which a test that has met a gap is not simulated.
func describeGap(e *solo.Event) string {
	switch e.Kind {
	case wire.TestCollects:
		return "it calls the garbage collector, which runs no finalizers and clears no weak pointers"
	case wire.TestCountsMemory:
		return "it reads the statistics of memory, which are constant"
	}
	return "it looks for " + e.Text
}
