package harness

import (
	"fmt"
	"strings"
	"testing"

	"schism/sim"
)

func TestRegressionCaseHasAGuardAndExpectsACleanRun(t *testing.T) {
	rigWant(t, "fixed", (&Case{Guard: new(Guard), Expect: Clean}).Regression(), true)
	rigWant(t, "still failing", (&Case{Guard: new(Guard), Expect: "lost"}).Regression(), false)
	rigWant(t, "never failed", (&Case{Expect: Clean}).Regression(), false)
}

func TestGuardKeepsItsNeedsOnceTheBugIsFixed(t *testing.T) {
	settled := &Report{Result: &sim.Result{Reached: []sim.Reached{{Mark: "new"}}}}
	for _, tt := range []struct {
		name, before, now string
		guard             *Guard
		want              string
	}{
		{"a new clean case", "", Clean, nil, ""},
		{"a clean case", Clean, Clean, nil, ""},
		{"a new failure", "", "lost", nil, "lost [new] 0"},
		{"a fixed failure of schema 1", "lost", Clean, nil, "lost [new] 0"},
		{"still failing", "lost", "lost", &Guard{Violation: "lost", Marks: []string{"old"}}, "lost [new] 0"},
		{"fixed, needs a mark", Clean, Clean, &Guard{Violation: "lost", Marks: []string{"old"}}, "lost [old] 0"},
		{"fixed, needs faults", Clean, Clean, &Guard{Violation: "lost", Faults: 2}, "lost [] 2"},
	} {
		c := &Case{Scenario: new(Scenario), Expect: tt.now, Guard: tt.guard, Settled: settled}
		c.updateGuard(&Case{Expect: tt.before})
		got := ""
		if g := c.Guard; g != nil {
			got = fmt.Sprintf("%s %v %d", g.Violation, g.Marks, g.Faults)
		}
		rigWant(t, tt.name, got, tt.want)
	}
}

func TestGuardNeedsTheMarksUpToTheViolation(t *testing.T) {
	reached := []sim.Reached{{Mark: "early", Seq: 1}, {Mark: "two\nlines", Seq: 1}, {Mark: "late", Seq: 9}}
	for _, tt := range []struct {
		name       string
		violations []*sim.Violation
		want       string
	}{
		{"no violation", nil, "early late"},
		{"between the marks", []*sim.Violation{{Seq: 5}}, "early"},
		{"at no step", []*sim.Violation{{}}, "early late"},
	} {
		r := &Report{Result: &sim.Result{Reached: reached}, Violations: tt.violations}
		rigWant(t, tt.name, strings.Join(r.marksBeforeViolation(), " "), tt.want)
	}
}

func TestValueOfAKeywordIsOnePrintableLine(t *testing.T) {
	rigWant(t, "two words", isOneLine("a b"), true)
	for _, text := range []string{"", strings.Repeat("a", maxID+1), " a", "a\x1bb", "a\nb"} {
		rigWant(t, text, isOneLine(text), false)
	}
}

func TestFaultIsEffectiveIfItHitsItsTargetAndBreaksSomething(t *testing.T) {
	schedule := rigSchedule(t, "1s crash n1\n2s recover")
	for _, tt := range []struct {
		name string
		hit  Hit
		want int
	}{
		{"a crash", Hit{}, 1},
		{"of a server that is down", Hit{Missed: "n1 was down"}, 0},
		{"of a stand-in for the leader", Hit{leaderless: true}, 0},
		{"an ignored provocation", Hit{Missed: "n1 ignored it", hasProvoked: true}, 1},
		{"a recovery", Hit{index: 1}, 0},
		{"not of the schedule", Hit{index: 2}, 0},
	} {
		r := &Report{Schedule: schedule, Hits: []Hit{tt.hit}}
		rigWant(t, tt.name, len(r.EffectiveFaults()), tt.want)
	}
}
