package waypast

import (
	"os"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

func TestDetailIsTheConstantPartOfTheSystemsOwnWords(t *testing.T) {
	const exit = "n2 (kv): exit status 1 after the log line: "
	for _, tt := range []struct{ detail, want string }{
		{"n1 (kv): panic: runtime error: index out of range [5] with length 3\n    at main.apply (main.go:7)",
			"runtime error: index out of range"},
		{"n1 (kv): panic: two owners; the HTTP server has recovered it (to accept that, set it)", "two owners"},
		{exit + "2027/01/15 08:00:03 bad record in data/wal-7", "bad record in"},
		{exit + `time=08:00 level=ERROR msg="no such key" key=x`, `msg="no such key" key`},
		{exit + `{"ts":18.5,"msg":"lost the log"}`, `"msg":"lost the log"}`},
		{"n3 (kv): fatal error: concurrent map writes", "concurrent map writes"},
		{"the term 4 goes back, in raft.check < raft.Step", "goes back"},
		{"n1 (kv): exit status 2", ""},
	} {
		v := &sim.Violation{Detail: tt.detail}
		if got := constantPart(message(v), []*sim.Violation{v}); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.detail, got, tt.want)
		}
	}
	shrunk := []*sim.Violation{{Detail: "the key y of 3 is lost"}}
	if got := constantPart("the key x of 7 is lost", shrunk); got != "is lost" {
		t.Errorf("got %q, which the shrunk run lacks", got)
	}
}

func TestEveryAssumptionIsRankedAndSpelledAsItsConstant(t *testing.T) {
	declarations, err := os.ReadFile("../../../../nemesis/takes.go")
	if err != nil {
		t.Fatal(err)
	}
	var all nemesis.Takes
	for _, takes := range byRarity {
		all |= takes
		name := strings.TrimPrefix(classify.TakesSource(takes), "nemesis.")
		if !strings.Contains(string(declarations), "// "+name+" ") {
			t.Errorf("there is no constant %s", name)
		}
	}
	if next := all + 1; next.String() != "Takes(?)" {
		t.Errorf("%v has no rank", next)
	}
}

