package harness

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// exitsOf returns a passed exit for each ID in a text.
func exitsOf(ids string) (passed []passedExit) {
	for _, id := range strings.Fields(ids) {
		passed = append(passed, passedExit{violation: &sim.Violation{ID: id}})
	}
	return passed
}

func TestKnownFindingsRestartOnlyProgramsThatMayCrash(t *testing.T) {
	for _, tt := range []struct {
		name, known string
		isMachine   bool
		assumes     nemesis.Takes
		settings    []Setting
		want        bool
	}{
		{name: "a panic", known: "panic:a", want: true},
		{name: "an exit", known: "exit:a", want: true},
		{name: "a fatal error", known: "fatal:a", want: true},
		{name: "a wrong answer", known: "linearizability"},
		{name: "a machine", known: "panic:a", isMachine: true},
		{name: "lasting processes", known: "panic:a", assumes: nemesis.TakesProcesses},
		{name: "a drawn case", known: "panic:a",
			settings: []Setting{{Name: recorded.KnownExits, Value: asListed}}, want: true},
		{name: "a saved case", known: "panic:a", settings: []Setting{}},
		{name: "a case with exits", known: "panic:a",
			settings: []Setting{{Name: recorded.KnownExits, Value: "exit:a"}}},
	} {
		s := &Scenario{Known: []KnownFinding{{ID: tt.known}}}
		s.System.Protocol.Goroutines = !tt.isMachine
		s.System.Assumes = tt.assumes
		if got := newExitLog(s, tt.settings).listed; got != tt.want {
			t.Errorf("%s: the known findings apply: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestCasePassesOnlyTheExitsThatItLists(t *testing.T) {
	for _, tt := range []struct {
		setting, passed string
		want            bool
	}{
		{"exit:b", "", false},
		{"exit:b exit:c", "", false},
		{"exit:a", "exit:a exit:a", true},
		{"exit:a exit:b 1", "exit:a exit:a", true},
		{"exit:a 2", "exit:a", true},
		{"exit:a 2", "exit:a exit:a", false},
		{"exit:a 2 exit:b", "exit:a exit:b", true},
	} {
		log := newExitLog(&Scenario{}, []Setting{{Name: recorded.KnownExits, Value: tt.setting}})
		log.passed = exitsOf(tt.passed)
		if got := log.allows("exit:a"); got != tt.want {
			t.Errorf("%q after %q allows exit:a: %t, want %t", tt.setting, tt.passed, got, tt.want)
		}
	}
}

func TestCaseLimitsTheExitWithWhichItFails(t *testing.T) {
	passed := exitsOf("exit:a exit:b exit:a")
	for _, tt := range []struct {
		failure *sim.Violation
		want    string
	}{
		{&sim.Violation{ID: "linearizability"}, "exit:a exit:b"},
		{&sim.Violation{ID: "exit:a"}, "exit:a 2 exit:b"},
		{passed[0].violation, ""}, // the known exit is the result, so the case must end there
	} {
		c := &Case{Settings: []Setting{{Name: recorded.KnownExits, Value: asListed}}}
		c.listOwnExits(&Report{Verdict: checker.Invalid, Violations: []*sim.Violation{tt.failure}, passed: passed})
		got := ""
		for _, s := range c.Settings {
			got += s.Value
		}
		if got != tt.want {
			t.Errorf("a case that fails with %s lists %q, want %q", tt.failure.ID, got, tt.want)
		}
	}
}

func TestKnownExitExcusesOnlyWhatAMissingServerExplains(t *testing.T) {
	// The faults heal at 10 s, and the final reads last from 40 s to 60 s.
	const second = sim.Time(time.Second)
	weakLevel := checker.LevelCheck("eventual")
	for _, tt := range []struct {
		check   string
		restart sim.Time
		want    checker.Verdict
	}{
		{checker.ConvergenceCheck, 20 * second, checker.Valid},
		{checker.ConvergenceCheck, 5 * second, checker.Invalid},
		{checker.ConvergenceCheck, 0, checker.Invalid}, // the server has kept running
		{livenessWrite, 20 * second, checker.Valid},
		{"linearizability", 50 * second, checker.Invalid},
		{weakLevel, 20 * second, checker.Invalid},
		{weakLevel, 50 * second, checker.Unknown},
	} {
		h := &host{}
		h.healed = 10 * second
		h.stage.window = 20 * time.Second
		h.Run.exits.passed = []passedExit{{violation: &sim.Violation{ID: "exit:a"}, restart: tt.restart}}
		r := &Report{Scenario: &Scenario{}, Result: &sim.Result{End: 60 * second}}
		r.conclude([]Judgement{
			{"passes", checker.Report{Check: "other", Verdict: checker.Valid}},
			{"fails", checker.Report{Check: tt.check, Verdict: checker.Invalid, Blocked: -1}},
		})
		h.Run.stage = &h.stage
		h.Run.Healed = h.healed
		h.Run.concludeKnown(r)
		if r.Verdict != tt.want {
			t.Errorf("%s fails after a restart at %v: verdict %v, want %v", tt.check, tt.restart, r.Verdict, tt.want)
		}
	}
}

func TestExitIsPassedIfAFindingACaseOrASurveySaysSo(t *testing.T) {
	survey := func(passes bool) *promise.Run {
		return &promise.Run{PassesExit: func(*sim.Violation) bool { return passes }}
	}
	ofSeed := func(r *Report, _ *sim.Violation) bool { return r.Seed == 7 }
	for _, tt := range []struct {
		name     string
		log      exitLog
		promises *promise.Run
		want     bool
	}{
		{"nothing", exitLog{}, nil, false},
		{"a finding", exitLog{listed: true, seed: 7}, nil, true},
		{"a finding that does not match", exitLog{listed: true, seed: 8}, nil, false},
		{"a case", exitLog{allowed: []string{"exit:a"}}, nil, true},
		{"promises", exitLog{}, &promise.Run{}, false},
		{"a survey", exitLog{}, survey(true), true},
		{"a survey that ends the run", exitLog{}, survey(false), false},
	} {
		r := &Run{stage: &stage{view: viewAfter(t, "")}, tale: &narrator{}}
		r.exits = tt.log
		r.exits.scenario = &Scenario{Known: []KnownFinding{{ID: "exit:a", If: ofSeed}}}
		r.promises = tt.promises
		if got := PassExit(r, &sim.Violation{ID: "exit:a"}, time.Second); got != tt.want {
			t.Errorf("%s: got %t", tt.name, got)
		}
	}
}

func TestOnlyWeakLevelsRestOnFinalReads(t *testing.T) {
	weak := checker.LevelCheck("eventual")
	for _, tt := range []struct {
		check string
		input any
		want  bool
	}{
		{weak, model.Request{Server: "n1"}, true},
		{weak, model.Request{}, false},
		{weak, "read", false},
		{checker.Linearizability, model.Request{Server: "n1"}, false},
	} {
		j := Judgement{Report: checker.Report{Check: tt.check, Core: []sim.Op{{Input: tt.input}}}}
		if got := restsOnFinalReads(j); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestVerdictOfRunThatHasPassedAnExit(t *testing.T) {
	const second = sim.Time(time.Second)
	weak := checker.LevelCheck("eventual")
	for _, tt := range []struct {
		name string
		// ended is the ID of the violation that has ended the run at 60 s. Otherwise `failed` lists the failed checks.
		ended, failed string
		restart       sim.Time
		isListed      bool
		want          string
	}{
		{"the exit alone", "", "", second, true, "exit:a"},
		{"the exit in a case", "", "", second, false, Clean},
		{"a wrong answer", "", "linearizability", second, true, "linearizability"},
		{"nothing is left to judge", "", weak, 50 * second, true, "exit:a"},
		{"a wrong answer is left", "", weak + " linearizability", 50 * second, false, "linearizability"},
		{"only the recovery was judged", "", "convergence", 50 * second, true, "exit:a"},
		{"a missed deadline", "liveness-leader", "", 59 * second, false, UnknownID},
		{"a missed deadline long after the exit", "liveness-leader", "", second, false, "liveness-leader"},
		{"a broken invariant", "election-safety", "", 59 * second, false, "election-safety"},
	} {
		h := &host{}
		h.healed = 10 * second
		h.stage.window = 20 * time.Second
		h.Run.exits.listed = tt.isListed
		h.Run.exits.passed = []passedExit{{&sim.Violation{ID: "exit:a"}, &KnownFinding{}, tt.restart}}
		r := &Report{Scenario: &Scenario{}, Result: &sim.Result{End: 60 * second}}
		if tt.ended != "" {
			r.Violation = &sim.Violation{ID: tt.ended, At: r.End, Seq: 1}
		}
		var all []Judgement
		for check := range strings.FieldsSeq(tt.failed) {
			all = append(all, Judgement{check, checker.Report{Check: check, Verdict: checker.Invalid, Blocked: -1}})
		}
		if all == nil {
			all = []Judgement{{"passes", checker.Passed("other", 1)}}
		}
		r.conclude(all)
		h.Run.stage = &h.stage
		h.Run.Healed = h.healed
		h.Run.concludeKnown(r)
		if got := r.ID(); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

func passingReport() *Report {
	r := &Report{Scenario: &Scenario{}, Result: &sim.Result{}}
	r.conclude([]Judgement{{"passes", checker.Passed("other", 1)}})
	return r
}

func TestEachOtherPassedExitHasOneNotice(t *testing.T) {
	const notice = "a run has continued after the known finding "
	for isListed, want := range map[bool]string{
		true:  notice + "exit:a at a.go:2; " + notice + "exit:b at a.go:1",
		false: notice + "exit:a at a.go:1; " + notice + "exit:a at a.go:2; " + notice + "exit:b at a.go:1",
	} {
		h := &host{}
		h.Run.exits.listed = isListed
		r := passingReport()
		for _, v := range []sim.Violation{{ID: "exit:a", Place: "a.go:1"}, {ID: "exit:a", Place: "a.go:2"},
			{ID: "exit:a", Place: "a.go:2"}, {ID: "exit:b", Place: "a.go:1"}} {
			h.Run.exits.passed = append(h.Run.exits.passed, passedExit{violation: &v, finding: &KnownFinding{}})
		}
		if !isListed { // the case has ended with one more of the first exit, which is no known finding there
			r.add(metViolation{Violation: &sim.Violation{ID: "exit:a", Place: "a.go:1"}})
		}
		h.Run.stage = &h.stage
		h.Run.Healed = h.healed
		h.addContinued(r)
		if got := strings.Join(r.Notices, "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRunWithoutAPassedExitKeepsItsVerdict(t *testing.T) {
	h := &host{}
	h.Run.exits.listed = true
	r := passingReport()
	h.Run.stage = &h.stage
	h.Run.Healed = h.healed
	h.Run.concludeKnown(r)
	failed := &Report{Violations: []*sim.Violation{{}}}
	if r.Verdict != checker.Valid || failed.isPassedExit() || (&Report{passed: exitsOf("exit:a")}).isPassedExit() {
		t.Error(r.Verdict)
	}
}

func TestOnlyADrawnCasePassesTheListedExits(t *testing.T) {
	for setting, want := range map[Setting]bool{
		{Name: recorded.KnownExits, Value: asListed}: true,
		{Name: recorded.KnownExits, Value: "exit:a"}: false,
		{Name: "other", Value: asListed}:             false,
	} {
		if got := (&Case{Settings: []Setting{setting}}).passesListedExits(); got != want {
			t.Errorf("%v: got %t", setting, got)
		}
	}
}
