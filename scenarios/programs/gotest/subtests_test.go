package gotest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

func TestRunningTestsAreBlamedForTheEnd(t *testing.T) {
	// parallel starts two parallel subtests, of which the given number continue.
	parallel := func(continued int) *script {
		s := new(script)
		s.start(1, 0, "TestA")
		for i := range 2 {
			s.start(2+i, 1, fmt.Sprint("TestA/", i))
			s.add(wire.TestPaused, 2+i, "")
		}
		for i := range continued {
			s.add(wire.TestWaits, 1, "")
			s.add(wire.TestContinued, 2+i, "")
		}
		return s
	}
	exited := parallel(2)
	exited.add(wire.TestExits, 3, "")
	exitedForSubtest := parallel(1)
	exitedForSubtest.add(wire.TestExits, 1, "")
	for name, c := range map[string]struct {
		run  *script
		end  solo.End
		want string
	}{
		"the parent hangs":              {parallel(0), solo.Deadlocked, "TestA"},
		"one waits for its turn":        {parallel(1), solo.TimedOut, "TestA/0"},
		"both hang":                     {parallel(2), solo.Deadlocked, "TestA/0 TestA/1"},
		"a fatal error has no owner":    {parallel(2), solo.Crashed, "TestA"},
		"a panic has one":               {exited, solo.Crashed, "TestA/1"},
		"the parent's server has quit":  {exitedForSubtest, solo.Unsupported, "TestA/0"},
		"status 0 has ended it in time": {exited, solo.Succeeded, "TestA/1"},
	} {
		var got []string
		for _, blamed := range c.run.outcome().tests.blamed(solo.Result{End: c.end}) {
			got = append(got, blamed.name)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestLookAfterAFailureExcusesNothing(t *testing.T) {
	var s script
	s.start(1, 0, "TestA")
	s.add(wire.TestFailing, 1, "a_test.go:3")
	s.add(wire.TestLooksOutside, 1, "a DNS server")
	if tests := s.outcome().tests; tests.all[1].gap != nil || !tests.reachedOutside {
		t.Errorf("got %+v, %v", tests.all[1].gap, tests.reachedOutside)
	}
}

func TestPausesExcuseOnlyChecksAndLeaks(t *testing.T) {
	for _, c := range []struct {
		kind                           kind
		pause                          time.Duration
		metTimeout, isExplicit, excuse bool
		wasLate, isOwn                 bool
	}{
		{kind: assertion, pause: 99 * time.Millisecond},
		{kind: assertion, pause: 100 * time.Millisecond, excuse: true},
		{kind: assertion, pause: time.Millisecond, metTimeout: true, excuse: true},
		{kind: assertion, pause: time.Second, metTimeout: true, isExplicit: true},
		{kind: assertion, pause: time.Millisecond, wasLate: true, excuse: true},
		{kind: assertion, pause: interruptions.Overtake, wasLate: true},
		{kind: assertion, pause: 4 * time.Millisecond, isOwn: true},
		{kind: assertion, pause: 5 * time.Millisecond, isOwn: true, excuse: true},
		{kind: leak, pause: 5 * time.Millisecond, isOwn: true},
		{kind: leak, pause: time.Second, excuse: true},
		{kind: crash, pause: time.Second}, {kind: dataRace, pause: time.Second},
		{kind: deadlock, pause: time.Second}, {kind: hang, pause: time.Second},
	} {
		f := &finding{kind: c.kind, metTimeout: c.metTimeout, wasLate: c.wasLate, test: &subtest{goroutine: 2},
			before: []interruptions.Interruption{{Delay: c.pause}, {}}}
		if c.isOwn {
			f.before[0].Goroutine = f.test.goroutine
		}
		f.run = &outcome{plan: plan{test: &test{options: &options{runRules: runRules{delaysCount: c.isExplicit}}}}}
		if got := new(suite).excuse(f); (got != nil) != c.excuse {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestWaiterIsStuckOnlyIfAHolderIsLost(t *testing.T) {
	waits := func(goroutine, holder int64) wire.Waiter {
		return wire.Waiter{Goroutine: goroutine, ForLock: true, Settled: true,
			Holders: []wire.Holder{{Goroutine: holder}}}
	}
	const ended = 99
	unsettled := waits(10, ended)
	unsettled.Settled = false
	waiters := []wire.Waiter{
		waits(1, 2), waits(2, 1), waits(3, ended), {Goroutine: 4, Leaked: true}, waits(5, 4),
		waits(6, 7), waits(7, 8), {Goroutine: 8, Settled: true}, unsettled,
	}
	var alive goroutines
	for _, w := range waiters {
		alive = append(alive, &goroutine{number: w.Goroutine})
	}
	if got := fmt.Sprint(slices.Sorted(maps.Keys(stuckWaiters(waiters, alive)))); got != "[1 2 3 4 5]" {
		t.Error(got)
	}
}

func TestLeakIsShownWithoutThoseOfOtherSubtests(t *testing.T) {
	top := new(subtest)
	own, other := &subtest{parent: top}, &subtest{parent: top}
	all := []leaked{{goroutine: &goroutine{number: 1}, test: own, heldBy: []wire.Holder{{Goroutine: 3}}},
		{goroutine: &goroutine{number: 2}, test: other}, {goroutine: &goroutine{number: 3}, test: other},
		{goroutine: &goroutine{number: 4}, test: top}}
	var got []int64
	for _, l := range leaksOf(own, all) {
		got = append(got, l.number)
	}
	if fmt.Sprint(got) != "[1 3 4]" {
		t.Error(got)
	}
}

func TestBlocksOfAProfile(t *testing.T) {
	table, err := parseBlocks("mode: count\nm/a:b/a.go:3.16,4.2 5 0\n")
	if got := fmt.Sprint(table, err); got != "&{[{m/a:b/a.go  [3 16 4 2] 5}]} <nil>" {
		t.Error(got)
	}
	if _, err := parseBlocks("m/a.go 1 0\n"); err == nil {
		t.Error("a line without a span is accepted")
	}
}
