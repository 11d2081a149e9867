package shrink

import (
	"slices"
	"strings"
	"testing"

	"schism/scenarios/harness"
)

var nineCrashes = numbered(9, "%[1]ds crash n%[1]d")

func TestEachTryIsCountedOnce(t *testing.T) {
	runs := needs("crash n3", "crash n7")
	s := searchOf(t, runs, "lost", nineCrashes)
	improvements := 0
	s.O.Progress = func(*Shrunk) { improvements++ }
	s.loop(frugalSteps)
	var total count
	for name, c := range s.counts {
		total.add(*c)
		if !slices.Contains(stepNames(), name) {
			t.Errorf("%d tries are counted under %q", c.tries, name)
		}
	}
	want := count{tries: runs.made, successes: improvements, faults: 7, events: 100 * uint64(runs.made)}
	if total != want || s.Result.Runs != runs.made {
		t.Errorf("got %+v in %d runs, want %+v", total, s.Result.Runs, want)
	}
}

func TestTableAddsUpSearches(t *testing.T) {
	var table Table
	for _, runs := range []*fakeRuns{needs(), needs("crash n1")} {
		s := searchOf(t, runs, "lost", "1s crash n1")
		s.do(fewerFaults)
		table.add(s)
	}
	text := strings.Join(strings.Fields(table.String()), " ")
	for _, want := range []string{"fewerFaults 2 1 1 1 0 200", "never tried: atInstants,", "of 2 failures: 1 fault,"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%v", want, &table)
		}
	}
}

func TestOmittedStepsMakeNoTries(t *testing.T) {
	runs := needs("crash n3")
	s := searchOf(t, runs, "lost", nineCrashes)
	s.without = filter(stepNames(), func(name string) bool { return name != "byGuesses" })
	s.loop(frugalSteps)
	if runs.made > 0 {
		t.Errorf("%d runs", runs.made)
	}
	_, err := (&Table{Without: []string{"fewerBugs"}}).Shrink(t.Context(), s.Best, ShrinkOptions{})
	if err == nil || !strings.Contains(err.Error(), `no step "fewerBugs"`) {
		t.Errorf("got the error %v", err)
	}
}

func TestSearchKeepsItsBudget(t *testing.T) {
	runs := needs("crash n3", "crash n7")
	s := searchOf(t, runs, "lost", nineCrashes)
	s.O.Runs = 5
	s.loop(frugalSteps)
	if runs.made != 5 {
		t.Errorf("%d runs", runs.made)
	}
}

func TestFaultsThatNeverFiredGoInOneTry(t *testing.T) {
	const fired = "0s when took-over#1 crash n1\n"
	runs := needs("crash n1")
	neverFired := numbered(9, "0s when took-over#1%[1]d heal\n0s when took-over#1%[1]d crash n2")
	s := searchOf(t, runs, "lost", fired+neverFired)
	s.fewerEvents()
	checkSchedule(t, s.Best, fired)
	if runs.made != 1 {
		t.Errorf("%d runs", runs.made)
	}
}

func TestLaterTermsMoveUp(t *testing.T) {
	terms := numbered(7, "0s when took-over#%[1]d resume n%[1]d\n0s when took-over#%[1]d crash n%[1]d")
	s := searchOf(t, needs("crash n3", "crash n6"), "lost", terms)
	p := s.past()
	s.try(func(c *harness.Case) { p.keepFaults(c, []pastFault{p.faults[2], p.faults[5]}) })
	checkSchedule(t, s.Best, `0s when took-over#1 resume n3
		0s when took-over#1 crash n3
		0s when took-over#2 resume n6
		0s when took-over#2 crash n6
		0s when took-over#3 resume n7`)
}

func TestGuessesKeepTheFailedTurn(t *testing.T) {
	turns := numbered(2, "0s after closing-turn#%[1]d isolate n%[1]d")
	s := searchOf(t, needs("isolate n2"), failedTurn, turns+nineCrashes)
	s.try(func(c *harness.Case) { s.past().keepFaults(c, nil) })
	checkSchedule(t, s.Best, "0s after closing-turn#1 isolate n2")
	if s.changed(func(c *harness.Case) { c.Schedule = nil }) != nil {
		t.Error("a case without a turn would be tried")
	}
}

func TestOnlyTheResultOfHastyTriesGetsTheFullWait(t *testing.T) {
	runs := needs("crash n3")
	s := searchOf(t, runs, "liveness-answer", nineCrashes)
	s.hasty = true
	s.loop([]step{fewerFaults})
	checkSchedule(t, s.Best, "3s crash n3")
	if runs.patient != 1 {
		t.Errorf("%d of %d runs have the full wait", runs.patient, runs.made)
	}
}

// The crash of n3 makes the system slow, and only together with that of n2 does it get stuck.
func TestSlowSystemDoesNotReplaceAStuckOne(t *testing.T) {
	runs := &fakeRuns{fails: func(happened []string, o harness.Options) bool {
		return slices.Contains(happened, "crash n3") && (o.Hasty || slices.Contains(happened, "crash n2"))
	}}
	s := searchOf(t, runs, "liveness-answer", nineCrashes)
	s.hasty = true
	s.do(fewerFaults)
	checkSchedule(t, s.Best, "3s crash n3")
	s.confirmWait()
	if s.Result.To.Faults > 4 {
		t.Errorf("the search has lost its sound progress:\n%s", s.Best.Schedule)
	}
	s.loop([]step{fewerFaults})
	checkSchedule(t, s.Best, "2s crash n2\n3s crash n3")
}

// TestRecipesAreNoSuccessOfOnlyTime: a step that reports a success without a change keeps the search from ending.
func TestRecipesAreNoSuccessOfOnlyTime(t *testing.T) {
	s := searchOf(t, needs(), "lost", "")
	s.Best.Workload = harness.Workload{{recipeLine(3)}, {recipeLine(4)}}
	if s.onlyTime() {
		t.Errorf("the step reports a success with the workload\n%v", s.Best.Workload)
	}

	s.Best.Workload = harness.Workload{{"0s get x"}, {"0s get y"}}
	if !s.onlyTime() || s.Best.Workload.Ops() != 1 {
		t.Errorf("the step leaves the operations\n%v", s.Best.Workload)
	}
}
