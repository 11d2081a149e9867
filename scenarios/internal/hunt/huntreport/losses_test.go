package huntreport

import (
	"cmp"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

func TestLossThatTheJudgeCannotDecideHasNotice(t *testing.T) {
	c := promise.ClassTally{Class: promise.Crashes, Runs: 1}
	countLoss(&c, &harness.Report{}, &harness.Report{Verdict: checker.Unknown}, promise.Promise{})
	if reason := lossReason(c); !strings.Contains(reason, "the judge could not decide that") {
		t.Errorf("%+v: %q", c, reason)
	}
}

func TestWhatBecomesOfAPlantedLoss(t *testing.T) {
	judged := func(check string, verdict checker.Verdict) []harness.Judgement {
		return []harness.Judgement{{Report: checker.Report{Check: check, Verdict: verdict}}}
	}
	refuted := judged(checker.Linearizability, checker.Invalid)
	known := &harness.KnownFinding{ID: "a", Detail: "narrow"}
	for i, test := range []struct {
		planted harness.Report
		want    promise.ClassTally
	}{
		{harness.Report{Verdict: checker.Invalid, Judgements: refuted}, promise.ClassTally{Shown: 1}},
		{harness.Report{Verdict: checker.Invalid, Judgements: refuted, Known: known},
			promise.ClassTally{Hidden: 1, HiddenBy: "a"}},
		{harness.Report{Verdict: checker.Invalid, Known: known}, promise.ClassTally{Unjudged: 1}},
		{harness.Report{Verdict: checker.Invalid, Judgements: judged("liveness", checker.Invalid), Known: known},
			promise.ClassTally{Accepted: 1}},
		{harness.Report{Verdict: checker.Valid, Judgements: judged(checker.Linearizability, checker.Valid)},
			promise.ClassTally{Accepted: 1}},
	} {
		var got promise.ClassTally
		countLoss(&got, &harness.Report{Scenario: new(harness.Scenario)}, &test.planted, promise.Promise{})
		if got != test.want {
			t.Errorf("row %d: got %+v", i, got)
		}
	}
}

func TestWhichKnownFindingsAreCertainToHideEveryLoss(t *testing.T) {
	for i, test := range []struct {
		k     harness.KnownFinding
		sizes []int
		want  bool
	}{
		{harness.KnownFinding{}, []int{1, 3}, true},
		{harness.KnownFinding{Subkind: "lost", Takes: nemesis.TakesProcesses, Servers: 3}, []int{3}, true},
		{harness.KnownFinding{Servers: 3}, []int{1, 3}, false},
		{harness.KnownFinding{ID: "panic:main"}, nil, false},
		{harness.KnownFinding{Subkind: "diverged"}, nil, false},
		{harness.KnownFinding{Detail: "key"}, nil, false},
		{harness.KnownFinding{If: func(*harness.Report, *sim.Violation) bool { return true }}, nil, false},
		{harness.KnownFinding{Marks: []string{"compacted"}}, nil, false},
		{harness.KnownFinding{Takes: nemesis.TakesUnsynced}, nil, false},
	} {
		r := &harness.Report{Scenario: &harness.Scenario{System: harness.System{Sizes: test.sizes}}}
		test.k.ID = cmp.Or(test.k.ID, checker.Linearizability)
		if got := hidesEveryLoss(&test.k, promise.Crashes, r); got != test.want {
			t.Errorf("row %d: got %t", i, got)
		}
	}
}

func TestCountsThatProveAHuntBlind(t *testing.T) {
	hidden := func(n int) promise.ClassTally {
		return promise.ClassTally{Class: promise.Crashes, Runs: n, Hidden: n, HiddenBy: "a"}
	}
	shown := promise.ClassTally{Class: promise.Network, Runs: 1, Shown: 1}
	unjudged := func(n, runs int) promise.Tally {
		return promise.Tally{{Class: promise.Crashes, Runs: runs, Unjudged: n}}
	}
	lists := &harness.Scenario{Known: []harness.KnownFinding{{ID: "a"}}}
	for i, test := range []struct {
		losses promise.Tally
		// other, if not nil, is a second scenario, which has had a run if hasRun is set.
		other        *harness.Scenario
		hasRun, want bool
	}{
		{losses: promise.Tally{hidden(leastHiddenInAll - 1)}},
		{losses: promise.Tally{hidden(leastHiddenInAll)}, want: true},
		{losses: promise.Tally{shown, hidden(leastHiddenInClass - 1)}},
		{losses: promise.Tally{shown, hidden(leastHiddenInClass)}, want: true},
		{losses: promise.Tally{hidden(leastHiddenInClass)}, other: new(harness.Scenario)},
		{losses: promise.Tally{hidden(leastHiddenInClass)}, other: new(harness.Scenario), hasRun: true, want: true},
		{losses: promise.Tally{hidden(leastHiddenInClass)}, other: lists, want: true},
		{losses: unjudged(leastUnjudged, leastUnjudged), want: true},
		{losses: unjudged(leastUnjudged, leastUnjudged+1)},
		{losses: unjudged(leastUnjudged-1, leastUnjudged-1)},
	} {
		s := systemRuns{sum: HuntSummary{Losses: test.losses}, scenarios: []*harness.Scenario{lists},
			tallies: []*Tally{{}}}
		if test.other != nil {
			s.scenarios = append(s.scenarios, test.other)
		}
		if test.hasRun {
			s.tallies = append(s.tallies, new(Tally))
		}
		if got := s.blindness(); (got != "") != test.want {
			t.Errorf("row %d: got %q", i, got)
		}
	}
}

func TestRunsWithoutAnExposedUpdateHaveTheReasonOfTheirClass(t *testing.T) {
	for class, want := range map[promise.Class]string{promise.Network: "and then read", promise.Crashes: "last crash"} {
		if got := lossReason(promise.ClassTally{Class: class, Runs: 1}); !strings.Contains(got, want) {
			t.Errorf("%v: got %q", class, got)
		}
	}
}

func TestClassesBeyondTheLastPromiseAreNotTested(t *testing.T) {
	upToPowerLosses := &promise.Workload{Promises: []promise.Promise{{UpTo: promise.PowerLosses}}}
	for w, want := range map[*promise.Workload]string{nil: "network, ", upToPowerLosses: "disk errors: Workload."} {
		var scenario harness.Scenario
		scenario.System.Protocol.Deployment.Workload = w
		s := systemRuns{tallies: []*Tally{{Scenario: &scenario}}}
		if got := s.untestedClasses(); !strings.HasPrefix(got[0], want) {
			t.Errorf("got %q, want %q first", got, want)
		}
	}
}

func TestClassThatTheVerdictNamesIsNotListedAsUntested(t *testing.T) {
	s := systemRuns{tallies: []*Tally{{Scenario: new(harness.Scenario)}}}
	s.sum.Checked = promise.Checked{{Claim: "the claim linearizable", Class: promise.Network}}
	if got := s.untestedClasses(); !strings.HasPrefix(got[0], "pauses and clocks, ") {
		t.Errorf("got %q, want the classes after network", got)
	}
}

func TestHiddenLossIsNamedBesideOtherReasons(t *testing.T) {
	for _, test := range []struct {
		tally promise.ClassTally
		want  int
	}{
		{promise.ClassTally{Hidden: 1, Accepted: 1}, 1},
		{promise.ClassTally{Hidden: 1, Excused: 1}, 1},
		{promise.ClassTally{Hidden: 2}, 1},
		{promise.ClassTally{Hidden: 1, Shown: 1}, 0},
		{promise.ClassTally{Accepted: 2}, 0},
	} {
		test.tally.Class = promise.Crashes
		test.tally.Runs = 2
		s := systemRuns{sum: HuntSummary{Losses: promise.Tally{test.tally}}}
		if got := s.lossNotices(); strings.Count(strings.Join(got, "\n"), "known finding hides") != test.want {
			t.Errorf("%+v: got %q", test.tally, got)
		}
	}
}