func TestEachViolationOfTheOriginalRunGetsAFinding(t *testing.T) {
	r := &harness.Report{Scenario: new(harness.Scenario),
		Violations: []*sim.Violation{{ID: "liveness-leader", Subkind: "stuck"}, {ID: "convergence"}}}
	text := textOf(r, r, nil)
	for _, want := range []string{`ID: "liveness-leader", Subkind: "stuck", Reason`, `ID: "convergence", Reason`,
		"hides every other liveness-leader of this subkind; the report of the shrunk run"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}

func TestSafetyOnlyIsOfferedOnlyForRecovery(t *testing.T) {
	for id, want := range map[string]bool{"liveness-answer": true, "service-answer": false, "linearizability": false} {
		r := &harness.Report{Scenario: new(harness.Scenario), Violations: []*sim.Violation{{ID: id}}}
		if text := textOf(r, r, nil); strings.Contains(text, "SafetyOnly") != want {
			t.Errorf("%s:\n%s", id, text)
		}
	}
}

func TestFindingRequiresAllFaultsOnlyIfTheyAreFew(t *testing.T) {
	const two = "1s isolate n1\n2s crash n2\n3s recover\n"
	for schedule, want := range map[string]string{
		two: "Takes: nemesis.TakesDelivery | nemesis.TakesProcesses,",
		two + "4s isolate n2\n5s jump n1 by 1s\n": "Takes: nemesis.TakesWall,",
	} {
		r := &harness.Report{Scenario: new(harness.Scenario), Violations: []*sim.Violation{{ID: "agreement"}}}
		var err error
		if r.Schedule, err = nemesis.ParseSchedule(schedule); err != nil {
			t.Fatal(err)
		}
		if text := textOf(r, r, new(harness.Guard)); !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}

// shrunkReport returns the report of a program's run with a violation, a schedule and two settings.
func shrunkReport(t *testing.T, id, schedule string) *harness.Report {
	t.Helper()
	faults, err := nemesis.ParseSchedule(schedule)
	if err != nil {
		t.Fatal(err)
	}
	s := new(harness.Scenario)
	s.System.Protocol.Goroutines = true
	s.System.Availability.MayBeDown = 1
	return &harness.Report{Scenario: s, Violations: []*sim.Violation{{ID: id}}, Schedule: faults,
		Settings: []harness.Setting{{Name: "disk.names", Value: "xfs"}, {Name: "leader.inferred", Value: "true"}}}
}

func TestWayPastClaimsOnlyWhatShrinkingHasShown(t *testing.T) {
	const (
		one   = "1s crash n1\n"
		many  = "1s crash n1\n2s crash n2\n3s isolate n3\n4s jump n1 by 1s\n"
		doubt = "shrinking has ended too early"
	)
	for _, tt := range []struct {
		id, schedule   string
		isAborted      bool
		want, unwanted []string
	}{
		{"agreement", one, false, []string{`"disk.names xfs"`, "Takes: ",
			"}}, // writes lost only with other values of disk.names go unnoticed\n"},
			[]string{"leader.inferred", doubt}},
		{"agreement", one, true, []string{"Takes: ", "Assumes"}, []string{"disk.names", doubt}},
		{"agreement", many, true, []string{"Assumes", doubt, "case further"}, []string{"disk.names", "Takes: "}},
		{"liveness-write", one, false, []string{"system.Availability.MayBeDown = 0"}, []string{"Assumes"}},
	} {
		r := shrunkReport(t, tt.id, tt.schedule)
		text := textOf(r, r, &harness.Guard{Aborted: tt.isAborted})
		for _, want := range tt.want {
			if !strings.Contains(text, want) {
				t.Errorf("want %q in\n%s", want, text)
			}
		}
		for _, unwanted := range tt.unwanted {
			if strings.Contains(text, unwanted) {
				t.Errorf("want no %q in\n%s", unwanted, text)
			}
		}
	}
}

func TestDetailSurvivesAnotherCauseOfAWrappedError(t *testing.T) {
	shrunk := []*sim.Violation{{Detail: "kv: join failed: connection refused"}}
	if got := constantPart("kv: join failed: internal error", shrunk); got != "join failed" {
		t.Errorf("got %q", got)
	}
}

func TestRestartAfterDiskErrorOffersToLeaveOutAllRestarts(t *testing.T) {
	r := shrunkReport(t, "agreement", "0s disk all write-error 50%\n")
	for restarts, want := range []bool{false, true} {
		r.Restarts = restarts
		if text := textOf(r, r, new(harness.Guard)); strings.Contains(text, "|= nemesis.TakesProcesses") != want {
			t.Errorf("%d restarts:\n%s", restarts, text)
		}
	}
}

func TestMoreTimeIsOfferedForDivergence(t *testing.T) {
	for subkind, want := range map[string]bool{"diverged": true, "": false} {
		r := shrunkReport(t, "level:eventual", "")
		r.Violations[0].Subkind = subkind
		r.Scenario.System.Protocol.Goroutines = false
		if text := textOf(r, r, nil); strings.Contains(text, "Bounds.Converge = ") != want {
			t.Errorf("%q:\n%s", subkind, text)
		}
		r.Scenario.System.Protocol.Goroutines = true
		if text := textOf(r, r, nil); strings.Contains(text, "Bounds.Converge = ") {
			t.Errorf("%q, after the longest wait:\n%s", subkind, text)
		}
	}
}

func TestWrongAnswerGetsNoKnownFinding(t *testing.T) {
	for _, id := range []string{"linearizability", "sequential", "level:eventual"} {
		r := shrunkReport(t, "agreement", "1s crash n1\n")
		r.Violations = append(r.Violations, &sim.Violation{ID: id})
		if text := textOf(r, r, new(harness.Guard)); strings.Contains(text, "KnownFinding") ||
			!strings.Contains(text, "survey") {
			t.Errorf("%s:\n%s", id, text)
		}
	}
}

func TestPanicGetsAssumptionBeforeKnownFinding(t *testing.T) {
	r := shrunkReport(t, "panic:main.open", "1s crash n1 losing 100%\n")
	before, _, found := strings.Cut(textOf(r, r, new(harness.Guard)), "or to hunt on until the bug is fixed")
	if !found || !strings.Contains(before, "system.Assumes |= nemesis.TakesUnsynced") {
		t.Error(textOf(r, r, new(harness.Guard)))
	}
}

func TestFindingTakesNoFaultsFromAnotherViolation(t *testing.T) {
	original := shrunkReport(t, "agreement", "1s crash n1\n")
	shrunk := shrunkReport(t, "agreement", "1s crash n1\n")
	shrunk.Violations[0].Subkind = "other"
	if text := textOf(shrunk, original, new(harness.Guard)); strings.Contains(text, "Takes: ") {
		t.Error(text)
	}
}

func TestSettingsLeftAreThoseOfTheOriginalThatABugMayNeed(t *testing.T) {
	needed := harness.Setting{Name: "disk.listing", Value: "hashed"}
	steering := harness.Setting{Name: "clients.persist", Value: "true"}
	ofShrinker := harness.Setting{Name: "batch", Value: "1"}
	original := &harness.Report{Settings: []harness.Setting{needed, steering}}
	shrunk := &harness.Report{Settings: []harness.Setting{steering, needed, ofShrinker}}
	if got := SettingsLeft(shrunk, original); len(got) != 1 || got[0] != needed {
		t.Errorf("got %v", got)
	}
}

func textOf(r, original *harness.Report, shrunk *harness.Guard) string {
	first, others := Text(r, original, shrunk)
	return first + others
}

func TestOnlySlownessSuggestsAWatchdog(t *testing.T) {
	for script, want := range map[string]bool{
		"1s disk n1 sync 2s":                          true,
		"1s disk n1 sync 2s\n2s crash n1 losing 100%": false,
		"2s isolate n1":                               false,
	} {
		s, err := nemesis.ParseSchedule(script)
		if err != nil {
			t.Fatal(err)
		}
		if got := mayBeWatchdog(s, needs{takes: s.Takes()}); got != want {
			t.Errorf("%s: got %t", script, got)
		}
	}
}
